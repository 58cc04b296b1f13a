import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { describe, expect, it, jest } from "@jest/globals";
import { createConnectPort } from "../../../src/web/server/probes.ts";

const connectPort = createConnectPort({ now: () => 0 });
const options = { signal: new AbortController().signal, timeoutMs: 20_000 };

async function listen(onSocket: (socket: Socket) => void = () => {}) {
  const server = createServer((socket) => onSocket(socket.on("error", () => {})));
  await once(server.listen(0, "127.0.0.1"), "listening");
  return { port: (server.address() as AddressInfo).port, [Symbol.dispose]: () => void server.close() };
}

describe("connectPort", () => {
  it("connects, sends nothing and closes", async () => {
    const got: Buffer[] = [];
    const closed = Promise.withResolvers<void>();
    using server = await listen((socket) => {
      socket.on("data", (bytes) => got.push(bytes));
      socket.on("close", () => closed.resolve());
    });

    const result = await connectPort(`127.0.0.1:${server.port}`, options);

    expect(result).toEqual({ reached: true, milliseconds: 0, failure: "" });
    await closed.promise;
    expect(got).toEqual([]);
  });

  it.each([
    { host: "127.0.0.1", failure: "nothing listens there (connection refused)" },
    // The cause depends on whether the machine has IPv6, but the address is never taken for a name.
    { host: "[::ffff:127.0.0.1]", failure: expect.not.stringContaining("name") },
  ])("says why not when nothing listens at $host", async ({ host, failure }) => {
    using server = await listen();
    // The client side of a connection reserves a port on which nothing listens.
    const holder = connect(server.port, "127.0.0.1");
    await once(holder, "connect");

    const result = await connectPort(`${host}:${holder.localPort}`, options);

    holder.destroy();
    expect(result).toMatchObject({ reached: false, failure });
  });

  it.each(["no address", ""])("says that %j cannot be read", async (address) => {
    expect(await connectPort(address, options)).toMatchObject({
      reached: false,
      failure: "the address cannot be read",
    });
  });

  it("gives up at its time", async () => {
    using server = await listen();
    // A connection on loopback may be quicker than any timer, so the time passes before the socket is looked at.
    jest.useFakeTimers({ doNotFake: ["nextTick"] });
    const result = connectPort(`127.0.0.1:${server.port}`, options);
    jest.advanceTimersByTime(options.timeoutMs + 10);
    jest.useRealTimers();

    expect(await result).toMatchObject({ reached: false, failure: "no answer in time" });
  });

  it("throws when the caller gives up", async () => {
    using server = await listen();
    const gaveUp = connectPort(`127.0.0.1:${server.port}`, { ...options, signal: AbortSignal.abort() });
    await expect(gaveUp).rejects.toMatchObject({ reason: "aborted" });
  });
});
