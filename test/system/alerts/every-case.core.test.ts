import { execFile } from "node:child_process";
import { readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "@jest/globals";
import { rulesOf, shippedRuleFiles, type Rule } from "../../../src/alerting/rule-files.ts";
import { requireBinary, type Tool } from "../../support/binaries.ts";
import { describeWith } from "../../support/real.ts";
import { FULL_RUN } from "../../support/tiers.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { promtoolCases } from "./cases.ts";
import type { Example } from "./example.ts";
import { examples as generated } from "./examples/problems.ts";

const FOLDER = new URL("examples/", import.meta.url);
const modules = await Promise.all(
  (await readdir(FOLDER)).map(async (name) => (await import(new URL(name, FOLDER).href)) as { examples: Example[] }),
);
const examples = modules.flatMap((module) => module.examples);
const rules = (await shippedRuleFiles()).flatMap(rulesOf);

/** Runs an example's cases on this rule, and gives what promtool says. */
async function play(rule: Rule, example: Example, tool: Tool = "promtool"): Promise<string> {
  await using directory = await temporaryDirectory();
  const { alert, expr, labels } = rule;
  const groups = [{ name: alert, rules: [...rule.records, { alert, expr, for: rule.for, labels }] }];
  await writeFile(join(directory.path, "rules.json"), JSON.stringify({ groups }));
  await writeFile(join(directory.path, "cases.json"), JSON.stringify(promtoolCases(rule, example, "rules.json")));
  return await new Promise((resolve) => {
    const args = ["test", "rules", join(directory.path, "cases.json")];
    execFile(requireBinary(tool), args, (_error, stdout, stderr) => resolve(stdout + stderr));
  });
}

function named<T extends { readonly alert: string }>(all: readonly T[], name: string): T {
  const found = all.find(({ alert }) => alert === name);
  if (found === undefined)
    throw new Error(`${name} needs a rule in alerts/ and an example in test/system/alerts/examples/`);
  return found;
}

/** The rules of `problems.rules.yaml` have one form, so `npm run test:core` plays only the first. */
const alike = new Set(FULL_RUN ? [] : generated.slice(1).map(({ alert }) => alert));
const alerts = [...new Set([...rules, ...examples].map(({ alert }) => alert))].filter((alert) => !alike.has(alert));

describeWith(["promtool"], "every alert, in every kind of case", () => {
  it.each(alerts)("%s", async (alert) => {
    expect(await play(named(rules, alert), named(examples, alert))).toMatch(/^\s+SUCCESS$/mu);
  });

  it.each([
    { kind: "fires", expr: "sealwatch_node_sealed == 1" },
    { kind: "does not fire", expr: "max by (vault_cluster) (sealwatch_node_sealed)" },
    { kind: "stale ex-leader", expr: "max by (vault_cluster) (sealwatch_node_sealed == 1 or vault_core_active == 0)" },
    { kind: "absent series", expr: "absent(sealwatch_node_sealed == 0)" },
    { kind: "two clusters", expr: "min without (vault_cluster, job, instance) (sealwatch_node_sealed) == 1" },
    { kind: "one node", expr: "max by (vault_cluster) (sealwatch_node_sealed == 1 or sealwatch_raft_margin == 0)" },
    { kind: "flapping", expr: "max by (vault_cluster) (sealwatch_node_sealed) == 1", for: "0s" },
    { kind: "Prometheus restarted", expr: "max by (vault_cluster) (delta(sealwatch_node_sealed[5m])) > 0" },
  ])("has a case of the kind $kind that a wrong rule fails", async ({ kind, ...wrong }) => {
    const said = await play({ ...named(rules, "VaultNodeSealed"), ...wrong }, named(examples, "VaultNodeSealed"));

    expect(said).toContain(`# ${kind}: `);
  });
});

describeWith(["promtool-3"], "every alert, in every kind of case, on Prometheus 3", () => {
  (FULL_RUN ? it : it.skip).each(alerts)("%s", async (alert) => {
    expect(await play(named(rules, alert), named(examples, alert), "promtool-3")).toMatch(/^\s+SUCCESS$/mu);
  });
});
