import { gzipSync } from "node:zlib";
import { expect, it } from "@jest/globals";
import { createLogSink } from "../../../src/server-log/sources/log-source.ts";
import { createPushRouter } from "../../../src/server-log/sources/push-router.ts";
import { startHttpServer } from "../../../src/web/server/server.ts";
import { logged, quotesIn, T0 } from "../samples.ts";

const LINE = logged(T0, "ERROR", "core: failed: error=EOF");
const otlp = (body: object) =>
  JSON.stringify({ resourceLogs: [{ scopeLogs: [{ logRecords: [{ timeUnixNano: `${T0}000000`, body }] }] }] });

async function startEndpoint() {
  const time = { now: T0 };
  const clock = { now: () => time.now };
  const sink = createLogSink(clock);
  const router = createPushRouter({
    isAuthorized: async (header) => header === "Bearer right",
    findSink: (cluster, node) => (cluster === "prod" && node === "vault-0" ? sink : undefined),
    clock,
  });
  const server = await startHttpServer({ listen: "127.0.0.1:0", routers: [router] });
  const post = async (body: string | Buffer, headers = {}, path = "prod/vault-0") => {
    const options = { method: "POST", body, headers: { authorization: "Bearer right", ...headers } };
    const response = await fetch(`${server.address}/logs/${path}`, options);
    await response.text();
    sink.flush(T0);
    return response.status;
  };
  return { time, sink, post, [Symbol.asyncDispose]: server.close };
}

it.each<[string, string | Buffer, object?]>([
  ["plain lines", `${LINE}\n`],
  ["JSON lines", `{"message":"==> Vault server started!"}\n${JSON.stringify({ message: LINE })}`],
  ["a JSON array", JSON.stringify([{ log: LINE }], undefined, 2)],
  ["OTLP with a text", otlp({ stringValue: LINE })],
  ["OTLP with a journal entry", otlp({ kvlistValue: { values: [{ key: "MESSAGE", value: { stringValue: LINE } }] } })],
  ["gzip", gzipSync(otlp({ stringValue: LINE })), { "content-encoding": "gzip" }],
])("takes %s", async (_name, body, headers = {}) => {
  await using endpoint = await startEndpoint();

  expect([await endpoint.post(body, headers), quotesIn(endpoint.sink.summary())]).toEqual([
    200,
    ["error core: failed: EOF"],
  ]);
});

it.each<[number, string | Buffer, object, string?]>([
  [401, LINE, { authorization: "Bearer wrong" }],
  [401, LINE, { authorization: "" }, "other/vault-0"],
  [404, LINE, {}, "prod/vault-9"],
  [415, LINE, { "content-type": "application/x-protobuf" }],
  [400, LINE, { "content-encoding": "gzip" }],
  [413, `${LINE}\n`.repeat(20_000), {}],
  [413, gzipSync(`${LINE}\n`.repeat(200_000)), { "content-encoding": "gzip" }],
])("refuses with %i, and keeps nothing (case %#)", async (...[status, body, headers, path]) => {
  await using endpoint = await startEndpoint();

  expect([await endpoint.post(body, headers, path), endpoint.sink.summary().groups]).toEqual([status, []]);
});

it("refuses a node that sends too much, until its window has ended", async () => {
  await using endpoint = await startEndpoint();
  const statuses: number[] = [];
  for (let sent = 0; sent < 6; sent++) statuses.push(await endpoint.post(" ".repeat(1_000_000)));
  endpoint.time.now += 10_000;

  expect([...statuses, await endpoint.post(LINE)]).toEqual([200, 200, 200, 200, 200, 429, 200]);
  expect(endpoint.sink.summary().droppedAt).toBe(T0);
});
