import type { Timestamp } from "../lib/clock.ts";
import { parseJson } from "../lib/json.ts";
import { timeOf, type AuditEntry } from "./audit-entry.ts";
import { findLineStart, visibleText } from "./line-start.ts";
import { isServerJson } from "./server-text.ts";
import { TAIL_BYTES } from "./split-lines.ts";

/** JSON that has the type, the path and the time of an audit record. */
export type TimedEntry = {
  readonly entry: AuditEntry & { readonly type: "request" | "response"; readonly request: { readonly path: string } };
  readonly at: Timestamp;
};

/** The content of a line: a record, other JSON, or neither. */
type ParsedLine = {
  readonly record: TimedEntry | undefined;
  readonly json: object | undefined;
  /** The response is cut or damaged, and was not read. */
  readonly isPartial: boolean;
};

const RESPONSE_KEY = ',"response":{';
/** Below this length, parsing a whole line is faster than checking whether its response can be skipped. */
const LONG_LINE_LENGTH = 8192;

/**
 * Parses a line behind its prefix. In a long record the response is skipped, unless it issues a token or is followed
 * by an error. A line that was cut inside its response (lists of leases are long) still shows who requested what. Its
 * error may be lost, but failed requests have no long responses.
 */
export function parseLine(text: string, isCut: boolean): ParsedLine {
  const begin = text.startsWith('{"') ? text : withoutPrefix(visibleText(text));
  const skipsResponse = !isCut && begin.length >= LONG_LINE_LENGTH && !mustParseResponse(begin);
  const quick = skipsResponse ? recordBeforeResponse(begin) : undefined;
  if (quick !== undefined) return { record: quick, json: undefined, isPartial: false };
  const json = isCut ? undefined : parseObject(begin);
  if (json !== undefined) return { record: toEntry(json), json, isPartial: false };
  const record = recordBeforeResponse(begin);
  return { record, json, isPartial: record !== undefined };
}

/** JSON inside one of the server's own messages may come from a client, so it is not extracted. */
function withoutPrefix(text: string): string {
  const start = findLineStart(text);
  return start?.kind === "json" ? text.slice(start.index) : text;
}

/** Undefined if the JSON is not an audit record. */
export function toEntry(json: AuditEntry): TimedEntry | undefined {
  if ((json.type !== "request" && json.type !== "response") || typeof json.request?.path !== "string") return undefined;
  const at = timeOf(json);
  return Number.isNaN(at) || isServerJson(json) ? undefined : { entry: json as TimedEntry["entry"], at };
}

const REQUEST_START = /^\{"time":"[^"]+","type":"request",/u;

/**
 * Recognises a request as either product writes it, without parsing it. A result of false does not rule a request out.
 */
export function isRequestLine(text: string): boolean {
  return text.endsWith(',"type":"request"}') || REQUEST_START.test(text);
}

/** HashiCorp Vault ends a record with these fields; OpenBao starts with them. */
const TIME_AND_TYPE = /,"time":"[^"]+","type":"response"\}$/u;

/**
 * Cutting at the wrong position cannot give valid JSON: inside a string the quotes would be escaped, and in a nested
 * object a brace would be missing.
 */
function recordBeforeResponse(text: string): TimedEntry | undefined {
  const at = text.indexOf(RESPONSE_KEY);
  if (at === -1) return undefined;
  const end = TIME_AND_TYPE.exec(text.slice(-TAIL_BYTES))?.[0] ?? "}";
  const json = parseObject(`${text.slice(0, at)}${RESPONSE_KEY}"data":{}}${end}`);
  return json === undefined ? undefined : toEntry(json);
}

/**
 * True if the response must be read: an error follows it, or it holds a token's accessor. Every response has a
 * `mount_accessor`, which must not match.
 */
function mustParseResponse(text: string): boolean {
  const at = text.indexOf(RESPONSE_KEY);
  return !text.endsWith("}}") || text.includes('"accessor":"', at) || text.includes('"wrapped_accessor":"', at);
}

/** Undefined unless the text is one JSON object. */
export function parseObject(text: string): object | undefined {
  // A parse that throws is slow, and a container's log may be mostly other text.
  if (!text.startsWith("{")) return undefined;
  return parseJson(text) as object | undefined;
}
