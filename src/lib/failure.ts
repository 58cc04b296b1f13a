import { redact } from "./secret.ts";

/** Why a call to another system failed. The list is closed: branches, metric labels, Slack texts and docs use it. */
export const FAILURE_REASONS = [
  "sealed",
  "standby",
  "uninitialized",
  "no-leader",
  "denied",
  "not-found",
  "rate-limited",
  "unreachable",
  "timeout",
  "aborted",
  "too-large",
  "invalid-answer",
  "wrong-cluster",
  "server-error",
  "refused",
  // The server supports it, but its configuration turns it off.
  "disabled",
] as const;

export type FailureReason = (typeof FAILURE_REASONS)[number];

/** A failed call as data. Runs store it and people read it, so it holds nothing secret. */
export type Failure = {
  readonly reason: FailureReason;
  /** `cannot <do> <what> on <where>: <why>; <what to do>`. */
  readonly message: string;
  /** One sentence for a run's first screen. `message` is then under Details. */
  readonly summary?: string | undefined;
  readonly retryable: boolean;
  /**
   * Set if a namespace is the cause, and not the node or the policy: it is `sealed` or `locked`, or the path is
   * `root-only` and the token belongs to another namespace.
   */
  readonly namespace?: "sealed" | "locked" | "root-only" | undefined;
  /** Narrows `reason`: no node claims to be active, or the call cannot go through the only configured address. */
  readonly subreason?: "no-active-node" | "needs-node-address" | undefined;
};

/**
 * Why sealwatch cannot reach a server that may well be running: the TLS handshake failed, or the fault is on
 * sealwatch's own side (no name server, no network, no file descriptors) and says nothing about the server.
 */
export type Obstacle =
  | "certificate-expired"
  | "certificate-not-yet-valid"
  | "certificate-name"
  | "certificate-authority"
  | "certificate-refused"
  | "not-tls"
  | "connection-ended"
  | "own-side";

/** An expected failure of another system. The edges throw it; the runner and the collectors catch it. */
export class FailureError extends Error implements Failure {
  readonly reason: FailureReason;
  readonly retryable: boolean;
  /** Set when the reason is `unreachable` but the server may be running. */
  readonly obstacle: Obstacle | undefined;
  readonly namespace?: Failure["namespace"];
  readonly subreason?: Failure["subreason"];
  readonly summary?: Failure["summary"];
  /** The server's own message in a response with code 500, redacted. */
  readonly internalError?: string | undefined;

  constructor(failure: Failure & Partial<Pick<FailureError, "obstacle" | "internalError">>, options?: ErrorOptions) {
    super(failure.message, options);
    this.name = "FailureError";
    this.reason = failure.reason;
    this.retryable = failure.retryable;
    this.obstacle = failure.obstacle;
    this.internalError = failure.internalError;
    if (failure.summary !== undefined) this.summary = failure.summary;
    this.namespace = failure.namespace;
    this.subreason = failure.subreason;
  }
}

/** The error for something that sealwatch will not do, and that a retry would not change. */
export function refusal(message: string): FailureError {
  return new FailureError({ reason: "refused", retryable: false, message });
}

/**
 * Turns anything thrown into a `Failure`. An unexpected error becomes `server-error`; its message is redacted, because
 * a library may have put a secret into it.
 */
export function toFailure(error: unknown): Failure {
  if (error instanceof FailureError) {
    const { reason, message, retryable, namespace, subreason, summary } = error;
    return {
      reason,
      message,
      retryable,
      ...(namespace && { namespace }),
      ...(subreason && { subreason }),
      ...(summary && { summary }),
    };
  }
  const message = redact(error instanceof Error ? error.message : String(error));
  return { reason: "server-error", message, retryable: false };
}

/** The `<why>` of a failure's message, for a text that gives its own advice. */
export function whyOf({ message }: Pick<Failure, "message">): string {
  const [start, end] = [message.indexOf(": "), message.lastIndexOf("; ")];
  return message.slice(start === -1 ? 0 : start + 2, end > start ? end : undefined);
}

/** The system's code of an error, for instance `ENOENT`. */
export function errorCode(error: unknown): string | undefined {
  if (typeof error !== "object" || error === null || !("code" in error)) return undefined;
  return typeof error.code === "string" ? error.code : undefined;
}

/** Like `errorCode`, but an abort is always `ABORT_ERR`, and an error without a code is `unknown`. */
export function fileErrorCode(error: unknown): string {
  const { name } = Object(error) as { readonly name?: unknown };
  return name === "AbortError" || name === "TimeoutError" ? "ABORT_ERR" : (errorCode(error) ?? "unknown");
}

/** The code of the error or else of its nearest cause that has one: `fetch` and undici wrap the socket's error. */
export function nestedErrorCode(error: unknown): string | undefined {
  const { cause } = Object(error) as { readonly cause?: unknown };
  return errorCode(error) ?? (cause === undefined ? undefined : nestedErrorCode(cause));
}

/** The status code of the response that caused this error; undefined if there was no response. */
export function statusCodeOf(error: unknown): number | undefined {
  const cause: unknown = error instanceof Error ? error.cause : undefined;
  if (typeof cause !== "object" || cause === null || !("statusCode" in cause)) return undefined;
  return typeof cause.statusCode === "number" ? cause.statusCode : undefined;
}

/** The server's own message in the response that caused this error, redacted; undefined if it sent none. */
export function serverMessageOf(error: unknown): string | undefined {
  const { serverMessage } = Object(error instanceof Error ? error.cause : undefined) as { serverMessage?: string };
  return serverMessage;
}

/** The caller stopped waiting. That shows neither what the response would have been, nor why it was late. */
export function isTimeout(failure: Pick<Failure, "reason"> | undefined): boolean {
  return failure?.reason === "timeout" || failure?.reason === "aborted";
}
