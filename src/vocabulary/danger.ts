import { exhaustive } from "../lib/exhaustive.ts";

/** The danger levels of a call, lowest first. */
export const DANGERS = ["observe", "reversible", "disruptive", "destructive"] as const;

export type Danger = (typeof DANGERS)[number];

/** What a gate requires before a call of this danger. A runbook may require more, never less. */
export type GateDemand = {
  /** How many different people must approve. With `notTheStarter` the person who started the run does not count. */
  readonly approvals: number;
  readonly notTheStarter: boolean;
  /** Each approver types the cluster's name. */
  readonly typedPhrase: boolean;
  readonly expiresMs: number;
};

const MINUTE_MS = 60_000;

export function gateDemand(danger: Danger): GateDemand {
  switch (danger) {
    case "observe":
      return { approvals: 0, notTheStarter: false, typedPhrase: false, expiresMs: 0 };
    case "reversible":
      return { approvals: 1, notTheStarter: false, typedPhrase: false, expiresMs: 30 * MINUTE_MS };
    case "disruptive":
      return { approvals: 1, notTheStarter: true, typedPhrase: false, expiresMs: 30 * MINUTE_MS };
    case "destructive":
      return { approvals: 2, notTheStarter: true, typedPhrase: true, expiresMs: 15 * MINUTE_MS };
    default:
      return exhaustive(danger);
  }
}
