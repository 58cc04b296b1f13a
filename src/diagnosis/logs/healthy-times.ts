import type { Timestamp } from "../../lib/clock.ts";
import type { LogGroup, LogSummary } from "../../server-log/summary.ts";
import type { Dated } from "../facts/fact.ts";
import type { MemberHealth } from "../facts/members.ts";
import { hasConfirmedLeader, type LeaderStatus } from "../observation/leader-status.ts";
import { isUnsealed } from "../observation/node-state.ts";
import type { NodeView, Observation } from "../observation/observation.ts";

type NodeTimes = {
  /** The last poll at which the node had been healthy for a while. */
  readonly healthyAt?: Timestamp | undefined;
  /** Undefined unless the node is healthy now. */
  readonly healthySince?: Timestamp | undefined;
  /**
   * The poll that saw the node come back, or 0 if it was unsealed at the first poll. Undefined unless it is unsealed
   * now.
   */
  readonly unsealedSince?: Timestamp | undefined;
};

/** The times by node name. They separate what a node logged while it was healthy from what came with a fault. */
export type HealthyTimes = Readonly<Record<string, NodeTimes | undefined>>;

/** After a longer pause, a fault may have begun or ended unseen. */
const MAX_PAUSE_MS = 5 * 60_000;

/** A node that keeps failing looks healthy for moments in between. */
const MIN_HEALTHY_MS = 30_000;

/** A message that was logged for this long while nothing was wrong counts as usual for the node. */
export const USUAL_MS = 5 * 60_000;

/** A cause may be logged this long before a poll sees its effect. */
const EFFECT_MS = 45_000;

/**
 * A server logs that it is unsealed just after raft has started. An error from this long before may be raft's, and
 * still counts.
 */
const UNSEAL_MS = 500;

/**
 * `problemNodes` has the node of each problem. A problem of the whole cluster (undefined) counts for the nodes that may
 * cause it.
 */
export function findTroubledNodes(
  { nodes, leaderStatus }: Observation & { readonly leaderStatus: LeaderStatus },
  { members }: { readonly members: readonly { readonly name: string; readonly health: MemberHealth }[] },
  problemNodes: readonly (string | undefined)[],
): readonly string[] {
  const leader = hasConfirmedLeader(leaderStatus) ? leaderStatus.node : undefined;
  const isTroubled = ({ name, status }: NodeView): boolean =>
    problemNodes.includes(name) ||
    leader === undefined ||
    !isUnsealed(status?.state) ||
    (name === leader && problemNodes.includes(undefined)) ||
    members.some((member) => member.name === name && member.health !== "healthy");
  return nodes.filter(isTroubled).map(({ name }) => name);
}

export function updateHealthyTimes(
  { nodes, at }: Observation,
  troubled: readonly string[],
  before: Dated<HealthyTimes> | undefined,
): HealthyTimes {
  const known = before !== undefined && Math.abs(at - before.at) <= MAX_PAUSE_MS ? before.value : {};
  return Object.fromEntries(
    nodes.map(({ name, status }): [string, NodeTimes] => {
      const { healthyAt, healthySince = at, unsealedSince = at } = known[name] ?? { unsealedSince: 0 };
      const times = { healthyAt, unsealedSince: isUnsealed(status?.state) ? unsealedSince : undefined };
      if (troubled.includes(name)) return [name, times];
      return [name, { ...times, healthySince, healthyAt: at - healthySince >= MIN_HEALTHY_MS ? at : healthyAt }];
    }),
  );
}

/** Whether the node also logged this message while it was healthy. */
export function isUsual({ episodeAt }: LogGroup, healthyAt: Timestamp | undefined): boolean {
  return healthyAt !== undefined && episodeAt < healthyAt - USUAL_MS;
}

/** Whether the node has started, been unsealed or been healthy since it last logged this message. */
export function hasEnded({ lastAt }: LogGroup, summary: LogSummary, healthyAt = 0): boolean {
  const { launchedAt, startedAt, unsealedAt } = summary;
  return lastAt < Math.max(launchedAt, startedAt, unsealedAt - UNSEAL_MS, healthyAt - EFFECT_MS);
}
