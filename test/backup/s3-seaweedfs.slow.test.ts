import { randomBytes } from "node:crypto";
import { buffer } from "node:stream/consumers";
import { HeadObjectCommand } from "@aws-sdk/client-s3";
import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import { systemClock } from "../../src/app/system.ts";
import { createS3Destination } from "../../src/backup/destinations/s3.ts";
import { backupStorageContract } from "../support/contracts/backup-storage.contract.ts";
import { describeWith } from "../support/real.ts";
import { READER_KEYS, startSeaweed, type RunningSeaweed } from "../support/seaweedfs.ts";
import { inPieces } from "./make-snapshot.ts";
import { keysOf, LARGE, openS3Fixture, PART_BYTES, s3Options } from "./s3-destinations.ts";
import { serveS3Proxy } from "./s3-proxy.ts";

const options = { signal: new AbortController().signal };
const CONTENT = randomBytes(LARGE.largeBytes);

describeWith(["seaweedfs"], "a bucket of SeaweedFS", () => {
  let weed: RunningSeaweed;

  beforeAll(async () => {
    weed = await startSeaweed();
  });
  afterAll(async () => {
    await weed[Symbol.asyncDispose]();
  });

  backupStorageContract(async (suffix) => await openS3Fixture(weed, { suffix }), LARGE);

  describe("behind a proxy that refuses CRC32 and If-None-Match", () => {
    backupStorageContract(async (suffix) => {
      const proxy = await serveS3Proxy(weed.endpoint, "refuses");
      const fixture = await openS3Fixture(weed, { suffix, endpoint: proxy.endpoint });
      return { ...fixture, [Symbol.asyncDispose]: proxy[Symbol.asyncDispose] };
    }, LARGE);
  });

  it.each([
    { how: "in parts", settings: { limits: { copyBytes: PART_BYTES } }, stored: undefined },
    { how: "encrypted", settings: { encryption: "sse-s3" }, stored: "AES256" },
  ] as const)("gives back an object and its copy that was made $how", async ({ settings, stored }) => {
    const { Bucket, destination } = await openS3Fixture(weed, settings);
    await destination.storage.write("a.snap", inPieces(CONTENT, 100_000), options);
    await destination.storage.point("latest.snap", "a.snap", options);

    for (const Key of ["a.snap", "latest.snap"]) {
      expect((await buffer(destination.storage.read(Key, options))).equals(CONTENT)).toBe(true);
      expect((await weed.client.send(new HeadObjectCommand({ Bucket, Key }))).ServerSideEncryption).toBe(stored);
    }
  });

  it("removes the garbled copy that this server makes in parts of an encrypted object", async () => {
    const { destination } = await openS3Fixture(weed, { encryption: "sse-s3", limits: { copyBytes: PART_BYTES } });
    await destination.storage.write("a.snap", inPieces(CONTENT, 100_000), options);

    await expect(destination.storage.point("latest.snap", "a.snap", options)).rejects.toThrow(
      "the server's copy differs from the original; it was removed",
    );

    expect(await destination.list(options.signal)).toMatchObject({ objects: 1, pointerCurrent: undefined });
  });

  it("lets keys that may only read watch it, and says which rights they lack for more", async () => {
    const { destination, put } = await openS3Fixture(weed, { readCredentials: keysOf(READER_KEYS) });
    await put("a.snap");

    expect(await destination.list(options.signal)).toMatchObject({ objects: 1, doubt: "unknown-format" });
    await expect(destination.storage.write("b.snap", inPieces(Buffer.from("b"), 1), options)).rejects.toThrow(
      /^cannot write b[.]snap in .+: these credentials may not write it; allow them .*s3:PutObject/u,
    );
    await expect(destination.storage.remove("a.snap", options)).rejects.toThrow("allow them s3:DeleteObject");
  });

  describe("with thousands of objects", () => {
    it("is listed incrementally with the same result", async () => {
      await using proxy = await serveS3Proxy(weed.endpoint, "knows");
      const { Bucket, put, tick, destination: full } = await openS3Fixture(weed);
      const fixture = createS3Destination(s3Options(proxy.endpoint, Bucket, { clock: { now: () => listedAt } }));
      const putNumber = async (number: number) =>
        await put(`vault-${String(number).padStart(5, "0")}.snap`, 1024 + number);
      for (let number = 0; number < 5100; number += 1) await putNumber(number);
      await put("latest.snap", 1024 + 5099);
      const listedAt = systemClock.now();
      await fixture.list(options.signal);
      for (let number = 5100; number < 5108; number += 1) await tick().then(async () => await putNumber(number));
      const before = proxy.asked();

      expect(await fixture.list(options.signal)).toEqual(await full.list(options.signal));
      // One request for the last keys, one for the pointer, and two for each of the eight new objects (its start and
      // its end).
      expect(proxy.asked() - before).toBe(2 + 2 * 8);
    }, 600_000);
  });
});
