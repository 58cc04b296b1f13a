import { z } from "zod";
import { whyUnsettled } from "../../diagnosis/guards/catch-up.ts";
import type { Topology } from "../../diagnosis/observation/topology.ts";
import { describeVoters } from "../../diagnosis/observation/topology.ts";
import { leadsSince } from "../../vocabulary/leadership.ts";
import { LIST_NODES } from "../../vocabulary/out-of-reach.ts";
import { compareVersions, parseVersion } from "../../vocabulary/version.ts";
import type { VaultNode } from "../../vault/node.ts";
import { defineCheck, type ActionContext } from "../action.ts";
import { formatList } from "../sentence.ts";
import { nodeRead } from "../shared/calls.ts";
import { readNodeStates, type NodeReading } from "../shared/nodes.ts";
import { readActiveIfAny } from "../shared/preconditions.ts";
import {
  orWithoutRaft,
  RAFT_VIEW_POLICY,
  readLags,
  readRaftView,
  type RaftMember,
  type RaftView,
} from "../shared/raft.ts";
import { readTopology } from "../shared/topology.ts";

const Names = z.array(z.string());

/**
 * Names the next node to upgrade: first the standbys below the target version, then the leader. So that two nodes are
 * never down at once, it names none until every node is unsealed, caught up and healthy according to autopilot.
 * Leadership may move, so run it again before each node. Without a leader it still works, and needs no token. A rolling
 * restart has the same order.
 */
export const upgradeOrder = defineCheck({
  name: "vault.upgrade-order",
  summary: "Name the node to upgrade or restart next",
  input: z.strictObject({
    target: z
      .string()
      .refine((text) => text === "" || parseVersion(text) !== undefined, "a version like 1.21.2 or 1.21.2+ent")
      .default("")
      .describe(
        "The version that is being installed: `1.21.2`, `1.21.2+ent`. Without it, a node is at the target once `vault.restarted` has seen its restart in this run.",
      ),
    node: z.string().optional().describe("The node being upgraded. It does not count as lost while it is down."),
  }),
  output: z.object({
    settled: z
      .boolean()
      .describe(
        "There is a leader, and every node is unsealed, a healthy member of raft and at most 100 entries behind.",
      ),
    waits_for: z.string().describe("Why the cluster is not settled, as text; empty if it is."),
    next: z
      .string()
      .describe(
        "The node to upgrade now, standbys first. Empty while the cluster is not settled, and when no node is older than the target.",
      ),
    next_address: z.string().describe("The API address of `next`; empty if there is none."),
    next_is_leader: z.boolean().describe("`next` is the active node, so no standby is left to upgrade."),
    remaining_names: Names.describe("Nodes older than the target, the leader last."),
    remaining_versions: Names.describe(
      "Their distinct versions. More than one means that an earlier upgrade was never finished.",
    ),
    done_names: Names.describe("Nodes that are at the target."),
    newer_names: Names.describe("Nodes newer than the target, on which it must not be installed."),
    sealed_names: Names.describe("Nodes that are sealed."),
    unknown_names: Names.describe("Nodes that report no readable version."),
    leader: z.string().describe("The configured name of the active node; empty while there is none."),
    leader_version: z.string().describe("The version that it reports; empty while there is no leader."),
    leader_done: z.boolean().describe("There is a leader, and it is at the target."),
    lost_names: Names.describe(
      "Members other than `node` that do not report being unsealed and that autopilot does not call healthy.",
    ),
    voters: z.int().describe("How many nodes can become active: raft's voters, or all nodes without raft."),
    healthy_voters: z.int().describe("How many of them are healthy. Without a leader: how many are unsealed."),
    quorum: z.int().describe("How many voters it takes to have a leader: 2 of 3, 3 of 5. Without raft: 1."),
    margin: z.int().describe("`healthy_voters` minus `quorum`: how many more may be lost. Negative without a quorum."),
    health: z.string().describe("`3 voters, 2 healthy`, or `3 nodes on consul, 2 healthy`."),
    stable_seconds: z
      .int()
      .describe(
        "How long autopilot has called every member healthy; 0 while it does not. A restart shorter than 10 s does not reset it. Without raft: how long the leader has led.",
      ),
    states: z.string().describe("Each node's state, with its version or whether it has restarted, as sentences."),
    at_seconds: z.int().describe("When this was read: Unix time in seconds."),
  }),
  sentence: (result, { target }) =>
    `${target ? `At ${target}` : "Restarted"}: ${formatList(result.done_names)}. ${result.settled ? "All nodes are healthy." : `Not ready: ${result.waits_for}.`}`,
  policy: RAFT_VIEW_POLICY,
  read: async (context, { target, node }) => {
    if (node !== undefined) context.cluster.node(node);
    const view = await readUpgradeView(context, await readAgeOf(context, target));
    return {
      ...describeProgress(view),
      ...describeOrder(view),
      ...describeLeader(view),
      lost_names: view.nodes
        .filter((each) => each.name !== node && isLost(each))
        .map(({ name }) => name)
        .filter((name) => !view.topology.nonMembers.includes(name)),
      ...describeQuorum(view.topology),
      states: describeStates(view, target),
      at_seconds: Math.floor(context.clock.now() / 1000),
    };
  },
});

