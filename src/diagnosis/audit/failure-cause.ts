/** What preceded a failure. It is derived from paths, operations and times, never from an error's text. */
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
  /** The caller's request differs from its last successful one. */
  | "request-differs"
  | "unknown";

/** The prefix of an id that stands for all callers that fail in one way, including callers that begin to fail later. */
export const SHARED_ID = "all:";
