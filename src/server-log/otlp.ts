import type { Timestamp } from "../lib/clock.ts";
import { isRecord } from "../lib/json.ts";
import { toTimestamp } from "./envelope.ts";

/** A log record's body as one line. A body that the shipper has parsed is turned back into JSON. */
export type OtlpLine = { readonly text: string; readonly at: Timestamp | undefined };

type Fields = Readonly<Record<string, unknown>>;

/** Reads an `ExportLogsServiceRequest` in OTLP's JSON encoding. Undefined if the input is not such a request. */
export function otlpLines(request: unknown): readonly OtlpLine[] | undefined {
  let level: readonly unknown[] = [request];
  for (const key of ["resourceLogs", "scopeLogs", "logRecords"]) {
    const lists = level.map((each) => (isRecord(each) ? (each[key] ?? []) : undefined));
    if (!lists.every(Array.isArray)) return undefined;
    level = lists.flat();
  }
  if (!level.every(isRecord)) return undefined;
  return level.map(({ body, timeUnixNano, observedTimeUnixNano }) => {
    const value = valueOf(body);
    const at = toTimestamp(timeUnixNano) ?? toTimestamp(observedTimeUnixNano);
    return { text: typeof value === "string" ? value : value === null ? "" : JSON.stringify(value), at };
  });
}

function listAt(fields: unknown, key: string): readonly Fields[] {
  const list = isRecord(fields) ? fields[key] : undefined;
  return Array.isArray(list) ? list.filter(isRecord) : [];
}

/** Deeper than any field that sealwatch reads of an audit record. */
const MAX_DEPTH = 10;

function valueOf(value: unknown, depth = 0): unknown {
  if (!isRecord(value) || depth > MAX_DEPTH) return null;
  const { stringValue, boolValue, doubleValue, intValue, arrayValue, kvlistValue } = value;
  // An integer may be written as a string.
  if (typeof intValue === "string") return Number(intValue);
  if (arrayValue !== undefined) return listAt(arrayValue, "values").map((each) => valueOf(each, depth + 1));
  if (kvlistValue === undefined)
    return (
      [stringValue, boolValue, doubleValue, intValue].find((each) => each !== undefined && typeof each !== "object") ??
      null
    );
  const pairs = listAt(kvlistValue, "values");
  return Object.fromEntries(
    pairs.map((pair) => [typeof pair["key"] === "string" ? pair["key"] : "", valueOf(pair["value"], depth + 1)]),
  );
}
