import type { Timestamp } from "../lib/clock.ts";
import type { AutopilotState } from "../vault/endpoints/raft-autopilot-state.ts";
import type { NodeProgress } from "./facts/progress.ts";

/**
 * MemberHealth is how a member of raft is. Only a `healthy` one counts towards the margin, by which steps are allowed. Only a `lost` one
 * wakes people. A `doubtful` one does neither: autopilot and the node itself disagree, as in the first seconds after it ends.
 */
export type MemberHealth = "healthy" | "doubtful" | "lost";

/** AutopilotReport is what autopilot says of a member, up to 10 s late. */
export type AutopilotReport = {
  /** Undefined when it never heard of the member. */
  readonly healthy: boolean | undefined;
  /** How long ago the leader last heard of the member. */
  readonly lastContactMs: number | undefined;
  /** The member's index and the leader's, where the lag is all that autopilot holds against the member. */
  readonly lag?: { readonly index: number; readonly leaderIndex: number } | undefined;
};

/** What the node says of itself; both are undefined for a member that is no configured node. */
type OwnWord = { readonly isUnsealed?: boolean | undefined; readonly progress: NodeProgress | undefined };

/** Autopilot's default for `last_contact_threshold`. */
export const LAST_CONTACT_MS = 10_000;

/** Autopilot's default for `max_trailing_logs`. */
const TRAILING_LOGS = 1000;

/** Autopilot hears of a standby every 5 s, and looks every 10 s. */
const UNHEARD_MS = 30_000;

/** A standby applies a write a moment after the leader, and two looks may fall into that moment. */
const STALLED_MS = 5000;

/** Picks what autopilot says of the member with this id. */
export function autopilotReport({ servers, leader: leaderId }: AutopilotState, id: string): AutopilotReport {
  const [member, leader] = [id, leaderId].map((wanted) => servers.find((server) => server.id === wanted));
  const report = { healthy: member?.healthy, lastContactMs: member?.lastContactMs };
  if (member === undefined || leader === undefined || member.healthy) return report;
  const isHeard = (member.lastContactMs ?? Infinity) < LAST_CONTACT_MS && member.lastTerm === leader.lastTerm;
  return isHeard ? { ...report, lag: { index: member.lastIndex, leaderIndex: leader.lastIndex } } : report;
}

/** Judges a member by autopilot's report and by the node's own word, which is newer. */
export function judgeMember(report: AutopilotReport, { isUnsealed, progress }: OwnWord, at: Timestamp): MemberHealth {
  if (isLost(report, progress, at)) return "lost";
  return isUnsealed !== false && (report.healthy === true || hasCaughtUp(report, progress)) ? "healthy" : "doubtful";
}

/** Autopilot calls a member healthy that it hears, even one that gets no data. Where nothing is written, the index tells nothing. */
function isLost(
  { healthy, lastContactMs = 0 }: AutopilotReport,
  own: NodeProgress | undefined,
  at: Timestamp,
): boolean {
  if (own === undefined) return healthy !== true;
  const { standsSince = at, movedAt = 0 } = own;
  const isUnheard = healthy === false && lastContactMs > UNHEARD_MS;
  return at - standsSince >= STALLED_MS || (isUnheard && at - movedAt > UNHEARD_MS);
}

/** Autopilot compares the leader's index with one that is up to 5 s old, so from 200 writes a second on every standby seems to lag. */
function hasCaughtUp({ lag }: AutopilotReport, own: NodeProgress | undefined): boolean {
  return (
    lag !== undefined && own !== undefined && own.index > lag.index && lag.leaderIndex - own.index <= TRAILING_LOGS
  );
}
