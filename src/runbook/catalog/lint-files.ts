import { createHash } from "node:crypto";
import type { Finding } from "../../lib/finding.ts";
import { assemble, type AssembledRunbook } from "../assembly/assemble.ts";
import type { ExtensionFile, Parts } from "../assembly/expand.ts";
import { ownerOf, PART_SUFFIX } from "../assembly/marks.ts";
import type { Outline } from "../assembly/outline.ts";
import { includedIn, type Library } from "../library.ts";
import { lintValidParts, lintRunbook } from "../lint.ts";
import type { Runbook } from "../schema.ts";
import type { Declarations } from "../scope.ts";
import { entriesOf, INHERITED, partFile, type Files, type ReadFile } from "./read-files.ts";

/** A valid runbook with those that it includes. */
export type LintedRunbook = {
  readonly runbook: Runbook;
  /** Every runbook that it includes, directly or through others, by its id. */
  readonly included: Readonly<Record<string, Runbook>>;
  readonly outline: Outline;
  /** Its file, followed by those of its extensions and parts as further YAML documents. */
  readonly text: string;
  /** SHA-256 in hex of the text and of the digests of all included runbooks. */
  readonly digest: string;
  /** Why the team's steps before a recovery with `peers.json` are missing from this runbook. */
  readonly inheritanceError?: Finding;
};

type LintResult =
  { readonly ok: true; readonly entry: LintedRunbook } | { readonly ok: false; readonly findings: readonly Finding[] };

/** Lints a file by its name, and caches the result. */
export type FileLinter = (name: string) => LintResult;

/** Valid runbooks and parts, by file name. */
export type Validated = ReadonlyMap<string, LintedRunbook>;

/** The files of `reused` are taken as they are. */
type Rules = { readonly declarations: Declarations; readonly groups?: readonly string[]; readonly reused: Validated };

const NOT_READ: LintResult = { ok: false, findings: [] };

/** `listed` has the names of all runbook files in the folders, including those that were not read. */
export function createFileLinter(files: Files, rules: Rules, listed: readonly string[]): FileLinter {
  const plain = createLinter(files, rules, listed);
  const [part, extensions] = [files.get(INHERITED.part), recoveryExtensions(files.get(INHERITED.from))];
  if (part?.ok !== true || extensions.length === 0) return plain.lint;
  const { lint } = createLinter(new Map(files).set(INHERITED.part, { ...part, extensions }), rules, listed, plain);
  // If the inherited steps are invalid here, load this runbook without them, because they were written for another one.
  return (name) => {
    const inheriting = lint(name);
    if (inheriting.ok) return inheriting;
    const without = plain.lint(name);
    const [inheritanceError] = [lint(INHERITED.part), inheriting].flatMap((each) => (each.ok ? [] : each.findings));
    return without.ok && inheritanceError ? { ok: true, entry: { ...without.entry, inheritanceError } } : without;
  };
}

/** A file's extensions, reduced to the steps that they add at `INHERITED.point`. */
function recoveryExtensions(read: ReadFile | undefined): readonly ExtensionFile[] {
  return (read?.ok === true ? read.extensions : []).flatMap((file) => {
    const steps = file.extension.add[INHERITED.point];
    return steps === undefined
      ? []
      : [{ ...file, extension: { ...file.extension, onEnd: undefined, add: { [INHERITED.point]: steps } } }];
  });
}

type Linter = { readonly files: Files; readonly parts: Parts; readonly lint: FileLinter };

/**
 * A runbook that has its own steps at `INHERITED.point` takes its parts from `plain`, the linter without inherited
 * steps.
 */
