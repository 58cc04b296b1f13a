import { cacheAge, stopwatch, type Clock, type Timers, type Timestamp } from "../lib/clock.ts";
import { toFailure, type FailureReason } from "../lib/failure.ts";
import { withinCall, type CallOptions, type ListenerProbe, type VaultRequest, type VaultTransport } from "./call.ts";
import { isRead } from "./stalled-reads.ts";

/** Longer than a scrape interval of a minute, and shorter than the five minutes after which Vault closes a connection. */
const IDLE_MS = 70_000;

/**
 * Limits how long an open connection can hide a fault that no probe shows, such as our own expired client certificate.
 */
const MAX_AGE_MS = 600_000;

/** How long a read waits for the probe of the listener. */
const PROBE_MS = 300;

/** How long a status request may go unanswered before a new connection is tried in parallel with the old one. */
const HEDGE_AFTER_MS = 500;

const NO_RESPONSE_REASONS = ["unreachable", "timeout", "aborted"];

type Time = { readonly clock: Clock; readonly timers: Timers };
type TransportRequest = Parameters<VaultTransport["stream"]>[0] & Partial<Pick<VaultRequest, "method">>;
type Send<T> = (transport: VaultTransport, call: CallOptions) => Promise<T>;

/** `since` is the time of the pool's first response. */
type Pool = { readonly transport: VaultTransport; since?: Timestamp };

/**
 * Keeps a node's connections open from scrape to scrape, while still reporting the faults that a new client would see.
 * Only reads use these connections, because a change that is lost on a dead connection could not be repeated.
 */
export function withKeepAlive(open: (idleMs?: number) => VaultTransport, time: Time): VaultTransport {
  const brief = open();
  let pool: Pool = { transport: open(IDLE_MS) };
  let probed = Promise.resolve();
  let listener: string | undefined;

  const retire = (used: Pool): void => {
    if (used !== pool || used.since === undefined) return;
    pool = { transport: open(IDLE_MS) };
    used.transport.close("idle").catch(() => undefined);
  };
  const heed = async (probe: Promise<ListenerProbe>): Promise<void> => {
    const [used, before] = [pool, listener];
    const seen = probe.then((found) => (listener = identify(found, brief.address))).catch(() => undefined);
    if (used.since === undefined) return;
    const now = await withinCall(seen, { timeoutMs: PROBE_MS }, "probe", time.timers).catch(() => undefined);
    if (now === undefined || now !== before) retire(used);
  };
  const route = async <T>(vaultRequest: TransportRequest, send: Send<T>): Promise<T> => {
    if (!isRead(vaultRequest)) return await send(brief, {});
    // A poll begins its probe in the same tick as its reads, so wait one tick before awaiting the probe.
    await Promise.resolve().then(async () => await probed);
    if (pool.since !== undefined && cacheAge(pool.since, time.clock.now()) > MAX_AGE_MS) retire(pool);
    const used = pool;
    if (used.since === undefined) {
      const response = send(used.transport, {});
      if (!NO_RESPONSE_REASONS.includes(await outcomeOf(response))) used.since ??= time.clock.now();
      return await response;
    }
    return await sendOnOld(send, { ...time, vaultRequest, old: used.transport, brief, retire: () => retire(used) });
  };
  return {
    ...brief,
    request: async (vaultRequest) =>
      await route(vaultRequest, ({ request }, call) => request({ ...vaultRequest, ...call })),
    stream: async (vaultRequest) =>
      await route(vaultRequest, ({ stream }, call) => stream({ ...vaultRequest, ...call })),
    probeListener: async (call) => {
      const probe = brief.probeListener(call);
      probed = heed(probe);
      return await probe;
    },
    close: async (when) => {
      pool = { transport: pool.transport };
      await Promise.all([brief.close(when), pool.transport.close(when)]);
    },
  };
}

/**
 * Identifies the peer of a new connection and the verdict on its certificate; undefined if no connection could be made.
 */
function identify({ remoteAddress, certificate }: ListenerProbe, address: string): string | undefined {
  if (remoteAddress === undefined || (address.startsWith("https:") && certificate === undefined)) return undefined;
  return JSON.stringify([remoteAddress, certificate]);
}

type Attempt = Time & {
  readonly vaultRequest: TransportRequest;
  readonly old: VaultTransport;
  readonly brief: VaultTransport;
  readonly retire: () => void;
};

/**
 * Sends on a kept connection, and falls back to a new one. A firewall may have dropped the kept connection, with or
 * without a reset, which says nothing about the node.
 */
async function sendOnOld<T>(send: Send<T>, attempt: Attempt): Promise<T> {
  const { vaultRequest, old, brief, retire, clock, timers } = attempt;
  const { timeoutMs } = vaultRequest;
  // A read without a token is quick and cheap, so a delay is suspect and a second request does no harm.
  const isStatus = vaultRequest.token === "none";
  const elapsed = stopwatch(clock);
  const first = send(old, {});
  const firstOutcome = outcomeOf(first);
  const patience = isStatus ? { timeoutMs: Math.min(HEDGE_AFTER_MS, (timeoutMs ?? Infinity) / 2) } : {};
  const outcome = await withinCall(firstOutcome, patience, vaultRequest.path, timers).catch(() => undefined);
  if (outcome === "timeout") retire();
  if (outcome !== undefined && outcome !== "unreachable") return await first;
  retire();
  const left = timeoutMs === undefined ? {} : { timeoutMs: Math.max(1, Math.round(timeoutMs - elapsed())) };
  const second = send(brief, left);
  return await Promise.race([second, first.catch(async () => await second)]);
}

async function outcomeOf(response: Promise<unknown>): Promise<FailureReason | "answered"> {
  return await response.then(
    () => "answered" as const,
    (error: unknown) => toFailure(error).reason,
  );
}
