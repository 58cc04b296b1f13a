import { z } from "zod";
import { DIAGNOSIS_POLICY } from "../../diagnosis/diagnosis.ts";
import { FOLLOWER_LAG } from "../../diagnosis/evaluation/limits.ts";
import { isCaughtUp } from "../../diagnosis/guards/catch-up.ts";
import type { TopologyMember, Topology } from "../../diagnosis/observation/topology.ts";
import { describeVoters } from "../../diagnosis/observation/topology.ts";
import { leadsSince } from "../../vocabulary/leadership.ts";
import { mergePolicy, type PolicyRule } from "../../vocabulary/vault-policy.ts";
import { leaderStepDown } from "../../vault/endpoints/health.ts";
import type { VaultNode } from "../../vault/node.ts";
import { defineAction, type ActionContext, type Precondition, type Probe } from "../action.ts";
import { nodeRead, orUnknown, refusedCall } from "../shared/calls.ts";
import { cliCommand } from "../shared/manual-command.ts";
import { readLeaderReports, leadersOf, readClockAhead } from "../shared/nodes.ts";
import {
  readActive,
  readActivePreconditions,
  readPermittedPrecondition,
  remedyPrecondition,
} from "../shared/preconditions.ts";
import { RAFT_VIEW_POLICY, readLags, readRaftView } from "../shared/raft.ts";

const CALL = { path: "sys/step-down", capabilities: ["update", "sudo"] } as const satisfies PolicyRule;
const NAME = "vault.step-down";

/**
 * Margin for comparing clocks: `server_time_utc` has whole seconds, plus the round trip. A node that steps down stands
 * for election again only after 10 s, well beyond this margin.
 */
const CLOCK_MARGIN_MS = 2000;

/**
 * Vault also returns 204 if no node can take over, and the same node may become leader again after 10 s. So the proof
 * of a step-down is the time at which the current leader became active.
 */
export const stepDown = defineAction({
  name: NAME,
  summary: "Make the active node step down",
  danger: "disruptive",
  effect: "once",
  remedy: "step-down",
  input: z.strictObject({
    node: z.string().describe("The configured name of the active node. The call is refused if another node is active."),
  }),
  output: z.object({
    stepped_down: z
      .string()
      .describe("The name of the node that was asked to step down. It can be elected again after 10 s."),
  }),
  policy: mergePolicy([...RAFT_VIEW_POLICY, ...DIAGNOSIS_POLICY]),
  grants: [CALL],
  explain: ({ node }) => ({
    call: `PUT sys/step-down on ${node}, while it is active`,
    cost: `Every request waits or fails for the seconds of an election after ${node} steps down; its requests in flight fail. It can be elected again after 10 s.`,
    proof: `Another node is active, or ${node} became leader again after the call, according to active_time in sys/leader.`,
  }),
  preconditions: async (context, { node }) => {
    context.cluster.node(node);
    return await readActivePreconditions(context, async (active) => await readFacts(context, active, node));
  },
  perform: async (context, { node }) => {
    context.cluster.node(node);
    const active = await readActive(context);
    if (active.name !== node) throw leadsElsewhere(node, active);
    await active.change(leaderStepDown, { signal: context.signal });
    return { stepped_down: node };
  },
  manualCommand: async (context, { node }) =>
    await cliCommand(context, "operator step-down", [], { node: context.cluster.node(node) }),
  probe: async (context, { node }, { at }) => {
    context.cluster.node(node);
    return await orUnknown(context, async () => await probeLeader(context, node, at));
  },
  // OpenBao responds at once, but steps down only when its requests in flight have finished, which it limits to 90 s.
  verifyWithinMs: 120_000,
});

async function readFacts(context: ActionContext, active: VaultNode, node: string): Promise<readonly Precondition[]> {
  const [followers, permitted, diagnosis] = await Promise.all([
    followerPreconditions(context, active),
    readPermittedPrecondition(context, active, [CALL], NAME),
    remedyPrecondition(context, "step-down", node),
  ]);
  return [isLeaderFact(active, node), ...followers, permitted, diagnosis];
}

function isLeaderFact({ name }: VaultNode, node: string): Precondition {
  const leads = name === node;
  const text = leads
    ? `${node} is the leader`
    : `${name} is the leader, not ${node}: check again which node should step down`;
  return { name: "leads", ok: leads, value: leads, text };
}

