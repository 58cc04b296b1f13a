import { gzipSync } from "node:zlib";
import { expect, it } from "@jest/globals";
import { createLogSink } from "../../../src/server-log/sources/log-source.ts";
import { createPushRouter } from "../../../src/server-log/sources/push-router.ts";
import { startHttpServer } from "../../../src/web/server/server.ts";
import { logged, quotesIn, T0 } from "../samples.ts";
import { createFollowers, record } from "./audit-samples.ts";

const LINE = logged(T0, "ERROR", "core: failed: error=EOF");
const otlp = (body: object) =>
  JSON.stringify({ resourceLogs: [{ scopeLogs: [{ logRecords: [{ timeUnixNano: `${T0}000000`, body }] }] }] });

async function startEndpoint() {
  const time = { now: T0 };
  const clock = { now: () => time.now };
  const sink = createLogSink(clock);
  const audit = createFollowers();
  const sinks = { server: sink, audit: audit.followers.sinkFor("vault-0") };
  const router = createPushRouter({
    isAuthorized: async (header) => header === "Bearer right",
    findSink: (cluster, node, kind) => (cluster === "prod" && node === "vault-0" ? sinks[kind] : undefined),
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
  return { time, sink, sinks, audit, post, [Symbol.asyncDispose]: server.close };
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

function anyValue(value: unknown): object {
  if (typeof value === "string") return { stringValue: value };
  if (typeof value === "number") return { intValue: String(value) };
  if (Array.isArray(value)) return { arrayValue: { values: value.map(anyValue) } };
  return { kvlistValue: { values: Object.entries(value).map(([key, each]) => ({ key, value: anyValue(each) })) } };
}

const RECORD = record("secret/küche", { bytes: 100_000 });

it.each([
  ["a line", RECORD],
  ["a JSON array", JSON.stringify([{ log: RECORD }], undefined, 2)],
  ["OTLP with a text", otlp(anyValue(RECORD))],
  ["OTLP with parsed fields", otlp(anyValue(JSON.parse(RECORD)))],
])("takes an audit record as %s, once", async (_name, body) => {
  await using endpoint = await startEndpoint();
  const entries: unknown[] = [];
  endpoint.audit.state.onAdd = (entry) => void entries.push(entry);
  for (let sent = 0; sent < 2; sent++) await endpoint.post(body, {}, "prod/vault-0/audit");

  expect(entries).toEqual([JSON.parse(RECORD)]);
});

it("gives audit records the same token and larger limits, and counts what it refuses", async () => {
  await using endpoint = await startEndpoint();
  const statuses = [await endpoint.post(RECORD, { authorization: "" }, "prod/vault-0/audit")];
  for (const count of [30, 30, 30, 50])
    statuses.push(await endpoint.post(`${RECORD}\n`.repeat(count), {}, "prod/vault-0/audit"));

  expect([...statuses, await endpoint.post(LINE)]).toEqual([401, 200, 200, 200, 413, 200]);
  expect(endpoint.sinks.audit.dropped).toBeGreaterThan(0);
});
