import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import type { Config } from "../config/schema.ts";
import type { SkippedConfigPart } from "../lib/finding.ts";
import { listFolders } from "../runbook/catalog/folders.ts";
import { builtinRunbooks, isRunbookFile } from "../runbook/catalog/layout.ts";
import type { LoadedCatalog } from "../runbook/catalog/load.ts";

/** The settings needed to find and validate runbooks. */
export type RunbookSettings = {
  readonly leftOut?: readonly SkippedConfigPart[];
  readonly config: Pick<Config, "runbooks" | "calls"> & { readonly access: Pick<Config["access"], "groups"> };
};

/** Limits how much of a file is hashed. A runbook of this size is refused, whatever follows. */
const MAX_HASHED_BYTES = 1_000_000;

/** The last catalog without a broken runbook. Most reloads change no runbook. */
let cache: { readonly fingerprint: string; readonly catalog: LoadedCatalog } | undefined;

/** Calls `load` only if a runbook file or a setting that the runbooks depend on has changed. */
export async function cachedCatalog(
  { config, leftOut = [] }: RunbookSettings,
  load: (settings: RunbookSettings) => Promise<LoadedCatalog>,
): Promise<LoadedCatalog> {
  const { runbooks, calls, access } = config;
  const settings: RunbookSettings = { config: { runbooks, calls, access: { groups: access.groups } }, leftOut };
  const fingerprint = await fingerprintOf(settings);
  if (cache !== undefined && cache.fingerprint === fingerprint) return cache.catalog;
  const catalog = await load(settings);
  // If a file changed during the validation, it is unknown which version the catalog has.
  if (fingerprint !== undefined && catalog.broken.length === 0 && fingerprint === (await fingerprintOf(settings)))
    cache = { fingerprint, catalog };
  return catalog;
}

/** Hashes all of the catalog's inputs. Undefined if one is unreadable; the validation reports which. */
async function fingerprintOf(settings: RunbookSettings): Promise<string | undefined> {
  const { directory = builtinRunbooks, directories: added = [] } = settings.config.runbooks;
  const listing = await listFolders({ directory, added });
  if (listing.unreadable.length > 0) return undefined;
  const files = listing.all.flatMap((name) => listing.holding(name));
  const hash = createHash("sha256").update(JSON.stringify([settings, files, listing.misplaced]));
  try {
    for (const { file } of files.filter((each) => isRunbookFile(each.file))) {
      for await (const piece of createReadStream(file, { end: MAX_HASHED_BYTES })) hash.update(piece as Buffer);
      hash.update("\0");
    }
  } catch {
    return undefined;
  }
  return hash.digest("hex");
}
