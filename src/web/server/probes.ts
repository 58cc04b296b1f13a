import { request as requestHttp } from "node:http";
import { request as requestHttps } from "node:https";
import { connect, isIP } from "node:net";
import type { ConnectPort, HttpProbeResult, HttpProbes } from "../../actions/services.ts";
import type { Clock } from "../../lib/clock.ts";
import { formatDuration } from "../../lib/duration.ts";
import { FailureError } from "../../lib/failure.ts";
import { followTlsFiles, type CurrentTls } from "../../lib/files/tls-files.ts";
import { explainHandshake } from "../../lib/handshake.ts";
import { suggestion } from "../../lib/nearest.ts";

export type ProbeTarget = {
  readonly name: string;
  readonly url: string;
  /** PEM file of the certificate authority; default: the system's. */
  readonly caFile?: string | undefined;
  /** Time limit until the answer's headers arrive, in milliseconds. */
  readonly timeout: number;
};

/**
 * A probe is a GET without token or cookie, on a new connection. It follows no redirect and reads only the status code.
 * Throws reason `not-found` for an unknown name, and `aborted` if the signal aborts.
 */
export function createHttpProbes(targets: readonly ProbeTarget[], clock: Clock): HttpProbes {
  const names = targets.map(({ name }) => name);
  const followed = targets.map((target) => ({
    ...target,
    tls: followTlsFiles({ caFile: target.caFile }, { section: "probes[]" }),
  }));
  return {
    names,
    probe: async (name, { signal }) => {
      const target = followed.find((each) => each.name === name);
      if (target === undefined) throw unknownTarget(name, names);
      const beganAt = clock.now();
      const outcome = await ask(target, signal);
      if (signal.aborted) throw aborted(`probe "${name}"`);
      return { ...outcome, milliseconds: Math.max(0, clock.now() - beganAt) };
    },
  };
}

type Followed = ProbeTarget & { readonly tls: CurrentTls };
type Outcome = Omit<HttpProbeResult, "milliseconds">;

async function ask(target: Followed, signal: AbortSignal): Promise<Outcome> {
  try {
    return { reached: true, status: await readStatus(target, signal), failure: "" };
  } catch (error) {
    return { reached: false, status: 0, failure: wordsOf(error, target) };
  }
}

async function readStatus({ url, tls: currentTls, timeout }: Followed, signal: AbortSignal): Promise<number> {
  const isTls = url.startsWith("https:");
  const tls = isTls ? { secureContext: currentTls() } : {};
  const ends = AbortSignal.any([signal, AbortSignal.timeout(timeout)]);
  const send = isTls ? requestHttps : requestHttp;
  const headers = { accept: "*/*", "user-agent": "sealwatch" };
  // No agent, so no keep-alive: over a reused connection, a probe would not notice that nothing listens any more.
  const options = { method: "GET", headers, agent: false, rejectUnauthorized: true, signal: ends, ...tls } as const;
  return await new Promise((resolve, reject) => {
    const sent = send(url, options, (answer) => {
      resolve(answer.statusCode ?? 0);
      answer.destroy();
    });
    // `on`, not `once`: destroying the answer can emit another error after the promise has settled.
    sent.on("error", (error) => reject(ends.aborted ? (ends.reason as Error) : error));
    sent.end();
  });
}

/**
 * Opens a TCP connection to `host:port` and closes it without sending anything. A failed connection is a result, not an
 * error. Throws reason `aborted` if the signal aborts.
 */
export function createConnectPort(clock: Clock): ConnectPort {
  return async (address, { signal, timeoutMs }) => {
    const beganAt = clock.now();
    const failure = await tryOnce(address, AbortSignal.any([signal, AbortSignal.timeout(timeoutMs)]));
    if (signal.aborted) throw aborted(`connect to ${address}`);
    return { reached: failure === "", milliseconds: Math.max(0, clock.now() - beganAt), failure };
  };
}

async function tryOnce(address: string, signal: AbortSignal): Promise<string> {
  const { hostname, port } = URL.parse(`tcp://${address}`) ?? { hostname: "", port: "" };
  if (hostname === "" || port === "") return "the address cannot be read";
  const bare = hostname.replaceAll(/^\[|\]$/gu, "");
  const { promise, resolve } = Promise.withResolvers<string>();
  const socket = connect({ host: isIP(bare) === 0 ? hostname : bare, port: Number(port) });
  const giveUp = (): void => resolve("no answer in time");
  signal.addEventListener("abort", giveUp, { once: true });
  if (signal.aborted) giveUp();
  socket.once("connect", () => resolve(""));
  socket.on("error", ({ code = "" }: NodeJS.ErrnoException) =>
    resolve(CONNECT_CAUSES[code] ?? `the connection failed (${code})`),
  );
  const failure = await promise;
  signal.removeEventListener("abort", giveUp);
  socket.destroy();
  return failure;
}

const CONNECT_CAUSES: Readonly<Record<string, string>> = {
  ECONNREFUSED: "nothing listens there (connection refused)",
  ENOTFOUND: "the name does not resolve",
  EAI_AGAIN: "the name does not resolve",
  EHOSTUNREACH: "there is no route to it",
  ENETUNREACH: "there is no route to it",
};

const CAUSES: Readonly<Record<string, string>> = {
  ...CONNECT_CAUSES,
  ECONNRESET: "the connection broke",
};

/** Goes by the error's code, because the message of a foreign error may contain anything. */
function wordsOf(error: unknown, { timeout }: ProbeTarget): string {
  if (error instanceof FailureError) return error.message;
  const { name, code } = (error ?? {}) as { readonly name?: unknown; readonly code?: unknown };
  if (name === "TimeoutError") return `no answer within ${formatDuration(timeout)}`;
  if (typeof code !== "string") return "it failed";
  if (code.startsWith("HPE_")) return "it does not answer in HTTP";
  const handshake = explainHandshake(code, { certificate: "the certificate" });
  return handshake?.why ?? CAUSES[code] ?? `the connection failed (${code})`;
}

function unknownTarget(name: string, names: readonly string[]): FailureError {
  return new FailureError({
    reason: "not-found",
    retryable: false,
    message: `cannot probe "${name}": no target of this name is configured${suggestion(name, names)}; name it under probes`,
  });
}

function aborted(what: string): FailureError {
  const message = `cannot ${what}: the caller gave up; start it again when needed`;
  return new FailureError({ reason: "aborted", retryable: true, message });
}
