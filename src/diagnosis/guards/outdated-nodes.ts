/*
 * Once a newer version has been active, or the seal was migrated, a node must not run as it did before. That follows
 * from the history of the nodes, so it holds whether the change was made by a run, by hand, or was given up halfway.
 */
import type { Timestamp } from "../../lib/clock.ts";
import { quorum } from "../../vocabulary/raft.ts";
import { isOlderVersion } from "../../vocabulary/version.ts";
import type { ClusterState, Finding } from "../evaluation/problem.ts";
import { isNodeUnsealed, type Operations } from "../facts/operations.ts";
import type { LeaderStatus } from "../observation/leader-status.ts";
import { reportsOtherSeal, type NodeHistory, type NodeRecord } from "../observation/node-history.ts";
import type { NodeView } from "../observation/observation.ts";

type Cluster = {
  readonly at: Timestamp;
  readonly nodes: readonly NodeView[];
  readonly leaderStatus: LeaderStatus;
  readonly nodeHistory?: NodeHistory | undefined;
  readonly operations?: Operations | undefined;
};

/** If no node is active after this time, the upgraded nodes may be unable to lead. */
const TAKEOVER_MS = 60_000;

export function withHistory(state: ClusterState): Cluster {
  return { ...state, nodeHistory: state.last.nodeHistory?.value, operations: state.last.operations?.value };
}

/** Undefined for a node that does not have this cluster's data, because it is another cluster's or is being restored. */
export function recordOf({ nodeHistory }: Cluster, { name, membership }: NodeView): NodeRecord | undefined {
  const record = nodeHistory?.nodes.find((each) => each.name === name);
  return membership === "stranger" || record?.isEmptied === true ? undefined : record;
}

/**
 * The oldest version that may run on the cluster's data. That is the upgraded nodes' version already while they elect a
 * leader among themselves. Undefined during a rollback, which decides that itself.
 */
export function leastVersion({ at, nodes, leaderStatus, nodeHistory, operations }: Cluster): string | undefined {
  if (operations?.upgrade?.isRollback === true) return undefined;
  const { version, activeAt = -Infinity } = nodeHistory ?? {};
  const running = nodes.flatMap((view) => (isNodeUnsealed(view) && view.membership === "ours" ? view.status : []));
  const isElecting =
    leaderStatus.by !== "itself" && at - activeAt < TAKEOVER_MS && running.length >= quorum(nodes.length);
  const [oldest] = running.map((status) => status?.version).toSorted(byAge);
  return isElecting && running.every((status) => isOlderVersion(version, status?.version)) ? oldest : version;
}

function byAge(left: string | undefined, right: string | undefined): number {
  return Number(isOlderVersion(right, left)) - Number(isOlderVersion(left, right));
}

/** Whether the node has an older version than it may run, or may have got one in an unfinished rollback. */
export function hasOldVersion(cluster: Cluster, view: NodeView): boolean {
  const [{ version, isUncertain = false } = {}, least] = [recordOf(cluster, view), leastVersion(cluster)];
  return isOlderVersion(version, least) || (isUncertain && least !== undefined && !isOlderVersion(least, version));
}

/**
 * The version to install on these nodes before they start. SAFETY: only an empty node gets an older version than it
 * had.
 */
export function versionToInstall(cluster: Cluster, names: readonly string[], areEmpty: boolean): string | undefined {
  const views = cluster.nodes.filter(({ name }) => names.includes(name));
  const records = views.map((view) => recordOf(cluster, view));
  const least = leastVersion(cluster);
  if (!areEmpty && records.some((record) => isOlderVersion(least, record?.version))) return undefined;
  const isNeeded = views.some((view) => hasOldVersion(cluster, view)) || records.some((each) => each?.isUncertain);
  return isNeeded ? least : undefined;
}

/** The oldest version that may open the data of these nodes. An upgraded standby needs more than the active node. */
export function leastVersionOf(cluster: Cluster, names: readonly string[]): string | undefined {
  const least = leastVersion(cluster);
  const own = cluster.nodes.flatMap((view) => (names.includes(view.name) && recordOf(cluster, view)?.version) || []);
  return least && [least, ...own].toSorted(byAge).at(-1);
}

/** Whether the node can win an election, as far as sealwatch sees. */
export function mayLead(view: NodeView): boolean {
  return isNodeUnsealed(view) || reportsOtherSeal(view);
}

/** Forbids whatever would make the active node hand over. */
export function keepLeader({ leaderStatus }: Cluster, why: string): Pick<Finding, "forbids" | "forbidsOn"> {
  if (leaderStatus.by !== "itself") return { forbids: {} };
  return { forbids: { "step-down": why, restart: why }, forbidsOn: leaderStatus.node };
}
