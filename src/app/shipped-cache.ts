/**
 * Validating the shipped runbooks takes seconds, and gives the same result until the runbooks or the program change. So
 * the build stores the result in `dist`, and a checkout stores it beside Node's compile cache. Anyone who can write
 * there can change the program's code as well. If the cache file is missing, damaged or outdated, the runbooks are
 * validated again.
 */
import { createHash, randomUUID } from "node:crypto";
import { readdirSync, readFileSync, statSync, type Stats } from "node:fs";
import { mkdir, open, rename, rm, writeFile } from "node:fs/promises";
import { basename, dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { cacheFolder, isBuilt, packageRoot, programFile } from "../lib/package/files.ts";
import { PART_SUFFIX } from "../runbook/assembly/marks.ts";
import { builtinRunbooks, filesIn, isRunbookFile, PARTS_FOLDER } from "../runbook/catalog/layout.ts";
import type { LintedRunbook, Validated } from "../runbook/catalog/lint-files.ts";
import type { CatalogEntry, LoadedCatalog } from "../runbook/catalog/load.ts";

/** None of these throws, unless `validate` does. */
type ShippedCache = {
  /** Undefined unless the stored result matches the current runbooks and program. */
  readonly read: () => Promise<Validated | undefined>;
  /** Like `read`, but returns the catalog for a configuration that has no runbooks of its own. */
  readonly catalog: () => Promise<LoadedCatalog | undefined>;
  /**
   * Returns the valid runbooks, and stores them if all are valid. For an installed package, only the build stores them.
   */
  readonly fill: (validate: () => Promise<LoadedCatalog>, options?: { readonly isBuild: true }) => Promise<Validated>;
};

type CacheLocation = {
  readonly file: string;
  readonly runbooks: string;
  /** The folder of the program's code. */
  readonly program: string;
  /** For a checkout: when its code was loaded, and the file that lists the installed packages. */
  readonly checkout?: { readonly loadedAt: number; readonly packages: string };
};

export function createShippedCache(location: CacheLocation): ShippedCache {
  const { runbooks, checkout } = location;
  let code: { readonly version: string | undefined } | undefined;
  let held: { readonly key: string; readonly validated: Validated } | undefined;
  const codeVersion = (): string | undefined => (code ??= { version: versionOfCode(location) }).version;
  const read: ShippedCache["read"] = async () => {
    const key = await hashOfRunbooks(runbooks);
    if (key === undefined) return undefined;
    if (held?.key === key) return held.validated;
    const version = codeVersion();
    const validated = version === undefined ? undefined : await load(location, key + version).catch(() => undefined);
    if (validated !== undefined) held = { key, validated };
    return validated;
  };
  return {
    read,
    catalog: async () => {
      const validated = await read();
      const files = await filesIn(runbooks, [PARTS_FOLDER]).catch(() => undefined);
      return validated && files && catalogOf(validated, files);
    },
    fill: async (validate, options) => {
      const key = await hashOfRunbooks(runbooks);
      const catalog = await validate();
      const validated = validatedOf(catalog);
      // If a file changed meanwhile, it is unknown which version was validated.
      if (key === undefined || catalog.broken.length > 0 || key !== (await hashOfRunbooks(runbooks))) return validated;
      held = { key, validated };
      const version = checkout !== undefined || options?.isBuild ? versionOfCode(location) : undefined;
      if (version !== undefined) await store(location.file, key + version, validated).catch(() => undefined);
      return validated;
    },
  };
}

const PROGRAM = fileURLToPath(programFile(""));

export const shippedCache = createShippedCache({
  file: join(isBuilt ? PROGRAM : cacheFolder, "shipped-runbooks.jsonl"),
  runbooks: builtinRunbooks,
  program: PROGRAM,
  ...(!isBuilt && {
    checkout: { loadedAt: performance.timeOrigin, packages: join(packageRoot, "node_modules", ".package-lock.json") },
  }),
});

/** Limits what is hashed. A runbook of this size is refused. */
const MAX_BYTES = 1_000_000;

async function hashOfRunbooks(folder: string): Promise<string | undefined> {
  try {
    const hash = createHash("sha256");
    for (const file of (await filesIn(folder, [PARTS_FOLDER])).filter(isCandidate)) {
      const stats = statSync(file);
      if (!stats.isFile() || stats.size > MAX_BYTES) return undefined;
      hash.update(`${relative(folder, file)}\0${stats.size}\0`).update(readFileSync(file));
    }
    return hash.digest("hex");
  } catch {
    return undefined;
  }
}

/** A `.yml` file counts too, because the loader reports it, although it does not read it. */
function isCandidate(name: string): boolean {
  return isRunbookFile(name) || name.endsWith(".yml");
}

/**
 * A build replaces the code and the stored result together, so its code needs no version. Undefined if a source has
 * changed since this process began, because it is then unknown which version runs.
 */
function versionOfCode({ program, checkout }: CacheLocation): string | undefined {
  if (checkout === undefined) return "";
  try {
    const files = readdirSync(program, { recursive: true, withFileTypes: true }).filter((each) => each.isFile());
    const paths = [checkout.packages, ...files.map(({ parentPath, name }) => join(parentPath, name)).sort()];
    // Use ctime, because mtime can be set back.
    const changes = paths.map((path) => ({ path, at: statSync(path).ctimeMs }));
    return changes.every(({ at }) => at < checkout.loadedAt) ? JSON.stringify([process.version, changes]) : undefined;
  } catch {
    return undefined;
  }
}

/** An entry names its includes, so that each runbook is stored once. */
type StoredEntry = Omit<LintedRunbook, "included"> & { readonly included: readonly string[] };

/** The first line of the cache file. The hash also covers the body, so a damaged file is treated as an outdated one. */
function headerOf(key: string, body: Uint8Array): string {
  return `"${createHash("sha256").update(key).update(body).digest("hex")}"\n`;
}

async function store(file: string, key: string, validated: Validated): Promise<void> {
  const entries = [...validated.values()].map((each): StoredEntry => ({
    ...each,
    included: Object.keys(each.included),
  }));
  const body = Buffer.from(`${JSON.stringify(entries)}\n`);
  const temporary = `${file}.${randomUUID()}`;
  await mkdir(dirname(file), { recursive: true });
  try {
    await writeFile(temporary, [headerOf(key, body), body], { flag: "wx", mode: 0o644 });
    await rename(temporary, file);
  } finally {
    await rm(temporary, { force: true });
  }
}

async function load({ file, program }: CacheLocation, key: string): Promise<Validated | undefined> {
  const handle = await open(file);
  try {
    if (!isAsSafeAs(await handle.stat(), statSync(program))) return undefined;
    const bytes = await handle.readFile();
    const body = bytes.subarray(bytes.indexOf("\n") + 1);
    if (bytes.toString("utf8", 0, bytes.length - body.length) !== headerOf(key, body)) return undefined;
    const entries = JSON.parse(body.toString("utf8")) as readonly StoredEntry[];
    const includedOf = (ids: readonly string[]): LintedRunbook["included"] =>
      Object.fromEntries(
        ids.flatMap((id) => entries.filter(({ runbook }) => runbook.id === id).map(({ runbook }) => [id, runbook])),
      );
    return new Map(
      entries.map((each) => [`${each.runbook.id}.yaml`, { ...each, included: includedOf(each.included) }]),
    );
  } finally {
    await handle.close();
  }
}

/** True if every user who can write the file can also write the program. */
function isAsSafeAs(file: Stats, program: Stats): boolean {
  const isOwned = file.uid === program.uid || file.uid === process.getuid?.();
  const allowed = program.mode & (file.gid === program.gid ? 0o022 : 0o002);
  return isOwned && (file.mode & 0o022 & ~allowed) === 0;
}

function validatedOf({ runbooks, parts = new Map() }: LoadedCatalog): Validated {
  return new Map(
    [...runbooks, ...parts].map(([id, { runbook, included, outline, text, digest }]) => [
      `${id}.yaml`,
      { runbook, included, outline, text, digest },
    ]),
  );
}

function catalogOf(validated: Validated, files: readonly string[]): LoadedCatalog {
  const [runbooks, parts] = [new Map<string, CatalogEntry>(), new Map<string, CatalogEntry>()];
  const paths = new Map(files.map((file) => [basename(file), file]));
  for (const [name, entry] of validated) {
    const { id } = entry.runbook;
    (id.endsWith(PART_SUFFIX) ? parts : runbooks).set(id, { ...entry, file: paths.get(name) ?? name });
  }
  return { runbooks, ...(parts.size > 0 && { parts }), broken: [], findings: [] };
}
