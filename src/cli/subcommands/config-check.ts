import type { RunbookSettings } from "../../app/catalog-cache.ts";
import { loadRunbook, loadRunbooks } from "../../app/load-settings.ts";
import { probeStoreFile } from "../../app/open-store.ts";
import type { ConfigProblem } from "../../config/check-config.ts";
import { allFindings, loadConfig } from "../../config/load.ts";
import type { Config } from "../../config/schema.ts";
import { loadWebConfig } from "../../config/web-config.ts";
import type { Finding } from "../../lib/finding.ts";
import type { LoadedCatalog } from "../../runbook/catalog/load.ts";
import { impassableGates } from "../impassable-gates.ts";
import { EXIT, reportFindings, type Io } from "../io.ts";
import type { Env } from "../settings.ts";

/**
 * Validates a configuration file and the web configuration, runbooks and store file that it names, using the server's
 * own code. Any error gives exit code 2, even if the server would start without that part. Opens no port and no
 * connection.
 */
export async function configCheck(
  io: Io,
  file: string,
  { env, json }: { readonly env: Env; readonly json: boolean },
): Promise<number> {
  const loading = await loadConfig({ file, env, validateFurther: runExtraChecks });
  const usable = loading.ok ? { config: loading.config } : loading.rest;
  const web = await checkWebConfig(usable?.config.exporter.webConfigFile);
  const { findings: broken, notes } = await checkRunbooks(usable);
  const findings = [...allFindings(loading), ...web.findings, ...broken];
  reportFindings(io, findings, json);
  if (!json) for (const note of [...notes, ...(await nextStarts(usable?.config))]) io.out(note);
  if (!loading.ok || !web.ok || broken.length > 0) return EXIT.badInput;
  if (!json) io.out(`${file}: good (${loading.config.clusters.length} cluster(s), ${findings.length} warning(s))`);
  return EXIT.fine;
}

async function checkWebConfig(
  file: string | undefined,
): Promise<{ readonly ok: boolean; readonly findings: readonly Finding[] }> {
  if (file === undefined) return { ok: true, findings: [] };
  const web = await loadWebConfig(file);
  return web.ok ? { ok: true, findings: web.value.warnings } : web;
}

async function checkRunbooks(
  usable: (RunbookSettings & { readonly config: Config }) | undefined,
): Promise<{ readonly findings: readonly Finding[]; readonly notes: readonly string[] }> {
  if (usable === undefined) return { findings: [], notes: [] };
  const catalog = await loadRunbooks(usable);
  const notes = [...replacements(catalog), ...inheritanceNotes(catalog), ...destinationNotes(usable.config, catalog)];
  return { findings: catalog.findings, notes };
}

/** No finding, because such steps were valid when only no-leader could reach `peers.json`. */
function inheritanceNotes({ runbooks }: LoadedCatalog): readonly string[] {
  const errors = [...runbooks].flatMap(([id, { inheritanceError: error }]) => (error ? { id, error } : []));
  return [...Map.groupBy(errors, ({ error }) => error.message)].map(
    ([why, same]) =>
      `${same.map(({ id }) => id).join(", ")} can reach peers.json without your steps at before-recovery of no-leader: ${why}. Let those steps have ids of their own, and read only inputs.cluster and each other.`,
  );
}

/** No warning, because backups may be taken elsewhere. Without people, no runbook gets as far as a snapshot. */
function destinationNotes({ clusters, access }: Config, { runbooks }: LoadedCatalog): readonly string[] {
  if (access.people.length === 0 || !runbooks.has("upgrade")) return [];
  return clusters
    .filter(({ backups }) => backups.length === 0)
    .map(({ name }) => `${name} has no clusters[].backups, so runbooks such as upgrade cannot save a snapshot of it`);
}

function replacements({ runbooks, broken }: LoadedCatalog): readonly string[] {
  return [
    ...[...runbooks.values()].flatMap(({ file, replaces }) =>
      replaces === undefined ? [] : `${file}: replaces ${replaces}`,
    ),
    ...[...runbooks.values()].flatMap(({ file, extends: base }) =>
      base === undefined ? [] : `${file}: extends ${base}`,
    ),
    ...broken.flatMap(({ file, replaces }) =>
      replaces === undefined ? [] : `${file}: is broken, and ${replaces} is not used in its place`,
    ),
  ];
}

async function runExtraChecks(config: Config): Promise<readonly ConfigProblem[]> {
  return [...(await checkStore(config)), ...(await checkSchedules(config)), ...(await checkGates(config))];
}

async function checkGates(config: Config): Promise<readonly ConfigProblem[]> {
  if (config.access.people.length === 0) return [];
  const { runbooks } = await loadRunbooks({ config });
  const base = { path: ["access", "people"], rule: "too-few-approvers", severity: "warning" } as const;
  return impassableGates(config, runbooks.values()).map((message) => ({ ...base, message }));
}

async function checkSchedules(config: Config): Promise<readonly ConfigProblem[]> {
  if (config.schedule.length === 0) return [];
  const { validateSchedule } = await import("../../app/schedules.ts");
  const problems = config.schedule.map(async (schedule, index): Promise<readonly ConfigProblem[]> => {
    const wrong = validateSchedule(schedule, config, await loadRunbook({ config }, schedule.runbook));
    if (wrong === undefined) return [];
    return [
      { path: ["schedule", index, wrong.key], rule: "wrong-schedule", severity: "error", message: wrong.message },
    ];
  });
  return (await Promise.all(problems)).flat();
}

async function nextStarts(config: Config | undefined): Promise<readonly string[]> {
  if (config === undefined || config.schedule.length === 0) return [];
  return config.schedule.map((await import("../../app/schedules.ts")).nextStartLine);
}

/** A missing permission is only a warning, because the server may run as another user. */
async function checkStore({ store }: Config): Promise<readonly ConfigProblem[]> {
  const found = store.postgres === undefined ? await probeStoreFile(store) : undefined;
  if (found === undefined || !("why" in found)) return [];
  const severity = found.state === "denied" ? "warning" : "error";
  return [{ path: ["store", "path"], rule: "unusable-store", severity, message: `${found.why}; ${found.fix}` }];
}
