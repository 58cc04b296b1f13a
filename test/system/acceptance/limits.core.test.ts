import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { describe, expect, it } from "@jest/globals";
import { stringify } from "yaml";
import { startNode } from "../../support/program/child.ts";
import { MAIN, serveProcess } from "../../support/program/serve-process.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";

const MIB = 1024 * 1024;
const ENV = { NODE_OPTIONS: "--max-old-space-size=256", TOKEN: "token-of-the-test", KEY: btoa("key-of-the-test") };
const TOKEN = { env: "TOKEN" };

const fill = (piece: string, bytes: number) => piece.repeat(Math.floor(bytes / piece.length));
const keys = (count: number) => `{${Array.from({ length: count }, (_, at) => `"${at.toString(36)}":0`).join(",")}}`;

/** Values of at most `bytes` that cost the most to parse or to check. */
function costlyValues(bytes: number): readonly string[] {
  return [
    `[${fill("{},", Math.min(bytes, 1_490_000))}{}]`,
    `[${fill("{},", bytes)}{}]`,
    `[${fill("0,", Math.min(bytes, 5_900_000))}0]`,
    fill("[", bytes / 2) + fill("]", bytes / 2),
    keys(99_000),
    keys(Math.floor(bytes / 10)),
    `"${fill("eyJ-", bytes)}"`,
  ];
}

async function run(...args: readonly string[]) {
  await using child = startNode([MAIN, ...args], ENV);
  return { code: await child.ended, output: child.output().slice(0, 20_000) };
}

