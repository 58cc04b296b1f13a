import { expect, it } from "@jest/globals";
import { rulesOf, shippedRuleFiles } from "../../../src/alerting/rule-files.ts";
import { canFire } from "../../../src/app/rule-needs.ts";
import { evaluateRules, evaluateThresholds } from "../../../src/cli/doctor/chain/rules.ts";
import { Config } from "../../../src/config/schema.ts";

const configOf = (keys: object) => Config.parse({ clusters: [{ name: "prod" }], ...keys }) as Config;
const minimal = configOf({});
const needed = (await shippedRuleFiles()).flatMap(rulesOf).filter((rule) => canFire(rule, minimal));
const alerts = needed.map(({ alert }) => ({ name: alert, lastError: "" }));
const records = needed.flatMap((rule) => rule.records.map(({ record }) => ({ name: record, lastError: "" })));

it("accepts the rules that the configuration needs, and misses those of a feature that was turned on later", async () => {
  const later = configOf({ exporter: { collectors: ["node", "host"] } });

  expect(await evaluateRules([...alerts, ...records], minimal, true)).toMatchObject({ level: "ok" });
  expect(await evaluateRules([...alerts, ...records], later, true)).toMatchObject({
    level: "warning",
    seen: expect.stringContaining("VaultDiskLow"),
  });
});

it("warns of alerts without their recording rules, as are those of 1.3.0", async () => {
  expect(await evaluateRules(alerts, minimal, true)).toMatchObject({ level: "warning" });
});

it.each([
  { labels: { vault_cluster: "prod", name: "leases" }, value: 7, warnings: 0 },
  { labels: { vault_cluster: "stage", name: "leases" }, value: 9, warnings: 0 },
  { labels: { vault_cluster: "stage", name: "leases" }, value: 7, warnings: 1 },
  { labels: { vault_cluster: "prod", name: "diskLowPercent" }, value: 80, warnings: 1 },
  { labels: { name: "drillIntervals" }, value: 2, warnings: 1 },
  { labels: { vault_cluster: "of-another-sealwatch", name: "leases" }, value: 1, warnings: 0 },
])("gives $warnings warnings for the threshold $value of $labels", ({ labels, value, warnings }) => {
  const clusters = [{ name: "prod", thresholds: { leases: 7 } }, { name: "stage" }];
  const config = configOf({ clusters, thresholds: { leases: 9 } });

  expect(evaluateThresholds([{ labels, points: [[0, value]] }], config, ["prod", "stage"])).toHaveLength(warnings);
});
