import type { Clock } from "../lib/clock.ts";
import { keepLastGood, type LastGood, type ReloadResult } from "../lib/document/last-good.ts";
import type { Finding, SkippedConfigPart } from "../lib/finding.ts";
import { checkAccess } from "./check-access.ts";
import { checkNames } from "./check-config.ts";
import { loadConfig, type ConfigSource } from "./load.ts";
import { findUsableAccess } from "./partial-config.ts";
import { resolvePaths } from "./paths.ts";
import { diskReaders } from "./readers.ts";
import type { Config } from "./schema.ts";

type Rereading = {
  readonly config: Config;
  readonly findings: readonly Finding[];
  /** The invalid parts of `access`; undefined if that section cannot be read at all, and so stays as it was. */
  readonly accessLeftOut: readonly SkippedConfigPart[] | undefined;
};

/**
 * Reads the file again. If it has errors, `running` stays in use, EXCEPT for `access`: the edit may have revoked
 * someone, so the valid entries of that section apply, as they would after a restart.
 */
export async function rereadConfig(source: ConfigSource, running: Config): Promise<Rereading> {
  const loading = await loadConfig(source);
  if (loading.ok) return { config: loading.config, findings: [], accessLeftOut: [] };
  const { file, readers = diskReaders } = source;
  const text = await readers.readText(file).catch(() => "");
  const usable = await findUsableAccess(file, text, running, async (written) => {
    const config = resolvePaths(written, file);
    const problems = [...checkNames(config), ...checkAccess(config)];
    return { config, problems: problems.filter(({ path }) => path[0] === "access") };
  });
  const { access } = usable?.config ?? running;
  return { config: { ...running, access }, findings: loading.findings, accessLeftOut: usable?.leftOut };
}

export type ReloadableConfig = LastGood<Config> & {
  /** As of the last reload. */
  readonly accessLeftOut: () => Rereading["accessLeftOut"];
};

export function createReloadableConfig(options: {
  readonly first: Config;
  readonly source: ConfigSource;
  readonly clock: Clock;
  /** The errors of the file, if `first` is only its usable part. */
  readonly findings?: readonly Finding[];
}): ReloadableConfig {
  const { first, source, clock, findings = [] } = options;
  let last: Rereading = { config: first, findings, accessLeftOut: [] };
  const load = async (): Promise<ReloadResult<Config>> => {
    last = await rereadConfig(source, last.config);
    return last.findings.length === 0
      ? { ok: true, value: last.config }
      : { ok: false, findings: last.findings, usable: last.config };
  };
  return {
    ...keepLastGood({ first, load, clock, begun: { successful: findings.length === 0, findings } }),
    accessLeftOut: () => last.accessLeftOut,
  };
}
