import { expect, it } from "@jest/globals";
import { rulesOf, shippedRuleFiles } from "../../src/alerting/rule-files.ts";
import { canFire, needsOf } from "../../src/app/rule-needs.ts";
import { isExporterOnly } from "../../src/config/exporter-only.ts";
import { configJsonSchema, type Config } from "../../src/config/schema.ts";
import { COLLECTORS, Exporter } from "../../src/config/sections/exporter.ts";
import { CONFIGURATIONS, MINIMAL } from "./rule-configurations.ts";

const rules = (await shippedRuleFiles()).flatMap(rulesOf);

function alertsWith(config: { readonly exporter?: unknown }): readonly string[] {
  const usage = { ...config, exporter: Exporter.parse(config.exporter ?? {}) };
  return rules.filter((rule) => canFire(rule, usage)).map(({ alert }) => alert);
}

const minimal = alertsWith({ ...MINIMAL, exporter: {} });

it.each(CONFIGURATIONS)("adds exactly the alerts of $name", ({ config, adds }) => {
  expect(new Set(alertsWith(config)).difference(new Set(minimal))).toEqual(new Set(adds));
});

it("gives every alert to some configuration", () => {
  const all = new Set([...minimal, ...CONFIGURATIONS.flatMap(({ adds }) => adds)]);

  expect(all).toEqual(new Set(rules.map(({ alert }) => alert)));
});

it("keeps the alerts about what is absent", () => {
  expect(minimal).toEqual(expect.arrayContaining(["VaultBackupStale", "VaultBackupMissing"]));
  expect(alertsWith({ exporter: { collectors: [] } })).toEqual(
    expect.arrayContaining(["SealwatchDown", "SealwatchCollectorFailing", "VaultNoActiveNode"]),
  );
});

it.each(["node", "problems"])("keeps an alert that either of two collectors can raise, with %s", (collector) => {
  const alerts = alertsWith({ exporter: { collectors: [collector] } });

  expect(alerts).toContain("VaultClusterSealed");
  expect(alerts).not.toContain("VaultLeasesMany");
});

it("leaves out a problem's alert while the collector of its fact is off", () => {
  const collectors = COLLECTORS.filter((name) => name !== "keyring");

  expect(alertsWith({ exporter: { collectors } })).not.toContain("VaultStandbyFails");
});

it.each([
  {},
  { access: { people: [{}], groups: [] } },
  { access: { people: [], groups: [{}] } },
  { slack: {} },
  { signIn: {} },
  { schedule: [{}] },
  { alertmanager: {} },
])("has the alerts about runs unless sealwatch is only an exporter: %j", (sections) => {
  const config = { access: { people: [], groups: [] }, schedule: [], ...sections } as unknown as Config;

  expect(alertsWith(config).includes("SealwatchRunUnknown")).toBe(!isExporterOnly(config));
});

type Schema = { properties?: Record<string, Schema>; items?: Schema; anyOf?: Schema[]; oneOf?: Schema[] };

function hasKey(schema: Schema | undefined, [name, ...rest]: readonly string[]): boolean {
  if (schema === undefined || name === undefined) return schema !== undefined;
  if ((schema.anyOf ?? schema.oneOf)?.some((each) => hasKey(each, [name, ...rest])) === true) return true;
  return hasKey(schema.items ?? schema.properties?.[name], rest);
}

it("names only keys that a configuration can have", () => {
  const keys = rules.flatMap(needsOf).flatMap(({ keys = [], unlessOff = [] }) => [keys, unlessOff].flat());
  const schema = configJsonSchema();

  expect(keys.filter((key) => !hasKey(schema, key.split(".")))).toEqual([]);
});
