import type { SkippedConfigPart } from "../lib/finding.ts";
import type { Config } from "./schema.ts";

type LeftOut = readonly Pick<SkippedConfigPart, "section">[];

const RUN_SECTIONS: readonly string[] = ["access", "slack", "signIn", "schedule"];

/**
 * True if the configuration lets nobody start a run, so that sealwatch is only an exporter. The chart's template
 * `sealwatch.exporterOnly` has the same condition. A section that is left out as invalid was meant to let someone.
 *
 * Without a configuration file, a terminal can start runbooks that only read. It carries those runs by itself.
 */
export function isExporterOnly(
  { access, slack, signIn, schedule }: Pick<Config, "access" | "slack" | "signIn" | "schedule">,
  leftOut: LeftOut = [],
): boolean {
  const isNobodyListed = access.people.length + access.groups.length + schedule.length === 0;
  const isLeftOut = leftOut.some(({ section }) => RUN_SECTIONS.includes(section.split(".")[0] ?? ""));
  return isNobodyListed && slack === undefined && signIn === undefined && !isLeftOut;
}

/**
 * True if the server must have a store: for runs, because the configuration names one, or for what must outlive the
 * process or reach a terminal. That is received alerts, pushed logs, audit events, its own snapshots and restore drills.
 */
export function needsStore(config: Config, leftOut: LeftOut = []): boolean {
  const { store, alertmanager, serverLogs, auditLog, clusters } = config;
  const settings = [
    store.isDefault === true ? undefined : store.path,
    store.postgres,
    store.pruneAfter,
    alertmanager,
    serverLogs?.push,
    auditLog,
    ...clusters.flatMap(({ nodes, backups, restoreDrill }) => [
      restoreDrill,
      ...nodes.map((node) => node.auditLog),
      ...backups.map(({ take }) => take),
    ]),
  ];
  return !isExporterOnly(config, leftOut) || settings.some((setting) => setting !== undefined);
}
