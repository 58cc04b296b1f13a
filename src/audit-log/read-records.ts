import { isUtf8 } from "node:buffer";
import { HASH_PREFIX, parseLine, parseObject, type AuditRecord } from "./audit-record.ts";
import { createJsonSplitter, createLineSplitter, isJsonDocument, type Line, type LineSplitter } from "./split-lines.ts";
import { createPartJoiner, unwrapCri, unwrapJson, type LogLine } from "./unwrap-line.ts";

/**
 * Lines without a record: `broken` looks like one, `omitted` was left out by journalctl, `foreign` comes from another
 * program. Lines with a record: `partial` was read only up to its response, `not-utf8` has replacement characters.
 */
export type FlawKind = "broken" | "omitted" | "foreign" | "partial" | "not-utf8";

/** The lines of one file that have the same kind of flaw. */
export type Flaw = {
  readonly kind: FlawKind;
  readonly file: string;
  readonly count: number;
  /** The first few line numbers. */
  readonly lines: readonly number[];
};

export type LineCounts = {
  readonly lines: number;
  /** Lines without a record: truncated, damaged, or from another program. */
  readonly unreadable: number;
  /** Lines that exceeded the length limit. */
  readonly long: number;
  readonly flaws: readonly Flaw[];
};

/** Finds the records in the bytes of logs, however they were wrapped and split during shipping. */
type RecordReader = {
  /** Returns the splitter to push the next file's bytes into. */
  readonly open: (file: string) => LineSplitter;
  readonly lines: () => number;
  readonly end: () => LineCounts;
};

/** `text` is the JSON that holds the record. */
type ReaderOptions = { readonly maxBytes: number; readonly onRecord: (record: AuditRecord, text: string) => void };

/** Limits nested wrappers: a runtime's, inside a shipper's, inside an export's. */
const MAX_WRAPPERS = 3;
const OPEN_BRACE = 0x7b;

/** Every line that is not blank gives a record or is counted as a flaw. */
export function createRecordReader({ maxBytes, onRecord }: ReaderOptions): RecordReader {
  const flaws = createFlawList();
  const counts = { lines: 0, long: 0 };
  const found = (record: AuditRecord, line: LogLine, text: string): void => {
    // The cut of a long line may lie inside a character.
    if (text.includes("\uFFFD") && !line.cut && !isUtf8(line.bytes)) flaws.add("not-utf8", line);
    onRecord(record, text);
  };
  const read = (line: LogLine): void => {
    const mayUnwrap = line.depth < MAX_WRAPPERS;
    const cri = mayUnwrap && line.bytes[0] !== OPEN_BRACE ? unwrapCri(line.bytes) : undefined;
    if (cri !== undefined) return joiner.add(cri, line);
    const glued = line.starts === undefined ? undefined : splitJoinedLines(line);
    if (glued !== undefined) return glued.forEach(read);
    if (line.cut) counts.long++;
    readJson(line, mayUnwrap);
  };
  const readJson = (line: LogLine, mayUnwrap: boolean): void => {
    const text = line.bytes.toString("utf8");
    const { record, json, isPartial } = parseLine(text, line.cut);
    if (isPartial) flaws.add("partial", line);
    if (record !== undefined) return found(record, line, text);
    const inner = mayUnwrap && json !== undefined ? unwrapJson(json) : undefined;
    if (inner === undefined) {
      if (text.trim() !== "") flaws.add(looksLikeRecord(text, json) ? "broken" : "foreign", line);
    } else if ("record" in inner) found(inner.record, line, text);
    else if ("omitted" in inner) flaws.add("omitted", line);
    else {
      if (!isUtf8(line.bytes)) flaws.add("not-utf8", line);
      joiner.add(inner.part, line);
    }
  };
  const joiner = createPartJoiner(maxBytes, read);
  return {
    open: (file) =>
      createSplitter(maxBytes, ({ bytes, cut, number }) => {
        counts.lines++;
        read({ bytes, cut, number, file, count: 1, depth: 0 });
      }),
    lines: () => counts.lines,
    end: () => {
      joiner.end();
      const all = flaws.all();
      const lost = all.filter(({ kind }) => kind !== "partial" && kind !== "not-utf8");
      return { ...counts, unreadable: lost.reduce((sum, { count }) => sum + count, 0), flaws: all };
    },
  };
}

/** The first chunk of a file decides how it is split. */
function createSplitter(maxBytes: number, onLine: (line: Line) => void): LineSplitter {
  let splitter: LineSplitter | undefined;
  return {
    push: (chunk) => {
      splitter ??= (isJsonDocument(chunk) ? createJsonSplitter : createLineSplitter)({ maxBytes, onLine });
      splitter.push(chunk);
    },
    end: () => splitter?.end(),
  };
}

/**
 * If the last part of a line was lost, the next line was joined to it. This separates them, so that the intact one is
 * not lost too.
 */
function splitJoinedLines({ starts = [], ...line }: LogLine): readonly LogLine[] | undefined {
  if (starts.length === 0 || line.cut) return undefined;
  const isWhole = (from: number, to?: number): boolean =>
    parseObject(line.bytes.toString("utf8", from, to)) !== undefined;
  if (isWhole(0)) return undefined;
  const start = starts.find(({ offset }) => isWhole(0, offset) || isWhole(offset));
  if (start === undefined) return undefined;
  const { file, number, offset, after } = start;
  const shifted = starts.map((each) => ({ ...each, offset: each.offset - offset, after: each.after - after }));
  const rest = { bytes: line.bytes.subarray(offset), starts: shifted.filter((each) => each.offset > 0) };
  return [
    { ...line, bytes: line.bytes.subarray(0, offset), count: after },
    { ...line, ...rest, file, number, count: line.count - after },
  ];
}

function looksLikeRecord(text: string, json: object | undefined): boolean {
  const isBrokenJson = json === undefined && (/^\{\s*"/u.test(text) || /["}\]]\}$/u.test(text));
  return isBrokenJson || text.includes(HASH_PREFIX) || /"(?:request|auth)\\?": ?\{/u.test(text);
}

const LINES_SHOWN = 5;

function createFlawList(): { readonly add: (kind: FlawKind, line: LogLine) => void; readonly all: () => Flaw[] } {
  const flaws = new Map<string, { kind: FlawKind; file: string; count: number; lines: number[] }>();
  return {
    add: (kind, { file, number, count }) => {
      const flaw = flaws.get(`${kind} ${file}`) ?? { kind, file, count: 0, lines: [] };
      flaws.set(`${kind} ${file}`, flaw);
      flaw.count += count;
      if (flaw.lines.length < LINES_SHOWN) flaw.lines.push(number);
    },
    all: () => [...flaws.values()],
  };
}
