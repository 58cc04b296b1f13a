import type { Timestamp } from "../../lib/clock.ts";
import type { Phase } from "./run.ts";

const MIN_WAIT_MS = 30_000;

/** Nobody read the cluster before a takeover, so a wait or a goal gets time for new readings before it can fail. */
export function afterTakeover(phase: Phase, at: Timestamp): Phase {
  if (phase.name === "waiting") return { ...phase, deadline: Math.max(phase.deadline, at + MIN_WAIT_MS) };
  if (phase.name === "checking" && phase.goal !== undefined) return { ...phase, goal: { ...phase.goal, since: at } };
  return phase;
}
