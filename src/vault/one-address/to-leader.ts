import { FailureError, statusCodeOf } from "../../lib/failure.ts";
import { outOfReach } from "../../lib/out-of-reach.ts";
import type { CallOptions, VaultRequest, VaultStream, VaultTransport } from "../call.ts";
import { readSysHealth } from "../endpoints/health.ts";
import { dropStaleConnections } from "./stale-connections.ts";

/** What has been seen of an address that leads to another node from call to call. */
export type Rotation = {
  /** OpenBao's standbys answer for themselves where Vault's redirect. */
  readonly standbysAnswer: boolean;
};

/** The configured address. `rotation` is undefined while it has always led to one node. */
export type Entrance = { readonly transport: VaultTransport; readonly rotation: () => Rotation | undefined };

type Streamed = Parameters<VaultTransport["stream"]>[0];

/** Their answers do not say which node gave them. */
const ANONYMOUS = new Set(["sys/host-info", "sys/in-flight-req"]);

/** A standby forwards every other call to the leader. */
const NOT_FORWARDED = new Set([...ANONYMOUS, "sys/metrics", "sys/seal", "sys/storage/raft/snapshot"]);

/** With five nodes in random order, one call in a thousand misses the leader this often. */
const ATTEMPTS = 31;

const STANDBY_PAGE = /^\w+_core_active(?:\{[^}]*\})? 0$/mu;
const LEADER_PAGE = /^\w+_core_active(?:\{[^}]*\})? 1$/mu;

/** Behind a rotating load balancer, repeats a call that a standby or a sealed node has turned away unexecuted. */
export function repeatUntilLeader({ transport, rotation }: Entrance): VaultTransport {
  const steady = dropStaleConnections(transport);
  const repeat = async <A extends Streamed, T>(asked: A, send: (again: A) => Promise<T | undefined>): Promise<T> => {
    const signal = withDeadline(asked);
    for (let attempt = 1; attempt <= ATTEMPTS; attempt++) {
      try {
        const answer = await send({ ...asked, ...signal, closesConnection: attempt > 1 || asked.path === "sys/seal" });
        if (answer !== undefined) return answer;
      } catch (error) {
        if (attempt === ATTEMPTS || !mayRepeat(asked, error)) throw error;
      }
    }
    throw outOfReach(transport.nodeName, asked.path);
  };
  return {
    ...transport,
    request: async (asked) => {
      if (rotation() === undefined) return await steady.request(asked);
      if (asked.token === "none") return await transport.request(asked);
      if (rotation()?.standbysAnswer === true && ANONYMOUS.has(asked.path))
        throw outOfReach(transport.nodeName, asked.path);
      return await repeat(asked, transport.request);
    },
    stream: async (asked) => {
      if (rotation() === undefined) return await transport.stream(asked);
      if (rotation()?.standbysAnswer !== true || asked.path !== "sys/metrics")
        return await repeat(asked, transport.stream);
      return await repeat(asked, async (again) => await ifOfLeader(await transport.stream(again)));
    },
  };
}

/** All attempts share the call's time limit. */
function withDeadline({ signal, timeoutMs }: CallOptions): CallOptions {
  if (timeoutMs === undefined) return {};
  const deadline = AbortSignal.timeout(Math.ceil(timeoutMs));
  return { signal: signal === undefined ? deadline : AbortSignal.any([signal, deadline]) };
}

/** A node that seals during a change also answers "sealed", so that answer does not prove that nothing happened. */
function mayRepeat({ path, method = "GET", asks }: Streamed & Partial<VaultRequest>, error: unknown): boolean {
  if (!(error instanceof FailureError)) return false;
  if (error.message.includes("cannot seal when in standby mode")) return true;
  if (error.reason !== "sealed") return NOT_FORWARDED.has(path) && statusCodeOf(error) === 307;
  return error.namespace === undefined && (method === "GET" || asks === true || path === "sys/seal");
}

async function ifOfLeader({ headers, body }: VaultStream): Promise<VaultStream | undefined> {
  const page = Buffer.concat(await Array.fromAsync(body));
  const text = page.toString();
  if (STANDBY_PAGE.test(text) && !LEADER_PAGE.test(text)) return undefined;
  return { headers, body: ReadableStream.from([page]) };
}

/** Sends calls that are meant for the leader, and refuses those that a standby would take for its own. */
export function toLeader({ transport, rotation }: Entrance): VaultTransport {
  const guard = async ({ path, signal, timeoutMs }: Streamed): Promise<void> => {
    if (!NOT_FORWARDED.has(path)) return;
    const limits = { ...(signal && { signal }), ...(timeoutMs === undefined ? {} : { timeoutMs }) };
    const mayMiss = rotation() === undefined ? (await readSysHealth(transport, limits)).standby : path === "sys/seal";
    if (mayMiss) throw outOfReach(transport.nodeName, path);
  };
  return {
    ...transport,
    request: async (asked) => await guard(asked).then(async () => await transport.request(asked)),
    stream: async (asked) => await guard(asked).then(async () => await transport.stream(asked)),
  };
}

/**
 * A node whose address came from an answer. SAFETY: only reads without a token are sent there. While it leads, all other
 * calls go to the configured address; otherwise they are refused.
 */
export function peerTransport(direct: VaultTransport, leader: VaultTransport): VaultTransport {
  let leads = false;
  const through = (path: string): VaultTransport => {
    if (!leads) throw outOfReach(direct.nodeName, path);
    return leader;
  };
  const ask = async (asked: VaultRequest): ReturnType<VaultTransport["request"]> => {
    const response = await direct.request(asked);
    if (asked.path === "sys/health") leads = response.statusCode === 200;
    return response;
  };
  return {
    ...direct,
    request: async (asked) =>
      asked.token === "none" && asked.method === "GET" ? await ask(asked) : await through(asked.path).request(asked),
    stream: async (asked) => await through(asked.path).stream(asked),
  };
}
