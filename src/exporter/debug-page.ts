import { redact } from "../lib/secret.ts";
import { succeeded, type CollectorResult, type ProbeRecord, type RecordedCall } from "./probe-history.ts";

/** Describes a probe for people: each collector's result and every call. It contains no body, header or token. */
export function debugText(probe: ProbeRecord): string {
  const { target, module, startedAt, durationMs, timeoutMs, results, calls } = probe;
  const lines = [
    `Probe of ${target} by module ${module}: ${succeeded(probe) ? "everything could be read" : "not everything could be read"}`,
    `Started ${new Date(startedAt).toISOString()}, took ${durationMs} ms of the ${timeoutMs} ms allowed`,
    "",
    "Collectors:",
    ...columns(results.map(collectorRow)),
    "",
    "Calls:",
    ...columns([CALL_HEAD, ...calls.map(callRow)]),
    "",
  ];
  return redact(lines.join("\n"));
}

const CALL_HEAD = ["AFTER", "NODE", "CALL", "TOKEN", "CODE", "TOOK", "BYTES", "REASON"];

function callRow({ afterMs, nodeName, hasToken, durationMs, end, ...call }: RecordedCall): readonly string[] {
  return [
    `${afterMs} ms`,
    nodeName,
    `${call.method} ${callPath(call)}`,
    hasToken ? "yes" : "no",
    String(end?.statusCode ?? "-"),
    durationMs === undefined ? "not ended" : `${durationMs} ms`,
    String(end?.bytes ?? "-"),
    end?.failure?.reason ?? "",
  ];
}

function collectorRow({ cluster, collector, durationMs, failure }: CollectorResult): readonly string[] {
  const how = failure === undefined ? "ok" : `${failure.reason}: ${failure.message}`;
  return [cluster, collector, `${durationMs} ms`, how];
}

/** The path with its query, redacted. */
export function callPath({ path, query }: Pick<RecordedCall, "path" | "query">): string {
  const text = new URLSearchParams(query).toString();
  return redact(text === "" ? path : `${path}?${text}`);
}

function columns(rows: readonly (readonly string[])[]): readonly string[] {
  const widths = rows[0]?.map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0))) ?? [];
  return rows.map((row) => `  ${row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join("  ")}`.trimEnd());
}
