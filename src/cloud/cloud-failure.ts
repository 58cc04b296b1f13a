import { explainConnection, type ConnectionHints } from "../lib/connection-error.ts";
import { errorCode, FailureError, type FailureReason } from "../lib/failure.ts";
import { Archived, NoSuchObject } from "./object-failures.ts";

export type Verdict = readonly [reason: FailureReason, why: string, advice: string, mark?: "archived"];

export const NO_SUCH_OBJECT: Verdict = ["not-found", "there is no such object", "check its name"];
export const NAME_TAKEN: Verdict = ["refused", "there is an object of this name", "choose another name"];

/** A failure that already has our own explanation. */
export class ExplainedError extends Error {
  readonly verdict: Verdict;

  constructor(...verdict: Verdict) {
    super(verdict[1]);
    this.name = "ExplainedError";
    this.verdict = verdict;
  }
}

/** A response with an error status. It keeps nothing else of the response, which may repeat the credentials. */
export class HttpStatusError extends Error {
  readonly status: number;
  /** The service's error code, such as `BlobNotFound`; empty if it gave none. */
  readonly serviceCode: string;

  constructor(status: number, code: unknown) {
    super(`status ${status}`);
    this.name = "HttpStatusError";
    this.status = status;
    this.serviceCode = typeof code === "string" && /^[A-Za-z][A-Za-z5]{2,59}$/u.test(code) ? code : "";
  }
}

/** The error of this class, however deep an SDK has wrapped it. */
export function findCause<T>(error: unknown, kind: new (...all: never[]) => T): T | undefined {
  return causesOf(error).find((each): each is T & Error => each instanceof kind);
}

function causesOf(error: unknown, depth = 0): readonly Error[] {
  return error instanceof Error && depth < 5 ? [error, ...causesOf(error.cause, depth + 1)] : [];
}

export type Attempt = {
  /** `read vault/a.snap in gs://backups/vault/`. */
  readonly what: string;
  readonly signal: AbortSignal;
  /** Explains the service's error response; undefined leaves it to the status. */
  readonly explain: (refusal: HttpStatusError) => Verdict | undefined;
};

export const TRANSIENT: ReadonlySet<FailureReason> = new Set([
  "rate-limited",
  "timeout",
  "unreachable",
  "server-error",
]);

/**
 * Explains an error of Google's or Azure's storage in our own words. NEVER keep an SDK's message, or its error as a
 * cause: they hold tokens, signatures and the address of an upload, which is a credential too.
 */
export function cloudFailure(error: unknown, attempt: Attempt): FailureError {
  // A secret that cannot be read, or a proxy that cannot be passed.
  const own = attempt.signal.aborted ? undefined : findCause(error, FailureError);
  if (own !== undefined) {
    const { reason, retryable } = own;
    return new FailureError({ reason, retryable, message: `cannot ${attempt.what}: ${own.message}` });
  }
  const verdict = verdictOn(error, attempt);
  const [reason, why, advice, mark] = verdict;
  const message = `cannot ${attempt.what}: ${why}; ${advice}`;
  if (mark === "archived") return new Archived(message);
  if (verdict === NO_SUCH_OBJECT) return new NoSuchObject(message);
  return new FailureError({ reason, message, retryable: TRANSIENT.has(reason) });
}

export const NETWORK = "check that the endpoint is right and can be reached from here";
export const WRONG_SERVER = "check the endpoint, and what stands between sealwatch and it";

function verdictOn(error: unknown, { signal, explain }: Attempt): Verdict {
  if (signal.aborted) {
    const isLate = (signal.reason as Error | undefined)?.name === "TimeoutError";
    return isLate
      ? ["timeout", "the time for it ran out", NETWORK]
      : ["aborted", "it was ended", "nothing needs to be done"];
  }
  const refusal = findCause(error, HttpStatusError);
  if (refusal !== undefined) return explain(refusal) ?? verdictOnStatus(refusal);
  const known = findCause(error, ExplainedError)?.verdict ?? verdictOnConnection(error);
  return known ?? ["invalid-answer", "the answer is not one of this service", WRONG_SERVER];
}

function verdictOnStatus({ status, serviceCode }: HttpStatusError): Verdict {
  const said = `the server said ${status} ${serviceCode}`.trim();
  if (status === 401 || status === 403) return ["denied", said, "check the credentials and their rights"];
  if (status === 429 || status === 503) return ["rate-limited", said, "try again later, or raise `refresh`"];
  if (status === 408) return ["timeout", said, NETWORK];
  if (status >= 500) return ["server-error", said, "try again, and look at the service's status page"];
  return ["refused", said, WRONG_SERVER];
}

const ADVICE = {
  refused: NETWORK,
  "no-name": NETWORK,
  "no-route": NETWORK,
  broken: NETWORK,
  "not-http": NETWORK,
  unknown: NETWORK,
  "not-tls": "check http or https in the endpoint",
};

/** Only this transport limits the time between two bytes. */
const IDLE_TIMEOUT_CODES: ReadonlySet<string> = new Set(["UND_ERR_HEADERS_TIMEOUT", "UND_ERR_BODY_TIMEOUT"]);

/** Undefined if it was not the connection that failed. */
export function verdictOnConnection(error: unknown, own: ConnectionHints["advice"] = {}): Verdict | undefined {
  // An SDK may give its wrapper a code of its own.
  const code = causesOf(error).map(errorCode).findLast(Boolean) ?? "";
  const { cause, why, advice } = explainConnection({ code }, { advice: { ...ADVICE, ...own } });
  if (cause === "timeout" || IDLE_TIMEOUT_CODES.has(code))
    return ["timeout", "the server did not answer in time", NETWORK];
  const isSystems = /^(?:E[A-Z]+|ERR_(?:SSL|TLS)_[A-Z0-9_]+)$/u.test(code);
  return cause !== "unknown" || isSystems ? ["unreachable", why, advice] : undefined;
}

/** Whether the same request may succeed a moment later. */
export function isTransient(error: unknown): boolean {
  if (error instanceof FailureError) return error.retryable;
  const verdict = error instanceof HttpStatusError ? verdictOnStatus(error) : verdictOnConnection(error);
  return verdict !== undefined && TRANSIENT.has(verdict[0]);
}
