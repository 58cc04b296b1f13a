import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { Transform } from "node:stream";

/** What stands between sealwatch and a node, such as a firewall. */
export type Relay = Disposable & {
  readonly address: string;
  readonly connections: () => number;
  /** Forgets the open connections. What is sent on one gets no response, or a reset. */
  readonly forget: (how: "silently" | "with a reset") => void;
  /** The open connections stay. */
  readonly refuseNew: () => void;
  /** Holds back what clients send from now on. */
  readonly delay: (milliseconds: number) => void;
};

export async function startRelay(target: string): Promise<Relay> {
  const { protocol, port } = new URL(target);
  const clients = new Set<Socket>();
  let delayMs = 0;
  const server = createServer({ noDelay: true }, (client) => {
    const node = connect({ host: "127.0.0.1", port: Number(port), noDelay: true });
    clients.add(client);
    client.on("error", () => undefined).on("close", () => node.destroy());
    node.on("error", () => client.destroy());
    const link = new Transform({
      transform: (chunk, _encoding, done) =>
        delayMs === 0 ? done(null, chunk) : void setTimeout(done, delayMs, null, chunk).unref(),
    });
    client.pipe(link).pipe(node).pipe(client);
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  return {
    address: `${protocol}//127.0.0.1:${(server.address() as AddressInfo).port}`,
    connections: () => clients.size,
    forget: (how) => {
      for (const client of clients) {
        client.unpipe().resume();
        if (how === "with a reset") client.once("data", () => client.resetAndDestroy());
      }
    },
    delay: (milliseconds) => void (delayMs = milliseconds),
    refuseNew: () => void server.close(),
    [Symbol.dispose]: () => {
      server.close();
      for (const client of clients) client.destroy();
    },
  };
}
