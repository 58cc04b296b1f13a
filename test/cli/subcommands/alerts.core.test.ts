import { execFile } from "node:child_process";
import { readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { describe, expect, it } from "@jest/globals";
import { parse, stringify } from "yaml";
import { rulesOf, shippedRuleFiles, type Rule } from "../../../src/alerting/rule-files.ts";
import { CONFIGURATIONS, MINIMAL } from "../../app/rule-configurations.ts";
import { helm } from "../../system/helm/helm.ts";
import { requireBinary } from "../../support/binaries.ts";
import { describeWith } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { call } from "../captured-io.ts";

const files = await shippedRuleFiles();
const shipped = files.flatMap(rulesOf);

async function printed(...args: readonly string[]): Promise<string> {
  const { code, out, err } = await call(["alerts", ...args]);
  if (code !== 0) throw new Error(err);
  return out;
}

async function rulesWith(...args: readonly string[]): Promise<readonly Rule[]> {
  return rulesOf({ name: "printed", text: await printed(...args) });
}

const named = (rules: readonly Rule[], name: string): Rule | undefined => rules.find(({ alert }) => alert === name);
const others = (rules: readonly Rule[], name: string): readonly Rule[] => rules.filter(({ alert }) => alert !== name);

describe("sealwatch alerts", () => {
  it("prints the shipped rules as one file", async () => {
    expect(await rulesWith()).toEqual(shipped);
  });

  it("prints at most 70 kB in short lines for a minimal configuration, and every rule with --all", async () => {
    await using directory = await temporaryDirectory();
    const file = join(directory.path, "sealwatch.yaml");
    await writeFile(file, stringify(MINIMAL));

    const [needed, all] = [await printed("--config", file), await printed("--config", file, "--all")];

    expect(Buffer.byteLength(needed)).toBeLessThanOrEqual(70_000);
    expect(rulesOf({ name: "all", text: all })).toHaveLength(shipped.length);
    expect(all.match(/^.{201,}/gmu)).toBeNull();
  });

  it("changes a threshold and nothing else, and says how the file was made", async () => {
    const text = await printed("--set", "leases = 80000");
    const rules = rulesOf({ name: "printed", text });

    expect(named(rules, "VaultLeasesMany")?.thresholds).toMatchObject([{ name: "leases", value: 80_000 }]);
    expect(others(rules, "VaultLeasesMany")).toEqual(others(shipped, "VaultLeasesMany"));
    expect(text).toMatch(/^# Made by: sealwatch alerts --set leases=80000\n/u);
  });

  it("changes an alert's waiting time and severity, in any letter case", async () => {
    const rules = await rulesWith("--set", "VaultNodeSealed.for=1H30M", "--set", "VaultNodeSealed.severity=Warning");

    expect(named(rules, "VaultNodeSealed")).toMatchObject({ for: "1h30m", labels: { severity: "warning" } });
    expect(others(rules, "VaultNodeSealed")).toEqual(others(shipped, "VaultNodeSealed"));
  });

  it("leaves out an alert that is not enabled", async () => {
    expect(await rulesWith("--set", "VaultNodeSealed.enabled=false")).toEqual(others(shipped, "VaultNodeSealed"));
  });

  it("shortens waiting times and ranges by --speed, down to 1 s and 10 s", async () => {
    const rules = await rulesWith("--speed", "120");

    expect(named(rules, "VaultVersionsDiffer")?.for).toBe("720s");
    expect(named(rules, "VaultNodeSealed")?.for).toBe("1s");
    expect(named(rules, "VaultRequestsSlow")?.expr).toContain("[10s]");
    expect(rules.filter(({ expr }) => /\[\d+[mhdw]|offset \d+[mhdw]/u.test(expr))).toEqual([]);
  });

  it("writes a file for each subject, with its comments", async () => {
    await using directory = await temporaryDirectory();
    const folder = join(directory.path, "rules");

    await printed("--out", folder);

    expect(await readdir(folder)).toEqual(files.map(({ name }) => name));
    expect(await readFile(join(folder, "seal.rules.yaml"), "utf8")).toContain("# A sealed node");
  });

  it("says why it cannot write to a folder", async () => {
    const { code, err } = await call(["alerts", "--out", join(import.meta.filename, "rules")]);

    expect([code, err]).toEqual([1, expect.stringMatching(/cannot write the rules to .*rules: ENOTDIR/u)]);
  });

  it("lists the alerts with their thresholds", async () => {
    expect(await printed("--list", "--set", "leases=7")).toMatch(/^VaultLeasesMany +warning +\w+ +leases=7$/mu);
  });

  it.each([
    ["--set=lease=5", 'there is no threshold "lease"; did you mean "leases"?'],
    ["--set=constructor=5", 'there is no threshold "constructor"'],
    ["--set=leases=80,000", "a threshold is a plain number"],
    ["--set=leases=1 or vector(1)", "a threshold is a plain number"],
    ["--set=leases", "write THRESHOLD=NUMBER or ALERT.FIELD=VALUE"],
    ["--set=VaultNodeSeald.for=5m", 'there is no alert "VaultNodeSeald"; did you mean "VaultNodeSealed"?'],
    ["--set=VaultNodeSealed.for=5", "`for` is a time such as 30s"],
    ["--set=VaultNodeSealed.for=30s1m", "`for` is a time such as 30s"],
    ["--set=VaultNodeSealed.severity=page", "`severity` is critical (a page)"],
    ["--set=VaultNodeSealed.enable=false", 'did you mean "enabled"?'],
    ["--speed=0", "give a number from 1 up"],
  ])("refuses %s, and prints no rule", async (flag, why) => {
    expect(await call(["alerts", flag])).toEqual({ code: 2, out: "", err: expect.stringContaining(why) });
  });
});

describeWith(["helm", "promtool"], "sealwatch alerts and the chart", () => {
  const names = [...new Set(shipped.flatMap((rule) => rule.thresholds.map(({ name }) => name)))];
  const thresholds = Object.fromEntries(names.map((name, index) => [name, index % 2 === 0 ? 2_000_000 : 0.25]));
  const alerts = { VaultNodeSealed: { for: "5m", severity: "warning" }, VaultNodeUnreachable: { enabled: false } };
  const settings = [
    ...Object.entries(thresholds).map(([name, value]) => `${name}=${value}`),
    "VaultNodeSealed.for=5m",
    "VaultNodeSealed.severity=warning",
    "VaultNodeUnreachable.enabled=false",
  ].flatMap((setting) => ["--set", setting]);
  const chart = async (...args: readonly string[]) =>
    await helm(["template", "helm/sealwatch", "--show-only", "templates/prometheusrule.yaml", ...args]);

  it("make the same rules from the same changes, and Prometheus reads them", async () => {
    await using directory = await temporaryDirectory();
    const file = join(directory.path, "rules.yaml");
    await writeFile(file, await printed(...settings, "--url", "https://tools.example.org/watch/"));

    const { stdout } = await chart(
      "--set",
      "config.externalUrl=https://tools.example.org/watch/",
      "--set-json",
      `prometheusRule=${JSON.stringify({ enabled: true, allRules: true, thresholds, alerts })}`,
    );
    const checked = await promisify(execFile)(requireBinary("promtool"), ["check", "rules", file]);

    expect((parse(stdout) as { spec: unknown }).spec).toEqual(parse(await readFile(file, "utf8")));
    expect(checked.stdout).toContain(`SUCCESS`);
  });

  it.each(CONFIGURATIONS)("choose the same rules for $name", async ({ config }) => {
    await using directory = await temporaryDirectory();
    const [file, values] = [join(directory.path, "sealwatch.yaml"), join(directory.path, "values.yaml")];
    await writeFile(file, JSON.stringify(config));
    await writeFile(values, JSON.stringify({ config, prometheusRule: { enabled: true } }));

    const { stdout, stderr } = await chart("--values", values);

    expect([stderr.match(/Error.*/su), parse(stdout)?.spec]).toEqual([null, parse(await printed("--config", file))]);
  });

  it("take a fraction from helm's --set, which makes a string of it", async () => {
    const { stdout } = await chart("--set", "prometheusRule.enabled=true,prometheusRule.thresholds.leases=0.5");

    expect(
      named(rulesOf({ name: "chart", text: stringify(parse(stdout).spec) }), "VaultLeasesMany")?.thresholds,
    ).toMatchObject([{ value: 0.5 }]);
  });

  it.each([
    ["thresholds.lease=5", 'there is no threshold "lease"; known: '],
    ["thresholds.leases=many", "leases"],
    ["alerts.VaultNodeSeald.for=5m", 'there is no alert "VaultNodeSeald"'],
    ["alerts.VaultNodeSealed.severity=page", "severity"],
  ])("both refuse a mistake: %s", async (value, why) => {
    const { exitCode, stderr } = await chart("--set", `prometheusRule.enabled=true,prometheusRule.${value}`);

    expect([exitCode, stderr]).toEqual([1, expect.stringContaining(why)]);
  });
});

describe("the links of sealwatch alerts", () => {
  const linksIn = (text: string) =>
    (parse(text) as { groups: { rules: { annotations?: { runbook_url: string } }[] }[] }).groups.flatMap(({ rules }) =>
      rules.flatMap(({ annotations }) => annotations?.runbook_url ?? []),
    );

  it("begin with externalUrl, whatever else the configuration lacks, or with --url", async () => {
    await using directory = await temporaryDirectory();
    const file = join(directory.path, "sealwatch.yaml");
    await writeFile(file, "externalUrl: https://one.example.org/\nclusters: 7\n");

    const configured = await printed("--config", file);
    const typed = await printed("--config", file, "--url", "https://two.example.org");

    expect(linksIn(configured)).toEqual(shipped.map(() => expect.stringMatching(/"https:..one.example.org\\?" /u)));
    expect(linksIn(typed)).toEqual(shipped.map(() => expect.stringContaining("https://two.example.org")));
    expect(configured).toMatch(/^# Made by: sealwatch alerts --config \S+ --url https:..one.example.org\/?\n/u);
  });

  it.each([
    [["--url", "sealwatch.example.org"], "cannot use --url"],
    [["--url", "https://user:password@sealwatch.example.org"], "cannot use --url"],
    [["--config", "missing.yaml"], "missing.yaml"],
  ])("are refused with %j", async (args, why) => {
    expect(await call(["alerts", ...args])).toMatchObject({ code: 2, out: "", err: expect.stringContaining(why) });
  });
});

describeWith(["promtool"], "a link that Prometheus makes of sealwatch alerts --url", () => {
  it.each([
    [{}, "https://tools.example.org/$&watch/"],
    [{ sealwatch_url: "https://label.example.org" }, "https://label.example.org/"],
  ])("with the external labels %j is %s", async (external_labels, runbook_url) => {
    await using directory = await temporaryDirectory();
    const text = await printed("--url", "https://tools.example.org/$&watch/");
    const { groups } = parse(text) as {
      groups: { rules: { alert: string; annotations: { runbook_url: string } }[] }[];
    };
    const down = groups.flatMap(({ rules }) => rules).find(({ alert }) => alert === "SealwatchDown");
    const rule = { alert: "Always", expr: "vector(1)", annotations: { runbook_url: down?.annotations.runbook_url } };
    const expected = { eval_time: "1m", alertname: "Always", exp_alerts: [{ exp_annotations: { runbook_url } }] };
    const cases = {
      rule_files: ["rules.json"],
      tests: [{ interval: "1m", external_labels, alert_rule_test: [expected] }],
    };
    await writeFile(join(directory.path, "rules.json"), JSON.stringify({ groups: [{ name: "one", rules: [rule] }] }));
    await writeFile(join(directory.path, "cases.json"), JSON.stringify(cases));

    const played = promisify(execFile)(requireBinary("promtool"), [
      "test",
      "rules",
      join(directory.path, "cases.json"),
    ]);

    expect((await played).stdout).toContain("SUCCESS");
  });
});
