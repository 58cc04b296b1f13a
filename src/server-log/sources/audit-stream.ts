import { crc32 } from "node:zlib";
import type { AuditEntry } from "../../audit-log/audit-entry.ts";
import { AuditSink } from "../../audit-log/audit-sink.ts";
import type { Clock, Timestamp } from "../../lib/clock.ts";

/** A repeated record is recognised among at least this many before it. */
const REMEMBERED = 25_000;

/** A stream without a record for this long is idle, not behind. */
const IDLE_MS = 30_000;

/** The audit records that arrive from a node's pod or shipper. */
export type AuditStream = {
  readonly sink: AuditSink;
  readonly lagMs: () => number;
  readonly noteCaughtUp: () => void;
  isPushed?: true;
};

/** A shipper sends a batch again if it has missed the response, so repeated records are left out. */
export function createAuditStream(clock: Clock, onEntry: (entry: AuditEntry) => void): AuditStream {
  let [young, old] = [new Set<number>(), new Set<number>()];
  let arrivedAt = -Infinity;
  const sink = new AuditSink(clock, (entry, at) => {
    const key = keyOf(entry, at);
    if (young.has(key) || old.has(key)) return;
    if (young.size >= REMEMBERED) [young, old] = [new Set(), young];
    young.add(key);
    arrivedAt = clock.now();
    onEntry(entry);
  });
  return {
    sink,
    noteCaughtUp: () => void (arrivedAt = -Infinity),
    lagMs: () => (clock.now() - arrivedAt > IDLE_MS ? 0 : Math.max(0, arrivedAt - (sink.lastRecordAt ?? arrivedAt))),
  };
}

/** 21 bits of the time and a checksum: a number takes far less memory than the request's id. */
function keyOf({ type, time, request }: AuditEntry, at: Timestamp): number {
  return (
    (at % 2 ** 21) * 2 ** 32 +
    crc32([type, time, request?.id, request?.path].filter((each) => typeof each === "string").join(" "))
  );
}
