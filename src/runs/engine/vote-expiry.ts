import type { Timestamp } from "../../lib/clock.ts";
import { formatDuration } from "../../lib/duration.ts";
import type { RunEvent } from "./events.ts";
import { countingVotes } from "./gate-terms.ts";
import type { Gate, GateRecord, OpenRun, Vote } from "./run.ts";

/** When the gate or one of its votes expires, whichever comes first. */
export function nextExpiry({ expiresAt, votes, votesExpireMs }: Gate): Timestamp {
  return Math.min(expiresAt, ...votes.map(({ at }) => at + votesExpireMs));
}

/** A `Said` and no event of its own, so that an older version can still read the run. */
export function expireVotes(gate: Gate, at: Timestamp): readonly RunEvent[] {
  return overdueVotes(gate, at).map(({ by }) => ({
    type: "Said",
    at,
    text: `The approval of ${by.name} is ${formatDuration(gate.votesExpireMs)} old and no longer counts. ${by.name} may approve again.`,
    by: undefined,
    votesExpired: true,
  }));
}

/** Takes the expired votes from the open gate, and keeps them in its record. */
export function afterVotesExpired(run: OpenRun, at: Timestamp): OpenRun {
  const { phase } = run;
  if (phase.name !== "gate") return run;
  const gate = { ...phase.gate, votes: countingVotes(phase.gate, at) };
  const gates = run.gates.map((record) =>
    record.gate.id === gate.id
      ? { ...record, gate, expiredVotes: [...(record.expiredVotes ?? []), ...overdueVotes(phase.gate, at)] }
      : record,
  );
  return { ...run, phase: { ...phase, gate }, gates };
}

/** Every approval that the gate was given, oldest first, for the run's history. */
export function allVotes({ gate, expiredVotes = [] }: GateRecord): readonly (Vote & { readonly expired?: true })[] {
  return [...expiredVotes.map((vote) => ({ ...vote, expired: true }) as const), ...gate.votes];
}

/** How many approvals counted when the last one was given. */
export function approvalsReached({ gates }: OpenRun, gate: Gate): number {
  const votes = [...(gates.find((record) => record.gate.id === gate.id)?.expiredVotes ?? []), ...gate.votes];
  const last = votes.at(-1);
  return last === undefined ? 0 : countingVotes({ ...gate, votes }, last.at).length;
}

function overdueVotes(gate: Gate, at: Timestamp): Gate["votes"] {
  const counting = countingVotes(gate, at);
  return gate.votes.filter((vote) => !counting.includes(vote));
}
