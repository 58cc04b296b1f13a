import { basename, dirname, join, resolve } from "node:path";
import { sortFindings, unreadableFile } from "../../lib/document/read-document.ts";
import type { Finding } from "../../lib/finding.ts";
import type { BrokenRunbook } from "../broken-runbook.ts";
import type { Runbook } from "../schema.ts";
import type { Declarations } from "../scope.ts";
import { listFolders, type Folder, type Folders, type ListedFile, type Listing } from "./folders.ts";
import { builtinRunbooks, isPartFile, isRunbookFile, PARTS_FOLDER } from "./layout.ts";
import { createFileLinter, filesBehind, type FileLinter, type LintedRunbook, type Validated } from "./lint-files.ts";
import { atStart, INHERITED, ownerOfFile, partFile, readFiles, type Files, type ReadFile } from "./read-files.ts";

/** A valid runbook with those that it includes, ready to be started. */
export type CatalogEntry = LintedRunbook & {
  readonly file: string;
  /** Which of the added folders holds it, from 1; undefined if none does. */
  readonly layer?: number;
  /** The file of the same name in an earlier folder, which is not used. */
  readonly replaces?: string;
  /**
   * The file that `file` extends with steps. `layer` is then the extended file's layer, so an extension does not change
   * which runbook an alert gets.
   */
  readonly extends?: string;
};

export type Runbooks = ReadonlyMap<string, CatalogEntry>;

/** With `runbooks.directory`, a runbook may include a shipped one that is not offered itself. */
export function withIncluded(runbooks: Runbooks): readonly Runbook[] {
  return [...new Set([...runbooks.values()].flatMap(({ runbook, included }) => [runbook, ...Object.values(included)]))];
}

/** `findings` has those of all broken files, sorted by file. */
export type LoadedCatalog = {
  readonly runbooks: Runbooks;
  /** By `<name>.part`. They can be linted and tested, but not started. */
  readonly parts?: Runbooks;
  readonly broken: readonly BrokenRunbook[];
  readonly findings: readonly Finding[];
};

/** The readers default to the disk. */
export type CatalogSource = Folders & {
  readonly declarations: Declarations;
  /** The configured groups, which gates may name. If undefined, group names are not checked. */
  readonly groups?: readonly string[];
  /** Load only these files, and those that they include. */
  readonly only?: readonly string[];
  /**
   * The current shipped files, already validated. Each is used unless another folder replaces or extends a file that
   * went into it.
   */
  readonly shipped?: Validated | undefined;
  readonly readText?: (file: string) => Promise<string>;
};

/**
 * Loads every `*.yaml` of the folders except `*.test.yaml`, and their `parts/`. A broken file still replaces that of an
 * earlier folder: the team replaced it for a reason, which may be a stricter gate. Never throws: an unreadable file is
 * a finding.
 */
export async function loadCatalog(source: CatalogSource): Promise<LoadedCatalog> {
  const { only, readText } = source;
  const listing = await listFolders(source);
  const names = [...(only ?? listing.offered)].sort();
  // A folder with a section adapts its runbook, whose own file may be a shipped one.
  const adapted = listing.offered
    .flatMap((name) => lintedThrough(name, listing) ?? [])
    .filter((name) => !listing.offered.includes(name));
  const locationsOf = (name: string): FileLocations =>
    findLocations(name, listing, source.directory, names.includes(name) && !adapted.includes(name));
  // With `only`, the file that cannot be read already reveals an unreadable `directory`.
  const broken = listing.unreadable
    .filter(({ path }) => only === undefined || path !== source.directory)
    .map(unreadableFolder);
  if (only === undefined) broken.push(...listing.misplaced.map(misplacedFile));
  for (const name of names) if (name.endsWith(".yml")) broken.push(otherEnding(locationsOf(name)[0].file, name));
  const given = names.filter((name) => isRunbookFile(name) && !name.startsWith("."));
  const wanted = [...new Set(given.map((name) => lintedThrough(name, listing) ?? name))];
  const filesNamed = (name: string): readonly string[] => locationsOf(name).map(({ file }) => file);
  const duplicateOf = (file: string): string | undefined =>
    listing.holding(basename(file)).find((each) => each.file === file)?.duplicate;
  const reused = untouched(source.shipped ?? new Map(), (name) => isShipped(locationsOf(name)[0].file));
  // A part is assembled anew for each runbook that uses it, so it is read even if it need not be linted.
  const known = listing.all.filter((name) => !reused.has(name) || isPartFile(name));
  const unread = wanted.filter((name) => !reused.has(name));
  const files = await readFiles(unread, { known, filesNamed, duplicateOf, readText });
  const lint = createFileLinter(files, { ...source, reused }, listing.all.filter(isRunbookFile));
  const [runbooks, parts] = [new Map<string, CatalogEntry>(), new Map<string, CatalogEntry>()];
  for (const name of wanted) {
    const locations = locationsOf(name);
    const location = locationOf(locations, files.get(name));
    const findings = addRunbook(name, location, lint, isPartFile(name) ? parts : runbooks);
    if (findings.length > 0) broken.push({ ...namesOf(name, files), ...locations[0], findings });
  }
  const findings = sortFindings(broken.flatMap((each) => each.findings));
  return { runbooks, ...(parts.size > 0 && { parts }), broken, findings };
}

