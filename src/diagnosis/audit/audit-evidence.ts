import type { Change } from "../../audit-log/activity/change.ts";
import type { ClusterAudit } from "../../audit-log/cluster-audit.ts";
import type { ClientFix } from "../../vocabulary/client-fixes.ts";
import type { Timestamp } from "../../lib/clock.ts";
import type { LogQuote } from "../logs/log-quote.ts";
import type { ClientExplainer } from "../why/answer.ts";
import type { Lookup } from "../why/lookups.ts";
import type { FailureCause } from "./failure-cause.ts";

/**
 * Callers that fail in the same way at one mount. Names and paths are UNTRUSTED, and only for readers who may see logs
 * (P18).
 */
export type ClientFailure = {
  /**
   * Digests of the failing callers and paths, and of what they have in common. Digests name nobody, so a run may record
   * them.
   */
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
  /** The write that is most closely related to the failure. */
  readonly change: Change | undefined;
  /** The caller's logins are now denied after failing with another error, so the fix must also unlock the caller. */
  readonly isLockedOut: boolean;
  /** What to do. This contains no log text. */
  readonly advice: string;
  readonly fixes: readonly ClientFix[];
  /** Who fails with which error, then what changed. */
  readonly quotes: readonly LogQuote[];
};

/** What the audit log says. Its text must NEVER reach an alert, and may reach a metric only on request. */
export type AuditEvidence = ClusterAudit & {
  /** The leader's log is arriving. If it is not, the absence of a failure proves nothing. */
  readonly isCurrent: boolean;
  /** Why a log is incomplete now. */
  readonly gap?: string | undefined;
  /** The leader's log has a source, but no recent record. */
  readonly isSilent?: boolean;
  /**
   * Counts the failed requests after `since` that could be compared with earlier requests. Without `mount`, it counts
   * all mounts.
   */
  readonly countCompared?: (since: Timestamp, mount: string | undefined) => number;
  /** The worst first. */
  readonly failures: readonly ClientFailure[];
  /** The `ids` that have failed, and have succeeded since. A caller that merely stopped trying is not listed. */
  readonly recovered: readonly string[];
  readonly why: ClientExplainer;
  /** Looks up what was already read from Vault, such as the names of groups. It makes no request. */
  readonly lookup: Lookup;
};
