import type { WatchedWebConfig } from "../config/watch-web-config.ts";
import { createReloadableConfig, type ReloadableConfig } from "../config/reload.ts";
import type { Config } from "../config/schema.ts";
import type { Timestamp } from "../lib/clock.ts";
import type { LastGood } from "../lib/document/last-good.ts";
import { formatFinding, type Finding, type SkippedConfigPart } from "../lib/finding.ts";
import { canonicalJson, type Json } from "../lib/json.ts";
import type { Logger } from "../lib/logger.ts";
import type { RefusedReload } from "../vocabulary/refused-reload.ts";
import type { BrokenRunbook } from "../runbook/broken-runbook.ts";
import { createCurrentCatalog, type CurrentCatalog } from "../runbook/catalog/current.ts";
import type { ConfigSettings } from "./load-settings.ts";
import { readRunbooks } from "./read-runbooks.ts";
import { systemClock } from "./system.ts";

/** The parts of the configuration that a reload applies. Changes to others need a restart, and the log says so. */
const RELOADABLE: readonly string[] = [
  "access",
  "clusters",
  "thresholds",
  "exporter.collectors",
  "exporter.compatMetrics",
  "exporter.modules",
  "exporter.passthrough",
  "exporter.readInterval",
  "exporter.timeout",
  "exporter.timeoutOffset",
  "runbooks",
  "serverLogs",
  "auditLog",
  "schedule",
];

/** The settings of the running server. Of an invalid configuration, a reload applies only `access`. */
export type Reloadable = {
  readonly config: LastGood<Config>;
  readonly runbooks: CurrentCatalog;
  /** Undefined without a web configuration (no TLS, no logins). It also reloads itself when its files change. */
  readonly web: WatchedWebConfig | undefined;
  /** Parts of the configuration that are invalid and not in use. */
  readonly leftOut: () => readonly SkippedConfigPart[];
  /**
   * Reloads everything, logs what is wrong, and returns whether all was valid. With `withRunbooks: false`, it reads the
   * runbooks only if they have been loaded before.
   */
  readonly reload: (options?: { readonly withRunbooks: boolean }) => Promise<boolean>;
  /** The errors of the last reload, one per line. */
  readonly problems: () => readonly string[];
  readonly refused: () => RefusedReload | undefined;
};

/** The runbooks are not loaded before the first `runbooks.reload()`. */
export function createReloadable(
  settings: ConfigSettings,
  env: Readonly<Record<string, string | undefined>>,
  logger: Logger,
  web?: WatchedWebConfig,
): Reloadable {
  const config = createReloadableConfig({
    first: settings.config,
    findings: (settings.leftOut ?? []).flatMap(({ findings }) => findings),
    source: { file: settings.file, env },
    clock: systemClock,
  });
  let leftOut = settings.leftOut ?? [];
  const runbooks = createCurrentCatalog({
    // Runs have the calls of the start, so a runbook may use only those.
    load: async () =>
      await readRunbooks({ config: { ...config.current(), calls: settings.config.calls }, leftOut }, logger),
    clock: systemClock,
  });
  logLeftOut(leftOut, logger);
  let refusedAt: Timestamp | undefined;
  const findings = (): readonly Finding[] =>
    [config, runbooks, ...(web === undefined ? [] : [web])].flatMap((part) => part.status().findings);
  return {
    config,
    runbooks,
    web,
    leftOut: () => leftOut,
    reload: async ({ withRunbooks } = { withRunbooks: true }) => {
      const isGood = await reloadConfig(config, logger);
      // A corrected part that is not reloadable stays left out until a restart.
      if (isGood) leftOut = leftOut.filter(({ section }) => !RELOADABLE.includes(section));
      const ofAccess = config.accessLeftOut();
      if (ofAccess !== undefined) leftOut = [...leftOut.filter(({ section }) => section !== "access"), ...ofAccess];
      logLeftOut(ofAccess ?? [], logger);
      const results = [isGood];
      if (withRunbooks || runbooks.isLoaded()) results.push(await reloadRunbooks(runbooks, logger));
      // This logs its own result, because it also reloads by itself.
      if (web !== undefined) results.push((await web.reload()).ok);
      warnOfRestart(settings.config, config.current(), logger);
      refusedAt = results.every(Boolean) ? undefined : systemClock.now();
      return refusedAt === undefined;
    },
    problems: () => findings().map(formatFinding),
    refused: () =>
      refusedAt === undefined || findings().length === 0
        ? undefined
        : { at: refusedAt, effect: describeEffect(config), findings: findings() },
  };
}

