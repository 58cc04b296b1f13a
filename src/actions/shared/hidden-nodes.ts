import { z } from "zod";
import type { VaultCluster } from "../../vault/cluster.ts";
import type { Check } from "../action.ts";

/** Which nodes exist without an address that sealwatch can use, as a sentence. Empty if there are none. */
export function describeHiddenNodes({ oneAddress, nodes, expectedNodes }: VaultCluster): string {
  const entry = oneAddress?.entry();
  if (entry?.hidesNodes === true) return `sealwatch cannot see the nodes behind ${entry.name}.`;
  const size = oneAddress?.survey()?.size ?? expectedNodes;
  return size > nodes.length ? `sealwatch has no address for ${size - nodes.length} of ${size} nodes.` : "";
}

const BlindSpot = z
  .string()
  .describe('Which nodes the other values omit, as a sentence; empty if none. In a goal it means "Not verified".');

/** For a check that reports on every node, and would otherwise take a load balancer for the whole cluster. */
export function withBlindSpot<N extends string, I extends z.ZodObject>(check: Check<N, I>): Check<N, I> {
  return {
    ...check,
    output: check.output.extend({ blind_spot: BlindSpot }),
    read: async (context, input) => ({
      ...(await check.read(context, input)),
      blind_spot: describeHiddenNodes(context.cluster),
    }),
    sentence: (result, input) => {
      const { blind_spot: hidden } = result;
      const seen = check.sentence?.(result, input) ?? "";
      return typeof hidden === "string" && hidden !== "" ? `${hidden} What it can see: ${seen}` : seen;
    },
  };
}