const ALONE =
  "is the only node, so its restart is an outage; announce one, copy its storage while it is stopped, and change it then";

/** Gives the `age` of an `UpgradeNode`. */
type AgeOf = (reading: NodeReading) => number | undefined;

async function readAgeOf({ cluster, services, run, signal }: ActionContext, text: string): Promise<AgeOf> {
  const target = parseVersion(text);
  if (target !== undefined)
    return ({ health }) => {
      const version = parseVersion(health?.version ?? "");
      return version === undefined ? undefined : compareVersions(version, target);
    };
  const runs = await services.openRuns?.(cluster.name, { signal });
  const { restartedNodes = [] } = runs?.find(({ id }) => id === run) ?? {};
  return ({ node }) => (restartedNodes.includes(node.name) ? 0 : -1);
}

function describeStates(view: UpgradeView, target: string): string {
  const sentences = view.nodes.map((node) => {
    const { name, reading, age } = node;
    const role = node === leaderOf(view) ? "active" : "unsealed";
    const restart = age === 0 ? "has restarted" : "was not seen to restart";
    const progress = target === "" ? restart : `reports ${versionOf(node) || "no version"}`;
    return `${name} is ${reading.state === "unsealed" ? role : reading.state}, and ${progress}.`;
  });
  return sentences.join(" ");
}

function describeProgress(view: UpgradeView) {
  const waits = waitsFor(view);
  const order = inOrder(view);
  const next = waits === "" ? order[0] : undefined;
  return {
    settled: waits === "",
    waits_for: waits,
    next: next?.name ?? "",
    next_address: next?.reading.node.address ?? "",
    next_is_leader: next !== undefined && next.name === leaderOf(view)?.name,
    stable_seconds: view.stableSeconds,
  };
}

function waitsFor(view: UpgradeView): string {
  const { ha, entry, voters } = view.topology;
  if (entry?.hidesNodes === true) return `the nodes behind ${entry.name} cannot be asked; ${LIST_NODES}`;
  if (view.raft !== undefined && ha !== "raft" && voters === 1)
    return `no raft here: ${view.raft.active.name} ${ALONE}`;
  const unconfigured = (view.raft?.members ?? []).filter(({ state }) => entry !== undefined && state === undefined);
  const sentences = [
    ...view.nodes.map(ha === "raft" ? describeBlocker : describeBlockerWithoutRaft).filter((text) => text !== ""),
    ...unconfigured.map(({ name }) => `${name} cannot be asked`),
  ];
  if (view.raft !== undefined) return sentences.join(", ");
  const unavailable = view.nodes.filter(({ reading }) => reading.state !== "unsealed");
  return ["there is no leader", ...unavailable.map(({ name, reading }) => `${name} is ${reading.state}`)].join(", ");
}

/**
 * Standbys first: their restart affects no client, and leadership must never pass from a newer version to an older one.
 */
function inOrder(view: UpgradeView): readonly UpgradeNode[] {
  const leader = leaderOf(view);
  const remaining = view.nodes.filter(({ age }) => age !== undefined && age < 0);
  return [...remaining.filter((node) => node !== leader), ...remaining.filter((node) => node === leader)];
}

function describeOrder(view: UpgradeView) {
  const names = (wanted: (node: UpgradeNode) => boolean): string[] => view.nodes.filter(wanted).map(({ name }) => name);
  const remaining = inOrder(view);
  return {
    remaining_names: remaining.map(({ name }) => name),
    remaining_versions: [...new Set(remaining.map(versionOf))].sort(),
    done_names: names(({ age }) => age === 0),
    newer_names: names(({ age }) => age !== undefined && age > 0),
    sealed_names: names(({ reading }) => reading.state === "sealed"),
    unknown_names: names(({ age }) => age === undefined),
  };
}

