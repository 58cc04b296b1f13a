import type { Timestamp } from "../lib/clock.ts";
import { isRecord } from "../lib/json.ts";
import { toTimestamp } from "./envelope.ts";

/** A log record's body as one line. A body that the shipper has parsed is JSON again. */
export type OtlpLine = { readonly text: string; readonly at: Timestamp | undefined };

type Fields = Readonly<Record<string, unknown>>;

/** Reads an `ExportLogsServiceRequest` in OTLP's JSON encoding. */
export function otlpLines(request: Fields): readonly OtlpLine[] {
  return listAt(request, "resourceLogs")
    .flatMap((resource) => listAt(resource, "scopeLogs"))
    .flatMap((scope) => listAt(scope, "logRecords"))
    .map(({ body, timeUnixNano, observedTimeUnixNano }) => {
      const value = valueOf(body);
      const at = toTimestamp(timeUnixNano) ?? toTimestamp(observedTimeUnixNano);
      return { text: typeof value === "string" ? value : JSON.stringify(value ?? {}), at };
    });
}

function listAt(fields: unknown, key: string): readonly Fields[] {
  const list = isRecord(fields) ? fields[key] : undefined;
  return Array.isArray(list) ? list.filter(isRecord) : [];
}

/** Only texts matter, and only in the body itself or a map in it. */
function valueOf(value: unknown, depth = 0): string | Fields | undefined {
  if (!isRecord(value)) return undefined;
  if (typeof value["stringValue"] === "string") return value["stringValue"];
  const pairs = depth < 2 ? listAt(value["kvlistValue"], "values") : [];
  return Object.fromEntries(
    pairs.map((pair) => [typeof pair["key"] === "string" ? pair["key"] : "", valueOf(pair["value"], depth + 1)]),
  );
}
