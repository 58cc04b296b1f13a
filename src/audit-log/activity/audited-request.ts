import type { Timestamp } from "../../lib/clock.ts";

/**
 * `forwarded`: a standby passed the request on, and the leader logs its outcome. `unanswered`: Vault logs no response
 * to the request.
 */
export type Outcome = "success" | "denied" | "not-found" | "error" | "forwarded" | "unanswered";

/** One request, without its data. Names and paths are bounded and redacted, but clients choose them: show them as code. */
export type AuditedRequest = {
  readonly at: Timestamp;
  readonly node: string;
  /** A role, service account, user or token name; empty if nothing identifies it. */
  readonly caller: string;
  /**
   * The request has no credential that is known to have been valid, so anyone may have sent it. Its `caller` is empty.
   */
  readonly isAnonymous?: boolean;
  readonly address: string;
  readonly isRoot: boolean;
  readonly operation: string;
  /** `team-a/`; empty for the root namespace. */
  readonly namespace: string;
  /** Within the namespace. */
  readonly path: string;
  /** The path as it was logged, if that differs from `path`. It is only for matching: NEVER store or show it. */
  readonly rawPath?: string | undefined;
  /** The mount, with its namespace. Empty if no mount has the path, so that a client cannot choose this value. */
  readonly mount: string;
  readonly mountType: string;
  readonly outcome: Outcome;
  /** The request created a lease, or a token that has a lease. */
  readonly isLeased: boolean;
};
