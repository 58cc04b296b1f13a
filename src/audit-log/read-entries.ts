import { isUtf8 } from "node:buffer";
import { HASH_PREFIX } from "./audit-record.ts";
import { parseLine, parseObject, type TimedEntry } from "./parse-entry.ts";
import { createServerTextFilter, isServerJson } from "./server-text.ts";
import { createPartJoiner, unwrapCri, unwrapJson, type LogLine } from "./unwrap-line.ts";

/** Responses that list a whole cluster are longer, but the fields that we need come first. */
export const MAX_RECORD_BYTES = 1024 * 1024;

/**
 * Lines without a record: `broken` looks like one, `omitted` was left out by journalctl, `foreign` comes from another
 * program. Lines with a record: `partial` was read only up to its response, `not-utf8` has replacement characters.
 */
export type FlawKind = "broken" | "omitted" | "foreign" | "partial" | "not-utf8";

type ReaderOptions = {
  readonly maxBytes: number;
  /** Sees each line before it is parsed, with and without its wrappers. */
  readonly skips: (text: string, line: LogLine) => boolean;
  /** `text` is the JSON that holds the record. */
  readonly onEntry: (entry: TimedEntry, text: string) => void;
  readonly onFlaw: (kind: FlawKind, line: LogLine) => void;
};

type EntryReader = { readonly read: (line: LogLine) => void; readonly end: () => void };

/** Limits nested wrappers: a runtime's, inside a shipper's, inside an export's. */
const MAX_WRAPPERS = 3;
const OPEN_BRACE = 0x7b;

/** Finds the records in lines, however they were wrapped and split during shipping. */
export function createEntryReader({ maxBytes, skips, onEntry, onFlaw }: ReaderOptions): EntryReader {
  const isServerText = createServerTextFilter();
  const found = (record: TimedEntry, line: LogLine, text: string): void => {
    // The cut of a long line may lie inside a character.
    if (text.includes("\uFFFD") && !line.cut && !isUtf8(line.bytes)) onFlaw("not-utf8", line);
    onEntry(record, text);
  };
  const read = (line: LogLine): void => {
    const mayUnwrap = line.depth < MAX_WRAPPERS;
    const cri = mayUnwrap && line.bytes[0] !== OPEN_BRACE ? unwrapCri(line.bytes) : undefined;
    if (cri !== undefined) return joiner.add(cri, line);
    const glued = line.starts === undefined ? undefined : splitJoinedLines(line);
    if (glued !== undefined) return glued.forEach(read);
    const text = line.bytes.toString("utf8");
    if (skips(text, line)) return;
    if (isServerText(text, line.file)) onFlaw("foreign", line);
    else readJson(text, line, mayUnwrap);
  };
  const readJson = (text: string, line: LogLine, mayUnwrap: boolean): void => {
    const { record, json, isPartial } = parseLine(text, line.cut);
    if (isPartial) onFlaw("partial", line);
    if (record !== undefined) return found(record, line, text);
    const inner = mayUnwrap && json !== undefined ? unwrapJson(json) : undefined;
    if (inner === undefined) {
      if (text.trim() !== "") onFlaw(looksLikeRecord(text, json) ? "broken" : "foreign", line);
    } else if ("record" in inner) found(inner.record, line, text);
    else if ("omitted" in inner) onFlaw("omitted", line);
    else {
      if (!isUtf8(line.bytes)) onFlaw("not-utf8", line);
      joiner.add(inner.part, line);
    }
  };
  const joiner = createPartJoiner(maxBytes, read);
  return { read, end: joiner.end };
}

/**
 * If the last part of a line was lost, the next line was joined to it. This separates them, so that the intact one is
 * not lost too.
 */
function splitJoinedLines({ starts = [], ...line }: LogLine): readonly LogLine[] | undefined {
  // In a line of text, a client can pad its imitation of a record so that a part begins with it.
  if (starts.length === 0 || line.cut || line.bytes[0] !== OPEN_BRACE) return undefined;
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
  if (json !== undefined && isServerJson(json)) return false;
  const isBrokenJson = json === undefined && (/^\{\s*"/u.test(text) || /["}\]]\}$/u.test(text));
  return isBrokenJson || text.includes(HASH_PREFIX) || /"(?:request|auth)\\?": ?\{/u.test(text);
}
