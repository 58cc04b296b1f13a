import type { Dispatcher } from "undici";
import { AUDITED_CALL_MS } from "../../actions/shared/calls.ts";
import { SLOW_READ_TIMEOUT_MS } from "../../diagnosis/diagnosis.ts";
import { wait, type Timers, type Timestamp } from "../../lib/clock.ts";
import { Secret } from "../../lib/secret.ts";
import { CallAbortedError } from "../../lib/wire/send.ts";
import type { Fault, SimulatedRequest } from "../../sandbox/vault/node-server.ts";
import type { SimulatedResponse } from "../../sandbox/vault/route.ts";
import type { CallOptions, VaultTransport } from "../../vault/call.ts";
import type { NodeAddress } from "../../vault/live-nodes.ts";
import { createVaultTransport } from "../../vault/transport.ts";
import type { CertificateKind } from "../change.ts";
import { HANDSHAKE_ERRORS, simulatedCertificate } from "./certificates.ts";

/** The tokens of a test. They are not secrets, because they grant no real access. */
export const TOKENS = { reading: "rehearsal-reading", actions: "rehearsal-actions" } as const;

/** A response (possibly with a fault), a refused connection, or a node that hangs. */
export type Reply =
  | {
      readonly kind: "answer";
      readonly response: SimulatedResponse;
      readonly fault: Fault | undefined;
      /** Default: 0. */
      readonly takesMs?: number;
    }
  | { readonly kind: "refused" }
  | { readonly kind: "frozen"; readonly thawed: Promise<void> };

/**
 * The timeout of any ordinary call, in virtual time. The callers' own limits are in real time, and never expire in a
 * test.
 */
const TIMEOUT_MS = 2000;

/** Delivers requests to simulated nodes inside the process. */
type InProcessNetwork = {
  /** Returns undefined if the process died before the response arrived. */
  readonly deliver: (node: string, request: SimulatedRequest) => Promise<Reply | undefined>;
  readonly died: Promise<void>;
  readonly isClosed: (node: string) => boolean;
  readonly certificateOf: (node: string) => CertificateKind;
  /** When the test began. */
  readonly since: Timestamp;
  readonly timers: Timers;
  /** Registers a request that waits for a hanging node. Returns the function to call when the wait ends. */
  readonly hangs: () => () => void;
};

const CONNECTED = { resolveMs: undefined, connectMs: 0, tlsMs: undefined, certificate: undefined };

/** The real transport without the network: requests reach a simulated node in this process, on virtual time. */
export function createInProcessTransport(node: NodeAddress, network: InProcessNetwork): VaultTransport {
  const [usual, audited] = [transportOver(node, network, TIMEOUT_MS), transportOver(node, network, AUDITED_CALL_MS)];
  const fitting = ({ timeoutMs = 0 }: CallOptions): VaultTransport =>
    timeoutMs < SLOW_READ_TIMEOUT_MS ? usual : audited;
  return {
    ...usual,
    request: async (vaultRequest) => await fitting(vaultRequest).request(vaultRequest),
    stream: async (vaultRequest) => await fitting(vaultRequest).stream(vaultRequest),
    probeListener: async () =>
      network.isClosed(node.name)
        ? { ...CONNECTED, connectMs: undefined, refused: true }
        : {
            ...CONNECTED,
            certificate: simulatedCertificate(node.name, network.certificateOf(node.name), network.since),
          },
  };
}

type TimedNetwork = InProcessNetwork & { readonly waitsMs: number };

function transportOver(node: NodeAddress, network: InProcessNetwork, waitsMs: number): VaultTransport {
  const dispatch: Dispatcher["dispatch"] = (options, handler) => {
    void deliver(
      handler,
      async (signal) => await fetchResponse({ ...network, waitsMs }, node.name, toRequest(options), signal),
    );
    return true;
  };
  const source = (token: string) => ({ read: async () => new Secret(token) });
  return createVaultTransport({
    node,
    tokens: { read: source(TOKENS.reading), operate: source(TOKENS.actions) },
    dispatcher: { dispatch } as unknown as Dispatcher,
  });
}

