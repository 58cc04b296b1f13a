import { execFile, spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { readdir, readFile, writeFile } from "node:fs/promises";
import { request as forward, type IncomingMessage, type ServerResponse } from "node:http";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { inspect, promisify } from "node:util";
import { HeadObjectCommand } from "@aws-sdk/client-s3";
import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import type { StorageDestination } from "../../src/backup/destination-client.ts";
import { createDirectoryDestination } from "../../src/backup/destinations/directory.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { silentLogger } from "../../src/lib/logger.ts";
import { packageRoot } from "../../src/lib/package/files.ts";
import { startNode } from "../support/program/child.ts";
import { requireBinary } from "../support/binaries.ts";
import { startMoto, type RunningMoto } from "../support/moto.ts";
import { describeWith } from "../support/real.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { errorBody, serveHttp } from "./fault-server.ts";
import { inPieces, wholeSnapshot } from "./make-snapshot.ts";
import { LARGE, openS3Fixture, PART_BYTES } from "./s3-destinations.ts";

const options = { signal: new AbortController().signal };
const CONTENT = randomBytes(LARGE.largeBytes);
const NO_BACKUP = { objects: 0, newest: undefined };

const write = async ({ storage }: StorageDestination, content: Buffer = CONTENT) =>
  await storage.write(storage.keyOf("a.snap"), inPieces(content, 100_000), options);

const sweep = async ({ storage }: StorageDestination) =>
  await storage.removeUnfinished({ ...options, before: Date.now() + 60_000, isOurs: (key) => key === "a.snap" });

/** Writes more than one part to the configured destination, and then waits for ever. */
const WRITER = `
  const { openDestinationClient } = await import("./src/app/backups.ts");
  const { Backup } = await import("./src/config/sections/backup/backup.ts");
  const { storage } = openDestinationClient(Backup.parse(JSON.parse(process.env.BACKUP)), { env: process.env });
  async function* content() {
    yield Buffer.alloc(17 * 1024 * 1024);
    console.log("half-way");
    await new Promise(() => setInterval(() => {}, 1000));
  }
  await storage.write("a.snap", content(), { signal: new AbortController().signal });
`;

async function killWhileWriting(backup: object): Promise<void> {
  const env = { BACKUP: JSON.stringify({ name: "place", ...backup }), KEY: "key" };
  await using child = startNode(["--input-type=module", "--eval", WRITER], env);
  await waitFor("the writer", async () => await Promise.resolve(child.output() || undefined));
  expect(child.output()).toBe("half-way\n");
}

describe("a write to a directory", () => {
  it("that is killed leaves no backup, and a file that is removed later", async () => {
    await using directory = await temporaryDirectory();
    const destination = createDirectoryDestination({ name: "nfs", directory: directory.path, suffix: ".snap" });

    await killWhileWriting({ directory: directory.path });

    expect(await destination.list(options.signal)).toMatchObject({ ...NO_BACKUP, partialObjects: 1 });
    await sweep(destination);
    expect(await readdir(directory.path)).toEqual([]);
  });

  // Not even root may mount in every container.
  const itIfMountable = spawnSync("unshare", ["--mount", "true"]).status === 0 ? it : it.skip;

  itIfMountable("on a full disk says so, gives the room back, and leaves the last backup the newest", async () => {
    await using directory = await temporaryDirectory();
    await using disk = new AsyncDisposableStack();
    await promisify(execFile)("mount", ["-t", "tmpfs", "-o", "size=1m", "tmpfs", directory.path]);
    disk.defer(async () => {
      await promisify(execFile)("umount", [directory.path]);
    });
    const destination = createDirectoryDestination({ name: "nfs", directory: directory.path, suffix: ".snap" });
    await writeFile(join(directory.path, "old.snap"), wholeSnapshot());

    await expect(write(destination)).rejects.toMatchObject({
      reason: "refused",
      message: `cannot write a.snap in ${directory.path}: ENOSPC; make room there`,
    });

    expect(await readdir(directory.path)).toEqual(["old.snap"]);
    await write(destination, wholeSnapshot());
  });
});

const WRITER_AND_POINTER = `
  const { createDirectoryDestination } = await import("./src/backup/destinations/directory.ts");
  const { storage } = createDirectoryDestination({ name: "smb", directory: process.argv[1], suffix: ".snap" });
  const options = { signal: new AbortController().signal };
  await storage.write("a.snap", [Buffer.from("first")], options);
  await storage.point("latest.snap", "a.snap", options);
`;

describeWith(["strace"], "a write to a file system without links", () => {
  it("is renamed, and latest is a copy", async () => {
    await using directory = await temporaryDirectory();
    const calls = "?link,linkat,?symlink,symlinkat";
    const refusing = ["-f", "--seccomp-bpf", "-e", `trace=${calls}`, "-e", `inject=${calls}:error=EPERM`];
    const program = [process.execPath, "--input-type=module", "--eval", WRITER_AND_POINTER, directory.path];

    const { stderr } = await promisify(execFile)(requireBinary("strace"), [...refusing, ...program], {
      cwd: packageRoot,
    });

    expect(stderr.match(/INJECTED/gu)).toHaveLength(2);
    expect((await readdir(directory.path)).toSorted()).toEqual(["a.snap", "latest.snap"]);
    expect(await readFile(join(directory.path, "latest.snap"), "utf8")).toBe("first");
  });
});

/** `pass` sends the request on to the real server. */
type Interfere = (
  response: ServerResponse,
  request: IncomingMessage,
  pass: () => Promise<IncomingMessage>,
) => Promise<void> | void;

async function serveInterfering(server: string, isHit: (request: IncomingMessage) => boolean, interfere: Interfere) {
  const handle = async (response: ServerResponse, request: IncomingMessage): Promise<void> => {
    const { method, url = "", headers } = request;
    const body = await buffer(request);
    const pass = async () =>
      await new Promise<IncomingMessage>(
        (resolve) => void forward(`${server}${url}`, { method, headers }, resolve).end(body),
      );
    if (isHit(request)) return await interfere(response, request, pass);
    const upstream = await pass();
    upstream.pipe(response.writeHead(upstream.statusCode ?? 502, upstream.headers));
  };
  return await serveHttp((response, request) => void handle(response, request));
}

/** Responds with an error that repeats the access key ID and the signed data, as real servers do. */
const say =
  (status: number, code: string): Interfere =>
  (response, { headers }) =>
    void response.writeHead(status).end(errorBody(code, `<Signed>${headers.authorization}</Signed>`));

const isSecondPart = ({ url = "" }: IncomingMessage) => url.includes("partNumber=2");
const isCompletion = ({ method, url = "" }: IncomingMessage) => method === "POST" && url.includes("uploadId=");

const FAULTS = [
  { what: "500", fault: say(500, "InternalError"), reason: "server-error", says: "the server said 500 InternalError" },
  { what: "a denial", fault: say(403, "AccessDenied"), reason: "denied", says: "these credentials may not write it" },
  { what: "silence", fault: () => undefined, reason: "timeout", says: "the server did not answer in time" },
  {
    what: "a full disk",
    fault: say(507, "StorageFull"),
    reason: "refused",
    says: "the server's disk is full (507 StorageFull)",
  },
  {
    what: "a disabled key",
    fault: say(400, "KMS.DisabledException"),
    reason: "refused",
    says: "the key cannot be used (KMS.DisabledException)",
  },
];

describeWith(["moto"], "a write to a bucket", () => {
  let moto: RunningMoto;

  beforeAll(async () => {
    moto = await startMoto();
  });
  afterAll(async () => {
    await moto[Symbol.asyncDispose]();
  });

  it.each([
    ...FAULTS.map((fault) => ({ ...fault, when: "second part", isHit: isSecondPart })),
    ...FAULTS.slice(0, 2).map((fault) => ({ ...fault, when: "completion", isHit: isCompletion })),
    // S3 sends the status before it has put the parts together.
    {
      what: "an error after 200",
      fault: say(200, "InternalError"),
      reason: "rate-limited",
      says: "the server said 503 InternalError",
      when: "completion",
      isHit: isCompletion,
    },
  ])(
    "that meets $what at its $when leaves nothing, and names bucket, key and cause",
    async ({ isHit, fault, reason, says }) => {
      await using proxy = await serveInterfering(moto.endpoint, isHit, fault);
      const limits = { attempts: 1, ...(reason === "timeout" ? { transferMs: 2000 } : {}) };
      const { Bucket, destination, unfinished } = await openS3Fixture(moto, {
        endpoint: proxy.endpoint,
        prefix: "prod/",
        limits,
      });

      const failure = await write(destination).catch((error: unknown) => error);

      const where = `s3://${Bucket}/prod/ at ${new URL(proxy.endpoint).host}`;
      expect(failure).toMatchObject({
        reason,
        message: expect.stringContaining(`cannot write prod/a.snap in ${where}: ${says}; `),
      });
      expect(inspect(failure, { depth: 9, showHidden: true })).not.toMatch(/AKIACANARY|canary-secret|Signature=/u);
      expect(await destination.list(options.signal)).toMatchObject({ ...NO_BACKUP, partialObjects: 0 });
      expect(await unfinished()).toBe(0);
    },
  );

  it("sends a part again after one 500", async () => {
    let hits = 0;
    const isFirstTry = ({ url = "" }: IncomingMessage) => url.includes("partNumber=1") && hits++ === 0;
    await using proxy = await serveInterfering(moto.endpoint, isFirstTry, say(500, "InternalError"));
    const { destination } = await openS3Fixture(moto, { endpoint: proxy.endpoint });

    await write(destination);

    expect(hits).toBe(2);
    expect((await buffer(destination.storage.read("a.snap", options))).equals(CONTENT)).toBe(true);
  });

  it("succeeds if only the response to its completion is lost, so that no second snapshot is taken", async () => {
    await using proxy = await serveInterfering(moto.endpoint, isCompletion, async (response, _request, pass) => {
      await buffer(await pass());
      response.destroy();
    });
    const { destination } = await openS3Fixture(moto, { endpoint: proxy.endpoint });

    await write(destination, wholeSnapshot());

    expect(await destination.list(options.signal)).toMatchObject({ objects: 1 });
  });

  it("that is killed leaves no backup, and an upload that is removed later", async () => {
    const { Bucket, destination, unfinished } = await openS3Fixture(moto);
    const keys = { accessKeyId: { env: "KEY" }, secretAccessKey: { env: "KEY" } };

    await killWhileWriting({ s3: { bucket: Bucket, endpoint: moto.endpoint, forcePathStyle: true, ...keys } });

    expect(await destination.list(options.signal)).toMatchObject(NO_BACKUP);
    expect(await unfinished()).toBe(1);
    await sweep(destination);
    expect(await unfinished()).toBe(0);
  });

  it("leaves latest as it was if a copy in parts breaks", async () => {
    const isCopy = (request: IncomingMessage) => isSecondPart(request) && "x-amz-copy-source" in request.headers;
    await using proxy = await serveInterfering(moto.endpoint, isCopy, say(403, "AccessDenied"));
    const { destination, put, unfinished } = await openS3Fixture(moto, {
      endpoint: proxy.endpoint,
      limits: { copyBytes: PART_BYTES },
    });
    await put("latest.snap", 3);
    await put("a.snap", LARGE.largeBytes);

    await expect(destination.storage.point("latest.snap", "a.snap", options)).rejects.toThrow(
      "cannot copy a.snap to latest.snap",
    );

    expect((await buffer(destination.storage.read("latest.snap", options))).toString()).toBe("xxx");
    expect(await unfinished()).toBe(0);
  });

  it.each([
    { encryption: "sse-s3", kmsKeyId: undefined, stored: { ServerSideEncryption: "AES256" } },
    {
      encryption: "sse-kms",
      kmsKeyId: "alias/backups",
      stored: { ServerSideEncryption: "aws:kms", SSEKMSKeyId: "alias/backups" },
    },
  ] as const)(
    "with $encryption encrypts the object and its copies, in one request or in parts",
    async ({ stored, ...settings }) => {
      const { Bucket, destination } = await openS3Fixture(moto, { ...settings, limits: { copyBytes: PART_BYTES } });
      const { storage } = destination;
      await write(destination);
      await storage.write("small.snap", inPieces(wholeSnapshot(), 1000), options);
      await storage.point("latest.snap", "a.snap", options);
      await storage.point("small-latest.snap", "small.snap", options);

      for (const Key of ["a.snap", "latest.snap", "small-latest.snap"])
        expect(await moto.client.send(new HeadObjectCommand({ Bucket, Key }))).toMatchObject(stored);
      expect((await buffer(storage.read("latest.snap", options))).equals(CONTENT)).toBe(true);
    },
  );

  it.each([true, false])("warns only if the server ignores the request to encrypt: %p", async (ignores) => {
    const strip = ({ headers }: IncomingMessage) =>
      ignores && !Reflect.deleteProperty(headers, "x-amz-server-side-encryption");
    await using proxy = await serveInterfering(moto.endpoint, strip, () => undefined);
    const warnings: string[] = [];
    const logger = { ...silentLogger, warn: (message: string) => void warnings.push(message) };
    const { destination } = await openS3Fixture(moto, { endpoint: proxy.endpoint, encryption: "sse-s3", logger });

    await write(destination, wholeSnapshot());

    expect(warnings).toEqual(ignores ? ["the S3 server does not confirm that it encrypted the object"] : []);
  });
});
