import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { parse } from "yaml";
import { z } from "zod";
import { THRESHOLDS } from "../vocabulary/alert-thresholds.ts";
import { packageRoot } from "../lib/package/files.ts";

/** A file of Prometheus' alert rules, such as `seal.rules.yaml`. */
export type RuleFile = { readonly name: string; readonly text: string };

/** `critical` is a page, `warning` a ticket, and `info` is only shown. */
export const SEVERITIES = ["critical", "warning", "info"] as const;

export type Severity = (typeof SEVERITIES)[number];

/** The rules of this name record a threshold for each cluster, with the threshold's name in the label `name`. */
export const THRESHOLD_RECORD = "cluster:sealwatch_threshold:last";

/**
 * The start of such a rule, up to its number. The number is the default after `or`, and the only value without it. The
 * chart's template has the same pattern.
 */
export const THRESHOLD_VALUE = /^(?:max.*\nor max.*\nor )?(?<value>[\d.]+)/u;

export type Threshold = { readonly name: string; readonly value: number; readonly help: string };

const Rule = z.object({
  alert: z.string(),
  expr: z.string(),
  for: z.string(),
  labels: z.object({ severity: z.enum(SEVERITIES), runbook: z.string().optional() }),
  annotations: z.object({ summary: z.string(), description: z.string() }),
});
const RecordingRule = z.object({
  record: z.string(),
  expr: z.string(),
  labels: z.object({ name: z.string() }).optional(),
});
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
      const records = recordsOf(rule.expr, recorded);
      return { ...rule, records, thresholds: records.flatMap(thresholdOf) };
    });
}

/** The selector of the series that a rule records. */
export function selectorOf({ record, labels }: Omit<RecordingRule, "expr">): string {
  return labels === undefined ? record : `${record}{name="${labels.name}"}`;
}

/** Follows recording rules that read others. Each stands below those that it reads. */
function recordsOf(expr: string, recorded: readonly RecordingRule[]): readonly RecordingRule[] {
  return recorded.reduceRight<readonly RecordingRule[]>((used, rule) => {
    const isRead = [{ expr }, ...used].some((reader) => reader.expr.includes(selectorOf(rule)));
    return isRead ? [rule, ...used] : used;
  }, []);
}

function thresholdOf({ record, labels, expr }: RecordingRule): readonly Threshold[] {
  if (record !== THRESHOLD_RECORD) return [];
  const name = labels?.name as keyof typeof THRESHOLDS;
  return [{ name, value: Number(THRESHOLD_VALUE.exec(expr)?.groups?.["value"]), help: THRESHOLDS[name][1] }];
}
