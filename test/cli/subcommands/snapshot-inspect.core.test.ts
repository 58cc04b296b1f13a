import { execFileSync, spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { mkdir, utimes, writeFile } from "node:fs/promises";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import { download } from "../../../src/lib/wire/download.ts";
import { makeSnapshot, wholeSnapshot } from "../../backup/make-snapshot.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { startTunnelProxy } from "../../support/tunnel-proxy.ts";
import { call } from "../captured-io.ts";

const MAIN = fileURLToPath(new URL("../../../src/main.ts", import.meta.url));
const members = [
  { id: "a", isVoter: true },
  { id: "b", isVoter: false },
];
const whole = makeSnapshot({ members, leases: 3, writtenAt: Date.parse("2020-01-02T03:04:05Z") });
const sha256 = createHash("sha256").update(whole).digest("hex");
const inspect = async (...args: string[]) => await call(["snapshot", "inspect", ...args]);

let directory: Awaited<ReturnType<typeof temporaryDirectory>>;
beforeAll(async () => {
  directory = await temporaryDirectory();
});
afterAll(async () => await directory[Symbol.asyncDispose]());

async function fileWith(name: string, content: Buffer | string): Promise<string> {
  const path = join(directory.path, name);
  await mkdir(join(path, ".."), { recursive: true });
  await writeFile(path, content);
  return path;
}

describe("snapshot inspect of a file", () => {
  it("says what is in an intact snapshot, what a restore needs and what is not proved", async () => {
    const file = await fileWith("whole.snap", whole);
    const { code, out } = await inspect(file);
    expect(code).toBe(0);
    expect(out.split("\n")).toEqual([
      `${file} is an intact snapshot.`,
      "",
      expect.stringMatching(/^written {3}2020-01-02T03:04:05Z, \d+d.* ago$/u),
      expect.stringMatching(/^size {6}1\d\.\d KiB, with 16\.5 KiB of state$/u),
      `checksum  sha256:${sha256}`,
      "raft      index 41, term 2",
      "members   a, b (non-voter)",
      "records   9, of which leases: 3",
      "seal      shamir",
      "",
      "A restore needs 3 of the 5 key shares that the cluster had then.",
      expect.stringContaining("the same product"),
      expect.stringContaining("Checksums cannot prove"),
    ]);
  });

  it("never offers recovery keys as a way to unseal", async () => {
    const seal = { type: "awskms", keyId: "arn:key/1", shares: 5, threshold: 3 };
    const { out } = await inspect(await fileWith("kms.snap", makeSnapshot({ seal })));
    expect(out).toContain(
      "key id    arn:key/1\n\nA restore needs the key of its awskms seal, which recovery keys cannot",
    );
  });

  it("calls unknown what the file does not contain", async () => {
    const { out } = await inspect(await fileWith("bare.snap", wholeSnapshot()));
    expect(out.match(/^\w+(?= +unknown$)/gmu)).toEqual(["written", "members", "records", "seal"]);
  });

  it("reads standard input, and prints JSON whose checksum is not taken for a secret", () => {
    const out = execFileSync(process.execPath, [MAIN, "snapshot", "inspect", "-", "--json"], { input: whole });
    expect(JSON.parse(String(out))).toEqual({
      source: "standard input",
      whole: true,
      index: 41,
      term: 2,
      members,
      records: 9,
      leases: 3,
      seal: { type: "shamir", shares: 5, threshold: 3 },
      stateBytes: expect.any(Number),
      writtenAt: "2020-01-02T03:04:05Z",
      bytes: whole.length,
      sha256,
    });
  });

  it("exits on Ctrl-C, even if standard input has stalled", async () => {
    const child = spawn(process.execPath, [MAIN, "snapshot", "inspect", "-"], {
      timeout: 50_000,
      killSignal: "SIGKILL",
    });
    const exited = once(child, "exit");
    // More than a pipe holds, so the program is reading by the time it is written.
    await new Promise((resolve) => child.stdin.write(makeSnapshot({ bytes: 2 ** 21 }).subarray(0, -100), resolve));
    child.kill("SIGINT");
    expect(await exited).toEqual([2, null]);
  });

  it("exits with 1, the finding and advice if the snapshot is not intact", async () => {
    const file = await fileWith("half.snap", whole.subarray(0, 9000));
    expect(await inspect(file)).toMatchObject({
      code: 1,
      out: expect.stringContaining(
        "is not an intact snapshot (truncated): its gzip is truncated; check for a full disk",
      ),
    });
    expect(JSON.parse((await inspect(file, "--json")).out)).toMatchObject({ whole: false, finding: "truncated" });
  });

  it.each([
    [["missing.snap"], "cannot read missing.snap: there is no such file"],
    [["."], "it is a directory"],
    [[], "none is named"],
    [["a.snap", "--cluster=prod"], "--cluster is only for --from"],
    [["ftp://127.0.0.1/a.snap?canary"], "not a valid https"],
    [["https:/127.0.0.1/a.snap?canary"], "no such file"],
    [["http://me:canary@127.0.0.1/a.snap"], "no password in a URL"],
    [["s3://bucket/prod/"], "it names no object"],
  ])("exits with 2 and no verdict for %j", async (args, why) => {
    const result = await inspect(...args);
    expect(result).toEqual({ code: 2, out: "", err: expect.stringContaining(why) });
    expect(result.err).not.toContain("canary");
    expect(Object.keys(JSON.parse((await inspect(...args, "--json")).out))).toEqual(["reason", "message"]);
  });
});

describe("snapshot inspect of a URL", () => {
  const PATH = "/a.snap?X-Amz-Signature=canary%2B&b=1";

  async function serve(listener: RequestListener) {
    const requests: string[] = [];
    const server = createServer(listener).on("request", ({ url = "" }) => requests.push(url));
    await once(server.listen(0, "127.0.0.1"), "listening");
    const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    const close = (): void => server.close().closeAllConnections();
    return { host, url: `http://${host}${PATH}`, asked: requests, [Symbol.dispose]: close };
  }

  it("sends the query as it is, through the proxy, and never shows it", async () => {
    using server = await serve((_request, response) => response.end(whole));
    await using proxy = await startTunnelProxy();
    const result = await call(["snapshot", "inspect", server.url], { HTTP_PROXY: proxy.host });
    expect(result).toMatchObject({ code: 0, out: expect.stringContaining(`${server.host}/a.snap is an intact`) });
    expect([server.asked, proxy.tunnels]).toEqual([[PATH], [server.host]]);
  });

  const responses: readonly (readonly [string, RequestListener, string])[] = [
    ["has expired", (_request, response) => response.writeHead(403).end(PATH), "403; it needs a presigned URL"],
    ["is wrong", (_request, response) => response.writeHead(404).end(), "404; check the URL"],
    ["redirects", (_request, response) => response.writeHead(302, { location: PATH }).end(), "does not follow"],
    [
      "breaks off",
      (_request, response) => response.write(whole.subarray(0, 9000), () => response.destroy()),
      "the connection broke",
    ],
  ];

  it.each(responses)("says nothing about a snapshot whose URL %s", async (_what, listener, why) => {
    using server = await serve(listener);
    const result = await inspect(server.url);
    expect(result).toEqual({ code: 2, out: "", err: expect.stringContaining(why) });
    expect(result.err).not.toContain("canary");
    expect(server.asked).toEqual([PATH]);
  });

  it("gives up on a server that stops responding", async () => {
    using server = await serve((_request, response) => response.write("a"));
    let expire = (): void => {};
    const timers = { after: (_ms: number, callback: () => void) => ((expire = callback), () => {}) };
    const { content } = await download(new URL(server.url), { proxies: {}, timers, signal: AbortSignal.any([]) });
    const pieces = content[Symbol.asyncIterator]();
    await pieces.next();
    const waiting = pieces.next();
    expire();
    await expect(waiting).rejects.toThrow("nothing came for 1m");
  });
});

describe("snapshot inspect --from", () => {
  let config: string;
  const from = async (...args: string[]) => await inspect("--config", config, "--from", ...args);

  beforeAll(async () => {
    const files = { "prod/1.snap": makeSnapshot({ index: 1 }), "prod/2.snap": makeSnapshot({ index: 2 }) };
    const failed = { "stage/1.snap": whole, "stage/2.snap": whole.subarray(0, 10), "none/a.txt": whole };
    for (const [at, [name, content]] of Object.entries({ ...files, ...failed }).entries())
      await utimes(await fileWith(name, content), at + 1, at + 1);
    const cluster = (name: string, ...more: object[]) => ({
      name,
      nodes: [{ name: "a", address: `https://${name}.example:8200` }],
      token: { file: "lost-with-the-cluster" },
      backups: [{ name: "nightly", directory: name }, ...more],
    });
    const clusters = [cluster("prod", { name: "weekly", directory: "none" }), cluster("stage")];
    config = await fileWith("sealwatch.yaml", JSON.stringify({ clusters }));
  });

  it("reads the newest backup, or the named one, and needs no token", async () => {
    expect(await from("nightly", "--cluster=prod")).toEqual({
      code: 0,
      out: expect.stringMatching(/prod\/2\.snap is an intact[^]*index 2,/u),
      err: "",
    });
    expect((await from("nightly", "--cluster=prod", "1.snap")).out).toContain("index 1,");
  });

  it("does not pass over a broken newest file, and names the one before", async () => {
    expect(await from("nightly", "--cluster=stage")).toEqual({
      code: 1,
      out: expect.stringContaining("stage/2.snap is not an intact snapshot (truncated)"),
      err: expect.stringMatching(/the newest that looks intact is .*stage\/1\.snap$/u),
    });
  });

  it.each([
    [["nightly"], "several clusters have this destination; name one with --cluster"],
    [["nigthly"], 'did you mean "nightly"?'],
    [["weekly"], "it holds no backup; ignored: 1 file"],
    [["weekly", "gone.snap"], "gone.snap"],
  ])("exits with 2 for %j", async (args, why) => {
    expect(await from(...args)).toEqual({ code: 2, out: "", err: expect.stringContaining(why) });
  });
});
