import { z } from "zod";
import { DIAGNOSIS_POLICY } from "../../diagnosis/diagnosis.ts";
import { readMembersOfStandbys } from "../../diagnosis/facts/layout.ts";
import { reachesLeader } from "../../diagnosis/observation/heartbeats.ts";
import type { Evaluation } from "../../diagnosis/evaluation/evaluate.ts";
import { hearsLeader } from "../../diagnosis/observation/leader-status.ts";
import { objectionsTo } from "../../diagnosis/guards/objections.ts";
import { toPeersJson } from "../../diagnosis/recovery/peers-json.ts";
import { objectToPeersJson } from "../../diagnosis/observation/topology.ts";
import { FailureError } from "../../lib/failure.ts";
import { mergePolicy } from "../../vocabulary/vault-policy.ts";
import type { ActionContext } from "../action.ts";
import { defineCheck } from "../action.ts";
import { formatList, labeledList } from "../sentence.ts";
import { nodeRead } from "../shared/calls.ts";
import { readLeaderReports, describeRefusing, joinWithAnd, readNodeStates, type NodeReading } from "../shared/nodes.ts";
import { inSentences } from "../shared/preconditions.ts";
import { MEMBERS_POLICY } from "../shared/raft.ts";
import { readTopology } from "../shared/topology.ts";

const Names = z.array(z.string());

/**
 * After the loss of quorum: lists the nodes that respond and hold data, sealed or not, and writes the `peers.json` with
 * which they can continue alone. Works without a token or a leader; ids and addresses that are unknown then become
 * blanks for the operator to fill in. OPERATORS STOP SERVERS ON THIS RESULT, so it fails with `refused` if anything
 * suggests that quorum is not lost.
 */
export const survivors = defineCheck({
  name: "vault.survivors",
  summary: "List the surviving nodes and draft their peers.json",
  input: z.strictObject({}),
  output: z.object({
    survivor_names: Names.describe("Nodes that answer and hold data, sealed or not."),
    lost_names: Names.describe(
      "Nodes that are unreachable, empty or removed, or that answer with something other than their health.",
    ),
    to_unseal: z
      .array(
        z.object({
          name: z.string().describe("The node's name."),
          address: z.string().describe("Its API address."),
          pod: z.string().describe("The name of its pod, if the cluster is on Kubernetes."),
        }),
      )
      .describe("The sealed survivors, and then the lost nodes, which come back sealed."),
    newest_names: Names.describe("The survivors with the highest reported index. Sealed nodes do not report theirs."),
    newest_index: z.int().describe("The highest raft index that a survivor has applied; 0 if none reports one."),
    untold_names: Names.describe("Survivors that do not report their index."),
    members_minutes: z
      .int()
      .describe("The age of the remembered ids and addresses; 0 if a node reported them just now, or none are known."),
    complete: z.boolean().describe("Every survivor's raft id and address is known, so `peers_json` has no blanks."),
    peers_json: z
      .string()
      .describe("What `raft/peers.json` must say on every survivor. A blank, `<…>`, makes it invalid JSON on purpose."),
  }),
  sentence: (result) =>
    `Reachable with data: ${formatList(result.survivor_names)}.${labeledList("Unavailable", result.lost_names)}${labeledList("Highest raft index on", result.newest_names)}`,
  policy: mergePolicy([...MEMBERS_POLICY, ...DIAGNOSIS_POLICY]),
  read: async (context) => {
    const { cluster, clock, services, signal } = context;
    const [readings, reports, evaluation] = await Promise.all([
      readNodeStates(context),
      readLeaderReports(context),
      services.diagnose?.(cluster, { signal }),
    ]);
    // A node that an earlier recovery left out is no survivor, and must not be brought back.
    const isMember = ({ name }: { readonly name: string }): boolean =>
      evaluation?.topology.nonMembers.includes(name) !== true;
    const states = readings.filter(({ node }) => isMember(node));
    const views = reports.map(({ view }) => view).filter(isMember);
    const [reported] = await Promise.all([
      readMembersOfStandbys(context, views, nodeRead(context)),
      throwIfNotLost(context, states, evaluation),
    ]);
    const last = reported === undefined ? evaluation?.members : undefined;
    const members = reported ?? last?.value ?? [];
    const alive = states.filter(({ state }) => state === "unsealed" || state === "sealed").map(({ node }) => node.name);
    const indexes = alive.map((name) => ({
      name,
      index: reports.find(({ node }) => node.name === name)?.leader?.raftAppliedIndex,
    }));
    const newest = Math.max(0, ...indexes.map(({ index = 0 }) => index));
    return {
      survivor_names: alive,
      lost_names: states.map(({ node }) => node.name).filter((name) => !alive.includes(name)),
      to_unseal: listToUnseal(context, states),
      newest_names: newest === 0 ? [] : indexes.filter(({ index }) => index === newest).map(({ name }) => name),
      newest_index: newest,
      untold_names: indexes.filter(({ index }) => index === undefined).map(({ name }) => name),
      members_minutes: last === undefined ? 0 : Math.max(1, Math.round((clock.now() - last.at) / 60_000)),
      complete: alive.length > 0 && alive.every((name) => members.some((member) => member.node === name)),
      peers_json: toPeersJson(alive, members),
    };
  },
});

