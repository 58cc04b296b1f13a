import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";

/** A piece of network on loopback that can be cut. */
export type Relay = AsyncDisposable & {
  readonly port: number;
  /** Drops every byte, as a dead switch does, until the returned function resets the connections. */
  readonly cut: () => () => void;
};

/** Sees what a client sends. If it returns a promise, the bytes wait for it; false drops them. */
export type Tap = (bytes: Buffer) => Promise<boolean> | undefined;

/** Passes each new connection to the next of these ports. */
export async function startRelay(ports: readonly number[], tap?: Tap): Promise<Relay> {
  const sockets = new Set<Socket>();
  let isCut = false;
  let turn = 0;
  const listener = createServer((client) => {
    turn += 1;
    const server = connect(ports[turn % ports.length] ?? 0, "127.0.0.1");
    for (const socket of [client, server]) {
      sockets.add(socket.setNoDelay().on("error", () => {}));
      socket.on("close", () => sockets.delete(socket));
    }
    let sent: Promise<unknown> = Promise.resolve();
    client.on("data", (bytes) => {
      const held = tap?.(bytes) ?? true;
      sent = sent.then(async () => (await held) && !isCut && server.write(bytes));
    });
    server.on("data", (bytes) => {
      if (!isCut) client.write(bytes);
    });
    client.on("close", () => void sent.then(() => isCut || server.end()));
    server.on("close", () => {
      if (!isCut) client.end();
    });
  });
  listener.listen(0, "127.0.0.1");
  await once(listener, "listening");
  const reset = (): void => sockets.forEach((socket) => socket.destroy());
  return {
    port: (listener.address() as AddressInfo).port,
    cut: () => {
      isCut = true;
      return () => {
        reset();
        isCut = false;
      };
    },
    [Symbol.asyncDispose]: async () => {
      reset();
      listener.close();
      await once(listener, "close");
    },
  };
}
