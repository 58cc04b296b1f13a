import { formatFinding, type Finding } from "../lib/finding.ts";

/** A runbook file that cannot be used, or the runbooks' folder if that cannot be read. */
export type BrokenRunbook = {
  /** The id in the file, or else the file's name. Undefined if the whole folder cannot be read. */
  readonly id: string | undefined;
  readonly file: string;
  /** Which of the added folders holds it, from 1; undefined if none does. */
  readonly layer?: number;
  /** The file of the same name in an earlier folder, which is not used in its place. */
  readonly replaces?: string;
  /** The alerts that it would handle, if they can be read from the file. */
  readonly alerts: readonly string[];
  /** Never empty. */
  readonly findings: readonly Finding[];
};

/** The state of the runbooks' folder: which files are broken, and whether it has been read yet. */
export type RunbookFiles = {
  readonly broken: () => readonly BrokenRunbook[];
  readonly isLoaded: () => boolean;
};

/** The first finding in one line, with file, line and column. */
export function whyBroken({ file, findings, replaces }: BrokenRunbook): string {
  const [first, ...others] = findings;
  if (first === undefined) return file;
  const why = `${formatFinding(first)}${others.length === 0 ? "" : `, and ${others.length} more`}`;
  return replaces === undefined ? why : `${why}; it replaces ${replaces}, which is not used in its place`;
}

/** Finds a runbook's broken file, or else the unreadable folder, which may contain it. */
export function findBroken(id: string, { broken }: RunbookFiles): BrokenRunbook | undefined {
  return broken().find((each) => each.id === id) ?? broken().find((each) => each.id === undefined);
}

/** Explains why a runbook is unavailable; undefined if the folder was read and simply has no such runbook. */
export function whyMissing(id: string, files: RunbookFiles | undefined): string | undefined {
  if (files === undefined) return undefined;
  if (!files.isLoaded()) return "the runbooks are not read yet; try again in a moment";
  const found = findBroken(id, files);
  if (found === undefined) return undefined;
  const what = found.id === undefined ? "the runbooks cannot be read" : `the runbook ${id} cannot be started`;
  return `${what} until this is corrected: ${whyBroken(found)}`;
}
