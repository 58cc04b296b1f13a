import { stopwatch } from "../../lib/clock.ts";
import { FailureError } from "../../lib/failure.ts";
import { clusterPorts, matchRaftMembers } from "../../vocabulary/raft.ts";
import { sysMounts } from "../../vault/endpoints/mounts.ts";
import { sysHostInfo, sysInFlightReq, sysMetrics, type HostInfo } from "../../vault/endpoints/server.ts";
import { tokenLookupSelf } from "../../vault/endpoints/tokens.ts";
import type { VaultNode } from "../../vault/node.ts";
import type { ActionContext } from "../action.ts";
import { nodeRead, pause, unlessFailed } from "./calls.ts";
import { hostBetween } from "./host.ts";
import { readTotals, replicationTo } from "./metrics.ts";
import {
  summarizeInFlight,
  metricsBetween,
  requestsOnMount,
  spentOn,
  type Follower,
  type LatencyFacts,
  type InFlightSample,
  type MetricsFailure,
  type RequestTimings,
  type Totals,
} from "../../diagnosis/latency/measurements.ts";

/**
 * The time between the two readings of the metrics. It is about half of a step's 10 s, because each reading may take
 * another 2 s.
 */
const WINDOW_MS = 4500;
/**
 * A round of our own requests starts every `ROUND_MS` for `ROUNDS_MS`, so that the last one finishes or times out
 * within the step's time.
 */
const ROUND_MS = 500;
const ROUNDS_MS = 3000;

type LatencyMeasurement = {
  readonly leader: VaultNode;
  readonly facts: LatencyFacts;
  readonly ports: readonly string[];
};

/** Measures a cluster for a few seconds, and only reads. Throws `no-leader`. */
export async function measureLatency(context: ActionContext): Promise<LatencyMeasurement> {
  const { cluster, clock } = context;
  const leader = await cluster.activeNode(nodeRead(context));
  const others = cluster.nodes.filter(({ name }) => name !== leader.name);
  const begun = clock.now();
  const [first, rounds, mounts, { raftIdOf, ports }] = await Promise.all([
    takeReading(context, leader, others),
    probeInRounds(context, { leader, others }),
    tryRead(context, async () => await leader.read(sysMounts, nodeRead(context))),
    readMembers(context, leader),
  ]);
  await pause(context, begun + WINDOW_MS - clock.now());
  // If the first request for metrics failed, that failure is the result and the request is not repeated. A follower
  // that did not respond is not queried again either, because it might hang again.
  const responding = others.filter(({ name }) => first.others.has(name));
  const last = typeof first.page === "string" ? first : await takeReading(context, leader, responding);
  const seconds = (last.at - first.at) / 1000;
  const pages = bothOf(first.page, last.page, seconds);
  const paths = typeof mounts === "string" ? [] : mounts.map(({ path }) => path);
  const perSecond = (mount: string): number | undefined =>
    typeof pages === "string" ? undefined : requestsOnMount(pages, mount);
  return {
    leader,
    ports,
    facts: {
      seconds,
      worked: typeof pages === "string" ? pages : metricsBetween(pages),
      own: { health: rounds.health, read: rounds.read },
      followers: rounds.followers.map(({ node, timed }) =>
        followerOf({ name: node.name, raftId: raftIdOf(node), timed, first, last, seconds }),
      ),
      crowd: summarizeInFlight(rounds.observations, { paths, perSecond }),
      host: hostBetween(first.host, last.host),
    },
  };
}

type RaftMembers = { readonly raftIdOf: (node: VaultNode) => string; readonly ports: readonly string[] };

/**
 * The leader's metrics name followers by their ids in raft, which may be random. Without raft's list (another storage,
 * or a policy that does not allow the read), the configured id has to do.
 */
async function readMembers(context: ActionContext, leader: VaultNode): Promise<RaftMembers> {
  const listed = await unlessFailed(context, async () => await leader.raftConfiguration(nodeRead(context)));
  const { pairs } = matchRaftMembers(context.cluster.nodes, listed?.servers ?? []);
  return {
    raftIdOf: ({ name, raftNodeId }) => pairs.find(({ node }) => node.name === name)?.member.nodeId ?? raftNodeId,
    ports: clusterPorts(listed?.servers),
  };
}

/** The metrics of all nodes that responded, at one moment. */
type Reading = {
  readonly at: number;
  readonly page: Totals | MetricsFailure;
  readonly host: HostInfo | undefined;
  readonly others: ReadonlyMap<string, Totals>;
};

async function takeReading(context: ActionContext, leader: VaultNode, others: readonly VaultNode[]): Promise<Reading> {
  const [page, host, pages] = await Promise.all([
    tryRead(context, async () => await readPage(context, leader)),
    tryRead(context, async () => await leader.read(sysHostInfo, nodeRead(context))),
    Promise.all(others.map(async (node) => await tryRead(context, async () => await readPage(context, node)))),
  ]);
  const responding = others.flatMap(({ name }, index) => {
    const own = pages[index];
    return own === undefined || typeof own === "string" ? [] : [[name, own] as const];
  });
  return {
    at: context.clock.now(),
    page,
    host: typeof host === "string" ? undefined : host,
    others: new Map(responding),
  };
}