export const WITHOUT_INVALID_ENTRIES =
  "Parts of the section `access` are invalid and give no rights, so some people may have lost their role.";

function describeEffect({ status, accessLeftOut }: ReloadableConfig): string {
  if (status().successful) return "The configuration was applied. Another file is invalid, and its changes were not.";
  const ofAccess = accessLeftOut();
  if (ofAccess === undefined)
    return "The previous configuration stays in use. Anyone whom this edit was meant to revoke still has access.";
  const applied = "The previous configuration stays in use, but the changes to people and groups were applied.";
  return ofAccess.length === 0 ? applied : `${applied} ${WITHOUT_INVALID_ENTRIES}`;
}

async function reloadConfig(config: LastGood<Config>, logger: Logger): Promise<boolean> {
  const what = "configuration";
  const loading = await config.reload();
  if (loading.ok) logger.info("reloaded", { what });
  else
    for (const finding of loading.findings)
      logger.error("not reloaded, the last good set stays", { what, finding: formatFinding(finding) });
  return loading.ok;
}

function logLeftOut(leftOut: readonly SkippedConfigPart[], logger: Logger): void {
  for (const { part, findings } of leftOut)
    for (const finding of findings)
      logger.error("a part of the configuration is wrong and left out", { part, finding: formatFinding(finding) });
}

/** Reloads the runbooks, logs the broken ones, and returns whether all are valid. */
async function reloadRunbooks(runbooks: CurrentCatalog, logger: Logger): Promise<boolean> {
  const { ok } = await runbooks.reload();
  if (ok) logger.info("reloaded", { what: "runbooks" });
  logRunbooks(runbooks, logger);
  return ok;
}

/** Logs the runbooks that replace others, and the broken ones. */
export function logRunbooks(runbooks: CurrentCatalog, logger: Logger): void {
  for (const [runbook, { file, replaces }] of runbooks.current())
    if (replaces !== undefined) logger.info("a runbook replaces another", { runbook, file, replaces });
  for (const broken of runbooks.broken())
    for (const finding of broken.findings)
      logger.error(consequence(broken, runbooks), { what: "runbooks", finding: formatFinding(finding) });
}

function consequence({ id, file, replaces }: BrokenRunbook, runbooks: CurrentCatalog): string {
  if (id === undefined) return "the runbooks cannot be read; those that were loaded before stay";
  const used = runbooks.current().get(id)?.file;
  if (used === file) return "a runbook is broken; its last good version stays in use";
  if (used !== undefined) return "a runbook is broken; another file with its id is used instead";
  return replaces === undefined
    ? "a runbook is broken and cannot be started; the others can"
    : "a runbook is broken and cannot be started; the one that it replaces is not used in its place";
}

function warnOfRestart(running: Config, loaded: Config, logger: Logger): void {
  const [before, after] = [partsOf(running), partsOf(loaded)];
  // Keys of both: a section such as `slack` may exist in only one of them.
  for (const key of new Set([...before.keys(), ...after.keys()])) {
    if (RELOADABLE.includes(key) || same(before.get(key), after.get(key))) continue;
    logger.warn("a changed part of the configuration takes effect at the next start", { key });
  }
}

/** The exporter's options one by one, and every other section as a whole. */
function partsOf({ exporter, ...others }: Config): ReadonlyMap<string, unknown> {
  const own = Object.entries(exporter).map(([key, value]) => [`exporter.${key}`, value] as const);
  return new Map<string, unknown>([...Object.entries(others), ...own]);
}

function same(left: unknown, right: unknown): boolean {
  const asJson = (value: unknown): Json => JSON.parse(JSON.stringify(value ?? null)) as Json;
  return canonicalJson(asJson(left)) === canonicalJson(asJson(right));
}
