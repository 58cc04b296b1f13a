import { writeFile } from "node:fs/promises";
import { describe, expect, it } from "@jest/globals";
import { startNode } from "../../support/program/child.ts";
import { serveProcess } from "../../support/program/serve-process.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { configured, costlyValues, ENV, fill, keys, MIB, run, serve, TOKEN } from "./small-heap.ts";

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
});
