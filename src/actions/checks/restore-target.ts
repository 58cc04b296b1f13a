import { z } from "zod";
import type { NodeState } from "../../diagnosis/observation/node-state.ts";
import { reportedClusterId, type NodeStatus } from "../../diagnosis/observation/observation.ts";
import { compareVersions, parseVersion } from "../../vocabulary/version.ts";
import { defineCheck } from "../action.ts";
import { asSentence } from "../sentence.ts";
import { observeNode } from "../shared/nodes.ts";

const TargetRequirements = z.strictObject({
  node: z.string().describe("The configured name of the node to ask."),
  product: z.string().optional().describe("The snapshot's product. Only `vault` and `openbao` are compared."),
  version: z.string().optional().describe("The version that wrote the snapshot; empty if it is not known."),
  seal: z.string().optional().describe("The kind of seal that opens the snapshot; empty if it is not known."),
});

/** The states that this check's output spells differently. */
const OUTPUT_STATES: Partial<Record<NodeState, string>> = { standby: "unsealed", uninitialized: "empty" };

const UNREACHABLE = { state: "silent", cluster_id: "", index: 0, threshold: 0, progress: 0, unfit: "" };

/**
 * Tracks the node that a snapshot is restored into: empty, a throw-away cluster, sealed, the old cluster. It reports
 * whatever cluster id the node has, sends no token, and never makes that id the known one. A node that does not respond
 * is a result.
 */
export const restoreTarget = defineCheck({
  name: "vault.restore-target",
  summary: "Follow the node that a snapshot is restored into",
  input: TargetRequirements,
  output: z.object({
    state: z
      .string()
      .describe("`silent`, `empty`, `sealed`, `removed`, `active`, or `unsealed` if it is not the active node."),
    cluster_id: z.string().describe("The id that it reports; empty unless it is unsealed."),
    index: z.int().describe("The raft index that it has applied; 0 unless it is unsealed."),
    threshold: z.int().describe("How many key shares it asks for."),
    progress: z.int().describe("How many it has been given."),
    unfit: z
      .string()
      .describe("Why its product, version or seal cannot take the snapshot; empty if none is in the way."),
    expected_nodes: z.int().describe("How many nodes the whole cluster should have, even while discovery finds fewer."),
  }),
  sentence: (result, { node }) =>
    `${node} is ${result.state === "silent" ? "unreachable" : result.state}.${result.unfit === "" ? "" : ` It cannot take the snapshot: ${asSentence(result.unfit)}`}`,
  policy: [],
  read: async (context, wanted) => {
    const node = context.cluster.node(wanted.node);
    const seen = await observeNode(context, node, ["sys/health", "sys/seal-status", "sys/leader"]);
    const { status } = seen.view;
    const whole = { expected_nodes: context.cluster.expectedNodes };
    if (status === undefined) return { ...whole, ...UNREACHABLE };
    return {
      ...whole,
      state: OUTPUT_STATES[status.state] ?? status.state,
      cluster_id: reportedClusterId(seen) ?? "",
      index: status.leader?.raftAppliedIndex ?? 0,
      threshold: status.seal?.threshold ?? 0,
      progress: status.seal?.progress ?? 0,
      unfit: otherProduct(status, wanted) ?? olderVersion(status, wanted) ?? otherSeal(status, wanted) ?? "",
    };
  },
});

type TargetRequirements = z.infer<typeof TargetRequirements>;

function otherProduct({ health }: NodeStatus, { product }: TargetRequirements): string | undefined {
  if (health === undefined || (product !== "vault" && product !== "openbao")) return undefined;
  const own = health.hasVaultOnlyKeys ? "vault" : "openbao";
  return own === product ? undefined : `it runs ${own}, and the snapshot needs ${product}`;
}

function olderVersion({ version: own }: NodeStatus, { version = "" }: TargetRequirements): string | undefined {
  const [running, needed] = [parseVersion(own), parseVersion(version)];
  if (running === undefined || needed === undefined || compareVersions(running, needed) >= 0) return undefined;
  return `it runs ${own}, and the snapshot needs ${version} or newer`;
}

function otherSeal({ seal: own }: NodeStatus, { seal = "" }: TargetRequirements): string | undefined {
  if (own === undefined || seal === "") return undefined;
  // Older servers report the seal type `shamir` for every kind of auto-unseal.
  const isUnnamed = own.recoverySeal && own.type === "shamir";
  if (isUnnamed ? seal !== "shamir" : own.type === seal) return undefined;
  return `its seal is ${isUnnamed ? "an auto-unseal" : own.type}, and the snapshot needs ${seal}`;
}
