import { NETWORK, NO_SUCH_OBJECT, TRANSIENT, verdictOnConnection, type Verdict } from "../../cloud/cloud-failure.ts";
import { Archived } from "../../cloud/object-failures.ts";
import { FailureError } from "../../lib/failure.ts";
import { proxyFor, type ProxyVariables } from "../../lib/wire/proxy.ts";

/** The server responded, but the response cannot be used. */
export class UnusableResponseError extends Error {
  readonly verdict: Verdict;

  constructor(...verdict: Verdict) {
    super(verdict[1]);
    this.name = "UnusableResponseError";
    this.verdict = verdict;
  }
}

const KEYS_ADVICE = "configure valid keys";
export const WRONG_SERVER = "check that the endpoint is an S3 server";
const REGION_ADVICE = "set s3.region to the bucket's own";
const SPACE_ADVICE = "make room there";
const STOPPED: Verdict = ["aborted", "it was stopped", "nothing needs to be done"];

/** By the error names of S3-compatible servers and of the SDK. */
const BY_NAME: Readonly<Record<string, Verdict>> = {
  NoSuchBucket: ["not-found", "there is no such bucket", "correct s3.bucket or s3.endpoint"],
  NoSuchKey: NO_SUCH_OBJECT,
  NotFound: NO_SUCH_OBJECT,
  InvalidObjectState: [
    "denied",
    "the object is archived",
    "restore it with `aws s3api restore-object`, which may take hours",
    "archived",
  ],
  InvalidBucketName: ["not-found", "no bucket can have this name", "correct s3.bucket"],
  AccessDenied: ["denied", "these credentials may not {do}", "allow them {rights} on the bucket"],
  InvalidAccessKeyId: ["denied", "the server does not know this access key id", KEYS_ADVICE],
  SignatureDoesNotMatch: ["denied", "the secret access key does not belong to the access key id", KEYS_ADVICE],
  ExpiredToken: ["denied", "the credentials have expired", KEYS_ADVICE],
  InvalidToken: ["denied", "the server does not accept the session token", KEYS_ADVICE],
  CredentialsProviderError: [
    "denied",
    "there are no credentials in the environment, web identity or instance",
    "give them there or as s3.accessKeyId and s3.secretAccessKey",
  ],
  RequestTimeTooSkewed: ["denied", "the clocks of this machine and of the server differ", "set both by NTP"],
  PermanentRedirect: ["not-found", "the bucket is in another region", REGION_ADVICE],
  TemporaryRedirect: ["not-found", "the bucket is in another region", REGION_ADVICE],
  AuthorizationHeaderMalformed: ["not-found", "the bucket is in another region", REGION_ADVICE],
  SlowDown: ["rate-limited", "the server asks for fewer requests", "{relief}"],
  QuotaExceeded: ["refused", "the quota is used up", SPACE_ADVICE],
  AbortError: STOPPED,
};

const TLS_ADVICE = {
  "certificate-authority": "name its CA in s3.caFile or NODE_EXTRA_CA_CERTS",
  "not-tls": "check http or https in s3.endpoint",
};

type Bucket = {
  readonly bucket: string;
  readonly prefix: string;
  readonly region?: string | undefined;
  readonly endpoint?: string | undefined;
  readonly proxies?: ProxyVariables | undefined;
};

/** A description of the operation, and the permissions that it needs. */
export type S3Task = { readonly task: string; readonly does: string; readonly needs: string };

const LISTING: S3Task = { task: "list backups", does: "list it", needs: "s3:ListBucket" };

/**
 * Explains an S3 error in our own words. NEVER keep the SDK's message or the error as a cause: both may contain the
 * access key id, the signature and the signed text.
 */
export function s3Failure(error: unknown, signal: AbortSignal, bucket: Bucket, task = LISTING): FailureError {
  if (error instanceof FailureError) return error;
  // An abort in the middle of a response looks like a broken connection.
  const [reason, why, advice, mark] = signal.aborted ? STOPPED : verdictOn(error);
  const substitutions = { ...(task === LISTING ? LISTING_TEXTS : OBJECT_TEXTS), do: task.does, rights: task.needs };
  const said = Object.entries(substitutions).reduce(
    (text, [placeholder, value]) => text.replace(`{${placeholder}}`, value),
    `${why}; ${advice}`,
  );
  const hint = reason === "unreachable" || reason === "timeout" ? proxyHint(bucket) : "";
  const message = `cannot ${task.task} in ${describeBucket(bucket)}: ${said}${hint}`;
  if (mark === "archived") return new Archived(message);
  return new FailureError({ reason, message, retryable: TRANSIENT.has(reason) });
}

