import { createReadStream } from "node:fs";
import { decodeText } from "../../lib/decode-text.ts";
import { MAX_CHARACTERS, parseYaml } from "../../lib/document/parse-yaml.ts";
import { unreadableFile } from "../../lib/document/read-document.ts";
import type { Finding } from "../../lib/finding.ts";
import type { ExtensionFile } from "../assembly/expand.ts";
import { ownerOf, PART_SUFFIX, RECOVERY } from "../assembly/marks.ts";
import type { RunbookFile } from "../assembly/sections.ts";
import { allEntries, type Entry } from "../assembly/written.ts";
import { parseFile } from "../parse.ts";
import { Runbook } from "../schema.ts";

type Names = { readonly id: string | undefined; readonly alerts: readonly string[] };

type RejectedFile = {
  readonly ok: false;
  readonly findings: readonly Finding[];
  readonly names: Names;
  readonly source?: { readonly file: string; readonly text: string };
};

/** `extensions` are the files of the same name in later folders, in the order of the folders. */
export type ReadFile =
  { readonly ok: true; readonly parsed: RunbookFile; readonly extensions: readonly ExtensionFile[] } | RejectedFile;

/** By file name. */
export type Files = ReadonlyMap<string, ReadFile>;

type FileSource = {
  /** The names of all files in the folders. */
  readonly known: readonly string[];
  /** The files with this name, in order of precedence. */
  readonly filesNamed: (name: string) => readonly string[];
  /** A file of the same name in the `parts/` beside this one. */
  readonly duplicateOf: (file: string) => string | undefined;
  readonly readText: ReadText | undefined;
};

type ReadText = (file: string) => Promise<string>;

/** Gives a file's text, or why it cannot be used. */
type ReadOrRefuse = (file: string) => Promise<string | Finding>;

/**
 * The steps that a team adds to `no-leader` at `before-recovery` guard the recovery with `peers.json`. So every runbook
 * that uses the recovery part inherits them.
 */
export const INHERITED = { from: "no-leader.yaml", point: "before-recovery", part: partFile(RECOVERY.part) };

/** Reads and parses the wanted files and those that they include or use, each once. Never throws. */
export async function readFiles(
  wanted: readonly string[],
  { known, filesNamed, duplicateOf, readText = readBounded }: FileSource,
): Promise<Files> {
  const textOf: ReadOrRefuse = async (file) => {
    const duplicate = duplicateOf(file);
    return duplicate === undefined
      ? await readText(file).catch((error: unknown) => unreadableFile(file, error))
      : atStart(file, "duplicate-runbook", `has the same name as ${duplicate}; delete or rename one of them`);
  };
  const files = new Map<string, ReadFile>();
  const names = new Set(wanted);
  for (const name of names) {
    const read = await readLayers(name, filesNamed(name), textOf);
    files.set(name, read);
    if (name === INHERITED.part && filesNamed(INHERITED.from).length > 1) names.add(INHERITED.from);
    for (const needed of entriesOf(read).flatMap(filesNeededBy)) if (known.includes(needed)) names.add(needed);
  }
  return files;
}

function filesNeededBy(entry: Entry): readonly string[] {
  if ("use" in entry) return [partFile(entry.use)];
  const included = "include" in entry ? entry : "steps" in entry ? entry.onFault : undefined;
  return included === undefined ? [] : [`${included.include}.yaml`];
}

/** If the file is a section, the id of the runbook or the name of the part that it belongs to. */
export function ownerOfFile(name: string): string | undefined {
  return name.endsWith(partFile("")) ? ownerOf(name.slice(0, -partFile("").length)) : undefined;
}

export function partFile(name: string): string {
  return `${name}${PART_SUFFIX}.yaml`;
}

export function entriesOf(read: ReadFile): readonly Entry[] {
  if (!read.ok) return [];
  const added = read.extensions.flatMap(({ extension }) => Object.values(extension.add).flat());
  return allEntries([...read.parsed.written.steps, ...added]);
}

export function atStart(file: string, rule: string, message: string): Finding {
  return { file, line: 1, column: 1, rule, message };
}

/** Follows extensions down to the runbook that they extend. */
async function readLayers(
  name: string,
  [file = name, ...below]: readonly string[],
  textOf: ReadOrRefuse,
): Promise<ReadFile> {
  const refuse = (finding: Finding): RejectedFile => ({
    ok: false,
    findings: [finding],
    names: { id: undefined, alerts: [] },
  });
  const text = await textOf(file);
  if (typeof text !== "string") return refuse(text);
  const parsing = parseFile(file, text);
  if (!parsing.ok) {
    const names = namesIn(file, text);
    // An extension names neither id nor alerts, and the cards of the runbook's alerts must still say that it is broken.
    const base = names.id === undefined && below.length > 0 ? await readLayers(name, below, textOf) : undefined;
    return { ...parsing, names: base?.ok === true ? base.parsed.written : names, source: { file, text } };
  }
  const { parsed } = parsing;
  if ("written" in parsed) return { ok: true, parsed, extensions: [] };
  const id = parsed.extension.extends;
  if (name !== `${id}.yaml`)
    return refuse(atStart(file, "file-name", `extends the runbook "${id}"; call the file ${id}.yaml`));
  if (below.length === 0) {
    const message = `cannot extend "${id}": no such runbook is shipped or in an earlier folder; check its id`;
    return refuse(atStart(file, "unknown-runbook", message));
  }
  const base = await readLayers(name, below, textOf);
  return base.ok ? { ...base, extensions: [...base.extensions, parsed] } : base;
}

/** Reads the id and alerts of an invalid runbook if possible, so that people and alerts learn which one is broken. */
function namesIn(file: string, text: string): Names {
  const yaml = parseYaml(file, text);
  const { id, alerts } = (yaml.ok && typeof yaml.value === "object" && yaml.value !== null ? yaml.value : {}) as {
    readonly id?: unknown;
    readonly alerts?: unknown;
  };
  return { id: Runbook.shape.id.safeParse(id).data, alerts: Runbook.shape.alerts.safeParse(alerts).data ?? [] };
}

/** Reads only as much as is needed to see that a file is too large. */
async function readBounded(file: string): Promise<string> {
  const maxBytes = 4 * MAX_CHARACTERS;
  const pieces: Buffer[] = [];
  for await (const piece of createReadStream(file, { end: maxBytes })) pieces.push(piece as Buffer);
  const bytes = Buffer.concat(pieces);
  // The cut may have split a character, and the file is refused for its size anyway.
  return bytes.length > maxBytes ? bytes.toString("latin1") : decodeText(bytes);
}
