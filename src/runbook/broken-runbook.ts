import { formatFinding, type Finding } from "../lib/finding.ts";

/** BrokenRunbook is a file of the runbooks' folder that cannot be used as it stands, or the folder itself. */
export type BrokenRunbook = {
  /** What people and alerts call it: the id in the file, else the file's name. Undefined: the whole folder cannot be read. */
  readonly id: string | undefined;
  readonly file: string;
  /** The alerts that it would answer, as far as the file tells. */
  readonly alerts: readonly string[];
  /** At least one. */
  readonly findings: readonly Finding[];
};

/** RunbookFiles tells what the runbooks in use do not: which files are broken, and whether the folder was read yet. */
export type RunbookFiles = {
  readonly broken: () => readonly BrokenRunbook[];
  readonly isLoaded: () => boolean;
};

/** Says in one line what is wrong with it, with file, line and column. */
export function whyBroken({ file, findings }: BrokenRunbook): string {
  const [first, ...others] = findings;
  if (first === undefined) return file;
  return `${formatFinding(first)}${others.length === 0 ? "" : `, and ${others.length} more`}`;
}

/** Finds the broken file of a runbook, or the folder when it cannot be read, which may have one. */
export function findBroken(id: string, { broken }: RunbookFiles): BrokenRunbook | undefined {
  return broken().find((each) => each.id === id) ?? broken().find((each) => each.id === undefined);
}

/** Says why there is no runbook of an id although there may be a file; undefined when the folder was read and has none. */
export function whyMissing(id: string, files: RunbookFiles | undefined): string | undefined {
  if (files === undefined) return undefined;
  if (!files.isLoaded()) return "the runbooks are not read yet; try again in a moment";
  const found = findBroken(id, files);
  if (found === undefined) return undefined;
  const what = found.id === undefined ? "the runbooks cannot be read" : `the runbook ${id} cannot be started`;
  return `${what} until this is corrected: ${whyBroken(found)}`;
}
