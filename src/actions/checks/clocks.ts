import { z } from "zod";
import { MAX_CLOCK_SKEW_SECONDS } from "../../diagnosis/evaluation/limits.ts";
import { defineCheck } from "../action.ts";
import { labeledList } from "../sentence.ts";
import { compareClocks, HALF_A_SECOND_MS, readNodeState } from "../shared/nodes.ts";

const Names = z.array(z.string());

/**
 * The nodes' cluster certificates are valid from 30 s before they are created. A node that is further behind rejects
 * them.
 */
const REFUSED_SECONDS = 30;

/**
 * Compares the nodes' clocks with each other and with ours, to the second. Needs no token and works on sealed nodes.
 */
export const clocks = defineCheck({
  name: "vault.clocks",
  summary: "Compare the clocks of all nodes",
  input: z.strictObject({}),
  output: z.object({
    nodes: z
      .array(
        z.object({
          name: z.string().describe("Its name in the configuration."),
          ahead_seconds: z.int().describe("How far its clock is ahead of sealwatch's; negative if it is behind."),
        }),
      )
      .describe("One entry for each node that answers, sealed or not."),
    spread_seconds: z
      .int()
      .describe("The difference between the earliest and the latest clock; 0 if fewer than two nodes answer."),
    odd_names: Names.describe("Nodes whose clock is more than 2 s from the median of the nodes' clocks."),
    refused: z
      .boolean()
      .describe("The spread is 30 s or more, so nodes reject each other's new certificates on the cluster port."),
    ours_odd: z.boolean().describe("The median of the nodes' clocks is more than 2 s from sealwatch's own clock."),
  }),
  sentence: (result) =>
    result.nodes.length < 2
      ? "Too few nodes answer to compare clocks."
      : `Clock skew across ${result.nodes.length} nodes: ${result.spread_seconds} s.${labeledList("Off", result.odd_names)}`,
  policy: [],
  read: async (context) => {
    const read = await Promise.all(
      context.cluster.nodes.map(async (node) => ({
        name: node.name,
        aheadMs: await compareClocks(context, async () => {
          const requestedAt = context.clock.now();
          const { health } = await readNodeState(context, node);
          const middle = (requestedAt + context.clock.now()) / 2;
          return (health?.serverTimeSeconds ?? Number.NaN) * 1000 + HALF_A_SECOND_MS - middle;
        }),
      })),
    );
    const nodes = read
      .filter(({ aheadMs }) => !Number.isNaN(aheadMs))
      .map(({ name, aheadMs }) => ({ name, ahead_seconds: Math.trunc(aheadMs / 1000) }));
    const sorted = nodes.map(({ ahead_seconds: ahead }) => ahead).toSorted((left, right) => left - right);
    const middle = medianOf(sorted);
    const spread = (sorted.at(-1) ?? 0) - (sorted[0] ?? 0);
    return {
      nodes,
      spread_seconds: spread,
      odd_names: nodes
        .filter(({ ahead_seconds: ahead }) => Math.abs(ahead - middle) > MAX_CLOCK_SKEW_SECONDS)
        .map(({ name }) => name),
      refused: spread >= REFUSED_SECONDS,
      ours_odd: Math.abs(middle) > MAX_CLOCK_SKEW_SECONDS,
    };
  },
});

/** The median; of two middle values, the one closer to our clock. */
function medianOf(sorted: readonly number[]): number {
  const half = (sorted.length - 1) / 2;
  const [left = 0, right = 0] = [sorted[Math.floor(half)], sorted[Math.ceil(half)]];
  return Math.abs(left) <= Math.abs(right) ? left : right;
}
