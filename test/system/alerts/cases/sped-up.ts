import { rulesOf, shippedRuleFiles } from "../../../../src/alerting/rule-files.ts";
import type { Tuning } from "../../../../src/alerting/tune-rules.ts";
import { parseDuration } from "../../../../src/lib/duration.ts";
import { TEST_CASE_SPEED } from "../../../support/rules.ts";

/** Each alert's `for`, in minutes. */
const WAITS = new Map(
  (await shippedRuleFiles())
    .flatMap(rulesOf)
    .map(({ alert, for: wait }) => [alert, (parseDuration(wait) ?? 0) / 60_000]),
);

/**
 * Every `for` between 5 and 30 minutes becomes 5 minutes. They are all equal, so that no alert fires before the alert
 * that inhibits it. A longer `for` is shortened only by the alert's own test, because some of those alerts are true of
 * a bare cluster.
 */
const SHORTENED: Tuning["alerts"] = Object.fromEntries(
  [...WAITS].filter(([, minutes]) => minutes > 5 && minutes <= 30).map(([alert]) => [alert, { for: "5m" }]),
);

/** The rules of the alert tests, with these changes. */
export function spedUp({ thresholds = {}, alerts = {} }: Pick<Tuning, "thresholds" | "alerts"> = {}): Tuning {
  return { speed: TEST_CASE_SPEED, thresholds, alerts: { ...SHORTENED, ...alerts } };
}

/** The `for` that becomes the shipped one when it is sped up. */
export function shippedWait(alert: string): { readonly for: string } {
  return { for: `${(WAITS.get(alert) ?? 0) * TEST_CASE_SPEED}m` };
}
