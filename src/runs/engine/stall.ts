import type { Timestamp } from "../../lib/clock.ts";
import type { RunEvent } from "./events.ts";
import { isWithdrawn } from "./guard.ts";
import type { ManualPhase, OpenRun, Phase, Stall } from "./run.ts";

/** A restart passes through earlier states, so only one that lasts counts. `overdue` is for progress that never rests. */
export const STALL_MS = { reverted: 10_000, unchanged: 3 * 60_000, overdue: 15 * 60_000 };
const MAX_SEEN = 20;

/** A watch for unsealed nodes that asks for nothing guards a sealed cluster: no change is good news there. */
export function isWatchedFix(phase: Phase): phase is ManualPhase {
  if (phase.name !== "manual" || phase.watch === undefined || isWithdrawn(phase)) return false;
  return phase.commands.length > 0 || phase.guard !== undefined || phase.watch.call.name !== "vault.open-nodes";
}

export function afterPoll(
  phase: ManualPhase,
  { at, progress, stall, annotations }: Extract<RunEvent, { type: "Polled" }>,
): ManualPhase {
  const { since = at, changedAt = at, seen = [] } = phase.history ?? {};
  const change =
    progress === phase.progress ? { changedAt, seen } : { changedAt: at, seen: [...seen, progress].slice(-MAX_SEEN) };
  return { ...phase, progress, history: { since, ...change, stall, summary: annotations?.summary } };
}

/** `progress` is what the watch reads now. */
export function detectStall(phase: Phase, progress: string, at: Timestamp): Stall | undefined {
  if (!isWatchedFix(phase) || phase.history === undefined) return undefined;
  const { since, changedAt, seen, stall } = phase.history;
  if (stall === "reported") return stall;
  const steadyMs = progress === phase.progress ? at - changedAt : 0;
  if (steadyMs >= STALL_MS.reverted && seen.slice(0, -1).includes(progress)) return "reverted";
  if (steadyMs >= STALL_MS.unchanged) return "unchanged";
  return at - since >= STALL_MS.overdue ? "overdue" : undefined;
}

export function currentStall({ phase }: OpenRun): Stall | undefined {
  return phase.name === "manual" ? phase.history?.stall : undefined;
}
