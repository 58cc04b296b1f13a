import type { Action, Check } from "../../actions/action.ts";
import type { Effect } from "../engine/effects.ts";

/** The time limit of a read, unless its check or action sets its own. */
const READ_TIMEOUT_MS = 10_000;
const RETRY_AFTER_MS = 1000;

type Actions = ReadonlyMap<string, Pick<Action, "probeTimeoutMs" | "probeEveryMs" | "readWithinMs">>;
type Checks = ReadonlyMap<string, Pick<Check, "readWithinMs">>;

export function timeLimit(effect: Effect, checks: Checks, actions: Actions): number {
  if (effect.type === "perform") return effect.withinMs;
  if (effect.type === "fallback")
    return (
      timeLimit({ ...effect, type: "probe" }, checks, actions) +
      timeLimit({ ...effect, type: "preconditions", call: effect.plan.call }, checks, actions)
    );
  if (effect.type === "lock" || effect.type === "notify") return READ_TIMEOUT_MS;
  if (effect.type === "probe") return actions.get(effect.plan.call.name)?.probeTimeoutMs ?? READ_TIMEOUT_MS;
  if (effect.type !== "preconditions") return checks.get(effect.call.name)?.readWithinMs ?? READ_TIMEOUT_MS;
  const readers = [actions.get(effect.call.name), ...(effect.stops ?? []).map(({ call }) => checks.get(call.name))];
  return Math.max(...readers.map((reader) => reader?.readWithinMs ?? READ_TIMEOUT_MS));
}

/** The pause before an effect that is still wanted is executed again. */
export function pauseAfter(effect: Effect, actions: Actions): number {
  if (effect.type === "probe") return actions.get(effect.plan.call.name)?.probeEveryMs ?? RETRY_AFTER_MS;
  return ("everyMs" in effect ? effect.everyMs : undefined) ?? RETRY_AFTER_MS;
}
