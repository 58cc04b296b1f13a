import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { parse } from "yaml";
import { z } from "zod";
import { ALERT_THRESHOLDS } from "../vocabulary/alert-thresholds.ts";
import { packageRoot } from "../lib/package/files.ts";

/** A file of Prometheus' alert rules, such as `seal.rules.yaml`. */
export type RuleFile = { readonly name: string; readonly text: string };

/** `critical` is a page, `warning` a ticket, and `info` is only shown. */
export const SEVERITIES = ["critical", "warning", "info"] as const;

export type Severity = (typeof SEVERITIES)[number];

/**
 * A number in a rule's expression that people may change: `> 50000 # threshold leases: Leases of one cluster.` The
 * chart's template looks for the same mark.
 */
export const THRESHOLD = /(?<![\d.])(?<value>\d[\d.]*) # threshold (?<name>\w+): (?<help>.*)/gu;

export type Threshold = { readonly name: string; readonly value: number; readonly help: string };

const Rule = z.object({
  alert: z.string(),
  expr: z.string(),
  for: z.string(),
  labels: z.object({ severity: z.enum(SEVERITIES), runbook: z.string().optional() }),
  annotations: z.object({ summary: z.string(), description: z.string() }),
});
const RecordingRule = z.object({ record: z.string(), expr: z.string() });
const Groups = z.object({ groups: z.array(z.object({ rules: z.array(z.union([Rule, RecordingRule])) })) });

export type RecordingRule = z.infer<typeof RecordingRule>;

/** An alert rule, with the recording rules and the thresholds that it depends on. */
export type Rule = z.infer<typeof Rule> & {
  readonly records: readonly RecordingRule[];
  readonly thresholds: readonly Threshold[];
};

/** The rule files that sealwatch ships, in the order of their names. */
export async function shippedRuleFiles(): Promise<readonly RuleFile[]> {
  const folder = join(packageRoot, "alerts");
  const names = (await readdir(folder)).filter((name) => name.endsWith(".rules.yaml")).sort();
  return await Promise.all(names.map(async (name) => ({ name, text: await readFile(join(folder, name), "utf8") })));
}

export function rulesOf({ text }: RuleFile): readonly Rule[] {
  const rules = Groups.parse(parse(text)).groups.flatMap((group) => group.rules);
  const recorded = rules.filter((rule) => "record" in rule);
  return rules
    .filter((rule) => "alert" in rule)
    .map((rule) => {
      const records = recorded.filter(({ record }) => rule.expr.includes(record));
      return { ...rule, records, thresholds: thresholdsOf([...records, rule].map(({ expr }) => expr).join("\n")) };
    });
}

/** A threshold that an expression uses twice is listed once. */
function thresholdsOf(expr: string): readonly Threshold[] {
  const all = [...expr.matchAll(THRESHOLD)].map(([, value, name = "", help = ""]) => ({
    name,
    value: Number(value),
    help,
  }));
  return all.filter(({ name }, index) => all.findIndex((other) => other.name === name) === index);
}

/** Writes the thresholds that alerts share with their problems into a rule file. */
export function withThresholds(file: string): string {
  const shared = new Map(Object.entries(ALERT_THRESHOLDS));
  return file.replaceAll(
    THRESHOLD,
    (mark, value: string, name: string) => `${shared.get(name) ?? value}${mark.slice(value.length)}`,
  );
}
