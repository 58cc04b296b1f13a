import { readFile } from "node:fs/promises";
import { describe, expect, it } from "@jest/globals";
import { parse } from "yaml";
import { rulesOf, shippedRuleFiles } from "../../../src/alerting/rule-files.ts";
import { ALERTS } from "./read-alerts.ts";

type Inhibition = { source_matchers: string[]; target_matchers: string[]; equal: string[] };

const rules = new Map((await shippedRuleFiles()).flatMap(rulesOf).map((rule) => [rule.alert, rule]));
const example = parse(await readFile(`${ALERTS}alertmanager.example.yaml`, "utf8")) as { inhibit_rules: Inhibition[] };

/** Every inhibition lists its alerts by name, in its first matcher. */
function namesIn([matcher = ""]: readonly string[]): readonly string[] {
  return (/^alertname =~? "(?<names>[\w|]+)"$/u.exec(matcher)?.groups?.["names"] ?? matcher).split("|");
}

const pairs = example.inhibit_rules.flatMap(({ source_matchers: sources, target_matchers: targets, equal }) =>
  namesIn(sources).flatMap((source) => namesIn(targets).map((target) => ({ source, target, equal }))),
);

/** The labels by which an alert's expression aggregates, or else its recording rules. */
function labelsOf(alert: string): readonly string[] {
  const { expr = "", records = [] } = rules.get(alert) ?? {};
  const code = /\bby \(/u.test(expr) ? expr : records.map((record) => record.expr).join("\n");
  const lists = code.matchAll(/\bby \((?<labels>[^)]+)\)/gu);
  return [...lists].flatMap(({ groups }) => groups?.["labels"]?.split(", ") ?? []);
}

/** The alerts that inhibit this one, directly or through others. */
function above(alert: string): ReadonlySet<string> {
  const sourcesOf = (name: string) => pairs.filter(({ target }) => target === name).map(({ source }) => source);
  const found = new Set(sourcesOf(alert));
  for (const name of found) for (const source of sourcesOf(name)) found.add(source);
  return found;
}

describe("the inhibitions", () => {
  it("name only alerts that exist", () => {
    expect(pairs.flatMap(({ source, target }) => [source, target]).filter((name) => !rules.has(name))).toEqual([]);
  });

  it("never let an alert hide a more urgent one", () => {
    const urgency = (alert: string): number =>
      ["info", "warning", "critical"].indexOf(rules.get(alert)?.labels.severity ?? "");

    expect(pairs.filter(({ source, target }) => urgency(source) < urgency(target))).toEqual([]);
  });

  it.each(["VaultUnsealedDuringSeal", "VaultSealUnverified"])("never hide %s, a gap in an emergency seal", (alert) => {
    expect([rules.has(alert), ...above(alert)]).toEqual([true]);
  });

  it("never hide another team's alert of the same name", () => {
    expect(example.inhibit_rules.filter((rule) => !rule.target_matchers.includes('vault_cluster != ""'))).toEqual([]);
  });

  it("have no circle, in which every alert would be hidden", () => {
    expect([...rules.keys()].filter((alert) => above(alert).has(alert))).toEqual([]);
  });

  it("stay within a cluster, and compare only labels that both alerts have: two missing labels are equal", () => {
    const wrong = pairs.filter(
      ({ source, target, equal }) =>
        !equal.includes("vault_cluster") ||
        !equal.every((label) => labelsOf(source).includes(label) && labelsOf(target).includes(label)),
    );

    expect(wrong).toEqual([]);
  });

  it("never let one disk, destination or replication hide another", () => {
    // An alert of a node may well explain one of the whole cluster.
    const ofNodes = new Set(["vault_node", "raft_node_id"]);
    const wrong = pairs.filter(({ source, target, equal }) =>
      labelsOf(source).some(
        (label) => labelsOf(target).includes(label) && !equal.includes(label) && !ofNodes.has(label),
      ),
    );

    expect(wrong).toEqual([]);
  });

  it("hide a node that must be brought back only behind another alert of the same node", () => {
    const hiding = pairs.filter(({ target }) => target === "VaultNodeUnreachable");

    expect([...above("VaultNodeSealed")]).toEqual([]);
    expect(hiding.filter(({ equal }) => !equal.includes("vault_node"))).toEqual([]);
  });

  it.each([
    "VaultKms",
    "VaultSealBackend",
    "VaultCertificate",
    "VaultDisk",
    "VaultLicense",
    "VaultBackupMissing",
    "SealwatchDown",
  ])("hide %s…, a danger of its own, only behind a higher step of its ladder", (ladder) => {
    const steps = [...rules.keys()].filter((alert) => alert.startsWith(ladder));

    expect(steps).not.toEqual([]);
    expect(steps.flatMap((step) => [...above(step)]).filter((source) => !steps.includes(source))).toEqual([]);
  });
});