/** Calls the handler as undici would. */
async function deliver(
  handler: Dispatcher.DispatchHandler,
  respond: (signal: AbortSignal) => Promise<RawResponse>,
): Promise<void> {
  const abort = new AbortController();
  const controller = controllerOf(abort);
  handler.onRequestStart?.(controller, undefined);
  try {
    const { statusCode, headers, body } = await respond(abort.signal);
    handler.onResponseStart?.(controller, statusCode, headers);
    if (body.length > 0) handler.onResponseData?.(controller, body);
    handler.onResponseEnd?.(controller, {});
  } catch (error) {
    handler.onResponseError?.(controller, error as Error);
  }
}

/** A response comes in one piece, so that there is nothing to pause. */
function controllerOf(abort: AbortController): Dispatcher.DispatchController {
  return {
    get aborted() {
      return abort.signal.aborted;
    },
    get reason() {
      return (abort.signal.reason as Error | undefined) ?? null;
    },
    paused: false,
    abort: (reason) => abort.abort(reason),
    pause: () => {},
    resume: () => {},
  };
}

type RawResponse = {
  readonly statusCode: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Buffer;
};

function toRequest({ path, method, headers, body }: Dispatcher.DispatchOptions): SimulatedRequest {
  const { pathname, searchParams } = new URL(path, "http://node");
  const sent = headers as Readonly<Record<string, string>>;
  return {
    method,
    path: pathname.replace(/^\/v1\//u, ""),
    query: searchParams,
    token: sent["x-vault-token"],
    forwardingForbidden: false,
    body: typeof body === "string" ? (JSON.parse(body) as Record<string, unknown>) : {},
  };
}

async function fetchResponse(
  network: TimedNetwork,
  node: string,
  request: SimulatedRequest,
  signal: AbortSignal,
): Promise<RawResponse> {
  const distrust = HANDSHAKE_ERRORS[network.certificateOf(node)];
  if (distrust !== undefined && !network.isClosed(node)) throw networkError(distrust);
  for (;;) {
    const reply = await network.deliver(node, request);
    signal.throwIfAborted();
    // The process is dead and never sees this error; it only ends a request that would wait forever.
    if (reply === undefined) throw networkError("UND_ERR_CLOSED");
    if (reply.kind === "refused") throw networkError("ECONNREFUSED");
    if (reply.kind === "frozen") {
      await waitForHangingNode(reply.thawed, { ...network, waitsMs: TIMEOUT_MS }, signal);
      continue;
    }
    if (reply.takesMs !== undefined) await waitForHangingNode(wait(reply.takesMs, network.timers), network, signal);
    if (reply.fault === "drop-before" || reply.fault === "drop-after-effect") throw networkError("ECONNRESET");
    const { statusCode, headers = {}, body } = reply.response;
    return { statusCode, headers: { "content-type": "application/json", ...headers }, body: bytesOf(body) };
  }
}

/** Waits for a hanging node as long as the transport would, but on virtual time. */
async function waitForHangingNode(
  thawed: Promise<void>,
  { timers, hangs, died, waitsMs }: TimedNetwork,
  signal: AbortSignal,
): Promise<void> {
  const goesOn = hangs();
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const cancel = timers.after(waitsMs, () => reject(new CallAbortedError("timeout")));
  const onAbort = (): void => reject(signal.reason as Error);
  signal.addEventListener("abort", onAbort, { once: true });
  void Promise.race([thawed, died]).then(resolve);
  try {
    await promise;
  } finally {
    goesOn();
    cancel();
    signal.removeEventListener("abort", onAbort);
  }
}

function bytesOf(body: unknown): Buffer {
  if (body === undefined) return Buffer.alloc(0);
  if (Buffer.isBuffer(body)) return body;
  return Buffer.from(typeof body === "string" ? body : `${JSON.stringify(body)}\n`);
}

function networkError(code: string): Error {
  return Object.assign(new Error(code), { code });
}
