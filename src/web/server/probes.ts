import { connect, isIP } from "node:net";
import type { ConnectPort, HttpProbeResult, HttpProbes } from "../../actions/services.ts";
import { stopwatch, type Clock } from "../../lib/clock.ts";
import { explainConnection } from "../../lib/connection-error.ts";
import { formatDuration } from "../../lib/duration.ts";
import { FailureError } from "../../lib/failure.ts";
import type { SecretEnvironment } from "../../lib/files/read-secret.ts";
import type { HttpSettings } from "../../lib/http-settings.ts";
import { suggestion } from "../../lib/nearest.ts";
import { timeoutSignal } from "../../lib/running-time.ts";
import { createServiceClient, type RequestFailure, type ServiceClient } from "../../lib/wire/service-client.ts";

export type ProbeTarget = HttpSettings & {
  readonly name: string;
  readonly url: string;
  /** Time limit until the response headers arrive, in milliseconds. */
  readonly timeout: number;
};

/**
 * A probe is a GET on a new connection. It follows no redirect and reads only the status code.
 * Throws reason `not-found` for an unknown name, and `aborted` if the signal aborts.
 */
export function createHttpProbes(
  targets: readonly ProbeTarget[],
  clock: Clock,
  environment?: SecretEnvironment,
): HttpProbes {
  const names = targets.map(({ name }) => name);
  const followed = targets.map((target) => ({
    ...target,
    client: createServiceClient(target, { section: "probes[]", environment }),
  }));
  return {
    names,
    probe: async (name, { signal }) => {
      const target = followed.find((each) => each.name === name);
      if (target === undefined) throw unknownTarget(name, names);
      const elapsed = stopwatch(clock);
      const outcome = await sendProbe(target, signal);
      if (signal.aborted) throw aborted(`probe "${name}"`);
      return { ...outcome, milliseconds: Math.max(0, elapsed()) };
    },
  };
}

type TargetWithClient = ProbeTarget & { readonly client: ServiceClient };
type Outcome = Omit<HttpProbeResult, "milliseconds">;

async function sendProbe({ client, url, timeout }: TargetWithClient, signal: AbortSignal): Promise<Outcome> {
  return await client
    .send({ method: "GET", url, timeoutMs: timeout, maxBytes: Infinity, isHeadOnly: true, signal })
    .then(
      ({ statusCode }) => ({ reached: true, status: statusCode, failure: "" }),
      ({ reason, why }: RequestFailure) => ({
        reached: false,
        status: 0,
        failure: reason === "timeout" ? `no answer within ${formatDuration(timeout)}` : why,
      }),
    );
}

/**
 * Opens a TCP connection to `host:port` and closes it without sending anything. A failed connection is a result, not an
 * error. Throws reason `aborted` if the signal aborts.
 */
export function createConnectPort(clock: Clock): ConnectPort {
  return async (address, { signal, timeoutMs }) => {
    const elapsed = stopwatch(clock);
    const failure = await tryOnce(address, AbortSignal.any([signal, timeoutSignal(timeoutMs)]));
    if (signal.aborted) throw aborted(`connect to ${address}`);
    return { reached: failure === "", milliseconds: Math.max(0, elapsed()), failure };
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
  socket.on("error", (error) => resolve(explainConnection(error).why));
  const failure = await promise;
  signal.removeEventListener("abort", giveUp);
  socket.destroy();
  return failure;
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
