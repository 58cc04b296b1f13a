import { repeatIfStalled, type Clock } from "../lib/clock.ts";
import { toFailure } from "../lib/failure.ts";
import type { ListenerProbe, VaultRequest, VaultTransport } from "./call.ts";

/** A read that took longer than this to fail, in running time, is not repeated. */
const QUICK_FAILURE_MS = 500;

/**
 * True if the request changes nothing. A GET with any other token may belong to an action, such as fetching
 * credentials.
 */
export function isRead({ method = "GET", token }: Pick<VaultRequest, "token"> & Partial<VaultRequest>): boolean {
  return method === "GET" && (token === "none" || token === "read");
}

/**
 * Repeats a read whose connection failed while this process was stalled. A stall causes such failures: a server closes
 * a connection on which no request arrives, and Node gives up on a name's first address by the wall clock. A CHANGE IS
 * NEVER REPEATED.
 */
export function withStalledReads(transport: VaultTransport, clock: Clock): VaultTransport {
  const read = async <T>(send: () => Promise<T>): Promise<T> => await repeatIfStalled(clock, send, isConnectionLost);
  return {
    ...transport,
    request: async (request) =>
      isRead(request) ? await read(() => transport.request(request)) : await transport.request(request),
    stream: async (request) =>
      isRead(request) ? await read(() => transport.stream(request)) : await transport.stream(request),
    probeListener: async (call) =>
      await repeatIfStalled(
        clock,
        () => transport.probeListener(call),
        (result, tookMs) =>
          result.status === "fulfilled" && tookMs < QUICK_FAILURE_MS && isIncomplete(result.value, transport.address),
      ),
  };
}

function isConnectionLost(result: PromiseSettledResult<unknown>, tookMs: number): boolean {
  return result.status === "rejected" && tookMs < QUICK_FAILURE_MS && toFailure(result.reason).reason === "unreachable";
}

function isIncomplete({ connectMs, tlsMs, timedOut = false }: ListenerProbe, address: string): boolean {
  return !timedOut && (address.startsWith("https:") ? tlsMs : connectMs) === undefined;
}
