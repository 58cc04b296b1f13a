import type { ServerResponse } from "node:http";
import { buffer } from "node:stream/consumers";
import { inspect } from "node:util";
import { describe, expect, it } from "@jest/globals";
import type { BackupStorage } from "../../src/backup/destination-client.ts";
import type { CloudLimits } from "../../src/cloud/cloud-transport.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { FailureError } from "../../src/lib/failure.ts";
import type { ProxyVariables } from "../../src/lib/wire/proxy.ts";
import { startNode } from "../support/program/child.ts";
import { startTunnelProxy } from "../support/tunnel-proxy.ts";
import { keysOf, never, noise, PART_BYTES, QUICK } from "./cloud-destinations.ts";
import { serveHttp } from "./fault-server.ts";
import { inPieces } from "./make-snapshot.ts";
import { serveRelay, type Interceptor, type Seen } from "./relay.ts";

/** An empty bucket or container on an emulator. */
export type Cloud = {
  readonly endpoint: string;
  readonly bucket: string;
  readonly at: (endpoint: string, more?: { limits?: CloudLimits; proxies?: ProxyVariables }) => BackupStorage;
  /** Returns the storage's entry under `backups`, and the environment variables that the entry refers to. */
  readonly entry: (endpoint: string) => { readonly backup: object; readonly env: Record<string, string> };
  /** Responds with an error in the service's own form, whose text is `said`. */
  readonly refuse: (response: ServerResponse, status: number, said: string) => void;
  /** Responds with an empty page of a listing that goes on. */
  readonly page: (response: ServerResponse, next: string) => void;
  /** The permission that a write needs. The error for a 403 must name it. */
  readonly right: string;
};

const LARGE = noise(3 * PART_BYTES + 1000);
const IMPATIENT = { limits: { ...QUICK, idleTimeoutMs: 500, attempts: 1 } };

const isPart = ({ body }: Seen): boolean => body.length >= PART_BYTES;
const isSecondPart = ({ body }: Seen): boolean => body.equals(LARGE.subarray(PART_BYTES, 2 * PART_BYTES));

async function writeLarge(storage: BackupStorage, options = never): Promise<void> {
  await storage.write("a.snap", inPieces(LARGE, 70_001), options);
}

export async function failureOf(work: Promise<unknown>): Promise<FailureError> {
  const error = await work.then(
    () => new Error("it worked"),
    (thrown: unknown) => thrown,
  );
  if (!(error instanceof FailureError)) throw error;
  expect(inspect(error, { depth: null, showHidden: true })).not.toMatch(/canary|upload_id|sig=|SharedKey|Bearer/u);
  return error;
}

/** Tests that Google's and Azure's storage behave alike when the server or the network fails. */
export function cloudFaults(open: () => Promise<Cloud>): void {
  describe("in the middle of an upload", () => {
    midUpload(open);
  });
  describe("with a server that misbehaves", () => {
    misbehaving(open);
  });
  describe("behind a proxy", () => {
    proxied(open);
  });
}

