import { loginDependencies, openClusters } from "../../app/clusters.ts";
import { createTerminalDiagnosis } from "../../app/diagnose.ts";
import type { Settings } from "../../app/load-settings.ts";
import { probeStoreWrite } from "../../app/open-store.ts";
import { usesStore } from "../../app/uses-store.ts";
import { isExporterOnly } from "../../config/exporter-only.ts";
import { systemClock, systemTimers } from "../../app/system.ts";
import { createWorkloads } from "../../app/workloads.ts";
import type { ClusterConfig } from "../../config/sections/cluster.ts";
import type { StoreConfig } from "../../config/sections/store.ts";
import { moreQuotes } from "../../diagnosis/logs/log-quote.ts";
import { buildStatusView, leadProblem, type ClusterStatusView } from "../../diagnosis/views/status-view.ts";
import { usedCollectors } from "../../exporter/modules.ts";
import { createCollectors } from "../../exporter/registry.ts";
import type { OpenFeature } from "../../features/feature.ts";
import type { SkippedConfigPart } from "../../lib/finding.ts";
import { silentLogger, type LogFacts } from "../../lib/logger.ts";
import type { BrokenRunbook } from "../../runbook/broken-runbook.ts";
import { whyNoCluster } from "../choose-cluster.ts";
import { checkAlertChain } from "../doctor/chain/check-chain.ts";
import { examineBackups, examineCluster, type ExaminationOptions } from "../doctor/examine.ts";
import { checkKubernetes } from "../doctor/kubernetes.ts";
import { rules } from "../doctor/rules/index.ts";
import { EXIT, type Advising, type Io } from "../io.ts";
import { nextActionLines, quoteLines, withAdviceFor } from "../next-action.ts";
import type { Env } from "../settings.ts";
import { failed, ok, problem, totalLine, verdictLines, warning, type Level, type Verdict } from "../verdict.ts";
import { usedActions } from "./policy.ts";

export type DoctorOptions = {
  readonly cluster: string | undefined;
  readonly env: Env;
  readonly json: boolean;
  /** Set if a test alert is to be sent. Aborting this signal stops the wait for that alert. */
  readonly testAlertUntil?: AbortSignal | undefined;
};

/**
 * Examines all clusters or one; exit code 1 if there is a problem. Without a test alert, it finishes within 30 s even
 * if nodes hang.
 */
export async function doctor(io: Io, settings: Settings, options: DoctorOptions): Promise<number> {
  const { cluster, env, json, testAlertUntil: signal } = options;
  const wanted = settings.config.clusters.filter(({ name }) => cluster === undefined || name === cluster);
  if (wanted.length === 0) {
    io.err(`sealwatch doctor: ${whyNoCluster(settings, cluster ?? "")}`);
    return EXIT.badInput;
  }
  const printLog = (message: string, facts?: LogFacts): void =>
    io.err(`${String(facts?.["cluster"] ?? "sealwatch")}: ${message}: ${String(facts?.["why"] ?? "")}`);
  // Load Slack's Bolt library before any request starts. Loading blocks the event loop, and could cause timeouts.
  if (settings.config.slack !== undefined) await import("../../slack/setup/examine-slack.ts");
  const { identityMemory, poll, features } = createTerminalDiagnosis({ ...settings.config, clusters: wanted }, env);
  const doctors = features.flatMap((feature) => feature.doctor ?? []);
  const clusters = openClusters(wanted, {
    env,
    identityMemory,
    // A failed login shows up as a finding. A failed discovery shows up only in the log, so that is printed.
    login: loginDependencies(env, silentLogger),
    logger: { ...silentLogger, warn: printLog, error: printLog },
  });
  try {
    await Promise.all(wanted.flatMap(({ name }) => doctors.map(async ({ prepare }) => await prepare?.(name))));
    const chain = checkAlertChain(settings.config, {
      env,
      clusters: wanted.map(({ name }) => name),
      testAlert: signal && { signal, report: io.err },
    });
    await clusters.discover();
    const check = async (config: ClusterConfig): Promise<ClusterReport | []> => {
      const opened = clusters.byName.get(config.name);
      return opened === undefined
        ? []
        : await checkCluster(io, settings, { config, cluster: opened, diagnose: poll, doctors }, env);
    };
    const reports = (await Promise.all(wanted.map(check))).flat();
    const rows = [
      ...reports.flatMap((report) => report.rows),
      ...(await checkSealwatch(settings, env)),
      ...(await chain).map((verdict) => toRow(null, verdict.rule, verdict)),
    ];
    if (json) io.out(JSON.stringify(rows, undefined, 2));
    else
      for (const line of [
        ...reports.flatMap(({ view }) => summaryLines(view, withAdviceFor(io, settings))),
        ...renderRows(rows),
      ])
        io.out(line);
    return rows.some(({ level }) => level === "problem") ? EXIT.failed : EXIT.fine;
  } finally {
    await clusters.close();
  }
}

type ClusterReport = { readonly rows: readonly ReportRow[]; readonly view: ClusterStatusView };

export function summaryLines(view: ClusterStatusView, io: Advising = {}): readonly string[] {
  const { cluster, state, next } = view;
  const { says = "" } = leadProblem(view) ?? {};
  if (next === undefined) return [];
  const more = quoteLines(moreQuotes(view.logQuotes, next.logQuotes));
  return [`${cluster}: ${state}. ${says}`.trim(), ...nextActionLines(next, io), ...more, ""];
}