async function probeLeader(context: ActionContext, node: string, at: number): Promise<Probe> {
  await context.cluster.identity(nodeRead(context));
  const latest = await readLatestLeader(context);
  if (latest === undefined) return { verdict: "unknown", evidence: "no node calls itself active yet" };
  const { leader, sinceMs } = latest;
  // `perform` checked that the node was leading, so any other leader took over after the call.
  if (leader.name !== node) return { verdict: "done", evidence: `${leader.name} is the leader, not ${node}` };
  if (sinceMs === undefined)
    return { verdict: "unknown", evidence: `${node} is the leader, but does not report since when` };
  if (sinceMs > at + CLOCK_MARGIN_MS)
    return { verdict: "done", evidence: `${node} became leader again after the call, so it did step down` };
  if (sinceMs < at - CLOCK_MARGIN_MS)
    return { verdict: "not-done", evidence: `${node} has been the leader since before the call` };
  return {
    verdict: "unknown",
    evidence: `${node} became leader within seconds of the call, and the clocks are too coarse to tell which came first`,
  };
}

function leadsElsewhere(node: string, active: VaultNode): Error {
  return refusedCall(
    `cannot make ${node} step down: ${active.name} is the leader now; check again which node should step down`,
  );
}

/**
 * Checks that another node can take over: there is a healthy voter, the quorum can lose one more, and the followers
 * have caught up. The values hold no raft index, which changes with every write and would void the approval.
 */
async function followerPreconditions(context: ActionContext, active: VaultNode): Promise<readonly Precondition[]> {
  const { topology, members } = await readRaftView(context, active);
  const leaders = new Set([active.name, ...members.filter(({ leader }) => leader).map(({ name }) => name)]);
  const followers = topology.members.filter(
    ({ name, voter, health }) => voter && health === "healthy" && !leaders.has(name),
  );
  const facts = [followersFact(followers), toleranceFact(topology)];
  // Nodes that share their storage have nothing to catch up on.
  if (topology.ha === "lock") return facts;
  // A member that is not configured cannot be queried, and counts as behind.
  const nodes = context.cluster.nodes.filter((node) => followers.some(({ name }) => name === node.name));
  const lags = await readLags(context, active, nodes);
  const behind = followers.map(({ name }) => name).filter((name) => !isCaughtUp(lags.get(name)));
  return [...facts, caughtUpFact(followers, behind)];
}

function followersFact(followers: readonly TopologyMember[]): Precondition {
  const names = followers.map(({ name }) => name).sort();
  const text =
    names.length === 0
      ? "no follower is a healthy voter, so none can take over"
      : `these healthy voters can take over: ${names.join(", ")}`;
  return { name: "followers", ok: names.length > 0, value: names, text };
}

function toleranceFact(topology: Topology): Precondition {
  const { voters, healthy, needed, tolerance: spare } = topology;
  const description = `failure tolerance ${Math.max(0, spare)}`;
  return {
    name: "tolerance",
    ok: spare > 0,
    value: { voters, healthy },
    text: `${describeVoters(topology)}, ${needed} needed: ${description}`,
  };
}

function caughtUpFact(followers: readonly TopologyMember[], behind: readonly string[]): Precondition {
  const ok = followers.length > 0 && behind.length === 0;
  const text = ok
    ? `every healthy follower is at most ${FOLLOWER_LAG.runbook} entries behind the leader`
    : behind.length === 0
      ? "there is no healthy follower to compare"
      : `more than ${FOLLOWER_LAG.runbook} entries behind the leader, or could not be asked: ${behind.join(", ")}`;
  return { name: "caught-up", ok, value: ok, text };
}

/** The node that became active most recently, and when. */
type LatestLeader = {
  readonly leader: VaultNode;
  /** Unix milliseconds on our clock, accurate to about a second; undefined if the node does not report it. */
  readonly sinceMs: number | undefined;
};

/**
 * Reads `sys/leader` on every node, and converts the latest leader's active time to our clock. Needs no token.
 * Undefined if no node is active.
 */
async function readLatestLeader(context: ActionContext): Promise<LatestLeader | undefined> {
  const [latest] = leadersOf(await readLeaderReports(context));
  if (latest === undefined) return undefined;
  const { node } = latest;
  const activeMs = leadsSince(latest);
  if (activeMs === undefined) return { leader: node, sinceMs: undefined };
  return { leader: node, sinceMs: activeMs - (await readClockAhead(context, node)) };
}
