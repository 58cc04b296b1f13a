import { isMap, parseDocument, visit, type YAMLMap } from "yaml";
import { parseDuration } from "../lib/duration.ts";
import { suggestion } from "../lib/nearest.ts";
import { trimTrailingSlashes } from "../lib/slashes.ts";
import { rulesOf, THRESHOLD, type RuleFile, type Severity } from "./rule-files.ts";

/** Changes to the shipped rules. The chart's `prometheusRule` has the same `thresholds` and `alerts`. */
export type Tuning = {
  readonly thresholds?: Readonly<Record<string, number>>;
  readonly alerts?: Readonly<Record<string, AlertTuning>>;
  /** Divides every `for`, interval, range and offset, to see alerts fire on a test cluster without waiting for hours. */
  readonly speed?: number;
  /** The base of every link, unless Prometheus has the external label `sealwatch_url`. */
  readonly externalUrl?: string | undefined;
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
  return files.map(({ name, text }) => {
    const document = parseDocument(text);
    visit(document, { Map: (_key, node) => (isRule(node) ? tuneRule(node, tuning) : tuneGroup(node, tuning)) });
    return { name, text: document.toString({ lineWidth: 0 }) };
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

function tuneGroup(group: YAMLMap, { speed = 1 }: Tuning): void {
  if (group.has("interval")) group.set("interval", faster(String(group.get("interval")), speed, SHORTEST_FOR_MS));
}

function tuneRule(rule: YAMLMap, { thresholds = {}, alerts = {}, speed = 1, externalUrl }: Tuning): symbol {
  const { enabled = true, severity, for: wait = String(rule.get("for")) } = alerts[String(rule.get("alert"))] ?? {};
  if (!enabled) return visit.REMOVE;
  const expr = String(rule.get("expr"))
    .replaceAll(THRESHOLD, (mark, value: string, name: string) =>
      Object.hasOwn(thresholds, name) ? `${thresholds[name]}${mark.slice(value.length)}` : mark,
    )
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