function listToUnseal({ cluster, services }: ActionContext, readings: readonly NodeReading[]) {
  const pods = services.workload?.(cluster.name)?.settings.pods;
  return readings
    .filter(({ state }) => state !== "unsealed")
    .toSorted((left, right) => Number(right.state === "sealed") - Number(left.state === "sealed"))
    .map(({ node: { name, address } }) => ({ name, address, pod: pods?.get(name) ?? name }));
}

async function throwIfNotLost(
  context: ActionContext,
  readings: readonly NodeReading[],
  evaluation: Evaluation | undefined,
): Promise<void> {
  const objections = evaluation === undefined ? [] : objectionsTo(evaluation, "peers.json", undefined);
  const why =
    (objections.length === 0 ? undefined : inSentences(objections)) ??
    describeRefusing(readings) ??
    (await describeActiveLeader(context, readings)) ??
    describeNoResponse(readings, evaluation?.topology.nonMembers ?? []) ??
    objectToPeersJson(evaluation?.topology ?? (await readTopology(context, readings)));
  if (why === undefined) return;
  throw new FailureError({
    reason: "refused",
    retryable: true,
    message: `cannot call the majority of ${context.cluster.name} lost: ${why.replace(/[.]$/u, "")}. Do not stop, wipe or remove any node`,
  });
}

async function stillHears(context: ActionContext, { state, view, node }: NodeReading): Promise<boolean> {
  return state === "unsealed" && hearsLeader(view) && (await reachesLeader(node, nodeRead(context)));
}

async function describeActiveLeader(
  context: ActionContext,
  readings: readonly NodeReading[],
): Promise<string | undefined> {
  const hears = await Promise.all(readings.map(async (reading) => await stillHears(context, reading)));
  const hearing = readings.filter((_, index) => hears[index] === true).map(({ node }) => node.name);
  if (hearing.length === 0) return undefined;
  const unreachable = readings.filter(({ state }) => state === "unreachable").map(({ node }) => node.name);
  const led = `${joinWithAnd(hearing)} ${hearing.length === 1 ? "hears" : "hear"} a running leader, so there is a quorum`;
  if (unreachable.length === 0) return `${led}; ask again`;
  return `${led}; sealwatch alone cannot reach ${joinWithAnd(unreachable)}: look at the network and the addresses between them`;
}

/**
 * If no node responds, a lost cluster looks the same as a sealwatch that is cut off, and there is no survivor to
 * continue with.
 */
function describeNoResponse(readings: readonly NodeReading[], nonMembers: readonly string[]): string | undefined {
  if (readings.some(({ state }) => state !== "unreachable")) return undefined;
  if (nonMembers.length > 0)
    return `no raft member answers; start ${joinWithAnd(readings.map(({ node }) => node.name))}. Do not start or unseal ${joinWithAnd(nonMembers)} with old data`;
  return "no node answers, and that may be sealwatch's own network; look at the machines themselves, and start servers that are down with the data they have";
}
