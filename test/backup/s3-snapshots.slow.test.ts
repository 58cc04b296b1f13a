import { randomBytes } from "node:crypto";
import { GetObjectCommand, ListMultipartUploadsCommand, PutObjectCommand } from "@aws-sdk/client-s3";
import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import type { S3Options } from "../../src/backup/destinations/s3-client.ts";
import { createS3Destination } from "../../src/backup/destinations/s3.ts";
import { createStoredSnapshots } from "../../src/backup/stored-snapshots.ts";
import { FailureError } from "../../src/lib/failure.ts";
import { silentLogger } from "../../src/lib/logger.ts";
import { Secret } from "../../src/lib/secret.ts";
import { MOTO_KEYS, startMoto, type RunningMoto } from "../support/moto.ts";
import { describeWith } from "../support/real.ts";
import { inPieces, packSnapshot, snapshotParts } from "./make-snapshot.ts";
import { serveS3Proxy, type Support } from "./s3-proxy.ts";

const FILE = packSnapshot(snapshotParts());
const { signal } = new AbortController();

describeWith(["moto"], "snapshots in a bucket of a real S3 server", () => {
  let moto: RunningMoto;
  let buckets = 0;

  beforeAll(async () => {
    moto = await startMoto();
  });
  afterAll(async () => {
    await moto[Symbol.asyncDispose]();
  });

  const optionsOf = (bucket: string): S3Options => ({
    name: "s3",
    bucket,
    prefix: "vault/",
    suffix: ".snap",
    region: "us-east-1",
    endpoint: moto.endpoint,
    forcePathStyle: true,
    readCredentials: async () =>
      await Promise.resolve({
        accessKeyId: new Secret(MOTO_KEYS.accessKeyId),
        secretAccessKey: new Secret(MOTO_KEYS.secretAccessKey),
      }),
  });

  const createFixture = async (endpoint = moto.endpoint) => {
    buckets += 1;
    const Bucket = `snapshots-${buckets}`;
    await moto.createBucket(Bucket);
    const warnings: string[] = [];
    const logger = { ...silentLogger, warn: (message: string) => void warnings.push(message) };
    const store = createStoredSnapshots(createS3Destination({ ...optionsOf(Bucket), endpoint, logger }).storage);
    return {
      warnings,
      Bucket,
      place: store,
      save: async (content: AsyncIterable<Uint8Array>) => await store.save("night.snap", content, { signal }),
      uploads: async () => (await moto.client.send(new ListMultipartUploadsCommand({ Bucket }))).Uploads ?? [],
      read: async () => {
        const { Body } = await moto.client.send(new GetObjectCommand({ Bucket, Key: "vault/night.snap" }));
        return Buffer.from((await Body?.transformToByteArray()) ?? []);
      },
    };
  };

  it("stores an intact snapshot below the prefix, and finds it again", async () => {
    const on = await createFixture();
    const saved = await on.save(inPieces(FILE, 50));
    expect(saved).toMatchObject({ bytes: FILE.length, index: 41 });
    expect((await on.read()).equals(FILE)).toBe(true);
    expect(await on.place.find("night.snap", { signal })).toEqual(saved);
    expect(await on.uploads()).toEqual([]);
    expect(on.place.where).toBe(`s3://${on.Bucket}/vault/`);
  });

  it("sends one of several parts as it is", async () => {
    const on = await createFixture();
    // Random, so that gzip leaves it at its length: three parts of 16 MiB.
    const file = packSnapshot(snapshotParts(randomBytes(36 * 1024 * 1024)));
    const saved = await on.save(inPieces(file, 1024 * 1024));
    expect(saved.bytes).toBe(file.length);
    expect(await on.place.find("night.snap", { signal })).toEqual(saved);
  });

  it("leaves neither an object nor an upload of a snapshot that was cut off", async () => {
    const on = await createFixture();
    await expect(on.save(inPieces(FILE.subarray(0, -20), 50))).rejects.toMatchObject({ reason: "invalid-answer" });
    expect(await on.uploads()).toEqual([]);
    expect(await on.place.find("night.snap", { signal })).toBeUndefined();
  });

  it("leaves nothing when the server disconnects, and passes its failure on", async () => {
    const on = await createFixture();
    const gone = new FailureError({ reason: "unreachable", retryable: true, message: "cannot read: it went away" });
    const breaking = async function* (): AsyncGenerator<Uint8Array> {
      yield* inPieces(FILE.subarray(0, 60), 10);
      throw gone;
    };
    await expect(on.save(breaking())).rejects.toBe(gone);
    expect(await on.uploads()).toEqual([]);
    expect(await on.place.find("night.snap", { signal })).toBeUndefined();
  });

  it("replaces no object", async () => {
    const on = await createFixture();
    await moto.client.send(
      new PutObjectCommand({ Bucket: on.Bucket, Key: "vault/night.snap", Body: "somebody else's" }),
    );
    await expect(on.save(inPieces(FILE, 50))).rejects.toMatchObject({
      reason: "refused",
      message: expect.stringContaining("choose another name"),
    });
    expect((await on.read()).toString()).toBe("somebody else's");
    expect(await on.place.find("night.snap", { signal })).toBeUndefined();
  });

  it("says what is wrong with the bucket, and reveals no key", async () => {
    const store = createStoredSnapshots(createS3Destination(optionsOf("nowhere")).storage);
    const failed = await store.save("night.snap", inPieces(FILE, 50), { signal }).catch((error: unknown) => error);
    expect(failed).toMatchObject({ reason: "not-found", message: expect.stringContaining("no such bucket") });
    expect(String(failed)).not.toContain(MOTO_KEYS.accessKeyId);
    await expect(store.find("night.snap", { signal })).rejects.toMatchObject({ reason: "not-found" });
  });

  describe.each<Support>(["knows", "ignores", "refuses"])("that %s checksum headers and If-None-Match", (support) => {
    it("keeps a snapshot whose parts have a checksum that the server knows, and finds it again", async () => {
      await using server = await serveS3Proxy(moto.endpoint, support);
      const on = await createFixture(server.endpoint);

      const saved = await on.save(inPieces(FILE, 50));

      expect((await on.read()).equals(FILE)).toBe(true);
      expect(await on.place.find("night.snap", { signal })).toEqual(saved);
      expect(server.partChecksums).toEqual([support === "knows" ? "x-amz-checksum-crc32" : "content-md5"]);
      expect(await on.uploads()).toEqual([]);
      expect(on.warnings).toEqual(support === "refuses" ? [expect.stringContaining("refuses If-None-Match")] : []);
    });

    it("replaces no object that came during the upload", async () => {
      await using server = await serveS3Proxy(moto.endpoint, support);
      const on = await createFixture(server.endpoint);
      const overtaken = async function* (): AsyncGenerator<Uint8Array> {
        yield* inPieces(FILE, 50);
        await moto.put(on.Bucket, "vault/night.snap", 3);
      };

      await expect(on.save(overtaken())).rejects.toThrow("there is an object of this name; choose another name");

      expect((await on.read()).toString()).toBe("xxx");
      expect(await on.uploads()).toEqual([]);
    });
  });

  it("replaces no object that came at the last moment, where the server knows If-None-Match", async () => {
    await using server = await serveS3Proxy(moto.endpoint, "knows", async () => {
      await moto.put(on.Bucket, "vault/night.snap", 3);
    });
    const on = await createFixture(server.endpoint);

    await expect(on.save(inPieces(FILE, 50))).rejects.toThrow("there is an object of this name; choose another name");

    expect((await on.read()).toString()).toBe("xxx");
  });
});
