import type { Condition } from "../../diagnosis/evaluation/condition.ts";
import { html, type Html } from "../../lib/html.ts";

export const WORST_FIRST: readonly Condition[] = ["Down", "Degraded", "Unknown", "Healthy"];

export const CONDITION_TONES = { Healthy: "ok", Degraded: "warn", Down: "bad", Unknown: "idle" } as const;

type HasCondition = { readonly condition: Condition };

export function worstFirst(left: HasCondition, right: HasCondition): number {
  return WORST_FIRST.indexOf(left.condition) - WORST_FIRST.indexOf(right.condition);
}

export function conditionChip(condition: Condition): Html {
  return html`<span class="chip ${CONDITION_TONES[condition]} icon">${condition}</span>`;
}