function midUpload(open: () => Promise<Cloud>): void {
  it.each([
    [500, "server-error", 3, "the server said 500"],
    [503, "rate-limited", 3, "the server said 503"],
    [429, "rate-limited", 3, "the server said 429"],
    [403, "denied", 1, "these credentials may not do that"],
    [401, "denied", 1, "the server does not accept"],
  ])("keeps nothing after %d, which is %s after %d attempts", async (status, reason, attempts, why) => {
    const cloud = await open();
    await using relay = await serveRelay(cloud.endpoint, (request, response) => {
      if (!isSecondPart(request)) return "pass";
      cloud.refuse(response, status, JSON.stringify([request.url, request.headers]));
      return "done";
    });

    const failure = await failureOf(writeLarge(cloud.at(relay.endpoint)));

    expect(failure.reason).toBe(reason);
    expect(failure.message).toMatch(
      new RegExp(`^cannot write a.snap in \\S+${cloud.bucket}/ at \\S+: ${why}.*; .+`, "u"),
    );
    expect(failure.message.includes(cloud.right)).toBe(status === 403);
    expect(relay.seen.filter(isSecondPart)).toHaveLength(attempts);
    expect(await keysOf(cloud.at(cloud.endpoint))).toEqual([]);
  });

  it("keeps nothing when the server stops responding", async () => {
    const cloud = await open();
    await using relay = await serveRelay(cloud.endpoint, (request) => (isSecondPart(request) ? "done" : "pass"));

    expect(await failureOf(writeLarge(cloud.at(relay.endpoint, IMPATIENT)))).toMatchObject({ reason: "timeout" });

    expect(await keysOf(cloud.at(cloud.endpoint))).toEqual([]);
  });

  it("cancels a hanging request on abort", async () => {
    const cloud = await open();
    const stop = new AbortController();
    const closed = Promise.withResolvers<void>();
    await using relay = await serveRelay(cloud.endpoint, (request, response) => {
      if (!isSecondPart(request)) return "pass";
      response.on("close", closed.resolve);
      stop.abort();
      return "done";
    });
    const patient = cloud.at(relay.endpoint, { limits: { ...QUICK, idleTimeoutMs: 3_600_000 } });

    expect(await failureOf(writeLarge(patient, stop))).toMatchObject({ reason: "aborted" });

    await closed.promise;
    expect(await keysOf(cloud.at(cloud.endpoint))).toEqual([]);
  });

  it("sends a part again after one 500 and one broken connection, and the object is intact", async () => {
    const cloud = await open();
    const faults = [
      (response: ServerResponse) => cloud.refuse(response, 500, ""),
      (response: ServerResponse) => response.destroy(),
    ];
    await using relay = await serveRelay(cloud.endpoint, (request, response) => {
      const fault = isSecondPart(request) ? faults.shift() : undefined;
      fault?.(response);
      return fault === undefined ? "pass" : "done";
    });

    await writeLarge(cloud.at(relay.endpoint));

    expect(faults).toEqual([]);
    expect((await buffer(cloud.at(cloud.endpoint).read("a.snap", never))).equals(LARGE)).toBe(true);
  });

  it("takes no more of the content than one part while the server is busy with another", async () => {
    const cloud = await open();
    let taken = 0;
    const takenAtParts: number[] = [];
    await using relay = await serveRelay(cloud.endpoint, (request) => {
      if (isPart(request)) takenAtParts.push(taken);
      return "pass";
    });
    const counted = async function* (): AsyncGenerator<Uint8Array> {
      for await (const piece of inPieces(LARGE, 1024)) {
        taken += piece.length;
        yield piece;
      }
    };

    await cloud.at(relay.endpoint).write("a.snap", counted(), never);

    expect(takenAtParts).toEqual([PART_BYTES + 1024, 2 * PART_BYTES + 1024, LARGE.length]);
  });

  it("leaves no object when the process is killed, and the name is still free", async () => {
    const cloud = await open();
    await using relay = await serveRelay(cloud.endpoint);
    const { backup, env } = cloud.entry(relay.endpoint);
    await using child = startNode(["--input-type=module", "--eval", WRITER], {
      ...env,
      BACKUP: JSON.stringify(backup),
    });
    await waitFor("a part on the server", async () => child.output() || undefined);

    // Sends SIGKILL.
    await child[Symbol.asyncDispose]();

    expect([child.output(), relay.seen.filter(isPart).length]).toEqual(["sent\n", 1]);
    expect(await keysOf(cloud.at(cloud.endpoint))).toEqual([]);
    await writeLarge(cloud.at(cloud.endpoint));
  });
}

const WRITER = `
  import { openDestinationClient } from "./src/app/backups.ts";
  import { Backup } from "./src/config/sections/backup/backup.ts";
  const { storage } = openDestinationClient(Backup.parse(JSON.parse(process.env.BACKUP)), { env: process.env });
  async function* content() {
    yield Buffer.alloc(9 * 1024 * 1024);
    console.log("sent");
    await new Promise(() => setInterval(() => {}, 1000));
  }
  await storage.write("a.snap", content(), new AbortController());
`;

