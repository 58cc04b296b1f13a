import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { expect, it } from "@jest/globals";
import nodeVault from "node-vault";
import { commandFinder } from "../../src/vault/node-vault.ts";
import { createVaultTransport } from "../../src/vault/transport.ts";

const find = commandFinder(Reflect.get(nodeVault(), "commands") as Parameters<typeof commandFinder>[0]);

it.each([
  ["GET", "sys/health", "health"],
  ["GET", "sys/seal-status", "status"],
  ["GET", "sys/leader", "leader"],
  ["GET", "auth/token/lookup-self", "tokenLookupSelf"],
  ["PUT", "sys/seal", "seal"],
  ["PUT", "sys/step-down", "stepDown"],
  ["PUT", "sys/leases/revoke", "revoke"],
  ["DELETE", "sys/audit/file-a", "disableAudit"],
  ["POST", "auth/approle/login", "approleLogin"],
  ["POST", "auth/kubernetes/login", "kubernetesLogin"],
  ["POST", "auth/token/create/operator", "tokenCreateRole"],
  ["DELETE", "sys/audit/a=b&c", undefined],
  ["GET", "sys/storage/raft/configuration", undefined],
] as const)(
  "%s %s is node-vault's command %s, arrives unchanged and leaves no token behind",
  async (method, path, name) => {
    const arrived: unknown[] = [];
    await using server = createServer((request, response) => {
      void text(request).then((body) => {
        arrived.push([request.method, request.url, body, request.headers["x-vault-token"]]);
        return response.end('{"auth":{"client_token":"of the answer"}}');
      });
    }).listen(0, "127.0.0.1");
    await once(server, "listening");
    const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const transport = createVaultTransport({ node: { name: "vault-0", address }, tokens: {} });
    const body = method.startsWith("P") ? { newer_field: 1 } : undefined;
    const call = { method, path, query: { a: "b" }, token: "none", ...(body && { body }) } as const;

    await transport.request(call);
    await transport.request(call);
    await transport.close();

    const sent = [method, `/v1/${path}?a=b`, body === undefined ? "" : JSON.stringify(body), undefined];
    expect(find(method, path)?.name).toBe(name);
    expect(arrived).toEqual([sent, sent]);
  },
);
