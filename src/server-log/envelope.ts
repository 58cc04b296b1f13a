import { createPartJoiner, unwrapCri, unwrapJson, type LogLine } from "../audit-log/unwrap-line.ts";
import type { Timestamp } from "../lib/clock.ts";
import { isRecord, parseJson } from "../lib/json.ts";
import { fromJson, type LeveledLine } from "./log-line.ts";

/** What a server wrote: a line of text, or a line of JSON that is parsed already. `at` is the envelope's time. */
export type Payload = { readonly content: string | LeveledLine; readonly at: Timestamp | undefined };

export type Unwrapper = (line: Pick<LogLine, "bytes" | "cut">, at?: Timestamp) => void;

/** Longer lines are cut. */
export const MAX_LINE_BYTES = 32 * 1024;

/** A runtime's, inside a shipper's, inside an export's. */
const MAX_WRAPPERS = 3;

/** As `journalctl` and syslog daemons write it: time, host, and the program with its process id. */
const SYSLOG =
  /^(?:(?<time>\d{4}-\S{14,32})|[A-Z][a-z]{2} [ \d]\d [\d:.]{8,15}) [\w.-]+ [\w.@()-]+(?:\[\d+\])?:(?: |$)/u;

const COLOR = /\p{Cc}\[[\d;]*m/gu;

const TIME_KEYS = ["__REALTIME_TIMESTAMP", "time", "timestamp", "@timestamp", "date", "ISODATE"];

/** Takes the envelopes of container runtimes, journald and shippers off each line. Audit records and a terminal's colors are dropped. */
export function createUnwrapper(onPayload: (payload: Payload) => void): Unwrapper {
  let at: Timestamp | undefined;
  const read = (line: LogLine): void => {
    const mayUnwrap = line.depth < MAX_WRAPPERS;
    const text = line.bytes
      .toString("utf8")
      .replace(/^\uFEFF/u, "")
      .replace(/\r$/u, "");
    const cri = mayUnwrap ? unwrapCri(line.bytes) : undefined;
    const prefix = SYSLOG.exec(text);
    at = toTimestamp(cri ? text.split(" ", 1)[0] : prefix?.groups?.["time"]) ?? at;
    if (cri !== undefined) return joiner.add(cri, line);
    const content = text.slice(prefix?.[0].length ?? 0);
    const json = content.startsWith("{") && !line.cut ? parseJson(content) : undefined;
    if (isRecord(json)) readJson(json, line);
    else for (const each of content.split(/\r?\n/u)) onPayload({ content: each.replaceAll(COLOR, ""), at });
  };
  const readJson = (json: Readonly<Record<string, unknown>>, line: LogLine): void => {
    at = TIME_KEYS.map((key) => toTimestamp(json[key])).find((time) => time !== undefined) ?? at;
    // A shipper may have parsed the line into a field of its own.
    const parsed = [json, ...Object.values(json).filter((value) => isRecord(value) && "@message" in value)]
      .map((fields) => fromJson(fields as typeof json))
      .find((each) => each !== undefined);
    if (parsed !== undefined) return onPayload({ content: parsed, at });
    const inner = line.depth < MAX_WRAPPERS && !("request" in json) ? unwrapJson(json) : undefined;
    if (inner !== undefined && "part" in inner) joiner.add(inner.part, line);
  };
  const joiner = createPartJoiner(MAX_LINE_BYTES, read);
  return ({ bytes, cut }, time) => {
    at = time;
    read({ bytes, cut, number: 0, file: "", count: 1, depth: 0 });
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
