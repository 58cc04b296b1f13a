import { join } from "node:path";
import { registryFor } from "../actions/registry.ts";
import type { Config } from "../config/schema.ts";
import type { SkippedConfigPart } from "../lib/finding.ts";
import { builtinRunbooks } from "../runbook/catalog/layout.ts";
import { isShipped, loadCatalog, type CatalogSource, type LoadedCatalog } from "../runbook/catalog/load.ts";
import { shippedCache } from "./shipped-cache.ts";
import { cachedCatalog, type RunbookSettings } from "./catalog-cache.ts";

/** The configuration and its file; most subcommands need no more. */
export type ConfigSettings = {
  readonly file: string;
  readonly config: Config;
  /** Invalid parts of the file, which `config` omits. Default: none. */
  readonly leftOut?: readonly SkippedConfigPart[];
};

/** The configuration and the runbooks, with the findings on broken ones. */
export type Settings = ConfigSettings & LoadedCatalog;

/** Never throws. Cached, because one command may need the runbooks several times. */
export async function loadRunbooks(settings: RunbookSettings): Promise<LoadedCatalog> {
  return await cachedCatalog(settings, async () => await loadWithShipped(catalogSource(settings)));
}

/** Loads one runbook and what it includes. If it is broken or missing, loads all, so that a name can be suggested. */
export async function loadRunbook(settings: RunbookSettings, id: string): Promise<LoadedCatalog> {
  const alone = await loadWithShipped({ ...catalogSource(settings), only: [`${id}.yaml`] });
  return alone.runbooks.has(id) ? alone : await loadRunbooks(settings);
}

/** Where the runbooks are and which groups their gates may name. If `access` is invalid, any group is accepted. */
export function catalogSource({ config, leftOut = [] }: RunbookSettings): CatalogSource {
  const { directory = builtinRunbooks, directories: added = [] } = config.runbooks;
  const declarations = registryFor(config.calls);
  if (leftOut.some(({ section }) => section === "access")) return { directory, added, declarations };
  return { directory, added, declarations, groups: config.access.groups.map(({ name }) => name) };
}

/**
 * Like `loadCatalog`, but takes the shipped runbooks from the cache of validated ones. They use only built-in checks
 * and actions, so `declarations` must include those. A caller that loads all shipped runbooks fills an empty cache.
 */
export async function loadWithShipped(source: CatalogSource): Promise<LoadedCatalog> {
  const needsAll = source.only === undefined && isShipped(join(source.directory, "*"));
  const shipped = (await shippedCache.read()) ?? (needsAll ? await shippedCache.fill(validateShipped) : undefined);
  return await loadCatalog({ ...source, shipped });
}

/** Validates without any configured group or call, so that the result is valid for every configuration. */
export async function validateShipped(): Promise<LoadedCatalog> {
  return await loadCatalog({ directory: builtinRunbooks, declarations: registryFor([]), groups: [] });
}
