import { once } from "node:events";
import { createServer, request, type IncomingMessage } from "node:http";
import { connect, type AddressInfo, type Socket } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { describe, expect, it } from "@jest/globals";
import { startRelay } from "../../../../src/features/restore-drill/local/relay.ts";
import { temporaryDirectory } from "../../../support/temporary-directory.ts";

async function startService(name: string) {
  const seen = { connections: 0 };
  const server = createServer(({ url }, response) => response.end(`${name} ${url}`));
  await once(server.on("connection", () => (seen.connections += 1)).listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  return {
    port,
    address: `127.0.0.1:${port}`,
    seen,
    [Symbol.asyncDispose]: async () => await server[Symbol.asyncDispose](),
  };
}

async function relayFor(allow: readonly string[]) {
  const directory = await temporaryDirectory();
  const relay = await startRelay({ directory: directory.path, allow, proxies: {} });
  const socketPath = join(directory.path, relay.proxy);
  return {
    ...relay,
    directory: directory.path,
    tunnel: async (path: string): Promise<string> => {
      const outgoing = request({ socketPath, method: "CONNECT", path }).end();
      const [{ statusCode }, socket] = (await once(outgoing, "connect")) as [IncomingMessage, Socket];
      if (statusCode === 200) return await get(socket);
      socket.destroy();
      return String(statusCode);
    },
    forward: async (path: string): Promise<string> => {
      const [response] = (await once(request({ socketPath, path, agent: false }).end(), "response")) as [
        IncomingMessage,
      ];
      return `${response.statusCode} ${await text(response)}`;
    },
    [Symbol.asyncDispose]: async () => {
      relay.close();
      await directory[Symbol.asyncDispose]();
    },
  };
}

async function get(socket: Socket): Promise<string> {
  socket.write("GET /key HTTP/1.0\r\n\r\n");
  return (await text(socket)).split("\r\n").at(-1) ?? "";
}

describe("the relay to the KMS", () => {
  it("passes tunnels and plain requests to an allowed address", async () => {
    await using kms = await startService("kms");
    await using relay = await relayFor([kms.address]);
    expect(await relay.tunnel(kms.address)).toBe("kms /key");
    expect(await relay.forward(`http://${kms.address}/key?version=1`)).toBe("200 kms /key?version=1");
    expect(relay.refused()).toEqual([]);
  });

  it("refuses another port of the same host without connecting to it, and remembers that", async () => {
    await using kms = await startService("kms");
    await using database = await startService("database");
    await using relay = await relayFor([kms.address]);
    expect(await relay.tunnel(database.address)).toBe("403");
    expect(await relay.forward(`http://${database.address}/`)).toMatch(/^403 /u);
    expect(database.seen.connections).toBe(0);
    expect(relay.refused()).toEqual([database.address]);
  });

  it("returns 502 for an allowed address that is down", async () => {
    const kms = await startService("kms");
    await using relay = await relayFor([kms.address]);
    await kms[Symbol.asyncDispose]();
    expect(await relay.tunnel(kms.address)).toBe("502");
  });

  it("gives a loopback address one socket of its own, under however many names", async () => {
    await using kms = await startService("kms");
    await using relay = await relayFor([kms.address, `LocalHost:${kms.port}`]);
    expect(relay.loopback).toEqual([{ host: "127.0.0.1", port: kms.port, socket: "0.sock" }]);
    expect(await get(connect(join(relay.directory, "0.sock")))).toBe("kms /key");
  });
});
