import { describe, expect, it } from "@jest/globals";
import { readAlertNames } from "../../src/alerting/alert-names.ts";
import type { PrometheusClient } from "../../src/alerting/prometheus.ts";
import { rulesOf, shippedRuleFiles } from "../../src/alerting/rule-files.ts";
import { exactScopes, fitsLabels, type Labels } from "../../src/alerting/records/silence-scope.ts";
import { createMatcherPredicate } from "../../src/alerting/silence.ts";

const ALERTS: readonly Labels[] = ["warning", "critical"].flatMap((severity) =>
  [{ key: "a.b" }, { key: "a|b" }, { key: "a.b", zone: "eu" }, {}].map((more) => ({
    alertname: "A",
    severity,
    ...more,
  })),
);

describe("exactScopes", () => {
  it("covers each selection of alerts, and no alert outside it", () => {
    const accepts = createMatcherPredicate();
    for (let bits = 0; bits < 2 ** ALERTS.length; bits++) {
      const chosen = ALERTS.filter((_labels, index) => (bits >> index) % 2 === 1);
      const scopes = exactScopes(chosen, ALERTS);
      expect(ALERTS.filter((labels) => scopes.some((scope) => fitsLabels(accepts, scope, labels)))).toEqual(chosen);
    }
  });

  it("needs one silence for alerts that differ in one label", () => {
    expect(exactScopes(ALERTS.slice(0, 2), ALERTS)).toHaveLength(1);
  });
});

describe("readAlertNames", () => {
  const prometheus = (read: () => Promise<unknown>) => ({ read, close: () => {} }) as unknown as PrometheusClient;

  it("has every shipped alert, also while Prometheus is down", async () => {
    const shipped = (await shippedRuleFiles()).flatMap(rulesOf).map(({ alert }) => alert);

    expect(await readAlertNames(prometheus(async () => await Promise.reject(new Error("down"))))).toEqual(shipped);
  });

  it("adds the alerts of a team's own rules", async () => {
    const rules = [
      { name: "PaymentsCanary", type: "alerting" },
      { name: "job:up", type: "recording" },
    ];

    expect((await readAlertNames(prometheus(async () => ({ groups: [{ rules }] })))).at(-1)).toBe("PaymentsCanary");
  });
});