/** For a section, the file of the runbook or part that it belongs to. */
function lintedThrough(name: string, { all }: Listing): string | undefined {
  const owner = ownerOfFile(name);
  return owner && [`${owner}.yaml`, partFile(owner)].find((file) => all.includes(file));
}

/** The shipped runbooks of which no file is replaced or extended. */
function untouched(shipped: Validated, counts: (name: string) => boolean): Validated {
  const isUntouched = (name: string): boolean => counts(name) && (name !== INHERITED.part || counts(INHERITED.from));
  return new Map([...shipped].filter(([name]) => filesBehind(name, shipped).every(isUntouched)));
}

type FileLocation = Omit<CatalogEntry, keyof LintedRunbook>;

/** The effective file, followed by the files of the same name that it overrides. */
type FileLocations = readonly [FileLocation, ...FileLocation[]];

/** A file that is loaded in its own right (`isWanted`) never comes from a folder that only supplies includes. */
function findLocations(name: string, listing: Listing, directory: string, isWanted: boolean): FileLocations {
  const holding = listing.holding(name);
  const [listed = { file: join(directory, name), layer: 0 }, earlier] = holding.filter(
    ({ layer }) => layer >= 0 || !isWanted,
  );
  const locationIn = ({ file, layer }: ListedFile): FileLocation => ({ file, ...(layer > 0 && { layer }) });
  const top = { ...locationIn(listed), ...(earlier !== undefined && { replaces: earlier.file }) };
  return [top, ...holding.filter((each) => each !== listed).map(locationIn)];
}

function locationOf([top, ...below]: FileLocations, read: ReadFile | undefined): FileLocation {
  const base = read?.ok === true ? below[read.extensions.length - 1] : undefined;
  return base === undefined ? top : { ...base, file: top.file, extends: base.file };
}

export function isShipped(file: string): boolean {
  return [builtinRunbooks, join(builtinRunbooks, PARTS_FOLDER)].includes(resolve(dirname(file)));
}

function unreadableFolder({ path, layer, error }: Folder & { readonly error: unknown }): BrokenRunbook {
  return {
    id: undefined,
    file: path,
    ...(layer > 0 && { layer }),
    alerts: [],
    findings: [unreadableFile(path, error)],
  };
}

function otherEnding(file: string, name: string): BrokenRunbook {
  const id = name.slice(0, -".yml".length);
  const finding = atStart(file, "file-name", `is not read; call it ${id}.yaml`);
  return { id, file, alerts: [], findings: [finding] };
}

function misplacedFile(file: string): BrokenRunbook {
  const message = "is not read; call a part NAME.part.yaml, and move a runbook to the folder above";
  return { id: basename(file), file, alerts: [], findings: [atStart(file, "file-name", message)] };
}

function namesOf(name: string, files: Files): Pick<BrokenRunbook, "id" | "alerts"> {
  const read = files.get(name);
  const { id, alerts = [] } = (read?.ok === true ? read.parsed.written : read?.names) ?? {};
  return { id: id ?? name.slice(0, -".yaml".length), alerts };
}

function addRunbook(
  name: string,
  location: FileLocation,
  lint: FileLinter,
  runbooks: Map<string, CatalogEntry>,
): readonly Finding[] {
  const owner = ownerOfFile(name);
  if (owner !== undefined)
    return [atStart(location.file, "unknown-runbook", `is named like a section of "${owner}", which does not exist`)];
  const linted = lint(name);
  if (!linted.ok) return linted.findings;
  const { entry } = linted;
  const { id } = entry.runbook;
  const other = runbooks.get(id);
  if (other !== undefined)
    return [atStart(location.file, "duplicate-runbook", `the id "${id}" is that of ${other.file} already`)];
  if (name !== `${id}.yaml`)
    return [atStart(location.file, "file-name", `holds the runbook "${id}"; call the file ${id}.yaml`)];
  runbooks.set(id, { ...entry, ...location });
  return [];
}