function describeLeader(view: UpgradeView) {
  const leader = leaderOf(view);
  return {
    leader: leader?.name ?? "",
    leader_version: leader === undefined ? "" : versionOf(leader),
    leader_done: leader?.age === 0,
  };
}

function leaderOf({ raft, nodes }: UpgradeView): UpgradeNode | undefined {
  return nodes.find(({ name }) => name === raft?.active.name);
}

function versionOf({ reading }: UpgradeNode): string {
  return reading.health?.version ?? "";
}

/** A node that only sealwatch cannot reach is not lost, as long as autopilot calls it healthy. */
function isLost({ reading, member }: UpgradeNode): boolean {
  return reading.state !== "unsealed" && member?.autopilotHealthy !== true;
}

function describeQuorum(topology: Topology) {
  const { voters, healthy, needed, tolerance } = topology;
  return { voters, healthy_voters: healthy, quorum: needed, margin: tolerance, health: describeVoters(topology) };
}

/** A configured node: its own health, raft's view of it, and its version compared with the target. */
type UpgradeNode = {
  readonly name: string;
  readonly reading: NodeReading;
  /** Undefined without a leader, and for a node that is not a member. */
  readonly member: RaftMember | undefined;
  /** Negative if older than the target, positive if newer; undefined without a readable version. */
  readonly age: number | undefined;
  /** Raft entries behind the leader; undefined if either did not report its index. */
  readonly lag: number | undefined;
};

type UpgradeView = {
  readonly topology: Topology;
  readonly nodes: readonly UpgradeNode[];
  /** Undefined while no node is active. */
  readonly raft: RaftView | undefined;
  /** How long autopilot has called every member healthy, by the leader's clock; 0 while one is unhealthy. */
  readonly stableSeconds: number;
};

/**
 * Reads every node's health (no token). If there is an active node, also raft's configuration and autopilot's state
 * (read token).
 */
async function readUpgradeView(context: ActionContext, ageOf: AgeOf): Promise<UpgradeView> {
  const active = await readActiveIfAny(context);
  if (active === undefined) {
    const readings = await readNodeStates(context);
    const nodes = readings.map((reading) => toNode(reading, { ageOf, raft: undefined, lags: new Map() }));
    return { topology: await readTopology(context, readings), nodes, raft: undefined, stableSeconds: 0 };
  }
  const [raft, lags, stableSeconds] = await Promise.all([
    readRaftView(context, active),
    readLags(context, active, context.cluster.nodes),
    readStableSeconds(context, active),
  ]);
  const nodes = raft.readings.map((reading) => toNode(reading, { ageOf, raft, lags }));
  return { topology: raft.topology, nodes, raft, stableSeconds };
}

function describeBlockerWithoutRaft({ name, reading: { state, health } }: UpgradeNode): string {
  if (state !== "unsealed") return `${name} is ${state}`;
  return health?.haConnectionHealthy === false ? `${name} has no contact with the leader` : "";
}

/** Why a node holds up the upgrade; empty if it does not. */
function describeBlocker({ name, reading: { state }, member, lag }: UpgradeNode): string {
  return state === "unsealed" ? (whyUnsettled(name, member, lag) ?? "") : `${name} is ${state}`;
}

type Sources = {
  readonly ageOf: AgeOf;
  readonly raft: RaftView | undefined;
  readonly lags: ReadonlyMap<string, number | undefined>;
};

function toNode(reading: NodeReading, { ageOf, raft, lags }: Sources): UpgradeNode {
  const { name } = reading.node;
  return {
    name,
    reading,
    member: raft?.members.find((member) => member.name === name),
    age: ageOf(reading),
    lag: lags.get(name),
  };
}

async function readStableSeconds(context: ActionContext, active: VaultNode): Promise<number> {
  const [autopilot, { serverTimeSeconds }] = await Promise.all([
    orWithoutRaft(context, active, async () => await active.autopilotState(nodeRead(context))),
    active.health(nodeRead(context)),
  ]);
  if (autopilot === undefined) {
    const since = leadsSince({ leader: await active.leader(nodeRead(context)) }) ?? Infinity;
    return Math.max(0, Math.floor((context.clock.now() - since) / 1000));
  }
  const ages = autopilot.servers.map(({ healthy, stableSinceSeconds }) =>
    healthy && stableSinceSeconds !== undefined ? Math.floor(serverTimeSeconds - stableSinceSeconds) : 0,
  );
  return ages.length === 0 ? 0 : Math.max(0, Math.min(...ages));
}
