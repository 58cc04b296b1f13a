import { findOccurrence } from "../alerting/records/read-alerts.ts";
import type { Config } from "../config/schema.ts";
import type { Timestamp } from "../lib/clock.ts";
import { silentLogger } from "../lib/logger.ts";
import { exportRun, exportText } from "../runs/export/export-file.ts";
import { readImpact } from "../runs/export/impact.ts";
import { exportMarkdown } from "../runs/export/markdown.ts";
import { draftPostmortem, windowOf } from "../runs/export/postmortem.ts";
import { reportRun } from "../runs/export/report.ts";
import type { AlertStore, LoadedRun } from "../runs/runner/ports.ts";
import type { ExportFormat } from "../web/sources.ts";
import { openPrometheus } from "./open-prometheus.ts";
import type { Core } from "./core.ts";
import { systemClock } from "./system.ts";

/** Only a post-mortem's draft needs `config` and `env`, to query Prometheus. */
type ExportDependencies = Pick<Core, "store" | "runs"> & {
  readonly config?: Pick<Config, "prometheus">;
  readonly env?: Readonly<Record<string, string | undefined>>;
};

/** Exports a run with its whole timeline and the result of verifying its chain; undefined if there is no such run. */
export async function readExport(
  { store, runs, config, env = {} }: ExportDependencies,
  runId: string,
  format: ExportFormat,
): Promise<string | undefined> {
  const [loaded, firstBreak] = await Promise.all([runs.get(runId), store.runs.verify(runId)]);
  if (loaded === undefined) return undefined;
  const { run } = loaded;
  // Entries appended meanwhile are cut off: the state, the head and the entries must match.
  const stored = (await store.runs.read(runId)).slice(0, loaded.version);
  const exported = exportRun({ ...loaded, stored, firstBreak, exportedAt: systemClock.now() });
  if (format === "json") return exportText(exported);
  const events = stored.map(({ event }) => event);
  const file = { ...exported, report: reportRun(run, events) };
  if (format !== "postmortem") return exportMarkdown(file, run);
  const alertAt = await alertStart(store.alerts, run);
  const prometheus = config?.prometheus && openPrometheus(config.prometheus, { env }, silentLogger);
  const impact = await readImpact(prometheus, run.cluster, windowOf(run, alertAt, systemClock.now()));
  prometheus?.close();
  return draftPostmortem({ run, file, events, alertAt, impact });
}

async function alertStart(alerts: AlertStore, { origin, startedAt }: LoadedRun["run"]): Promise<Timestamp | undefined> {
  const group = origin.alertGroup === undefined ? undefined : await alerts.get(origin.alertGroup);
  const startsAt = group && findOccurrence(group, startedAt)?.startsAt;
  return startsAt !== undefined && startsAt <= startedAt ? startsAt : undefined;
}
