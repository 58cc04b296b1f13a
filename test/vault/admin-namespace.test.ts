import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { describe, expect, it } from "@jest/globals";
import { Secret } from "../../src/lib/secret.ts";
import { readOperateCapabilities } from "../../src/vault/endpoints/tokens.ts";
import { createVaultTransport } from "../../src/vault/transport.ts";

const QUOTA = "sys/quotas/rate-limit/storm";

/** Responds to a token of `home` as HashiCorp documents for a server whose administrative namespace is `admin`. */
async function startEnterprise(home: string, namespace = home) {
  const requests: string[] = [];
  const respond = (path: string, header: unknown): readonly [number, object] => {
    requests.push(path);
    if (path === "auth/token/lookup-self") return [200, { data: { namespace_path: `${home}/` } }];
    if (header === undefined) return [403, { errors: ["permission denied"] }];
    if (path === "sys/capabilities-self") return [200, { data: { [QUOTA]: ["update"] } }];
    if (header !== "admin") return [404, { errors: ["1 error occurred:\n\t* unsupported path\n\n"] }];
    if (path.endsWith("/invalid")) return [400, { errors: ["invalid mount path"] }];
    return path.endsWith("/missing") ? [404, { errors: [] }] : [200, { data: {} }];
  };
  const server = createServer(({ url = "", headers }, response) => {
    const [status, body] = respond(url.slice("/v1/".length), headers["x-vault-namespace"]);
    response.writeHead(status).end(JSON.stringify(body));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const node = { name: "hcp", address: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
  const source = { read: async () => new Secret("canary") };
  const transport = createVaultTransport({ node, namespace, tokens: { read: source, operate: source } });
  return {
    transport,
    requests,
    read: async (path: string) => await transport.request({ method: "GET", path, token: "read" }),
    [Symbol.asyncDispose]: async () => {
      await transport.close();
      await server[Symbol.asyncDispose]();
    },
  };
}

describe("a token of the administrative namespace", () => {
  it.each(["admin", "admin/team"])("uses quotas and the log, for a cluster in %s", async (namespace) => {
    await using server = await startEnterprise("admin", namespace);
    const { transport } = server;

    for (const token of ["read", "operate", new Secret("minted")] as const)
      expect((await transport.request({ method: "POST", path: QUOTA, token })).statusCode).toBe(200);
    expect(await Array.fromAsync((await transport.stream({ path: "sys/monitor", token: "read" })).body)).not.toEqual(
      [],
    );
    expect(await readOperateCapabilities(transport, [QUOTA])).toEqual({ [QUOTA]: ["update"] });
    await expect(server.read("sys/audit")).rejects.toMatchObject({ namespace: "root-only" });
  });

  it("gets the server's own error for a missing or invalid quota", async () => {
    await using server = await startEnterprise("admin");

    await expect(server.read("sys/quotas/rate-limit/missing")).rejects.toMatchObject({ reason: "not-found" });
    await expect(server.read("sys/quotas/rate-limit/invalid")).rejects.toThrow("invalid mount path");
    expect((await server.read(QUOTA)).statusCode).toBe(200);
  });
});

it("tries quotas only once in an ordinary namespace", async () => {
  await using server = await startEnterprise("team");
  await expect(server.read(QUOTA)).rejects.toMatchObject({ namespace: "root-only" });
  server.requests.length = 0;

  await expect(server.read(QUOTA)).rejects.toMatchObject({ namespace: "root-only" });
  expect(server.requests).toEqual([]);
});
