import { isMap, isSeq, parseDocument, visit, type YAMLMap } from "yaml";
import { parseDuration } from "../lib/duration.ts";
import { suggestion } from "../lib/nearest.ts";
import { trimTrailingSlashes } from "../lib/slashes.ts";
import { LINE_WIDTH } from "./one-rule-file.ts";
import {
  rulesOf,
  selectorOf,
  THRESHOLD_VALUE,
  type RecordingRule,
  type Rule,
  type RuleFile,
  type Severity,
} from "./rule-files.ts";

/** Changes to the shipped rules. The chart's `prometheusRule` has the same `thresholds` and `alerts`. */
export type Tuning = {
  /** Fixed numbers for all clusters, in place of the configuration's. */
  readonly thresholds?: Readonly<Record<string, number>>;
  readonly alerts?: Readonly<Record<string, AlertTuning>>;
  /** Divides every `for`, interval, range and offset, to see alerts fire on a test cluster without waiting for hours. */
  readonly speed?: number;
  /** The base of every link, unless Prometheus has the external label `sealwatch_url`. */
  readonly externalUrl?: string | undefined;
  /** An alert that is not needed is left out, with the recording rules that only it reads. Default: all are needed. */
  readonly isNeeded?: ((rule: Rule) => boolean) | undefined;
};

export type AlertTuning = { readonly for?: string; readonly severity?: Severity; readonly enabled?: boolean };

/** `speed` makes no `for` shorter than this, so that an alert is still pending before it fires. */
const SHORTEST_FOR_MS = 1000;
/** `speed` makes no range or offset shorter than this, because `rate` needs several scrapes. */
const SHORTEST_RANGE_MS = 10_000;

/** The times of a PromQL expression: `[5m]`, `[1h:1m]` and `offset 1d`. */
const TIMES = /(?<=\[|offset )\d+(?:ms|[smhd])(?=[\]:\s)]|$)/gu;
const SUBQUERY_STEPS = /(?<=\[\w+:)\d+(?:ms|[smhd])(?=\])/gu;

const LINK_BASE = "{{ $externalLabels.sealwatch_url }}";

/** A copy of the files with the changes, and with their comments. Throws if `tuning` has an unknown name. */
export function tuneRules(files: readonly RuleFile[], tuning: Tuning): readonly RuleFile[] {
  const [unknown] = unknownNames(files, tuning);
  if (unknown !== undefined) throw new Error(`cannot change the alert rules: ${unknown}`);
  return files.map((file) => {
    const needed = new Set(
      rulesOf(file)
        .filter((rule) => tuning.isNeeded?.(rule) ?? true)
        .flatMap(({ alert, records }) => [alert, ...records.map(selectorOf)]),
    );
    const document = parseDocument(file.text);
    visit(document, {
      Map: (_key, node) => {
        if (!isRule(node)) return tuneGroup(node, tuning);
        return needed.has(nameOf(node)) ? tuneRule(node, tuning) : visit.REMOVE;
      },
    });
    visit(document, { Map: (_key, node) => (isEmptyGroup(node) ? visit.REMOVE : undefined) });
    return { name: file.name, text: document.toString({ lineWidth: LINE_WIDTH }) };
  });
}

/** One sentence for each threshold and alert of `tuning` that the rules do not have. */
export function unknownNames(files: readonly RuleFile[], { thresholds = {}, alerts = {} }: Tuning): readonly string[] {
  const rules = files.flatMap(rulesOf);
  const missing = (what: string, given: object, known: readonly string[]): readonly string[] =>
    Object.keys(given)
      .filter((name) => !known.includes(name))
      .map((name) => `there is no ${what} "${name}"${suggestion(name, known)}`);
  return [
    ...missing("threshold", thresholds, [...new Set(rules.flatMap((rule) => rule.thresholds.map(({ name }) => name)))]),
    ...missing(
      "alert",
      alerts,
      rules.map(({ alert }) => alert),
    ),
  ];
}

function isRule(node: unknown): boolean {
  return isMap(node) && node.has("expr");
}

function nameOf(rule: YAMLMap): string {
  return rule.has("alert") ? String(rule.get("alert")) : selectorOf(rule.toJSON() as RecordingRule);
}

function isEmptyGroup(node: YAMLMap): boolean {
  const rules = node.get("rules");
  return isSeq(rules) && rules.items.length === 0;
}

function tuneGroup(group: YAMLMap, { speed = 1 }: Tuning): void {
  if (group.has("interval")) group.set("interval", faster(String(group.get("interval")), speed, SHORTEST_FOR_MS));
}

function tuneRule(rule: YAMLMap, { thresholds = {}, alerts = {}, speed = 1, externalUrl }: Tuning): symbol {
  const { enabled = true, severity, for: wait = String(rule.get("for")) } = alerts[String(rule.get("alert"))] ?? {};
  if (!enabled) return visit.REMOVE;
  const fixed = thresholds[String(rule.getIn(["labels", "name"]))];
  const expr = String(rule.get("expr"))
    .replace(THRESHOLD_VALUE, (start) => String(fixed ?? start))
    .replaceAll(TIMES, (time) => faster(time, speed, SHORTEST_RANGE_MS))
    .replaceAll(SUBQUERY_STEPS, (time) => faster(time, speed, SHORTEST_FOR_MS));
  rule.set("expr", expr);
  if (rule.has("record")) return visit.SKIP;
  rule.set("for", faster(wait, speed, SHORTEST_FOR_MS));
  if (severity !== undefined) rule.setIn(["labels", "severity"], severity);
  if (externalUrl !== undefined) setLinkBase(rule, externalUrl);
  return visit.SKIP;
}

/** The chart's template writes the same text. A string of JSON is also one of Go's templates. */
function setLinkBase(rule: YAMLMap, externalUrl: string): void {
  const path = ["annotations", "runbook_url"];
  const base = `{{ or $externalLabels.sealwatch_url ${JSON.stringify(trimTrailingSlashes(externalUrl))} }}`;
  rule.setIn(
    path,
    String(rule.getIn(path)).replace(LINK_BASE, () => base),
  );
}

function faster(time: string, speed: number, shortestMs: number): string {
  const milliseconds = parseDuration(time);
  if (speed === 1 || milliseconds === undefined || milliseconds <= shortestMs) return time;
  return `${Math.round(Math.max(milliseconds / speed, shortestMs) / 1000)}s`;
}
