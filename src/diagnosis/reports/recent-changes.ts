import { ALWAYS_KEPT } from "../../audit-log/activity/change.ts";
import type { AuditEvent } from "../../audit-log/events/recent-events.ts";
import { AUDIT_EVENT_KINDS, type AuditEventKind } from "../../vocabulary/audit-events.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { formatMinute } from "../../lib/iso-time.ts";
import { shortList } from "../../lib/short-list.ts";
import type { AuditEvidence } from "../audit/audit-evidence.ts";
import { describeChange } from "../audit/describe-change.ts";

/**
 * An administrative write, a security event, or both. Its names and paths are only for readers who may see logs (P18).
 */
export type ListedChange = Pick<AuditEvent, "at" | "caller" | "address" | "operation" | "path"> & {
  readonly fields: readonly string[];
  readonly events: readonly AuditEventKind[];
  /** One line without the time; text of the log is in backticks. */
  readonly says: string;
  /** This is the newest event of its kind. A shortened list keeps it, because the event's alert sends people here. */
  readonly isPinned: boolean;
};

export type RecentChanges = {
  /** The newest first. */
  readonly changes: readonly ListedChange[];
  /** Undefined if no record was read. */
  readonly since: Timestamp | undefined;
  /** No record after `since` is known to have been skipped. */
  readonly isComplete: boolean;
  /** What time the list covers and what it may lack, or how to connect a log. */
  readonly coverage: string;
};

export const NOT_CONNECTED =
  "No audit log is connected. Set `nodes[].auditLog: { file: PATH }`, or run `sealwatch init --log-shipper NAME` for other hosts. `sealwatch doctor` checks it.";

const EVENT_LABELS: Readonly<Record<AuditEventKind, string>> = {
  "root-token": "root token",
  seal: "seal",
  policy: "policy",
  "auth-method": "auth method",
  "audit-device": "audit device",
  "sensitive-path": "sensitive path",
  "unusual-reads": "unusual reads",
  denials: "denials",
};

export function recentChanges(audit: AuditEvidence | undefined): RecentChanges {
  if (audit === undefined) return { changes: [], since: undefined, isComplete: false, coverage: NOT_CONNECTED };
  const { since } = audit.activity;
  const gaps = gapsOf(audit);
  const sentences = [
    ...(since === undefined ? [] : [`From the audit log since ${formatMinute(since)} UTC.`]),
    ...(audit.activity.changes.length < ALWAYS_KEPT ? [] : ["Only the newest writes of each kind are kept."]),
    ...(gaps.length === 0 ? [] : [...gaps, "Changes may be missing; run `sealwatch doctor`."]),
  ];
  return { changes: listChanges(audit), since, isComplete: gaps.length === 0, coverage: sentences.join(" ") };
}

/** Why the audit log is incomplete, in whole sentences. */
export function gapsOf({
  isCurrent,
  sources,
  activity: { since },
}: Pick<AuditEvidence, "isCurrent" | "sources" | "activity">): readonly string[] {
  if (since === undefined) return ["No audit record has arrived."];
  const lossy = [...sources]
    .filter(([, { error, droppedAt = -Infinity }]) => error !== undefined || droppedAt > since)
    .map(([node]) => node);
  return [
    ...(isCurrent ? [] : ["The audit log is not up to date."]),
    ...(lossy.length === 0 ? [] : [`Some records of ${shortList(lossy)} were not read.`]),
  ];
}

function listChanges({ activity: { changes, usage }, lookup }: AuditEvidence): readonly ListedChange[] {
  const writes = changes.map((change) => ({
    ...change,
    path: change.namespace + change.path,
    says: describeChange(change, lookup),
  }));
  const written = new Set(writes.map(requestKey));
  const byRequest = Map.groupBy(usage.events, requestKey);
  const others = [...byRequest].flatMap(([key, [event]]) =>
    event === undefined || written.has(key) ? [] : [{ ...event, fields: [], says: describeEvent(event) }],
  );
  const newest = AUDIT_EVENT_KINDS.map((kind) => usage.events.find((event) => event.kind === kind));
  return [...writes, ...others]
    .sort((left, right) => right.at - left.at)
    .map((request) => {
      const { at, caller, address, operation, path, fields } = request;
      const own = byRequest.get(requestKey(request)) ?? [];
      const events = own.map(({ kind }) => kind);
      const notes = [...(address === "" ? [] : [`from ${code(address)}`]), ...events.map((kind) => EVENT_LABELS[kind])];
      const says = [request.says.replace(/\.$/u, ""), ...notes].join(" · ");
      return {
        at,
        caller,
        address,
        operation,
        path,
        fields,
        events,
        says,
        isPinned: own.some((each) => newest.includes(each)),
      };
    });
}

function requestKey({ at, caller, operation, path, count }: Omit<AuditEvent, "kind" | "isDenied">): string {
  return JSON.stringify([at, caller, operation, path, count]);
}

function describeEvent({ kind, caller, operation, path, isDenied, count }: AuditEvent): string {
  const who = caller === "" ? "An unknown caller" : code(caller);
  if (count !== undefined)
    return `${who} ${kind === "denials" ? "was denied" : "read"} ${count} times in 5 minutes, mostly at ${code(path)}`;
  return `${who} ${isDenied ? "was denied" : "requested"} ${code(`${operation} ${path}`)}`;
}

function code(text: string): string {
  return `\`${text.replaceAll("`", "'")}\``;
}
