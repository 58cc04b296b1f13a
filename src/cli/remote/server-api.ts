import { z } from "zod";
import { errorCode, FailureError, toFailure, type FailureReason } from "../../lib/failure.ts";
import { explainHandshake } from "../../lib/handshake.ts";
import { parseJson } from "../../lib/json.ts";
import type { Secret } from "../../lib/secret.ts";
import { createDispatcher } from "../../lib/wire/dispatcher.ts";
import { CutOff, send, type WireResponse } from "../../lib/wire/send.ts";
import { isProtectedAddress } from "../../people/access/sources.ts";
import type { Env } from "../settings.ts";

/** A running sealwatch's `/api`. Both calls throw `FailureError`, and give undefined for "not there" or "unchanged". */
export type ServerApi = {
  readonly get: <T>(path: string) => Promise<T | undefined>;
  /** Never repeated: the server may have taken a request whose answer was lost. */
  readonly post: <T>(path: string, body: object) => Promise<T | undefined>;
};

const TIMEOUT_MS = 20_000;

/** A run of a thousand steps has a few megabytes. */
const MOST_BYTES = 64 * 1024 * 1024;

/** The address without a slash at its end. Throws `FailureError` for one over which a token could be overheard. */
export function serverUrl(given: string): string {
  const url = URL.parse(given.includes("://") ? given : `https://${given}`);
  if (url !== null && isProtectedAddress(url.href)) return `${url.origin}${url.pathname}`.replace(/\/+$/u, "");
  const message = "cannot use that server: give its externalUrl, with https; http works only on loopback";
  throw new FailureError({ reason: "refused", retryable: false, message });
}

/** The token is read for every request, so that signing in again helps a terminal that follows a run. */
export function openServerApi(server: string, env: Env, readToken?: () => Promise<Secret>): ServerApi {
  const ask = async <T>(path: string, body?: object): Promise<T | undefined> => {
    const token = await readToken?.();
    const headers = {
      accept: "application/json",
      ...(body && { "content-type": "application/json" }),
      ...(token && { authorization: `Bearer ${token.reveal()}` }),
    };
    const dispatcher = createDispatcher({ connectMs: 5000, proxies: server.startsWith("https:") ? env : undefined });
    const request = { url: `${server}/api/${path}`, headers, timeoutMs: TIMEOUT_MS, maxBytes: MOST_BYTES };
    try {
      const answer = await send(
        dispatcher,
        body === undefined ? { ...request, method: "GET" } : { ...request, method: "POST", body: JSON.stringify(body) },
      );
      return read(answer, server, body !== undefined) as T | undefined;
    } catch (error) {
      throw error instanceof FailureError ? error : unreachable(error, server, body !== undefined);
    } finally {
      await dispatcher.destroy();
    }
  };
  return { get: async (path) => await ask(path), post: async (path, body) => await ask(path, body) };
}

const Refusal = z.object({ error: z.string(), code: z.string().optional() });

const UNCLEAR = "; it may have taken the request, so look at `sealwatch runs` before you repeat it";

/** 409 is the engine's refusal, which is an answer like any other. */
function read({ statusCode, text }: WireResponse, server: string, isChange: boolean): unknown {
  if (statusCode === 204) return undefined;
  const json = parseJson(text);
  if ((statusCode === 200 || statusCode === 409) && json !== undefined) return json;
  const { error: told, code } = Refusal.safeParse(json).data ?? {};
  if (code === "no-such-run") return undefined;
  if (statusCode >= 500)
    throw failure(server, "server-error", `${told ?? `it answers HTTP ${statusCode}`}${isChange ? UNCLEAR : ""}`);
  const other = `its answer (HTTP ${statusCode}) is not sealwatch's; check the address, and that a proxy lets /api pass without its own sign-in`;
  throw failure(server, told === undefined ? "invalid-answer" : "denied", told ?? other);
}

function unreachable(error: unknown, server: string, isChange: boolean): FailureError {
  const code = errorCode(error) ?? "";
  const handshake = explainHandshake(code);
  if (handshake !== undefined) return failure(server, "refused", `${handshake.why}; ${handshake.advice}`);
  const why =
    error instanceof CutOff ? `no whole answer within ${TIMEOUT_MS / 1000} s` : code || toFailure(error).message;
  const wasSent = !["ECONNREFUSED", "ENOTFOUND", "EAI_AGAIN", "UND_ERR_CONNECT_TIMEOUT"].includes(code);
  return failure(server, "unreachable", `${why}${isChange && wasSent ? UNCLEAR : ""}`);
}

function failure(server: string, reason: FailureReason, why: string): FailureError {
  const retryable = reason === "unreachable" || reason === "server-error";
  return new FailureError({ reason, retryable, message: `cannot ask ${server}: ${why}` });
}
