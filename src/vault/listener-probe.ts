import { connect, isIP, type LookupFunction, type Socket, type TcpNetConnectOpts } from "node:net";
import { connect as connectTls, TLSSocket, type DetailedPeerCertificate, type SecureContext } from "node:tls";
import { runningTime, setLimit } from "../lib/running-time.ts";
import type { CallOptions, ListenerCertificate, ListenerProbe } from "./call.ts";
import { checkNodeName } from "./server-name.ts";

type NodeTls = { readonly secureContext: SecureContext; readonly serverName?: string | undefined };

/** Without `tls`, the listener speaks plain HTTP. */
type Listener = {
  readonly address: string;
  readonly tls: NodeTls | undefined;
  readonly lookup?: LookupFunction;
};

const TIMEOUT_MS = 5000;
/** Limits what an unverified certificate can put into a run. DNS allows no longer name. */
const MAX_NAME_LENGTH = 253;
const MAX_NAMES = 100;

/**
 * Connects to a listener to inspect its certificate. The certificate is NOT VERIFIED, so NOTHING MAY BE SENT over this
 * connection, and it is closed at once. Never throws: the API calls report why they fail.
 */
export async function probeListener(listener: Listener, options: CallOptions = {}): Promise<ListenerProbe> {
  const { hostname, port, protocol } = new URL(listener.address);
  const host = hostname.replaceAll(/^\[|\]$/gu, "");
  const target = {
    host,
    port: Number(port === "" ? (protocol === "https:" ? 443 : 80) : port),
    ...(listener.lookup === undefined ? {} : { lookup: listener.lookup }),
  };
  const expected = listener.tls?.serverName ?? host;
  const socket = listener.tls === undefined ? connect(target) : openTls(target, listener.tls, expected);
  const laps = timePhases(socket, host);
  let refused = false;
  socket.once("error", ({ code }: NodeJS.ErrnoException) => (refused = code === "ECONNREFUSED"));
  const { timedOut } = await readyOrClosed(socket, options);
  const certificate = socket instanceof TLSSocket ? readCertificate(socket, expected) : undefined;
  const { remoteAddress } = socket;
  // Flushes the end of the handshake first. A server that misses it would log a line at every scrape.
  socket.destroySoon();
  return { ...laps(), remoteAddress, certificate, ...(refused ? { refused } : {}), ...(timedOut ? { timedOut } : {}) };
}

function openTls(target: TcpNetConnectOpts, { secureContext }: NodeTls, expected: string): TLSSocket {
  return connectTls({
    ...target,
    secureContext,
    // An IP address is not allowed as a server name (RFC 6066).
    ...(isIP(expected) === 0 ? { servername: expected } : {}),
    // The probe exists to see bad certificates too, and it sends nothing that could leak.
    rejectUnauthorized: false,
    // A wrong name has its own metric, so it must not affect `authorized`.
    checkServerIdentity: () => undefined,
  });
}

/** Notes when each phase ends. The socket emits these events only once, so call this right after connecting. */
function timePhases(socket: Socket, host: string): () => Omit<ListenerProbe, "certificate"> {
  const start = runningTime();
  let resolved = isIP(host) === 0 ? undefined : start;
  let connected: number | undefined;
  let secured: number | undefined;
  socket.once("lookup", (error: Error | null) => (resolved = error === null ? runningTime() : undefined));
  socket.once("connect", () => (connected = runningTime()));
  socket.once("secureConnect", () => (secured = runningTime()));
  return () => ({
    resolveMs: between(start, resolved),
    connectMs: between(resolved, connected),
    tlsMs: between(connected, secured),
  });
}

function between(start: number | undefined, end: number | undefined): number | undefined {
  return start === undefined || end === undefined ? undefined : end - start;
}

/** Waits until the connection is made, fails or is aborted. At the timeout the socket is destroyed in any state. */
async function readyOrClosed(
  socket: Socket,
  { signal, timeoutMs = TIMEOUT_MS }: CallOptions,
): Promise<{ timedOut: boolean }> {
  const { promise, resolve } = Promise.withResolvers<void>();
  let timedOut = false;
  const giveUp = (): void => {
    timedOut = true;
    socket.destroy();
  };
  const cancelLimit = setLimit(timeoutMs, giveUp);
  signal?.addEventListener("abort", giveUp, { once: true });
  if (signal?.aborted === true) giveUp();
  socket.on("error", () => {});
  socket.once(socket instanceof TLSSocket ? "secureConnect" : "connect", resolve);
  socket.once("close", () => {
    cancelLimit();
    signal?.removeEventListener("abort", giveUp);
    resolve();
  });
  await promise;
  return { timedOut };
}

function readCertificate(socket: TLSSocket, expected: string): ListenerCertificate | undefined {
  const leaf = socket.getPeerCertificate(true);
  // Node returns an empty object if there is no certificate.
  if (leaf === null || leaf.raw === undefined) return undefined;
  return {
    notBefore: Date.parse(leaf.valid_from),
    notAfter: Date.parse(leaf.valid_to),
    chainNotAfter: Math.min(...chainOf(leaf).map(({ valid_to: end }) => Date.parse(end))),
    nameMismatch: checkNodeName(expected, leaf) !== undefined,
    trusted: socket.authorized,
    names: namesOf(leaf),
    issuer: String(leaf.issuer?.CN ?? leaf.issuer?.O ?? "").slice(0, MAX_NAME_LENGTH),
  };
}

/** Node quotes a name with unusual characters. No client requests such a name, so it is left out. */
function namesOf({ subjectaltname = "" }: DetailedPeerCertificate): readonly string[] {
  const names = subjectaltname
    .split(", ")
    .flatMap((entry) => /^(?:DNS|IP Address):([\w*.:-]+)$/u.exec(entry)?.[1] ?? []);
  return names.filter(({ length }) => length <= MAX_NAME_LENGTH).slice(0, MAX_NAMES);
}

/** The chain ends at the root CA, which is its own issuer. */
function chainOf(leaf: DetailedPeerCertificate): readonly DetailedPeerCertificate[] {
  const chain: DetailedPeerCertificate[] = [];
  for (let next: DetailedPeerCertificate | undefined = leaf; next !== undefined; next = next.issuerCertificate) {
    if (chain.includes(next)) break;
    chain.push(next);
  }
  return chain;
}
