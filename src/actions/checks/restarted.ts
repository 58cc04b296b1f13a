import { z } from "zod";
import { SAME_START_MS } from "../../diagnosis/facts/processes.ts";
import { PERMISSIONS } from "../../vocabulary/kubernetes-role.ts";
import { sysMetrics } from "../../vault/endpoints/server.ts";
import type { VaultNode } from "../../vault/node.ts";
import { readSamples } from "../../vault/telemetry/read-samples.ts";
import { defineCheck, type ActionContext } from "../action.ts";
import { nodeRead, unlessFailed } from "../shared/calls.ts";
import { KUBERNETES_LIMITS, podNameOf } from "../shared/kubernetes/workload.ts";
import { observeNode, readNodeState, readNodeStates, type NodeReading } from "../shared/nodes.ts";
import { readActiveIfAny } from "../shared/preconditions.ts";
import { RAFT_VIEW_POLICY, readRaftView } from "../shared/raft.ts";

const START = "process_start_time_seconds";

/**
 * A restart with auto-unseal can fit between two polls, so this compares the node's pod or the start of its process
 * with an earlier reading. Vault's standbys report their start only on a metrics listener.
 */
export const restarted = defineCheck({
  name: "vault.restarted",
  summary: "Find out whether a node has restarted",
  input: z.strictObject({
    node: z.string().describe("The configured name of the node."),
    before: z.string().default("").describe("The `process` of a reading before the restart."),
    was_down: z.boolean().default(false).describe("The run has seen the node down or sealed since that reading."),
  }),
  output: z.object({
    node: z.string().describe("The name of the node."),
    process: z
      .string()
      .describe("The uid of its pod, or else the start time of its process; empty if a restart would not show there."),
    restarted: z
      .boolean()
      .describe("It answers with another `process`. If that is unknown: it is sealed, or it answers and `was_down`."),
    reachable: z.boolean().describe("It answered with its health."),
    down: z.boolean().describe("It refuses connections, or neither sealwatch nor the leader can reach it."),
    version: z.string().describe("The version that it reports; empty if it does not."),
  }),
  sentence: (result, { node }) => {
    if (!result.reachable) return `${node} ${result.down ? "is down" : "does not answer"}.`;
    return result.restarted ? `${node} has restarted.` : `${node} is running, and no restart was seen.`;
  },
  policy: [...RAFT_VIEW_POLICY, { path: "sys/metrics", capabilities: ["read"] }],
  kubernetes: [PERMISSIONS.getPod],
  ...KUBERNETES_LIMITS,
  read: async (context, { node, before, was_down: wasDown }) => {
    const target = context.cluster.node(node);
    // The pod is read first, so that the answer of its predecessor is not taken for a new pod's.
    const pod = await readPodUid(context, node);
    const [reading, isDown] = await Promise.all([readNodeState(context, target), isStopped(context, target)]);
    const process = pod ?? (await readProcess(context, reading));
    const reachable = reading.health !== undefined;
    return {
      node,
      process,
      restarted: reachable && (differs(process, before) ?? (wasDown || reading.state === "sealed")),
      reachable,
      down: !reachable && isDown,
      version: reading.health?.version ?? "",
    };
  },
});

/** Undefined unless both are known, and both are pods or both are start times. */
function differs(now: string, before: string): boolean | undefined {
  const [start, earlier] = [Number(now), Number(before)];
  if (now === "" || before === "" || Number.isNaN(start) !== Number.isNaN(earlier)) return undefined;
  return Number.isNaN(start) ? now !== before : Math.abs(start - earlier) * 1000 >= SAME_START_MS;
}

/** A node that only sealwatch cannot reach is still running. */
async function isStopped(context: ActionContext, node: VaultNode): Promise<boolean> {
  const { view } = await observeNode(context, node, ["sys/health", "listener"]);
  if (view.contact !== "unreached") return view.contact === "closed";
  const active = await readActiveIfAny(context);
  if (active === undefined) return true;
  const { topology } = await readRaftView(context, active);
  return topology.members.some(({ name, health }) => name === node.name && health === "lost");
}

async function readPodUid(context: ActionContext, node: string): Promise<string | undefined> {
  const workload = context.services.workload?.(context.cluster.name);
  const pod = await unlessFailed(context, async () => await workload?.pod(podNameOf(context, node), context));
  return pod?.uid;
}

/** The active node comes back as a standby, so its start time helps only if a standby reports one too. */
async function readProcess(context: ActionContext, { node, state, health }: NodeReading): Promise<string> {
  if (state !== "unsealed" || health === undefined) return "";
  if (health.standby) return await readStart(context, node, true);
  const standby = (await readNodeStates(context)).find((each) => each.state === "unsealed" && each.health?.standby);
  const isHidden = standby !== undefined && (await readStart(context, standby.node, true)) === "";
  return isHidden ? "" : await readStart(context, node, false);
}

/** An OpenBao standby with `disable_standby_reads` returns the active node's metrics as if they were its own. */
async function readStart(context: ActionContext, node: VaultNode, isStandby: boolean): Promise<string> {
  const samples = await unlessFailed(context, async () => {
    const { body } = await node.stream(sysMetrics, nodeRead(context));
    return await readSamples(body, node.name, (name) => name === START || name.endsWith("_core_active"));
  });
  const start = samples?.find(({ name }) => name === START)?.value;
  const isForwarded = isStandby && samples?.some(({ name, value }) => name !== START && value === 1) === true;
  return start === undefined || isForwarded ? "" : String(Math.round(start));
}
