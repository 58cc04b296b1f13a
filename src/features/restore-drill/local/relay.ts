import { once } from "node:events";
import { createServer as createHttpServer, request, type IncomingMessage, type ServerResponse } from "node:http";
import { connect, createServer, isIPv4, type Server, type Socket } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { readListen } from "../../../lib/address.ts";
import { timeoutSignal } from "../../../lib/running-time.ts";
import { openTunnel, proxyFor, type ProxyVariables } from "../../../lib/wire/proxy.ts";

/**
 * The only way out of the sandbox. It listens on Unix sockets, connects to the allowed addresses and to no others, and
 * passes bytes on unread, so the server itself verifies the KMS's certificate.
 */
export type Relay = {
  /** The socket of an HTTP proxy. The sandboxed server has no DNS and no route, but Go's clients can use a proxy. */
  readonly proxy: string;
  /** Go uses no proxy for a loopback address, so each loopback address has its own socket. */
  readonly loopback: readonly (Address & { readonly socket: string })[];
  readonly refused: () => readonly string[];
  readonly close: () => void;
};

type Address = { readonly host: string; readonly port: number };

type RelayOptions = {
  /** The directory in which the sockets are created. The names in `Relay` are relative to it. */
  readonly directory: string;
  readonly allow: readonly string[];
  /** sealwatch's own proxy settings. */
  readonly proxies: ProxyVariables;
};

const CONNECT_MS = 10_000;

/** Limits the refused addresses that are remembered, because a restored copy may request one for each of its leases. */
const MAX_REFUSED = 20;

export async function startRelay({ directory, allow, proxies }: RelayOptions): Promise<Relay> {
  const allowed = allow.flatMap((entry) => readListen(entry.toLowerCase()) ?? []);
  const refused = new Set<string>();
  const sockets = new Set<Socket>();
  const track = (socket: Socket): Socket => {
    sockets.add(socket);
    return socket.on("error", () => {}).once("close", () => sockets.delete(socket));
  };
  const open: OpenConnection = async (authority, isTls) => {
    const requested = readListen(authority.toLowerCase());
    const address = allowed.find(({ host, port }) => host === requested?.host && port === requested.port);
    if (address !== undefined) return track(await dial(address, isTls, proxies));
    if (refused.size < MAX_REFUSED) refused.add(authority);
    return undefined;
  };
  const loopback = [...Map.groupBy(allowed.filter(isLoopback), (each) => JSON.stringify(insideOf(each))).values()]
    .flatMap((alike) => alike.slice(0, 1))
    .map((outside, at) => ({ outside, socket: `${at}.sock` }));
  const servers = new Map<string, Server>([
    ["proxy.sock", createProxy(open)],
    ...loopback.map(({ outside, socket }): [string, Server] => [
      socket,
      createServer((near) => splice(near, track(connect(outside)))),
    ]),
  ]);
  const close = (): void => {
    for (const server of servers.values()) server.close();
    for (const socket of sockets) socket.destroy();
  };
  try {
    for (const [name, server] of servers)
      await once(server.on("connection", track).listen(join(directory, name)), "listening");
  } catch (error) {
    close();
    throw error;
  }
  return {
    proxy: "proxy.sock",
    loopback: loopback.map(({ outside, socket }) => ({ ...insideOf(outside), socket })),
    refused: () => [...refused],
    close,
  };
}

/** Undefined if the `host:port` is not allowed. */
type OpenConnection = (authority: string, isTls: boolean) => Promise<Socket | undefined>;

function createProxy(open: OpenConnection): Server {
  const tunnel = async ({ url = "" }: IncomingMessage, near: Socket, head: Buffer): Promise<void> => {
    const far = await open(url, true);
    if (far === undefined) return void near.end("HTTP/1.1 403 Not in restoreDrill.allow\r\n\r\n");
    near.write("HTTP/1.1 200 Connected\r\n\r\n");
    far.write(head);
    splice(near, far);
  };
  const forward = async (incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> => {
    const { hostname, port, pathname, search } = new URL(incoming.url ?? "");
    const far = await open(`${hostname}:${port === "" ? 80 : port}`, false);
    if (far === undefined) return void outgoing.writeHead(403).end("Not in restoreDrill.allow");
    const headers = { ...incoming.headers, connection: "close" };
    const onward = request({ createConnection: () => far, method: incoming.method, path: pathname + search, headers });
    incoming.pipe(onward.on("error", () => outgoing.destroy()));
    const [response] = (await once(onward, "response")) as [IncomingMessage];
    pipeline(response, outgoing.writeHead(response.statusCode ?? 502, response.headers), () => {});
  };
  return createHttpServer((incoming, outgoing) => void forward(incoming, outgoing).catch(() => outgoing.destroy())).on(
    "connect",
    (incoming, near: Socket, head) =>
      void tunnel(incoming, near, head).catch(() =>
        near.end("HTTP/1.1 502 Allowed, but sealwatch cannot reach it\r\n\r\n"),
      ),
  );
}

async function dial({ host, port }: Address, isTls: boolean, proxies: ProxyVariables): Promise<Socket> {
  const target = { isTls, hostname: host, port };
  const proxy = proxyFor(target, proxies);
  if (proxy !== undefined) return await openTunnel(proxy, target, CONNECT_MS);
  const socket = connect({ host, port });
  try {
    await once(socket, "connect", { signal: timeoutSignal(CONNECT_MS) });
    return socket;
  } catch (error) {
    socket.destroy();
    throw error;
  }
}

function splice(near: Socket, far: Socket): void {
  pipeline(near, far, near, () => {});
}

function isLoopback({ host }: Address): boolean {
  return host === "localhost" || host === "::1" || (isIPv4(host) && host.startsWith("127."));
}

function insideOf({ host, port }: Address): Address {
  return { host: host === "localhost" ? "127.0.0.1" : host, port };
}
