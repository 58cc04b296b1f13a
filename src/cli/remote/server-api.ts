import { z } from "zod";
import { FailureError, type FailureReason } from "../../lib/failure.ts";
import { parseJson } from "../../lib/json.ts";
import type { Secret } from "../../lib/secret.ts";
import { trimTrailingSlashes } from "../../lib/slashes.ts";
import type { WireResponse } from "../../lib/wire/send.ts";
import { createServiceClient, type RequestFailure } from "../../lib/wire/service-client.ts";
import { isProtectedAddress } from "../../people/access/sources.ts";
import type { Env } from "../settings.ts";

/**
 * A client for the `/api` of a sealwatch server. Each method throws `FailureError` when it fails. `get` and `post`
 * return undefined if the run or incident does not exist, or has not changed.
 */
export type ServerApi = {
  readonly get: <T>(path: string) => Promise<T | undefined>;
  /** Never retries, because the server may have executed a request whose response was lost. */
  readonly post: <T>(path: string, body: object) => Promise<T | undefined>;
  /**
   * Throws unless the response matches `schema`. Use it when the response decides an exit code. It sends a POST if
   * there is a body, and otherwise a GET.
   */
  readonly call: <T>(path: string, schema: z.ZodType<T>, options: CallOptions) => Promise<T>;
};

type CallOptions = {
  readonly body?: object | undefined;
  readonly signal?: AbortSignal;
  readonly timeoutMs?: number;
  /** The command that shows whether a request with a lost response took effect. */
  readonly checkWith?: string;
};

const TIMEOUT_MS = 20_000;

/** A run of a thousand steps has a few megabytes. */
const MAX_BYTES = 64 * 1024 * 1024;

const TLS_ADVICE = {
  "certificate-authority": "name its CA in NODE_EXTRA_CA_CERTS",
  "client-certificate": "use an address that asks for none",
};

/**
 * Returns the server's URL without a trailing slash. Throws `FailureError` unless the URL is https or on loopback,
 * because the token would travel unencrypted.
 */
export function serverUrl(given: string): string {
  const url = URL.parse(given.includes("://") ? given : `https://${given}`);
  if (url !== null && isProtectedAddress(url.href)) return trimTrailingSlashes(`${url.origin}${url.pathname}`);
  const message = "cannot use that server: give its externalUrl, with https; http works only on loopback";
  throw new FailureError({ reason: "refused", retryable: false, message });
}

/** The token is read for every request, so that signing in again helps a terminal that follows a run. */
export function openServerApi(server: string, env: Env, readToken?: () => Promise<Secret>): ServerApi {
  const client = createServiceClient(
    { proxy: server.startsWith("https:") ? "environment" : "none" },
    { section: "--server", environment: { env }, connectMs: 5000, advice: TLS_ADVICE },
  );
  const callApi = async <T>(path: string, options: CallOptions): Promise<T | undefined> => {
    const { body, signal, timeoutMs = TIMEOUT_MS, checkWith = "sealwatch runs" } = options;
    const unclear = body && `; it may have taken the request, so look at \`${checkWith}\` before you repeat it`;
    const token = await readToken?.();
    const headers = {
      accept: "application/json",
      ...(body && { "content-type": "application/json" }),
      ...(token && { authorization: `Bearer ${token.reveal()}` }),
    };
    const request = {
      url: `${server}/api/${path}`,
      headers,
      timeoutMs,
      maxBytes: MAX_BYTES,
      ...(signal && { signal }),
    };
    const response = await client
      .send(
        body === undefined ? { ...request, method: "GET" } : { ...request, method: "POST", body: JSON.stringify(body) },
      )
      .catch(({ why, message, isUnsent, retryable, obstacle }: RequestFailure) => {
        throw failure(
          server,
          retryable && obstacle === undefined ? "unreachable" : "refused",
          unclear === undefined || isUnsent ? message : why + unclear,
        );
      });
    return read(response, server, unclear) as T | undefined;
  };
  return {
    get: async (path) => await callApi(path, {}),
    post: async (path, body) => await callApi(path, { body }),
    call: async (path, schema, options) => {
      const parsed = schema.safeParse(await callApi(path, options));
      if (parsed.success) return parsed.data;
      throw failure(server, "invalid-answer", "its answer is not sealwatch's; check the address");
    },
  };
}

const Refusal = z.object({ error: z.string(), code: z.string().optional() });

/** Parses a response. Status 409 means that the run engine refused the request, and its body is returned as for 200. */
function read({ statusCode, text }: WireResponse, server: string, unclear = ""): unknown {
  if (statusCode === 204) return undefined;
  const json = parseJson(text);
  if ((statusCode === 200 || statusCode === 409) && json !== undefined) return json;
  const refusal = Refusal.safeParse(json).data;
  if (refusal?.code === "no-such-run" || refusal?.code === "no-such-incident") return undefined;
  if (statusCode >= 500)
    throw failure(server, "server-error", `${refusal?.error ?? `it answers HTTP ${statusCode}`}${unclear}`);
  if (refusal !== undefined) throw failure(server, "denied", describeRefusal(statusCode, refusal));
  const other = `its answer (HTTP ${statusCode}) is not sealwatch's; check the address, and that a proxy lets /api pass without its own sign-in`;
  throw failure(server, "invalid-answer", other);
}

/** A 404 without a code means that the server lacks the route. */
function describeRefusal(statusCode: number, { error, code }: z.infer<typeof Refusal>): string {
  return statusCode === 404 && code === undefined
    ? `it does not offer this command (${error}); if it is older than this terminal, upgrade it, or run the command on its host`
    : error;
}

function failure(server: string, reason: FailureReason, why: string): FailureError {
  const retryable = reason === "unreachable" || reason === "server-error";
  return new FailureError({ reason, retryable, message: `cannot ask ${server}: ${why}` });
}