async function readPage(context: ActionContext, node: VaultNode): Promise<Totals> {
  const { body } = await node.stream(sysMetrics, nodeRead(context));
  return await readTotals(body, node.name);
}

function bothOf(before: Totals | MetricsFailure, after: Totals | MetricsFailure, seconds: number) {
  if (typeof before === "string") return before;
  if (typeof after === "string") return after;
  // Our own requests between the readings were counted, so a missing counter means that a telemetry filter hides it.
  return after.has("vault_core_handle_request_count") ? { before, after, seconds } : "refused";
}

type ProbeTargets = { readonly leader: VaultNode; readonly others: readonly VaultNode[] };
type Rounds = {
  readonly health: RequestTimings;
  readonly read: RequestTimings;
  readonly followers: readonly { readonly node: VaultNode; readonly timed: RequestTimings }[];
  readonly observations: readonly InFlightSample[];
};

/** After two timeouts the result is clear, and more would only cost time. */
const MAX_TIMEOUTS = 2;

/**
 * Makes small requests in consecutive rounds, so that a hanging leader gets few of them and a hanging follower only
 * one.
 */
async function probeInRounds(context: ActionContext, { leader, others }: ProbeTargets): Promise<Rounds> {
  const [health, read] = [new RequestTimer(), new RequestTimer()];
  const theirs = others.map((node) => ({ node, watch: new RequestTimer() }));
  const observations: InFlightSample[] = [];
  const elapsed = stopwatch(context.clock);
  for (let round = 0; round * ROUND_MS < ROUNDS_MS && elapsed() < ROUNDS_MS; round++) {
    if (read.timed().unanswered >= MAX_TIMEOUTS) break;
    await pause(context, round * ROUND_MS - elapsed());
    const [requests] = await Promise.all([
      tryRead(context, async () => await leader.read(sysInFlightReq, nodeRead(context))),
      health.time(context, async () => await leader.health(nodeRead(context))),
      read.time(context, async () => await leader.read(tokenLookupSelf, nodeRead(context))),
      ...theirs
        .filter(({ watch }) => watch.timed().unanswered === 0)
        .map(
          async ({ node, watch }) =>
            await watch.time(context, async () => await node.read(tokenLookupSelf, nodeRead(context))),
        ),
    ]);
    if (typeof requests !== "string") observations.push({ at: context.clock.now(), requests });
  }
  const followers = theirs
    .filter(({ watch }) => watch.serves)
    .map(({ node, watch }) => ({ node, timed: watch.timed() }));
  return { health: health.timed(), read: read.timed(), followers, observations };
}

/** A failure with one of these reasons is still a response, and is timed as one. */
const RESPONSE_REASONS: readonly FailureError["reason"][] = ["not-found", "rate-limited", "refused", "server-error"];
/** With these reasons the node is not serving, or serves nothing itself (HashiCorp's standbys). */
const NOT_SERVING: readonly FailureError["reason"][] = [
  "sealed",
  "standby",
  "uninitialized",
  "unreachable",
  "no-leader",
];

/** Times requests to one node. Errors that say nothing about its speed (abort, denied, a bug) are thrown. */
class RequestTimer {
  readonly #ms: number[] = [];
  #unanswered = 0;
  serves = true;

  async time(context: ActionContext, request: () => Promise<unknown>): Promise<void> {
    const elapsed = stopwatch(context.clock);
    try {
      await request();
    } catch (error) {
      if (context.signal.aborted || !(error instanceof FailureError) || error.reason === "denied") throw error;
      if (NOT_SERVING.includes(error.reason)) this.serves = false;
      if (!RESPONSE_REASONS.includes(error.reason)) {
        this.#unanswered++;
        return;
      }
    }
    this.#ms.push(elapsed());
  }

  timed(): RequestTimings {
    return { ms: this.#ms, unanswered: this.#unanswered };
  }
}

type FollowerPages = {
  readonly name: string;
  readonly raftId: string;
  readonly timed: RequestTimings;
  readonly first: Reading;
  readonly last: Reading;
  readonly seconds: number;
};

function followerOf({ name, raftId, timed, first, last, seconds }: FollowerPages): Follower {
  const [before, after] = [first.others.get(name), last.others.get(name)];
  const known = before !== undefined && after !== undefined;
  const disk = known ? spentOn({ before, after, seconds }, ["vault_raft_rpc_appendEntries_storeLogs"]) : undefined;
  const pages = bothOf(first.page, last.page, seconds);
  const trips = typeof pages === "string" ? undefined : spentOn(pages, [replicationTo(raftId)]);
  return { name, read: timed, disk, trips: trips?.count === 0 ? undefined : trips };
}

/**
 * Returns the result, or why there is none. Throws on abort, and on `denied`, because a gap in the policy could hide
 * the cause.
 */
async function tryRead<T extends object>(
  { signal }: ActionContext,
  read: () => Promise<T>,
): Promise<T | MetricsFailure> {
  try {
    return await read();
  } catch (error) {
    if (signal.aborted || !(error instanceof FailureError) || error.reason === "denied") throw error;
    return error.reason === "timeout" ? "unanswered" : "refused";
  }
}