/** A proxy that hangs, or opens a tunnel to nowhere, looks like a fault of the server. */
function proxyHint({ region, endpoint = `https://s3.${region}.amazonaws.com`, proxies = {} }: Bucket): string {
  try {
    const { protocol, hostname, port } = new URL(endpoint);
    const isTls = protocol === "https:";
    const proxy = proxyFor({ isTls, hostname, port: Number(port || (isTls ? 443 : 80)) }, proxies);
    return proxy ? `; it is reached through the proxy ${proxy.host}, unless you name it in NO_PROXY` : "";
  } catch {
    // An unusable variable has its own error.
    return "";
  }
}

const LISTING_TEXTS = { answer: "a listing", relief: "raise `refresh`", access: KEYS_ADVICE };

/** The response to HEAD has no body, so a missing permission looks like a wrong key. */
const OBJECT_TEXTS = {
  answer: "that of S3",
  relief: "try again later",
  access: `${KEYS_ADVICE}, and allow them {rights}`,
};

/** For an error of STS or of the credential chain, which `s3Failure` then puts into a sentence. */
export function loginFailure(error: unknown, roleArn: string | undefined): UnusableResponseError {
  const { name, status = 0 } = factsOf(error);
  const login = roleArn === undefined ? "the login" : `the role ${roleArn}`;
  if (status >= 400 && status < 500) {
    const advice = "check the credentials, the role's trust policy and s3.externalId";
    return new UnusableResponseError("denied", `STS refused ${login} (${describeResponse(status, name)})`, advice);
  }
  const [reason, why, advice] = verdictOn(error);
  if (name === "CredentialsProviderError") return new UnusableResponseError(reason, why, advice);
  const cause = reason === "invalid-answer" ? "the answer is not that of STS" : why;
  return new UnusableResponseError(
    reason,
    `${login} failed: ${cause}`,
    "check the credentials' source and the way to STS (s3.stsEndpoint)",
  );
}

/** Undefined if the server did not respond. */
export function statusOf(error: unknown): number | undefined {
  return factsOf(error).status;
}

/**
 * Whether the server may have refused an unknown header. Servers name that error differently, but all use 400 or 501.
 */
export function isUnsupported(error: unknown): boolean {
  const status = statusOf(error);
  return status === 400 || status === 501;
}

/** A 404 for HEAD has no body and therefore another name than one for GET. A missing bucket has its own for GET. */
export function isMissing(error: unknown): boolean {
  return ["NoSuchKey", "NotFound", "NoSuchUpload"].includes(factsOf(error).name);
}

/** `s3://bucket/prefix at host:port`, without the rest of the endpoint's URL. */
function describeBucket({ bucket, prefix, endpoint }: Bucket): string {
  const location = `s3://${bucket}/${prefix}`;
  return endpoint === undefined ? location : `${location} at ${new URL(endpoint).host}`;
}

function verdictOn(error: unknown): Verdict {
  if (error instanceof UnusableResponseError) return error.verdict;
  const { name, code, status } = factsOf(error);
  // The SDK also reports a reset connection as TimeoutError, so the code is checked before that name.
  const known = BY_NAME[name] ?? verdictOnConnection(error, TLS_ADVICE);
  if (known !== undefined) return known;
  if (/^KMS[.][A-Za-z]+$/u.test(name))
    return ["refused", `the key cannot be used (${name})`, "check s3.kmsKeyId and the key's state"];
  if (name === "TimeoutError" || name === "ConnectTimeoutError")
    return ["timeout", "the server did not answer in time", NETWORK];
  if (code !== "") return ["unreachable", `the connection failed (${code})`, NETWORK];
  if (status === undefined)
    return ["server-error", `the SDK failed with ${name || "no reason"}`, "report this as a bug"];
  return verdictOnResponse(status, describeResponse(status, name));
}

function describeResponse(status: number, name: string): string {
  return /^[A-Z][A-Za-z]+$/u.test(name) ? `${status} ${name}` : String(status);
}

function verdictOnResponse(status: number, said: string): Verdict {
  if (status < 300) return ["invalid-answer", "the answer is not {answer}", WRONG_SERVER];
  if (status === 401 || status === 403) return ["denied", `the server said ${said}`, "{access}"];
  if (status === 429 || status === 503) return ["rate-limited", `the server said ${said}`, "{relief}"];
  if (status === 507) return ["refused", `the server's disk is full (${said})`, SPACE_ADVICE];
  if (status >= 500) return ["server-error", `the server said ${said}`, "look at its log"];
  return ["refused", `the server said ${said}`, WRONG_SERVER];
}

type Facts = { readonly name: string; readonly code: string; readonly status: number | undefined };

/** The SDK uses the name "Unknown" if the server sent no error code. */
function factsOf(error: unknown): Facts {
  const { name, code, $metadata } = Object(error) as Partial<Record<string, unknown>>;
  const { httpStatusCode: status } = Object($metadata) as Partial<Record<string, unknown>>;
  return {
    name: typeof name === "string" && name !== "Unknown" && name !== "Error" ? name : "",
    code: typeof code === "string" ? code : "",
    status: typeof status === "number" ? status : undefined,
  };
}
