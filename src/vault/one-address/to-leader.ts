import { FailureError, statusCodeOf } from "../../lib/failure.ts";
import { outOfReach } from "../../vocabulary/out-of-reach.ts";
import { timeoutSignal } from "../../lib/running-time.ts";
import type { CallOptions, VaultRequest, VaultStream, VaultTransport } from "../call.ts";
import { readSysHealth } from "../endpoints/health.ts";
import { dropStaleConnections } from "./stale-connections.ts";

/** The observed behaviour of an address that leads to a different node from call to call. */
export type Rotation = {
  /** OpenBao's standbys respond for themselves to requests that Vault's standbys redirect. */
  readonly standbysRespond: boolean;
};

/** The configured address. `rotation` is undefined while it has always led to one node. */
export type EntryTransport = { readonly transport: VaultTransport; readonly rotation: () => Rotation | undefined };

type StreamRequest = Parameters<VaultTransport["stream"]>[0];

/** The responses of these paths do not say which node gave them. */
const ANONYMOUS = new Set(["sys/host-info", "sys/in-flight-req"]);

/** A standby forwards every other call to the leader. */
const NOT_FORWARDED = new Set([...ANONYMOUS, "sys/metrics", "sys/seal", "sys/storage/raft/snapshot"]);

/** With five nodes in random order, only one call in a thousand misses the leader this many times in a row. */
const ATTEMPTS = 31;

const STANDBY_PAGE = /^\w+_core_active(?:\{[^}\n]*\})? 0$/mu;
const LEADER_PAGE = /^\w+_core_active(?:\{[^}\n]*\})? 1$/mu;

/** Behind a rotating load balancer, repeats a call that a standby or a sealed node has rejected without executing it. */
export function repeatUntilLeader({ transport, rotation }: EntryTransport): VaultTransport {
  const steady = dropStaleConnections(transport);
  const ifOfLeader = createPageFilter();
  const repeat = async <A extends StreamRequest, T>(
    request: A,
    send: (again: A) => Promise<T | undefined>,
  ): Promise<T> => {
    const signal = withDeadline(request);
    for (let attempt = 1; attempt <= ATTEMPTS; attempt++) {
      try {
        const response = await send({
          ...request,
          ...signal,
          closesConnection: attempt > 1 || request.path === "sys/seal",
        });
        if (response !== undefined) return response;
      } catch (error) {
        if (attempt === ATTEMPTS || !mayRepeat(request, error)) throw error;
      }
    }
    throw outOfReach(transport.nodeName, request.path);
  };
  return {
    ...transport,
    request: async (request) => {
      if (rotation() === undefined) return await steady.request(request);
      if (request.token === "none") return await transport.request(request);
      if (rotation()?.standbysRespond === true && ANONYMOUS.has(request.path))
        throw outOfReach(transport.nodeName, request.path);
      return await repeat(request, transport.request);
    },
    stream: async (request) => {
      if (rotation() === undefined) return await transport.stream(request);
      if (rotation()?.standbysRespond !== true || request.path !== "sys/metrics")
        return await repeat(request, transport.stream);
      return await repeat(request, async (again) => await ifOfLeader(await transport.stream(again)));
    },
  };
}

/** All attempts share the call's time limit. */
function withDeadline({ signal, timeoutMs }: CallOptions): CallOptions {
  if (timeoutMs === undefined) return {};
  const deadline = timeoutSignal(Math.ceil(timeoutMs));
  return { signal: signal === undefined ? deadline : AbortSignal.any([signal, deadline]) };
}

/**
 * A node that seals during a change also responds with "sealed", so that response does not prove that nothing happened.
 */
function mayRepeat({ path, method = "GET", isQuery }: StreamRequest & Partial<VaultRequest>, error: unknown): boolean {
  if (!(error instanceof FailureError)) return false;
  if (error.message.includes("cannot seal when in standby mode")) return true;
  if (error.reason !== "sealed") return NOT_FORWARDED.has(path) && statusCodeOf(error) === 307;
  return error.namespace === undefined && (method === "GET" || isQuery === true || path === "sys/seal");
}

/**
 * Returns a metrics page only if it is the leader's. A node reports no role in its first second, and a telemetry filter
 * may hide the role for good. So a page without a role is accepted only if no recent page had one.
 */
function createPageFilter(): (page: VaultStream) => Promise<VaultStream | undefined> {
  let pagesSinceRole = Infinity;
  return async ({ headers, body }) => {
    const page = Buffer.concat(await Array.fromAsync(body));
    const text = page.toString();
    const isLeader = LEADER_PAGE.test(text);
    pagesSinceRole = isLeader || STANDBY_PAGE.test(text) ? 0 : pagesSinceRole + 1;
    return isLeader || pagesSinceRole >= ATTEMPTS ? { headers, body: ReadableStream.from([page]) } : undefined;
  };
}

/**
 * Sends calls that are meant for the leader. Refuses a call if a standby might execute it itself instead of forwarding
 * it.
 */
export function toLeader({ transport, rotation }: EntryTransport): VaultTransport {
  const guard = async ({ path, signal, timeoutMs }: StreamRequest): Promise<void> => {
    if (!NOT_FORWARDED.has(path)) return;
    const limits = { ...(signal && { signal }), ...(timeoutMs === undefined ? {} : { timeoutMs }) };
    const mayMiss = rotation() === undefined ? (await readSysHealth(transport, limits)).standby : path === "sys/seal";
    if (mayMiss) throw outOfReach(transport.nodeName, path);
  };
  return {
    ...transport,
    request: async (request) => await guard(request).then(async () => await transport.request(request)),
    stream: async (request) => await guard(request).then(async () => await transport.stream(request)),
  };
}

/**
 * The transport for a node whose address came from a response. SAFETY: only reads without a token are sent to that
 * address. While the node leads, all other calls go to the configured address. Otherwise they are refused.
 */
export function peerTransport(direct: VaultTransport, leader: VaultTransport): VaultTransport {
  let leads = false;
  const through = (path: string): VaultTransport => {
    if (!leads) throw outOfReach(direct.nodeName, path);
    return leader;
  };
  const send = async (request: VaultRequest): ReturnType<VaultTransport["request"]> => {
    const response = await direct.request(request);
    if (request.path === "sys/health") leads = response.statusCode === 200;
    return response;
  };
  return {
    ...direct,
    request: async (request) =>
      request.token === "none" && request.method === "GET"
        ? await send(request)
        : await through(request.path).request(request),
    stream: async (request) => await through(request.path).stream(request),
  };
}
