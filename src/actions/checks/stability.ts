import { z } from "zod";
import { isCaughtUp } from "../../diagnosis/guards/catch-up.ts";
import { disputeFailure } from "../../vocabulary/cluster-id.ts";
import { FailureError } from "../../lib/failure.ts";
import { defineCheck, type ActionContext } from "../action.ts";
import { formatCount, formatSeconds } from "../sentence.ts";
import { pause } from "../shared/calls.ts";
import { readLeaderReports, isFromOtherCluster, leadersOf, leaderNamedBy, type ObservedNode } from "../shared/nodes.ts";

const Names = z.array(z.string());
const Time = z.coerce.date().transform((time) => time.getTime());

/** Three polls take five seconds, or seven if a node hangs and each poll takes two. */
const POLL_COUNT = 3;
const POLL_INTERVAL_MS = 2500;
const SHORTEST_MS = 500;

/**
 * Polls all nodes for the leader, three times in five seconds. One poll cannot distinguish a stable leader from an
 * election, or from a leader that keeps losing and regaining leadership; comparing the active times can. Needs no
 * token. Fails with `rate-limited` if a rate limit hides the leader's active time.
 */
export const stability = defineCheck({
  name: "vault.stability",
  summary: "Watch for a few seconds whether the leader is stable",
  input: z.strictObject({}),
  output: z.object({
    stable: z.boolean().describe("At every poll the same single node was active, with the same active time."),
    known: z.boolean().describe("A node was active at the last poll."),
    leader: z
      .string()
      .describe("Its name, or empty. If two nodes claim to be the leader, the one that became active last."),
    leads_seconds: z
      .int()
      .describe(
        "How long it has led, by its own clock; 0 if unknown. Without high availability: since it was first seen active.",
      ),
    looks: z.int().describe("How often the nodes were asked: 3 times, 2.5 s apart."),
    leaderless_looks: z.int().describe("At how many polls no node was active."),
    changes: z.int().describe("How often leadership was lost, taken or regained between two polls."),
    most_active: z.int().describe("The highest number of nodes that claimed to be active at once."),
    leader_names: Names.describe("Every node that was active, in the order seen."),
    answering_names: Names.describe("Nodes that answered at the last poll (sealed ones cannot)."),
    disagreeing_names: Names.describe(
      "Of these, the nodes that name a different leader, or none. Nodes keep naming a dead leader until there is a new one.",
    ),
    newest_index: z.int().describe("The highest raft index that any node has applied; 0 if no node reports one."),
    newest_names: Names.describe("The nodes that have this index, and so hold the most data."),
    behind_names: Names.describe("Nodes that are more than 100 entries behind `newest_index`."),
    words: Names.describe("What each node reported at the last poll, one line of text per node."),
  }),
  sentence: (result) => {
    const since = result.leads_seconds > 0 ? `, for ${formatSeconds(result.leads_seconds)} now` : "";
    const changed =
      result.changes > 0 ? ` Leadership changed ${formatCount(result.changes, "time")} during the check.` : "";
    return `${result.known ? `${result.leader} is the active node${since}.` : "No active node answers."}${changed}`;
  },
  policy: [],
  read: async (context) => {
    const observations = [await poll(context)];
    while (observations.length < POLL_COUNT) observations.push(await pollAgain(context, observations.at(-1)));
    const last = observations.at(-1)?.reports ?? [];
    const leaderships = observations.map(({ reports }) => leadershipOf(reports));
    const leader = leaderships.at(-1)?.name ?? "";
    const responding = last.filter((report) => report.leader !== undefined);
    return {
      ...evaluateLeadership(leaderships),
      known: leader !== "",
      leader,
      leads_seconds: secondsAsLeader(last, leader),
      most_active: Math.max(...observations.map(({ reports }) => claims(reports).length)),
      answering_names: responding.map(({ node }) => node.name),
      disagreeing_names: responding
        .filter((report) => leaderNamedBy(report, last) !== leader)
        .map(({ node }) => node.name),
      ...evaluateIndexes(responding),
      words: last.map((report) => describeReport(report, last)),
    };
  },
});

type LeaderObservation = { readonly at: number; readonly reports: readonly ObservedNode[] };

/**
 * The leader at one poll, and its active time. Both are empty without a leader. `alone` is false if there is no leader,
 * or if two nodes claim to be active.
 */
type Leadership = { readonly name: string; readonly since: string; readonly alone: boolean };