async function checkCluster(
  io: Io,
  settings: Settings,
  {
    doctors,
    ...examined
  }: Pick<ExaminationOptions, "config" | "cluster" | "diagnose"> & {
    readonly doctors: readonly NonNullable<OpenFeature["doctor"]>[];
  },
  env: Env,
): Promise<ClusterReport> {
  const { name: cluster } = examined.config;
  const backups = examineBackups(examined, settings.config.store, env);
  const names = examined.cluster.nodes.map(({ name }) => name);
  const kubernetes = checkKubernetes(createWorkloads(settings.config, env)(cluster), names, settings);
  const nodes = await examineCluster({
    ...examined,
    collectors: createCollectors({ backups: [], enabled: [...usedCollectors(settings.config)] }),
    actions: usedActions(settings),
    wantsStandbyMetrics: wantsStandbyMetrics(settings.config.exporter),
    clock: systemClock,
    timers: systemTimers,
    onSlow: (node) => io.err(`${cluster}: ${node} has not answered yet`),
  });
  const exam = { ...nodes, backups: await backups, isImplicit: settings.config.isImplicit };
  const ofFeatures = doctors.map(async ({ rule, evaluate }) =>
    (await evaluate(exam, examined.cluster)).map((verdict) => toRow(cluster, rule, verdict)),
  );
  const rows = [
    ...rules.flatMap(({ name, evaluate }) => evaluate(exam).map((verdict) => toRow(cluster, name, verdict))),
    ...(await Promise.all(ofFeatures)).flat(),
    ...(await kubernetes).map((verdict) => toRow(cluster, "kubernetes", verdict)),
  ];
  return { rows, view: buildStatusView(exam.evaluation) };
}

function wantsStandbyMetrics({ passthrough, modules }: Settings["config"]["exporter"]): boolean {
  return [passthrough, ...Object.values(modules).map((module) => module.passthrough)].some(
    (each) => each?.mode === "all",
  );
}

/** Checks what sealwatch itself needs: a store that it can write to, its configuration and its runbooks. */
async function checkSealwatch(
  { config, leftOut = [], runbooks, broken }: Settings,
  env: Env,
): Promise<readonly ReportRow[]> {
  const hasStore = usesStore({ config, leftOut });
  return [
    toRow(null, "store", hasStore ? await checkStore(config.store, env) : ok("none: sealwatch is only an exporter")),
    ...leftOut.flatMap(evaluateLeftOut).map((verdict) => toRow(null, "configuration", verdict)),
    ...(isExporterOnly(config, leftOut) ? [] : [toRow(null, "runbooks", evaluateRunbooks([...runbooks.keys()]))]),
    ...broken.flatMap(evaluateBrokenRunbook).map((verdict) => toRow(null, "runbooks", verdict)),
    ...(await evaluateSchedules({ config, runbooks, broken })).map((verdict) => toRow(null, "schedule", verdict)),
  ];
}

async function evaluateSchedules({
  config,
  ...catalog
}: Pick<Settings, "config" | "runbooks" | "broken">): Promise<readonly Verdict[]> {
  if (config.schedule.length === 0) return [];
  const { validateSchedule, nextStartLine } = await import("../../app/schedules.ts");
  return config.schedule.map((schedule) => {
    const wrong = validateSchedule(schedule, config, catalog);
    return wrong === undefined
      ? ok(nextStartLine(schedule))
      : problem(`schedule ${schedule.name} starts no run: ${wrong.message}`, `correct its ${wrong.key}`);
  });
}

function evaluateRunbooks(ids: readonly string[]): Verdict {
  if (ids.length > 0) return ok(`${ids.length} loaded: ${ids.join(", ")}`);
  return warning("there are none, so nothing can be started", "name their folder in runbooks.directory");
}

function evaluateLeftOut({ part, findings }: SkippedConfigPart): readonly Verdict[] {
  return findings.map(({ file, line, column, message }) =>
    problem(`${part} is left out: ${message}`, `correct ${file}:${line}:${column}`),
  );
}

function evaluateBrokenRunbook({ id, findings }: BrokenRunbook): readonly Verdict[] {
  const what = id === undefined ? "the runbooks cannot be read" : `${id} cannot be started`;
  return findings.map(({ file, line, column, message }) =>
    problem(`${what}: ${message}`, `correct ${file}:${line}:${column}`),
  );
}

async function checkStore(store: StoreConfig, env: Env): Promise<Verdict> {
  return await probeStoreWrite(store, { env, logger: silentLogger }).then(ok, (error: unknown) =>
    failed(error, "no run can be started or approved until the store works"),
  );
}

/** A row of `sealwatch doctor --json`. Scripts read it: keys may be added, but never renamed or removed. */
export type ReportRow = {
  /** Null if the row is about sealwatch itself. */
  readonly cluster: string | null;
  readonly rule: string;
  readonly level: Level;
  /** Null if the row is about the whole cluster. */
  readonly node: string | null;
  /** What the check observed. */
  readonly seen: string;
  /** Null if there is nothing to do. */
  readonly fix: string | null;
  /** What must not be done now, and why; null if nothing is forbidden. */
  readonly notNow: string | null;
};

export function toRow(cluster: string | null, rule: string, { level, seen, ...rest }: Verdict): ReportRow {
  const { node = null, fix = null, notNow = null } = rest;
  return { cluster, rule, level, node, seen, fix, notNow };
}

export function renderRows(rows: readonly ReportRow[]): readonly string[] {
  const blocks = [...Map.groupBy(rows, ({ cluster }) => cluster)].flatMap(([cluster, of]) => [
    cluster ?? "sealwatch",
    ...verdictLines(of, ({ rule, node }) => [rule, node ?? ""]).map((line) => `  ${line}`),
    "",
  ]);
  return [...blocks, totalLine(rows)];
}
