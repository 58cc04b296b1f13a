import type { Timestamp } from "../../lib/clock.ts";
import { gateDemand, type Danger, type GateDemand } from "../../vocabulary/danger.ts";
import type { Person } from "../../people/access/person.ts";
import { excludesStarter, type Team } from "../../people/access/team.ts";
import type { DoStep } from "../../runbook/schema.ts";
import type { Gate, OpenRun } from "./run.ts";

/** How long an approval is valid, unless the runbook sets a shorter time. */
const VOTES_EXPIRE_MS = 10 * 60_000;

export type GateTerms = GateDemand & {
  /** The least role that may approve. */
  readonly role: "responder" | "approver";
  readonly groups: readonly string[];
  readonly votesExpireMs: number;
};

/** A gate's requirements: those of the danger level or those of the runbook, whichever is stricter. */
export function gateTerms(danger: Danger, declared: DoStep["gate"] = {}, team?: Team): GateTerms {
  const demand = gateDemand(danger);
  const terms: GateTerms = {
    ...demand,
    role: danger === "reversible" ? "responder" : "approver",
    approvals: Math.max(demand.approvals, declared.approvals ?? 0),
    groups: declared.groups ?? [],
    expiresMs: Math.min(demand.expiresMs, declared.expires ?? demand.expiresMs),
    votesExpireMs: Math.min(VOTES_EXPIRE_MS, declared.votesExpire ?? VOTES_EXPIRE_MS),
  };
  return { ...terms, notTheStarter: excludesStarter(terms, team) };
}

/** An irreversible task takes two people: the one who confirms it, and one approver. */
export const TASK_GATE_TERMS: GateTerms = gateTerms("disruptive");

/** Who asks for the approval, and so may not give it. */
export function requestersOf(
  { startedBy, assignee }: Pick<OpenRun, "startedBy" | "assignee">,
  gate: Gate,
): readonly Person[] {
  if (gate.requestedBy !== undefined) return [gate.requestedBy];
  return gate.notTheStarter ? [startedBy, assignee] : [];
}

/** The votes that have not expired. */
export function countingVotes({ votes, votesExpireMs }: Gate, at: Timestamp): Gate["votes"] {
  return votes.filter((vote) => at < vote.at + votesExpireMs);
}