async function poll(context: ActionContext): Promise<LeaderObservation> {
  const at = context.clock.now();
  const reports = await readLeaderReports(context);
  const [first] = leadersOf(reports);
  if (first?.view.membership === "disputed") throw new FailureError(disputeFailure(context.cluster.name, reports));
  if (first?.refusals.some(({ path, reason }) => path === "sys/leader" && reason === "rate-limited") === true)
    throw rateLimitedError(context.cluster.name, first.node.name);
  return { at, reports };
}

/** Only `sys/leader` has the active time. Without it, a stable leader looks the same as one that comes and goes. */
function rateLimitedError(cluster: string, leader: string): FailureError {
  return new FailureError({
    reason: "rate-limited",
    retryable: true,
    message:
      `cannot watch the leader of ${cluster}: ${leader} is active according to its own sys/health, but a rate limit quota refuses sealwatch everything else; ` +
      `raise the limit from another address`,
  });
}

async function pollAgain(context: ActionContext, before: LeaderObservation | undefined): Promise<LeaderObservation> {
  const passed = before === undefined ? 0 : context.clock.now() - before.at;
  await pause(context, Math.max(SHORTEST_MS, POLL_INTERVAL_MS - passed));
  return await poll(context);
}

function claims(reports: readonly ObservedNode[]): readonly Omit<Leadership, "alone">[] {
  return leadersOf(reports).map(({ node, leader }) => ({
    name: node.name,
    since: (leader?.forwards === true ? leader.seenActiveTime : leader?.activeTime) ?? "",
  }));
}

function leadershipOf(reports: readonly ObservedNode[]): Leadership {
  const [latest = { name: "", since: "" }, ...others] = claims(reports);
  return { ...latest, alone: latest.name !== "" && others.length === 0 };
}

function evaluateLeadership(leaderships: readonly Leadership[]) {
  const changes = leaderships.filter((lead, at) => {
    const before = leaderships[at - 1];
    return before !== undefined && (before.name !== lead.name || before.since !== lead.since);
  }).length;
  return {
    stable: changes === 0 && leaderships.every(({ alone }) => alone),
    looks: leaderships.length,
    leaderless_looks: leaderships.filter(({ name }) => name === "").length,
    changes,
    leader_names: [...new Set(leaderships.flatMap(({ name }) => (name === "" ? [] : [name])))],
  };
}

/** Both times come from the leader's clock, so ours does not matter. The leader reports whole seconds. */
function secondsAsLeader(reports: readonly ObservedNode[], leader: string): number {
  const report = reports.find(({ node }) => node.name === leader);
  const since = report?.leader?.activeTime ?? report?.leader?.seenActiveTime;
  if (report?.health === undefined || since === undefined) return 0;
  return Math.max(0, Math.floor(report.health.serverTimeSeconds - Time.parse(since) / 1000));
}

function evaluateIndexes(responding: readonly ObservedNode[]) {
  const known = responding.flatMap(({ node, leader: said }) =>
    said?.raftAppliedIndex === undefined ? [] : [{ name: node.name, index: said.raftAppliedIndex }],
  );
  const newest = Math.max(0, ...known.map(({ index }) => index));
  const namesOf = (wanted: (index: number) => boolean): string[] =>
    known.filter(({ index }) => wanted(index)).map(({ name }) => name);
  return {
    newest_index: newest,
    newest_names: namesOf((index) => index === newest),
    behind_names: namesOf((index) => !isCaughtUp(newest - index)),
  };
}

function describeReport(report: ObservedNode, reports: readonly ObservedNode[]): string {
  const { node, leader: said, health } = report;
  if (isFromOtherCluster(report)) return `${node.name} is of another cluster (${health?.clusterId}) and does not count`;
  if (said === undefined) return `${node.name} does not report a leader (sealed or unreachable)`;
  const named = leaderNamedBy(report, reports);
  if (!said.haEnabled)
    return `${node.name} ${said.isSelf ? "leads" : "does not lead"}, alone: no high availability, no raft here`;
  const names = said.isSelf
    ? "leads"
    : said.forwards === true
      ? "forwards to the leader"
      : named === ""
        ? "knows no leader"
        : `names ${named}`;
  return said.raftAppliedIndex === undefined
    ? `${node.name} ${names}`
    : `${node.name} ${names}, index ${said.raftAppliedIndex}`;
}
