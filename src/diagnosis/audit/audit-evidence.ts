import type { Change } from "../../audit-log/activity/change.ts";
import type { ClusterAudit } from "../../audit-log/cluster-audit.ts";
import type { Timestamp } from "../../lib/clock.ts";
import type { LogQuote } from "../logs/log-quote.ts";

/** What went before a failure. It follows from paths, operations and times, never from an error's text. */
export type FailureCause =
  /** The newest version of a KV v2 secret was deleted, and can be undeleted. */
  | "secret-deleted"
  | "policy-changed"
  /** Any other related write. */
  | "changed"
  | "secret-id-expired"
  | "token-expired"
  /** A lease ended with the token that had fetched it. */
  | "lease-ended"
  /** The caller sends something else than when it last succeeded. */
  | "request-differs"
  | "unknown";

/** The prefix of an id that stands for all callers that fail in one way, also those that begin later. */
export const SHARED_ID = "all:";

/** Callers that fail in the same way at one mount. Names and paths are UNTRUSTED, and are log text under P18. */
export type ClientFailure = {
  /** Digests of the failing callers and paths, and of what they share. They name nobody, so a run may record them. */
  readonly ids: readonly string[];
  readonly problem: "mount-failing" | "mount-degraded" | "clients-refused" | "client-errors";
  readonly callers: readonly string[];
  readonly operation: string;
  readonly namespace: string;
  /** The API path within the namespace; `*` stands for a segment that varies. */
  readonly path: string;
  /** With its namespace; empty if no mount has the path. */
  readonly mount: string;
  readonly mountType: string;
  readonly since: Timestamp;
  readonly cause: FailureCause;
  /** The write that relates to it most closely. */
  readonly change: Change | undefined;
  /** Its logins are now denied after another error, so the fix needs an unlock too. */
  readonly isLockedOut: boolean;
  /** The digest of the error that its mount returned, if the device hashed that. */
  readonly hashedError?: string;
  /** What to do. It has no text of the log. */
  readonly advice: string;
  /** Who fails with which error, then what changed. */
  readonly quotes: readonly LogQuote[];
};

/** What the audit log says. Its text must NEVER reach an alert, and a metric only on request. */
export type AuditEvidence = ClusterAudit & {
  /** The leader's log is arriving. If not, the absence of a failure proves nothing. */
  readonly isCurrent: boolean;
  /** Why a log is incomplete now. */
  readonly gap?: string | undefined;
  /** The leader's log has a source, but no recent record. */
  readonly isSilent?: boolean;
  /** How many failed requests since then could be compared with a past: at that mount, or else at all. */
  readonly countCompared?: (since: Timestamp, mount: string | undefined) => number;
  /** The worst first. */
  readonly failures: readonly ClientFailure[];
  /** The `ids` that have failed, and have succeeded since. A caller that only gave up is not among them. */
  readonly recovered: readonly string[];
};