function misbehaving(open: () => Promise<Cloud>): void {
  const everyCall = (storage: BackupStorage) => [
    async () => await keysOf(storage),
    async () => await buffer(storage.read("a.snap", never)),
    async () => await writeLarge(storage),
    async () => await storage.point("latest.snap", "a.snap", never),
    async () => await storage.remove("a.snap", never),
  ];
  const reasonsOf = async (storage: BackupStorage): Promise<ReadonlySet<string>> =>
    new Set(await Promise.all(everyCall(storage).map(async (call) => (await failureOf(call())).reason)));

  const respondingWith = async (type: string, body: string) =>
    await serveHttp((response, request) => {
      request.resume().on("end", () => response.writeHead(200, { "content-type": type }).end(body));
    });

  it("takes a page of HTML with status 200 for no success", async () => {
    await using server = await respondingWith("text/html", "<html><body>Please sign in</body></html>");

    expect(await reasonsOf((await open()).at(server.endpoint))).toEqual(new Set(["invalid-answer"]));
  });

  it.each(["", '{"status":"ok"}'])("takes %j for no listing, no object, no upload and no copy", async (body) => {
    await using server = await respondingWith("application/json", body);

    for (const call of everyCall((await open()).at(server.endpoint)).slice(0, -1))
      expect(await failureOf(call())).toMatchObject({ reason: "invalid-answer" });
  });

  it("says that nothing listens", async () => {
    const server = await serveHttp(() => {});
    await server[Symbol.asyncDispose]();
    const storage = (await open()).at(server.endpoint);

    expect(await reasonsOf(storage)).toEqual(new Set(["unreachable"]));
    await expect(keysOf(storage)).rejects.toThrow("nothing listens there (connection refused)");
  });

  it("gives up on a server that never responds", async () => {
    await using server = await serveHttp(() => {});

    expect(await reasonsOf((await open()).at(server.endpoint, IMPATIENT))).toEqual(new Set(["timeout"]));
  });

  it("follows no redirect", async () => {
    await using other = await serveHttp((response) => response.end());
    await using server = await serveHttp((response) => response.writeHead(307, { location: other.endpoint }).end());

    expect(await reasonsOf((await open()).at(server.endpoint))).toEqual(new Set(["refused"]));
    expect(other.asked()).toBe(0);
  });

  it("says that the endpoint does not speak TLS", async () => {
    await using server = await serveHttp(() => {});

    await expect(keysOf((await open()).at(server.endpoint.replace("http:", "https:")))).rejects.toThrow(
      "it does not speak TLS",
    );
  });

  it("fails a listing that has too many pages, that goes in a circle, or whose page is too large", async () => {
    const cloud = await open();
    let pages = 0;
    await using endless = await serveHttp((response) => cloud.page(response, `page-${(pages += 1)}`));
    await using circle = await serveHttp((response) => cloud.page(response, "same"));

    await expect(keysOf(cloud.at(endless.endpoint, { limits: { ...QUICK, pages: 4 } }))).rejects.toThrow(
      "more than 4 pages",
    );
    expect(pages).toBe(4);
    await expect(keysOf(cloud.at(circle.endpoint))).rejects.toThrow("names the same page again");
    await expect(keysOf(cloud.at(circle.endpoint, { limits: { ...QUICK, bodyBytes: 20 } }))).rejects.toThrow(
      "more than 20 bytes",
    );
  });

  /** Sends the headers of a complete object and only its first bytes, and then calls `then`. */
  const begins =
    (then: (response: ServerResponse) => void): Interceptor =>
    (_request, response) => {
      const headers = { "content-length": 5000, etag: '"1"', "x-ms-request-id": "1", "x-goog-generation": "1" };
      response.writeHead(200, headers).write(noise(1000), () => then(response));
      return "done";
    };

  it.each([
    ["breaks", "unreachable", (response: ServerResponse) => void response.destroy()],
    ["falls silent", "timeout", () => {}],
  ])("fails a download that %s, instead of ending it early", async (_what, reason, then) => {
    const cloud = await open();
    await using relay = await serveRelay(cloud.endpoint, begins(then));
    const storage = cloud.at(relay.endpoint, reason === "timeout" ? IMPATIENT : {});

    const failure = await failureOf(buffer(storage.read("a.snap", never)));

    expect(failure).toMatchObject({ reason, message: expect.stringMatching(/^cannot read a.snap in /u) });
  });

  it.each(["aborts", "leaves"])("closes the connection of a download whose reader %s", async (how) => {
    const cloud = await open();
    const closed = Promise.withResolvers<void>();
    await using relay = await serveRelay(
      cloud.endpoint,
      begins((response) => response.on("close", closed.resolve)),
    );
    const stop = new AbortController();
    const patient = cloud.at(relay.endpoint, { limits: { ...QUICK, idleTimeoutMs: 3_600_000 } });
    const pieces = patient.read("a.snap", stop)[Symbol.asyncIterator]();
    await pieces.next();

    if (how === "aborts") stop.abort();
    else await pieces.return?.();

    await closed.promise;
    if (how === "aborts") expect(await failureOf(pieces.next())).toMatchObject({ reason: "aborted" });
  });

  it("does not take a whole object for the range that it requested", async () => {
    const cloud = await open();
    await using relay = await serveRelay(
      cloud.endpoint,
      begins(() => {}),
    );

    const reading = cloud.at(relay.endpoint).read("a.snap", { ...never, range: { start: 4996, length: 4 } });

    expect(await failureOf(buffer(reading))).toMatchObject({ reason: "invalid-answer" });
  });
}

function proxied(open: () => Promise<Cloud>): void {
  it("goes through it, unless NO_PROXY names the server", async () => {
    const cloud = await open();
    await using proxy = await startTunnelProxy();

    await writeLarge(cloud.at(cloud.endpoint, { proxies: { HTTP_PROXY: proxy.host, NO_PROXY: "127.0.0.0/8" } }));
    expect(proxy.tunnels).toEqual([]);

    expect(await keysOf(cloud.at(cloud.endpoint, { proxies: { HTTP_PROXY: proxy.host } }))).toEqual(["a.snap"]);
    expect(proxy.tunnels).toEqual([new URL(cloud.endpoint).host]);
  });

  it("names a proxy that refuses, and not its password", async () => {
    const cloud = await open();
    await using proxy = await startTunnelProxy("user:right");

    const failure = await failureOf(
      keysOf(cloud.at(cloud.endpoint, { proxies: { HTTP_PROXY: `user:canary@${proxy.host}` } })),
    );

    expect(failure.message).toContain(`through the proxy ${proxy.host}: it wants a user and a password`);
  });
}
