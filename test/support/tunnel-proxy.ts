import { once } from "node:events";
import { createServer } from "node:http";
import { connect, type AddressInfo, type Socket } from "node:net";

/** A company's proxy on loopback. It opens tunnels to ports of 127.0.0.1 only, whatever host is requested. */
export type TunnelProxy = AsyncDisposable & {
  /** `127.0.0.1:PORT`. */
  readonly host: string;
  /** The `host:port` of each tunnel that it opened. */
  readonly tunnels: readonly string[];
};

/** Starts a proxy; with `login` (`user:password`) it returns 407 to all others. */
export async function startTunnelProxy(login?: string): Promise<TunnelProxy> {
  const tunnels: string[] = [];
  const sockets: Socket[] = [];
  const server = createServer().on("connect", ({ url = "", headers }, client: Socket) => {
    sockets.push(client.on("error", () => {}));
    if (login !== undefined && headers["proxy-authorization"] !== `Basic ${Buffer.from(login).toString("base64")}`) {
      client.end("HTTP/1.1 407 Proxy Authentication Required\r\n\r\n");
      return;
    }
    tunnels.push(url);
    const upstream = connect(Number(url.split(":").at(-1)), "127.0.0.1", () => {
      client.write("HTTP/1.1 200 Connection established\r\n\r\n");
      upstream.pipe(client).pipe(upstream);
    });
    sockets.push(upstream.on("error", () => client.destroy()));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    host: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    tunnels,
    [Symbol.asyncDispose]: async () => {
      for (const socket of sockets) socket.destroy();
      if (server.listening) await once(server.close(), "close");
    },
  };
}
