import { z } from "zod";
import type { Chart, ChartSeries } from "../lib/chart.ts";
import type { Timestamp } from "../lib/clock.ts";
import type { Json } from "../lib/json.ts";
import { expandNames, type Names } from "../runbook/expression/expand-names.ts";
import { stepAtPath } from "../runbook/steps.ts";
import { namesAt, scopeAt } from "./engine/blocks.ts";
import type { FinishedRun, OpenRun, StepRecord, Values } from "./engine/run.ts";
import { hasResult } from "./engine/view.ts";

type AnyRun = OpenRun | FinishedRun;

/**
 * The charts of a finished step: the series of `prometheus.query-range`, or a count compared with the same count
 * earlier in the run. Results that were stored without points get no chart.
 */
export function chartsOf(run: AnyRun, stepId: string): readonly Chart[] {
  const step = run.steps.find(({ id }) => id === stepId);
  if (step?.endedAt === undefined || !hasResult(step)) return [];
  const marks = marksUntil(run, step.endedAt);
  return [...ranges(run, step, marks), ...beforeAndNow(run, step, marks)];
}

/** The outputs of `prometheus.query-range` that a chart needs. */
const Range = z.object({
  from: z.number(),
  step: z.number().positive(),
  unit: z.string(),
  count: z.int().optional(),
  series: z.array(z.object({ labels: z.string(), points: z.array(z.number()), gaps: z.array(z.int()) })),
});

function ranges(run: AnyRun, step: StepRecord, marks: Chart["marks"]): readonly Chart[] {
  const made = stepAtPath(run, step.id);
  if (made === undefined || !("check" in made) || made.check !== "prometheus.query-range") return [];
  const { data } = Range.safeParse(run.results[step.id]);
  const plotted = data?.series.filter(({ points }) => points.length > 0) ?? [];
  if (data === undefined || plotted.length === 0) return [];
  const isBare = plotted.length === 1 && parseLabels(plotted[0]?.labels ?? "").size === 0;
  const names = isBare ? [step.title] : seriesNames(plotted.map(({ labels }) => labels));
  const series = plotted.map(({ points, gaps }, index) => ({
    name: names[index] ?? "",
    points: stepsWithout(gaps, points.length).map(
      (step, nth) => [data.from + step * data.step, points[nth] ?? 0] as const,
    ),
  }));
  const { count = data.series.length, unit } = data;
  const some = series.length < count ? ` (${series.length} of ${count} series)` : "";
  return [{ title: `${step.title}${some}`, unit, series, marks }];
}

/** The first `count` positions on the time axis that are not gaps. */
function stepsWithout(gaps: readonly number[], count: number): readonly number[] {
  const missing = new Set(gaps);
  return Array.from({ length: count + missing.size }, (_, step) => step)
    .filter((step) => !missing.has(step))
    .slice(0, count);
}

/** Only marks up to `until`, so that a chart never changes once it is posted. */
function marksUntil({ startedAt, gates }: AnyRun, until: Timestamp): Chart["marks"] {
  const approved = gates.flatMap(({ gate, outcome, closedAt }) =>
    closedAt !== undefined && (outcome === "agreed" || outcome === "broken")
      ? [{ at: closedAt, label: `${gate.plan.call.name} approved` }]
      : [],
  );
  return [{ at: startedAt, label: "run started" }, ...approved].filter(({ at }) => at <= until);
}

/**
 * Shortens the labels of series (`{job="vault", node="vault-0"}`) to what distinguishes them: the value of the only
 * label that differs, or else all labels that differ.
 */
export function seriesNames(labels: readonly string[]): readonly string[] {
  const parsed = labels.map(parseLabels);
  const names = [...new Set(parsed.flatMap((each) => [...each.keys()]))];
  const differing = names.filter((name) => new Set(parsed.map((each) => each.get(name))).size > 1);
  return parsed.map((each, index) => {
    const [only] = differing.length === 1 ? differing : names.length === 1 ? names : [];
    if (only !== undefined && each.has(only)) return each.get(only) ?? "";
    const shown = differing.filter((name) => each.has(name)).map((name) => `${name}=${each.get(name) ?? ""}`);
    return shown.length > 0 ? shown.join(", ") : fullSeriesName(labels[index] ?? "");
  });
}

const PAIR = /(?<![\w:])(?<name>[\w:]+)=(?<value>"(?:[^"\\]|\\.)*")/gu;

/** The check writes each value as a JSON string. A label that was truncated is left out. */
function parseLabels(text: string): ReadonlyMap<string, string> {
  const pairs = [...text.matchAll(PAIR)].map(
    ({ groups }) => [groups?.["name"] ?? "", read(groups?.["value"])] as const,
  );
  return new Map(pairs);
}

function read(value = '""'): string {
  try {
    return String(JSON.parse(value));
  } catch {
    return value;
  }
}

function fullSeriesName(labels: string): string {
  return labels === "{}" || labels === "" ? "value" : labels;
}

/** The name and value of each line of the chart. */
type Count = readonly (readonly [name: string, value: number])[];