async function serve(bodyOf: (path: string) => string) {
  const server = createServer(({ url = "" }, response) => {
    const body = bodyOf(url);
    const type = body.startsWith("<") ? "application/xml" : "application/json";
    response.writeHead(200, { "content-type": type, "x-ms-request-id": "1" }).end(body);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return Object.assign(server, { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` });
}

async function configured(more: object, address = "http://127.0.0.1:1", cluster: object = {}) {
  const directory = await temporaryDirectory();
  const file = `${directory.path}/sealwatch.yaml`;
  const clusters = [{ name: "prod", nodes: [{ name: "a", address }], token: TOKEN, ...cluster }];
  await writeFile(file, stringify({ listen: "127.0.0.1:0", store: { path: "runs.db" }, clusters, ...more }));
  return { ...directory, file };
}

describe("the webhook, with a heap of 256 MB", () => {
  const group = (alerts: string, status = "firing") =>
    `{"version":"4","groupKey":"g","status":"${status}","alerts":${alerts}}`;
  const alert = (id: number, labels: string, status = "firing") =>
    `{"status":"${status}","labels":${labels},"startsAt":"2026-01-01T00:00:00Z","fingerprint":"${id}"}`;
  const many = (count: number, labels: string, status = "firing") =>
    group(`[${Array.from({ length: count }, (_, id) => alert(id, labels, status)).join(",")}]`, status);

  it("refuses costly bodies, takes the largest real ones, and goes on serving", async () => {
    await using config = await configured({ alertmanager: { token: TOKEN } });
    await using served = await serveProcess(config.file, ENV, { whole: false });
    await served.until("/-/ready", "store: ready");
    const headers = { Authorization: `Bearer ${ENV.TOKEN}` };
    const send = async (body: string) =>
      (await fetch(`${served.address}/alertmanager`, { method: "POST", headers, body })).status;
    for (const value of costlyValues(8 * MIB - 1000)) {
      expect(await send(group(value))).toBe(400);
      expect(await send(group(`[${alert(0, value)}]`))).toBe(400);
    }
    expect(await send(fill(" ", 8 * MIB + 1))).toBe(413);
    expect(await send(many(50_001, "{}"))).toBe(400);
    for (const piece of ["eyJ-", "a", "://a:"])
      expect(await send(group(`[${alert(0, `{"a":"${fill(piece, 8 * MIB - 1000)}"}`)}]`))).toBe(200);
    for (const status of ["firing", "resolved", "resolved"])
      expect(await send(many(50_000, '{"alertname":"VaultNodeSealed","vault_cluster":"prod"}', status))).toBe(200);
    expect(await served.get("/metrics")).toContain("sealwatch_build_info");
  }, 180_000);
});

describe("responses of other servers, with a heap of 256 MB", () => {
  const asKeys = (value: string) => `{"data":{"keys":${value}}}`;
  const asVector = (value: string) => `{"status":"success","data":{"resultType":"vector","result":${value}}}`;
  const accessor = `"${"a".repeat(30)}"`;
  const time = "2026-01-01T00:00:00Z";
  const silence = {
    id: "a",
    status: { state: "active" },
    matchers: [{ name: "a", value: "b", isRegex: false }],
    startsAt: time,
    endsAt: time,
    createdBy: "a",
    comment: "b",
  };

  it.each([
    { name: "vault", bytes: 4 * MIB, around: asKeys, item: accessor },
    { name: "accessors", bytes: 64 * MIB, around: asKeys, item: accessor },
    { name: "prometheus", bytes: 5 * MIB, around: asVector, item: '{"metric":{"a":"b"},"value":[1700000000,"1"]}' },
    { name: "alertmanager", bytes: 16 * MIB, around: String, item: JSON.stringify(silence) },
  ])(
    "$name: reads the largest, and refuses larger and costly ones",
    async ({ name, bytes, around, item }) => {
      const costly = costlyValues(bytes - 1000);
      const values = [`[${fill(`${item},`, bytes - 1000)}${item}]`, fill(" ", bytes + 1), ...costly];
      await using server = await serve((path) => around(values[Number(path.split("/")[1])] ?? ""));
      await using child = startNode(
        ["test/system/acceptance/limits-client.ts", server.url, ...values.map(() => name)],
        ENV,
      );
      await child.ended;
      const outcomes = ["read", "too-large", ...costly.map(() => "invalid-answer")];
      expect(child.output()).toBe(outcomes.map((outcome) => `${name} ${outcome}\n`).join(""));
    },
    180_000,
  );
});

describe("responses that an SDK parses, with a heap of 256 MB", () => {
  const listings = (item: string, most: number, long: (text: string) => string) => [
    item.repeat(most),
    fill(item, 16 * MIB - 1000),
    long(fill("a", 2 * MIB - 1000)).repeat(7),
    long(fill("a", 16 * MIB - 1000)),
    fill(" ", 16 * MIB + 1),
  ];
  const tag = (text: string) => `<a>${text}</a>`;
  const BUCKETS = {
    s3: {
      settings: { bucket: "bbb", region: "us-east-1", accessKeyId: TOKEN, secretAccessKey: TOKEN },
      bodies: () =>
        listings("<Contents/>", 999_000, tag).map(
          (list) => `<ListBucketResult><IsTruncated>false</IsTruncated>${list}</ListBucketResult>`,
        ),
    },
    azure: {
      settings: { account: "aaa", container: "ccc", accountKey: { env: "KEY" } },
      bodies: () =>
        listings("<Blob/>", 199_000, tag).map(
          (list) =>
            `<?xml version="1.0"?><EnumerationResults ContainerName="ccc"><Blobs>${list}</Blobs></EnumerationResults>`,
        ),
    },
    gcs: {
      settings: { bucket: "bbb", accessToken: TOKEN },
      bodies: () =>
        listings('{"name":"a"},', 99_000, (text) => `{"name":"${text}"},`).map(
          (list) => `{"kind":"storage#objects","items":[${list}{"name":"a"}]}`,
        ),
    },
  };

  it.each(Object.entries(BUCKETS))(
    "%s: no listing crashes the process",
    async (kind, { settings, bodies }) => {
      for (const body of bodies()) {
        await using server = await serve(() => body);
        await using config = await configured({}, undefined, {
          backups: [{ name: "b", [kind]: { ...settings, endpoint: server.url } }],
        });
        const says = body.length > 16 * MIB ? /an answer has .*more than/u : /^sealwatch: cannot /u;
        expect(await run("snapshot", "inspect", "--from=b", "--config", config.file)).toEqual({
          code: 2,
          output: expect.stringMatching(says),
        });
      }
    },
    120_000,
  );

  it.each([
    [499_000, false],
    [10_000_000, true],
  ])(
    "a list of %d pods is refused: %s",
    async (count, isRefused) => {
      await using server = await serve(() => `{"items":[${"{},".repeat(count)}{}]}`);
      await using config = await configured({}, undefined, {
        discovery: { type: "kubernetes", namespace: "v", kubeconfigFile: "kubeconfig" },
      });
      const kubeconfig = {
        "current-context": "a",
        contexts: [{ name: "a", context: { cluster: "a", user: "a" } }],
        users: [{ name: "a", user: { token: "a" } }],
        clusters: [{ name: "a", cluster: { server: server.url, "insecure-skip-tls-verify": true } }],
      };
      await writeFile(`${config.path}/kubeconfig`, stringify(kubeconfig));
      const { code, output } = await run("doctor", "--config", config.file);
      expect([code, output.includes("more than 1000000 values")]).toEqual([1, isRefused]);
    },
    60_000,
  );
});

describe("files, with a heap of 256 MB", () => {
  const TOO_LARGE = "is larger than 4 MiB";

  it.each([
    ["config check --config", "a.yaml"],
    ["runbook lint", "a.yaml"],
    ["runbook test", "a.test.yaml"],
  ])(
    "%s refuses one just below and above each limit",
    async (command, name) => {
      await using directory = await temporaryDirectory();
      for (const [bytes, says] of [
        [99_000, /too many small values|must be/u],
        [4 * MIB, /has more than \d+ characters/u],
        [4 * MIB + 3, /larger than 4 MiB|more than \d+ characters/u],
      ] as const) {
        await writeFile(`${directory.path}/${name}`, fill("-\n\n", bytes));
        expect((await run(...command.split(" "), `${directory.path}/${name}`)).output).toMatch(says);
      }
    },
    60_000,
  );

  it("refuses a secret and a CA file above the limit", async () => {
    await using config = await configured({}, "https://127.0.0.1:1", {
      token: { file: "big" },
      tls: { caFile: "big" },
    });
    await writeFile(`${config.path}/big`, fill("a", 4 * MIB + 1));
    expect((await run("config", "check", "--config", config.file)).output.split(TOO_LARGE)).toHaveLength(3);
  }, 60_000);

  it("finds an audit record whose client filled it with keys", async () => {
    await using directory = await temporaryDirectory();
    const request = `{"id":"1","path":"a","operation":"update","data":${keys(115_000)}}`;
    await writeFile(`${directory.path}/log`, `{"time":"2026-01-01T00:00:00Z","type":"request","request":${request}}\n`);
    expect((await run("audit-log", "search", "--file", `${directory.path}/log`)).output).toMatch(/^1 request/u);
  });

  it("refuses an export just below and above the limit", async () => {
    await using directory = await temporaryDirectory();
    const verify = async (value: string) => {
      await writeFile(`${directory.path}/run.json`, `{"format":"sealwatch-run-export/1","entries":${value}}`);
      return await run("run", "verify", "--file", `${directory.path}/run.json`);
    };
    for (const value of costlyValues(32 * MIB - 1000))
      expect(await verify(value)).toEqual({ code: 1, output: expect.stringMatching(/not JSON|no exported run/u) });
    expect(await verify(fill(" ", 32 * MIB))).toEqual({
      code: 2,
      output: expect.stringContaining("larger than 32 MiB"),
    });
  }, 120_000);
});
