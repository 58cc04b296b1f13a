/*
 * Which alerts can fire with a configuration. An alert's needs follow from the series that it reads. They are plain
 * data, because the chart applies them too (tools/chart/rule-needs.ts).
 */
import type { Config } from "../config/schema.ts";
import { FACTS } from "../diagnosis/facts/index.ts";
import { PROBLEMS } from "../diagnosis/problems/index.ts";
import { usedCollectors } from "../exporter/modules.ts";
import { createCollectors } from "../exporter/registry.ts";
import type { Feature } from "../features/feature.ts";
import { FEATURES } from "../features/index.ts";
import { isRecord } from "../lib/json.ts";
import { selectorOf, type RecordingRule, type Rule } from "../alerting/rule-files.ts";

/** It holds if all its parts do. */
type Need = {
  readonly collectors?: readonly string[];
  /** One of these keys of the configuration is set. `*` is any item of a list, and `1` the second. */
  readonly keys?: readonly string[];
  /** This key is not `false`. */
  readonly unlessOff?: string;
};

/** A configuration, as parsed or as written. */
export type Usage = Pick<Config, "exporter">;

/** Somebody or something can start a run: the opposite of `isExporterOnly`, as a test checks. */
const RUNS: Need = { keys: ["access.people", "access.groups", "slack", "signIn", "schedule"] };

const ALWAYS: readonly Need[] = [{}];

/**
 * The core's metrics, problems and alerts that exist only with certain keys. The first pattern that matches counts. The series
 * of a stale or missing backup are not listed, so those alerts are there before the first destination is.
 */
const CORE_NEEDS: readonly (readonly [RegExp, ...Need[]])[] = [
  [/^sealwatch_(?:runs|runbook)_|^(?:unsealed-during|unverified)-seal$/u, RUNS],
  [/^VaultRestoreDrillOverdue$/u, { keys: ["clusters.*.restoreDrill.every"] }],
  [/^sealwatch_restore_drill_/u, RUNS, { keys: ["clusters.*.restoreDrill"] }],
  [/^sealwatch_backup_last_object_(?:size|unverified)|^broken-backup$/u, { keys: ["clusters.*.backups"] }],
  [/^VaultBackupCopyBehind$/u, { keys: ["clusters.*.backups.1"] }],
  [/^sealwatch_slack_/u, { keys: ["slack"] }],
  [/^sealwatch_schedule_/u, { keys: ["schedule"] }],
  [
    /^sealwatch_audit_log_/u,
    { keys: ["clusters.*.nodes.*.auditLog", "serverLogs.push"] },
    { keys: ["clusters.*.kubernetes", "clusters.*.discovery.namespace"], unlessOff: "serverLogs.pods" },
  ],
  [/^canary-/u, { keys: ["clusters.*.clients.canaries"] }],
  [/^token-expir/u, { keys: ["clusters.*.clients.tokens"] }],
];

/** The first series of an expression, and the problem that it selects. */
const SUBJECT =
  /\babsent\(|\bALERTS\b|\b(?<name>(?:[a-z_]{1,40}:)?sealwatch_[\w:]+)(?:\{problem="(?<problem>[\w-]+)")?/u;

/**
 * The alert can fire if one of these needs is met. An expression has a result only if the first series of one of its
 * `or` branches exists. A branch that reads the alert itself only keeps it firing.
 */
export function needsOf({ alert, expr, records }: Rule): readonly Need[] {
  const subjectsOf = (code: string, above: readonly RecordingRule[]): readonly Subject[] =>
    code
      .split(/\bor\b/u)
      .filter((branch) => !branch.includes(`alertname="${alert}"`))
      .flatMap((branch) => {
        const { name = "", problem } = SUBJECT.exec(branch)?.groups ?? {};
        const index = above.findIndex((record) => selectorOf(record) === name);
        if (index === -1) return name.includes(":") ? [] : [{ name, problem }];
        return subjectsOf(above[index]?.expr ?? "", above.slice(0, index)).map((each) => ({ ...each, problem }));
      });
  const needs = subjectsOf(expr, records).flatMap((subject) => needsOfSubject(subject, alert));
  return [...new Map(needs.map((need) => [JSON.stringify(need), need])).values()];
}

type Subject = { readonly name: string; readonly problem: string | undefined };

const COLLECTORS = createCollectors({ backups: [] });

function needsOfSubject({ name, problem }: Subject, alert: string): readonly Need[] {
  const facts = PROBLEMS.find((each) => each.name === problem)?.needs ?? [];
  const collectors = [
    ...COLLECTORS.filter(({ families }) => families.some((family) => family.name === name)).map((each) => each.name),
    ...facts.flatMap((fact) => FACTS[fact].collector ?? []),
  ];
  return keysFor(problem ?? name, alert).map((need) => ({ ...need, ...(collectors.length > 0 && { collectors }) }));
}

function keysFor(name: string, alert: string): readonly Need[] {
  const { enabledBy } = FEATURES.find((feature) => namesOf(feature).includes(name)) ?? {};
  if (enabledBy !== undefined) return [{ keys: enabledBy }];
  const [, ...needs] = CORE_NEEDS.find(([pattern]) => pattern.test(name) || pattern.test(alert)) ?? [
    undefined,
    ...ALWAYS,
  ];
  return needs;
}

function namesOf({ problems = [], collectors = [], diagnosisMetrics, subsystem }: Feature): readonly string[] {
  const families = [...collectors, diagnosisMetrics, subsystem?.metrics].flatMap((each) => each?.families ?? []);
  return [...problems, ...families].map(({ name }) => name);
}

export function canFire(rule: Rule, config: Usage): boolean {
  const used = usedCollectors(config);
  return needsOf(rule).some(
    ({ collectors = [], keys, unlessOff }) =>
      collectors.every((name) => used.has(name)) &&
      (keys?.some((key) => valuesAt(config, key).some(isSet)) ?? true) &&
      (unlessOff === undefined || !valuesAt(config, unlessOff).includes(false)),
  );
}

function valuesAt(config: unknown, key: string): readonly unknown[] {
  const step = (value: unknown, name: string): readonly unknown[] => {
    if (Array.isArray(value)) return value.filter((_, index) => name === "*" || name === String(index));
    return isRecord(value) ? [value[name]] : [];
  };
  return key.split(".").reduce<readonly unknown[]>((all, name) => all.flatMap((value) => step(value, name)), [config]);
}

/** An empty section counts, because its defaults turn the feature on. */
function isSet(value: unknown): boolean {
  return Array.isArray(value) ? value.length > 0 : value !== undefined && value !== null;
}
