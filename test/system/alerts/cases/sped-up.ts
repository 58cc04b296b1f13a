import { rulesOf, shippedRuleFiles } from "../../../../src/alerting/rule-files.ts";
import type { Tuning } from "../../../../src/alerting/tune-rules.ts";
import { parseDuration } from "../../../../src/lib/duration.ts";
import { TEST_CASE_SPEED } from "../../../support/rules.ts";

const MINUTE_MS = 60_000;

/**
 * The alerts that wait up to half an hour wait five minutes, all alike, so that none overtakes one that inhibits it. A
 * longer `for` is cut only by the alert's own test: a bare cluster earns some of those alerts.
 */
const SHORTENED: Tuning["alerts"] = Object.fromEntries(
  (await shippedRuleFiles()).flatMap(rulesOf).flatMap(({ alert, for: wait }) => {
    const minutes = (parseDuration(wait) ?? 0) / MINUTE_MS;
    return minutes > 5 && minutes <= 30 ? [[alert, { for: "5m" }]] : [];
  }),
);

/** The rules of the alert tests, with these changes. */
export function spedUp({ thresholds = {}, alerts = {} }: Pick<Tuning, "thresholds" | "alerts"> = {}): Tuning {
  return { speed: TEST_CASE_SPEED, thresholds, alerts: { ...SHORTENED, ...alerts } };
}