/** A check whose numbers are worth a chart. `count` gets the check's outputs and inputs. */
type ChartedCheck = {
  readonly title: string;
  readonly unit: string;
  readonly count: (result: Values, checkInputs: Values) => Count;
};

const LeasesCount = z.object({ total_known: z.boolean(), total: z.number(), irrevocable: z.number() });
const Leases = z.object({ leases: z.number(), more: z.literal(false) });
const CaughtUp = z.object({ known: z.literal(true), leader_index: z.number().positive(), lag: z.number() });
const CheckInputs = z.object({ prefix: z.string().optional(), node: z.string().optional() });

const COUNTED: Readonly<Record<string, ChartedCheck>> = {
  "vault.leases-count": {
    title: "Leases",
    unit: "leases",
    count: (result) => {
      const { data } = LeasesCount.safeParse(result);
      if (data === undefined) return [];
      return [...(data.total_known ? [["all", data.total] as const] : []), ["irrevocable", data.irrevocable]];
    },
  },
  "vault.leases": {
    title: "Leases below a prefix",
    unit: "leases",
    count: (result, checkInputs) => {
      const { data } = Leases.safeParse(result);
      const { prefix } = CheckInputs.safeParse(checkInputs).data ?? {};
      return data === undefined || prefix === undefined ? [] : [[prefix, data.leases]];
    },
  },
  "vault.caught-up": {
    title: "Raft entries behind the leader",
    unit: "entries",
    count: (result, checkInputs) => {
      const { data } = CaughtUp.safeParse(result);
      const { node } = CheckInputs.safeParse(checkInputs).data ?? {};
      return data === undefined || node === undefined ? [] : [[node, data.lag]];
    },
  },
};

/** No chart unless one of the step's numbers was also counted earlier in the run. */
function beforeAndNow(run: AnyRun, step: StepRecord, marks: Chart["marks"]): readonly Chart[] {
  const name = checkOf(run, step.id);
  const counted = name !== undefined && Object.hasOwn(COUNTED, name) ? COUNTED[name] : undefined;
  if (counted === undefined) return [];
  const now = step.endedAt ?? 0;
  const alike = run.steps.filter(
    (each) => hasResult(each) && (each.endedAt ?? now + 1) <= now && checkOf(run, each.id) === name,
  );
  const lines = new Map<string, (readonly [Timestamp, number])[]>();
  for (const { id, endedAt } of alike.toSorted((left, right) => (left.endedAt ?? 0) - (right.endedAt ?? 0)))
    for (const [line, value] of countAt(run, id, counted)) lines.getOrInsert(line, []).push([endedAt ?? 0, value]);
  const series = [...lines].map(([line, points]): ChartSeries => ({ name: line, points }));
  const compared = series.filter(({ points }) => points.length > 1);
  const lineNames = new Set(countAt(run, step.id, counted).map(([line]) => line));
  if (!compared.some(({ name: line }) => lineNames.has(line))) return [];
  return [{ title: `${counted.title}, before and now`, unit: counted.unit, series: compared, marks }];
}

function countAt(run: AnyRun, path: string, { count }: ChartedCheck): Count {
  const result = run.results[path];
  return result === undefined ? [] : count(result, checkInputsAt(run, path));
}

/** What the run's steps with one of these checks have read. */
export function resultsOfChecks(run: AnyRun, checks: readonly string[]): readonly Values[] {
  return Object.entries(run.results).flatMap(([path, result]) =>
    checks.includes(checkOf(run, path) ?? "") ? [result] : [],
  );
}

/** The name of the check that a `check` or `wait` step reads. */
function checkOf(run: AnyRun, path: string): string | undefined {
  const step = stepAtPath(run, path);
  if (step === undefined) return undefined;
  if ("check" in step) return step.check;
  return "wait" in step ? step.wait : undefined;
}

/** The inputs of a step's check that are literals or a single reference: `${inputs.node}`, `${node}` in a loop. */
function checkInputsAt(run: AnyRun, path: string): Values {
  const step = stepAtPath(run, path);
  if (step === undefined || !("with" in step)) return {};
  const { inputs, items, steps } = scopeAt(run, path);
  const scope: Json = { ...items, inputs, steps };
  const read = Object.entries(step.with).map(
    ([name, value]) => [name, typeof value === "string" ? resolve(value, scope, namesAt(run, path)) : value] as const,
  );
  return Object.fromEntries(read.flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])));
}

const REFERENCE = /^\$\{\s*(?<path>[a-z_]\w*(?:[.][a-z_]\w*)*)\s*\}$/u;

function resolve(text: string, scope: Json, names: Names): Json | undefined {
  const path = REFERENCE.exec(text)?.groups?.["path"];
  if (path === undefined) return text.includes("${") ? undefined : text;
  return expandNames(path, names)
    .text.split(".")
    .reduce<Json | undefined>((held, key) => property(held, key), scope);
}

function property(value: Json | undefined, key: string): Json | undefined {
  if (typeof value !== "object" || value === null || Array.isArray(value) || !Object.hasOwn(value, key))
    return undefined;
  return (value as { readonly [name: string]: Json })[key];
}