function createLinter(files: Files, rules: Rules, listed: readonly string[], plain?: Linter): Linter {
  const sourcesOf = (name: string): Omit<Linter, "lint"> =>
    plain && name !== INHERITED.part && recoveryExtensions(files.get(name)).length > 0 ? plain : { files, parts };
  const ids = listed.map((name) => name.slice(0, -".yaml".length));
  const parts: Parts = {
    names: ids.filter((id) => id.endsWith(PART_SUFFIX)).map((id) => id.slice(0, -PART_SUFFIX.length)),
    get: (name) => (lint(partFile(name)).ok ? withPoints(partFile(name)) : undefined),
    section: (name) => {
      const read = ownerOf(name) === undefined ? undefined : files.get(partFile(name));
      return read?.ok === true ? read.parsed : undefined;
    },
  };
  const withPoints = cached<AssembledRunbook | undefined>(undefined, (name) => {
    const read = files.get(name);
    return read?.ok === true ? assemble(read.parsed, parts, read.extensions, true) : undefined;
  });
  const assembled = cached<AssembledRunbook | undefined>(undefined, (name) => {
    const read = files.get(name);
    return read?.ok === true ? assemble(read.parsed, sourcesOf(name).parts, read.extensions) : undefined;
  });
  const library: Library = {
    ids: ids.filter((id) => !id.endsWith(PART_SUFFIX)),
    // A file whose id does not match its name cannot be included.
    get: (id) =>
      [(rules.reused.get(`${id}.yaml`) ?? assembled(`${id}.yaml`))?.runbook].find((runbook) => runbook?.id === id),
    isBroken: (id) => library.get(id) === undefined || !lint(`${id}.yaml`).ok,
  };
  const { declarations, groups } = rules;
  const surroundings = { library, ...(groups && { groups }) };
  const lint: FileLinter = cached<LintResult>(NOT_READ, (name) => {
    const entry = rules.reused.get(name);
    if (entry !== undefined) return { ok: true, entry };
    const read = files.get(name);
    if (read?.ok === false) {
      const { source, findings } = read;
      return {
        ok: false,
        findings: source ? lintValidParts({ ...source, findings }, declarations, surroundings) : findings,
      };
    }
    const parsed = assembled(name);
    if (parsed === undefined) return NOT_READ;
    const unread = unreadSections(name, files);
    const findings = unread.length > 0 ? unread : lintRunbook(parsed, declarations, surroundings);
    if (findings.length > 0) return { ok: false, findings };
    const included = includedIn(parsed.runbook, library);
    const text = wholeText(name, sourcesOf(name).files);
    const digest = digestOf(text, Object.keys(included), (id) => lint(`${id}.yaml`));
    return { ok: true, entry: { runbook: parsed.runbook, included, outline: parsed.outline, text, digest } };
  });
  return { files, parts, lint };
}

/** A section is linted only as part of its runbook, so the runbook reports why a section cannot be read. */
function unreadSections(name: string, files: Files): readonly Finding[] {
  return filesUsedBy(name, files, (part) => ownerOf(part) !== undefined).flatMap((each) => {
    const read = files.get(each);
    return read?.ok === false ? read.findings : [];
  });
}

/**
 * `meanwhile` is the result while a name is being computed. It ends the recursion if files include or use each other in
 * a cycle, which the linter reports.
 */
function cached<T>(meanwhile: T, compute: (name: string) => T): (name: string) => T {
  const known = new Map<string, T>();
  return (name) => {
    if (!known.has(name)) known.set(name, meanwhile).set(name, compute(name));
    return known.get(name) ?? meanwhile;
  };
}

const NEXT_FILE = "\n--- # file: ";

/** The names of all files that went into a runbook or into one that it includes. */
export function filesBehind(name: string, validated: Validated): readonly string[] {
  const names = [name, ...Object.keys(validated.get(name)?.included ?? {}).map((id) => `${id}.yaml`)];
  const further = names.flatMap((each) => validated.get(each)?.text.split(NEXT_FILE).slice(1) ?? []);
  return [...names, ...further.map((text) => text.slice(0, text.indexOf("\n")))];
}

function wholeText(first: string, files: Files): string {
  const texts = filesUsedBy(first, files).flatMap((name) => {
    const read = files.get(name);
    return read?.ok === true ? [read.parsed, ...read.extensions].map(({ text }) => ({ name, text })) : [];
  });
  return texts.map(({ name, text }, index) => (index === 0 ? text : `${NEXT_FILE}${name}\n${text}`)).join("");
}

/**
 * This file, and the files of the parts that it uses directly or indirectly. Only parts that pass `counts` are
 * followed.
 */
function filesUsedBy(first: string, files: Files, counts: (part: string) => boolean = () => true): readonly string[] {
  const names = new Set([first]);
  for (const name of names) {
    const read = files.get(name);
    for (const entry of read === undefined ? [] : entriesOf(read))
      if ("use" in entry && counts(entry.use)) names.add(partFile(entry.use));
  }
  return [...names];
}

/** YAML cannot contain NUL, so no text can imitate another runbook's text followed by its includes. */
function digestOf(text: string, ids: readonly string[], lint: (id: string) => LintResult): string {
  const parts = ids.flatMap((id) => {
    const linted = lint(id);
    return linted.ok ? [`\0${id}\0${linted.entry.digest}`] : [];
  });
  return sha256(text, ...parts);
}

function sha256(...texts: readonly string[]): string {
  const hash = createHash("sha256");
  for (const text of texts) hash.update(text, "utf8");
  return hash.digest("hex");
}
