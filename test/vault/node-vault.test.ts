import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { expect, it } from "@jest/globals";
import { createVaultTransport } from "../../src/vault/transport.ts";

it.each([
  ["GET", "sys/health"],
  ["GET", "sys/seal-status"],
  ["GET", "sys/leader"],
  ["GET", "auth/token/lookup-self"],
  ["PUT", "sys/seal"],
  ["PUT", "sys/step-down"],
  ["PUT", "sys/leases/revoke"],
  ["DELETE", "sys/audit/file-a"],
  ["POST", "auth/approle/login"],
  ["POST", "auth/kubernetes/login"],
  ["POST", "auth/token/create/operator"],
  ["DELETE", "sys/audit/a=b&c"],
  ["GET", "sys/storage/raft/configuration"],
] as const)("%s %s arrives unchanged and leaves no token behind", async (method, path) => {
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
  expect(arrived).toEqual([sent, sent]);
});
