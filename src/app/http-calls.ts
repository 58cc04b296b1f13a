import type { HttpAnswer, HttpCalls, HttpRequest } from "../actions/services.ts";
import { formatDuration } from "../lib/duration.ts";
import { errorCode, FailureError, toFailure } from "../lib/failure.ts";
import { readSecret, type SecretEnvironment } from "../lib/files/read-secret.ts";
import { followTlsFiles } from "../lib/files/tls-files.ts";
import { explainHandshake } from "../lib/handshake.ts";
import { CutOff, send } from "../lib/wire/send.ts";

const CONNECT_MS = 5000;
/** Outputs are a few fields; a larger answer is a download or a mistake. */
const MAX_BYTES = 1024 * 1024;

/**
 * Sends the HTTP requests of calls, each on a new connection: on a kept one that the other side has closed, nobody
 * could tell whether a change arrived.
 */
export function createHttpCalls(environment: SecretEnvironment): HttpCalls {
  const sendAs =
    (changes: boolean): HttpCalls["read"] =>
    async (request, { signal }) => {
      const prepared = await prepare(request, environment).catch((error: unknown) => {
        throw failure(request, { reason: "refused", why: toFailure(error).message });
      });
      return await exchange(request, prepared, signal).catch((error: unknown) => {
        throw explained(request, error, changes);
      });
    };
  return {
    read: sendAs(false),
    change: sendAs(true),
    findLack: async (request) =>
      await prepare(request, environment).then(
        () => undefined,
        (error: unknown) => toFailure(error).message,
      ),
  };
}

type Prepared = Awaited<ReturnType<typeof prepare>>;

/** Reads the secrets and the CA file as they are now. */
async function prepare({ headers: declared, caFile, body }: HttpRequest, environment: SecretEnvironment) {
  const headers: Record<string, string> = { accept: "*/*", "user-agent": "sealwatch" };
  if (body !== undefined) headers["content-type"] = "application/json";
  const secrets: string[] = [];
  for (const [name, value] of Object.entries(declared)) {
    if (typeof value === "string") {
      headers[name.toLowerCase()] = value;
      continue;
    }
    const source = value.file === undefined ? { env: value.env ?? "" } : { file: value.file };
    const secret = (await readSecret(source, environment)).reveal();
    if (!/^[ -~]+$/u.test(secret)) throw new Error(`the secret for the header ${name} is not plain ASCII; correct it`);
    secrets.push(secret);
    headers[name.toLowerCase()] = `${value.prefix}${secret}`;
  }
  const context = followTlsFiles({ caFile }, { section: "calls[]" })();
  return { headers, secrets, tls: () => context };
}

async function exchange(request: HttpRequest, prepared: Prepared, signal: AbortSignal): Promise<HttpAnswer> {
  const { method, url, body, timeoutMs } = request;
  const { headers, secrets, tls } = prepared;
  // Loaded on the first request: undici is heavy.
  const { createDispatcher } = await import("../lib/wire/dispatcher.ts");
  const dispatcher = createDispatcher({ connectMs: CONNECT_MS, tls });
  try {
    const json = body === undefined ? {} : { body: JSON.stringify(body) };
    const wire = { method, url, headers, ...json, timeoutMs, maxBytes: MAX_BYTES, signal };
    const { statusCode, text } = await send(dispatcher, wire);
    // A service may echo the request, as it is or inside JSON.
    const echoes = secrets.flatMap((secret) => [secret, JSON.stringify(secret).slice(1, -1)]);
    return { status: statusCode, text: echoes.reduce((held, echo) => held.replaceAll(echo, "<redacted>"), text) };
  } finally {
    await dispatcher.destroy();
  }
}

/** Failures before any byte of the request was sent. */
const NOT_SENT: Readonly<Record<string, string>> = {
  ECONNREFUSED: "nothing listens there (connection refused); check the address and the service",
  ENOTFOUND: "the name does not resolve; check the address",
  EAI_AGAIN: "the name does not resolve; check the name server",
  UND_ERR_CONNECT_TIMEOUT: `there was no connection within ${formatDuration(CONNECT_MS)}; check the address and the network`,
};

/** Goes by the error's code, because the message of a foreign error may quote the request. */
export function explained(request: HttpRequest, error: unknown, changes: boolean): FailureError {
  const code = errorCode(error) ?? "unknown error";
  const handshake = explainHandshake(code, { ifUnknownAuthority: "set caFile", ifNotTls: "check the port" });
  const notSent = handshake === undefined ? NOT_SENT[code] : `${handshake.why}; ${handshake.advice}`;
  if (notSent !== undefined) return failure(request, { reason: changes ? "refused" : "unreachable", why: notSent });
  const advice = changes ? "it may have taken effect: check before sending it again" : "check the service";
  if (!(error instanceof CutOff))
    return failure(request, { reason: "unreachable", why: `the connection failed (${code}); ${advice}` });
  const whys = {
    timeout: `there was no whole answer within ${formatDuration(request.timeoutMs)}`,
    aborted: "the step timed out or the run was aborted",
    "too-large": "the answer is larger than 1 MiB",
  };
  return failure(request, { reason: error.kind, why: `${whys[error.kind]}; ${advice}` });
}

function failure(
  { method, url }: HttpRequest,
  { reason, why }: { readonly reason: FailureError["reason"]; readonly why: string },
): FailureError {
  return new FailureError({ reason, retryable: method === "GET", message: `cannot ${method} ${url}: ${why}` });
}
