import { once } from "node:events";
import { createServer } from "node:net";
import { describe, expect, it } from "@jest/globals";
import { findFreePorts, isFreePort } from "../../../src/demo/openbao/free-ports.ts";

describe("findFreePorts", () => {
  it("gives different ports outside the range of outgoing connections", async () => {
    const ports = await findFreePorts(20);
    expect(new Set(ports).size).toBe(20);
    expect(ports.every((port) => port >= 10_000 && port < 12_000)).toBe(true);
    const elsewhere = await findFreePorts(20, { from: 9000, to: 9100 });
    expect(elsewhere.every((port) => port >= 9000 && port < 9100)).toBe(true);
  });

  it("gives no port to both of two clusters that start at once", async () => {
    const range = { from: 9100, to: 9200 };
    const ports = await Promise.all([findFreePorts(25, range), findFreePorts(25, range)]);
    expect(new Set(ports.flat()).size).toBe(50);
  });

  it("gives ports on which a server can listen, and calls them taken while one does", async () => {
    const [port = 0] = await findFreePorts(1);
    const server = createServer().listen(port, "127.0.0.1");
    await once(server, "listening");
    expect(await isFreePort(port)).toBe(false);
    server.close();
    await once(server, "close");
    expect(await isFreePort(port)).toBe(true);
  });
});
