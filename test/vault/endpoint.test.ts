import { describe, expect, it } from "@jest/globals";
import { z } from "zod";
import type { VaultRequest, VaultTransport } from "../../src/vault/call.ts";
import type { Endpoint } from "../../src/vault/endpoint.ts";
import { createVaultNode } from "../../src/vault/node.ts";

function transport(): { readonly transport: VaultTransport; readonly asked: VaultRequest[] } {
  const asked: VaultRequest[] = [];
  const nobody = async () => await Promise.reject(new Error("nobody asks like this"));
  return {
    asked,
    transport: {
      nodeName: "vault-0",
      address: "https://vault-0.example:8200",
      request: async (request) => {
        asked.push(request);
        return await Promise.resolve({ statusCode: 200, headers: {}, text: "", body: { data: 7 } });
      },
      stream: nobody,
      probeListener: nobody,
      close: async () => {},
    },
  };
}

const SEVEN: Endpoint<number> = {
  path: "sys/seven",
  token: "read",
  response: z.object({ data: z.number() }).transform(({ data }) => data),
};

describe("reading an endpoint", () => {
  it("is a GET, with the caller's options and nothing of the endpoint's schema", async () => {
    const { transport: to, asked } = transport();
    const { signal } = new AbortController();
    expect(
      await createVaultNode(to, "raft-0").read({ ...SEVEN, query: { list: "true" } }, { signal, timeoutMs: 5 }),
    ).toBe(7);
    expect(asked).toEqual([
      { method: "GET", path: "sys/seven", query: { list: "true" }, token: "read", signal, timeoutMs: 5 },
    ]);
  });

  it("is a POST with a question where the endpoint has one, marked as a call that changes nothing", async () => {
    const { transport: to, asked } = transport();
    await createVaultNode(to, "raft-0").read({ ...SEVEN, question: { id: "a" } });
    expect(asked).toEqual([{ method: "POST", path: "sys/seven", token: "read", body: { id: "a" }, isQuery: true }]);
  });
});

describe("a change", () => {
  it("goes out with the token for actions, and with its own time limit unless the caller gives one", async () => {
    const { transport: to, asked } = transport();
    const node = createVaultNode(to, "raft-0");
    const change = { method: "PUT", path: "sys/seven", body: { id: "a" }, timeoutMs: 9 } as const;
    await node.change(change);
    expect(await node.change({ ...change, response: SEVEN.response }, { timeoutMs: 5 })).toBe(7);
    expect(asked).toEqual([
      { ...change, token: "operate" },
      { ...change, token: "operate", timeoutMs: 5 },
    ]);
  });
});
