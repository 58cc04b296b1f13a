import { ISO_TIME, visibleText } from "../audit-log/line-start.ts";
import { createPartJoiner, unwrapCri, unwrapJson, type LogLine } from "../audit-log/unwrap-line.ts";
import type { Timestamp } from "../lib/clock.ts";
import { isRecord, parseJson } from "../lib/json.ts";
import { fromJson, type LeveledLine } from "./log-line.ts";
import { createPrefixRemover } from "./prefix.ts";

/**
 * What a server wrote: a line of text, or an already parsed line of JSON. `content` is undefined for JSON of no known
 * form. `at` is the envelope's time.
 */
export type Payload = { readonly content: string | LeveledLine | undefined; readonly at: Timestamp | undefined };

export type Unwrapper = {
  readonly read: (line: Pick<LogLine, "bytes" | "cut">, at?: Timestamp) => void;
  readonly flush: () => void;
};

type Origin = { readonly line: LogLine; readonly at: Timestamp | undefined };

/** Longer lines are cut. */
export const MAX_LINE_BYTES = 32 * 1024;

/**
 * The limit for a line with its envelope, which cannot be read if it is cut. journald puts up to 48 KiB of text into
 * one envelope.
 */
export const MAX_ENVELOPE_BYTES = 128 * 1024;

/** A container runtime's envelope may be inside a shipper's, and that inside an export's. */
const MAX_WRAPPERS = 3;

const PREFIX_TIME = new RegExp(ISO_TIME, "u");

const TIME_KEYS = ["__REALTIME_TIMESTAMP", "time", "timestamp", "@timestamp", "date", "ISODATE"];

/**
 * Removes the envelopes of container runtimes, journald and shippers from each line, and any prefix. Audit records are
 * dropped.
 */
export function createUnwrapper(onPayload: (payload: Payload) => void): Unwrapper {
  let at: Timestamp | undefined;
  const read = (line: LogLine): void => {
    const cri = line.depth < MAX_WRAPPERS ? unwrapCri(line.bytes) : undefined;
    const text = visibleText(line.bytes.toString("utf8")).replace(/\r$/u, "");
    if (cri !== undefined) {
      const time = toTimestamp(text.split(" ", 1)[0]) ?? at;
      removers[line.depth]?.flush();
      at = time;
      return joiner.add(cri, line);
    }
    const origin = { line, at };
    for (const each of text.startsWith("{") ? [text] : text.split(/\r?\n/u)) removers[line.depth]?.add(each, origin);
  };
  const readContent = (prefix: string, content: string, origin: Origin): void => {
    at = toTimestamp(PREFIX_TIME.exec(prefix)?.[0]) ?? origin.at;
    const json = content.startsWith("{") && !origin.line.cut ? parseJson(content) : undefined;
    if (isRecord(json)) readJson(json, origin.line);
    else give({ content: content.slice(0, MAX_LINE_BYTES), at }, origin.line);
  };
  const readJson = (json: Readonly<Record<string, unknown>>, line: LogLine): void => {
    at = TIME_KEYS.map((key) => toTimestamp(json[key])).find((time) => time !== undefined) ?? at;
    // A shipper may have parsed the line into a field of its own.
    const parsed = [json, ...Object.values(json).filter((value) => isRecord(value) && "@message" in value)]
      .map((fields) => fromJson(fields as typeof json))
      .find((each) => each !== undefined);
    if (parsed !== undefined) return give({ content: parsed, at }, line);
    if ("request" in json) return;
    const inner = line.depth < MAX_WRAPPERS ? unwrapJson(json) : undefined;
    if (inner === undefined) give({ content: undefined, at }, line);
    else if ("part" in inner) joiner.add(inner.part, line);
  };
  /** Lines from inner envelopes that still wait for their prefix are older, so they are passed on first. */
  const give = (payload: Payload, { depth }: LogLine): void => {
    for (const remover of removers.slice(depth + 1)) remover.flush();
    onPayload(payload);
  };
  const joiner = createPartJoiner(MAX_LINE_BYTES, read);
  // An envelope may have one prefix, and the line inside it another.
  const removers = Array.from({ length: MAX_WRAPPERS + 1 }, () => createPrefixRemover(readContent));
  return {
    read: ({ bytes, cut }, time) => {
      at = time;
      read({ bytes, cut, number: 0, file: "", count: 1, depth: 0 });
    },
    flush: () => removers.forEach((remover) => remover.flush()),
  };
}

/** A date, or a Unix time in any unit from seconds to nanoseconds. */
export function toTimestamp(value: unknown): Timestamp | undefined {
  if (typeof value !== "string" && typeof value !== "number") return undefined;
  const number = Number(value);
  const time = Number.isNaN(number)
    ? Date.parse(String(value))
    : [1e3, 1, 1e-3, 1e-6].map((unit) => number * unit).find((ms) => ms < 1e13);
  return time !== undefined && time > 1e12 ? Math.floor(time) : undefined;
}
