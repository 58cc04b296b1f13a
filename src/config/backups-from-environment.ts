import { backupEntryAt, whyNotInterval } from "./backup-location.ts";
import type { ConfigProblem } from "./check-config.ts";
import type { CompletedConfig, Environment } from "./environment.ts";
import { Backup } from "./sections/backup/backup.ts";

const LOCATION = "--backups or SEALWATCH_BACKUPS";
const INTERVAL = "--backup-interval or SEALWATCH_BACKUP_INTERVAL";

/**
 * Gives a single cluster that has no backups the destination in `SEALWATCH_BACKUPS`. With no file to fall back on, a
 * value that cannot be used is an error instead of a warning.
 */
export function withBackupsFromEnvironment(filled: CompletedConfig, env: Environment): CompletedConfig {
  const { config, problems } = filled;
  const [location = "", interval = ""] = [env["SEALWATCH_BACKUPS"], env["SEALWATCH_BACKUP_INTERVAL"]].map((text) =>
    text?.trim(),
  );
  if (location === "" && interval === "") return filled;
  const refuse = (message: string): CompletedConfig => {
    const severity = config.isImplicit === true ? "error" : "warning";
    const problem: ConfigProblem = { path: ["clusters"], on: "key", rule: "environment", severity, message };
    return { ...filled, problems: [...problems, problem] };
  };
  if (location === "") return refuse(`cannot use ${INTERVAL}: no backups are named; add ${LOCATION}`);
  const [cluster, ...others] = config.clusters;
  if (cluster === undefined || others.length > 0 || cluster.backups.length > 0)
    return refuse(
      `cannot use ${LOCATION}: the configuration has backups or several clusters; add the destination to clusters[].backups`,
    );
  const entry = backupEntryAt(location, env);
  if (typeof entry === "string") return refuse(`cannot use ${LOCATION}: ${entry}`);
  const wrong = interval === "" ? undefined : whyNotInterval(interval);
  if (wrong !== undefined) return refuse(`cannot use ${INTERVAL}: ${wrong}`);
  const backup = Backup.parse({ ...entry, ...(interval !== "" && { interval }) });
  return { ...filled, config: { ...config, clusters: [{ ...cluster, backups: [backup] }] } };
}
