import type { NodeProbe } from "../../diagnosis/observation/probe-nodes.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { leadsSince, rankLeaders } from "../../vocabulary/leadership.ts";
import { wasRequestedBefore, counter, gauge, withSamples, withValue, type Collector } from "../collector.ts";

const changesTotal = counter(
  "sealwatch_cluster_leader_changes_total",
  "Changes of the active node that this exporter saw at its scrapes: another node is active, or the same one with a new start time. There may have been more. Always a sample for every configured cluster.",
);
const leaderInfo = gauge(
  "sealwatch_cluster_leader_info",
  "1, with the node that is active; if two claim to be, the one that became active later. No sample while none does.",
  ["vault_node"],
);
const since = gauge(
  "sealwatch_cluster_leader_since_timestamp_seconds",
  "When the active node became active, as a Unix time by its own clock. No sample while none is active, or without high availability.",
);

/** Trusts only what a node says about itself, never what it says about another. */
export function createLeadershipCollector(): Collector {
  const history = createLeaderHistory();
  return {
    name: "leadership",
    help: "Which node is active, since when, and how often this exporter saw that change, without a token.",
    families: [changesTotal, leaderInfo, since],
    policy: [],
    async collect({ cluster, probes }) {
      const { leader, changes } = history(cluster.name, await probes());
      return [
        withValue(changesTotal, changes),
        withSamples(leaderInfo, leader === undefined ? [] : [{ labels: { vault_node: leader.node }, value: 1 }]),
        withValue(since, leader?.since === undefined ? undefined : leader.since / 1000),
      ];
    },
  };
}

/** `since` is undefined if the node does not report it. */
type Leader = { readonly node: string; readonly since: Timestamp | undefined };

/** Takes the probes of a scrape; returns the current leader and the number of changes so far. */
type LeaderHistory = (
  cluster: string,
  probes: readonly NodeProbe[],
) => { readonly leader: Leader | undefined; readonly changes: number };

/** The last leader that was seen, and when its cluster was probed. */
type LeaderState = {
  readonly requestedAt: Timestamp;
  readonly leader: Leader | undefined;
  readonly changes: number;
  /**
   * When each node's latest leadership began. The nodes' clocks differ, so these times identify a leadership but do not
   * say which came first.
   */
  readonly leads: ReadonlyMap<string, Timestamp | undefined>;
};

const NOTHING: LeaderState = { requestedAt: 0, leader: undefined, changes: 0, leads: new Map() };

/** If no leader is seen for a while and then the same leader again, that is not a change. */
export function createLeaderHistory(): LeaderHistory {
  const clusters = new Map<string, LeaderState>();
  return (cluster, probes) => {
    const leader = leaderOf(probes);
    const seen = updateLeaderState(clusters.get(cluster) ?? NOTHING, leader, probeTimeOf(probes));
    clusters.set(cluster, seen);
    return { leader, changes: seen.changes };
  };
}

function leaderOf(probes: readonly NodeProbe[]): Leader | undefined {
  const [leader] = rankLeaders(probes);
  return leader === undefined ? undefined : { node: leader.node.name, since: leadsSince(leader) };
}

function probeTimeOf(probes: readonly NodeProbe[]): Timestamp {
  return Math.min(...probes.map((probe) => probe.requestedAt));
}

/** Ignores older responses: otherwise two concurrent scrapes could count one change forward, back and forward again. */
function updateLeaderState(last: LeaderState, leader: Leader | undefined, at: Timestamp): LeaderState {
  if (leader === undefined || wasRequestedBefore(at, last.requestedAt)) return last;
  const leads = new Map([...last.leads, [leader.node, leader.since ?? last.leads.get(leader.node)]]);
  if (last.leader === undefined) return { requestedAt: at, leader, changes: last.changes, leads };
  if (isOver(leader, last.leader, last.leads)) return { ...last, requestedAt: at };
  const changed = leader.node !== last.leader.node || differ(leader.since, last.leader.since);
  const since = leader.since ?? (changed ? undefined : last.leader.since);
  return { requestedAt: at, leader: { node: leader.node, since }, changes: last.changes + Number(changed), leads };
}

/**
 * A former leader that is cut off still claims its old leadership, and while the new leader does not respond it is the
 * only node with a claim.
 */
function isOver({ node, since }: Leader, { node: latest }: Leader, leads: LeaderState["leads"]): boolean {
  return node !== latest && since !== undefined && leads.get(node) === since;
}

/** If the same node reports another start time, it lost leadership in between. A missing time proves nothing. */
function differ(left: Timestamp | undefined, right: Timestamp | undefined): boolean {
  return left !== undefined && right !== undefined && left !== right;
}
