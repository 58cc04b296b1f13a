import { buffer } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { createBucketDestination } from "../../src/backup/destinations/bucket.ts";
import { NoSuchObject } from "../../src/cloud/object-failures.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { backupStorageContract, type StorageFixture } from "../support/contracts/backup-storage.contract.ts";
import { startFakeGcs, type RunningFakeGcs } from "../support/fake-gcs.ts";
import { describeWith } from "../support/real.ts";
import { cloudFaults, failureOf } from "./cloud-faults.ts";
import { GCS_TOKEN, gcsAt, keysOf, never, noise, PART_BYTES } from "./cloud-destinations.ts";
import { inPieces } from "./make-snapshot.ts";
import { serveRelay } from "./relay.ts";

describeWith(["fake-gcs-server"], "a bucket of Google Cloud Storage", () => {
  let gcs: RunningFakeGcs;
  beforeAll(async () => {
    gcs = await startFakeGcs();
  });
  afterAll(async () => await gcs[Symbol.asyncDispose]());

  backupStorageContract(
    async (suffix): Promise<StorageFixture> => {
      const bucket = await gcs.createBucket();
      const storage = gcsAt(gcs.endpoint, bucket);
      return {
        destination: createBucketDestination({ name: "gcs", suffix, storage }),
        put: async (name, bytes = 2000) => await gcs.put(bucket, name, noise(bytes, name)),
        tick: async () => {
          const now = Date.now();
          await waitFor("the next millisecond", async () => Date.now() > now || undefined);
        },
        copy: async (from, to) => {
          await gcs.call("POST", `${bucket}/o/${from}/copyTo/b/${bucket}/o/${to}`);
        },
        remove: async () => {
          for (const key of await keysOf(storage)) await gcs.call("DELETE", `${bucket}/o/${encodeURIComponent(key)}`);
          await gcs.call("DELETE", bucket);
        },
        [Symbol.asyncDispose]: async () => {},
      };
    },
    { largeBytes: 2 * PART_BYTES + 1000 },
  );

  cloudFaults(async () => {
    const bucket = await gcs.createBucket();
    return {
      endpoint: gcs.endpoint,
      bucket,
      at: (endpoint, more) => gcsAt(endpoint, bucket, more),
      entry: (endpoint) => ({
        backup: { name: "gcs", gcs: { endpoint, bucket, accessToken: { env: "GCS_TOKEN" } } },
        env: { GCS_TOKEN },
      }),
      refuse: (response, code, message) => response.writeHead(code).end(JSON.stringify({ error: { code, message } })),
      page: (response, nextPageToken) =>
        response
          .writeHead(200, { "content-type": "application/json" })
          .end(JSON.stringify({ kind: "storage#objects", nextPageToken })),
      right: "storage.objects.create",
    };
  });

  // Unlike Google, fake-gcs-server ignores the MD5 that comes with the last part.
  it("removes an object that the server made of changed bytes", async () => {
    const bucket = await gcs.createBucket();
    await using relay = await serveRelay(gcs.endpoint, ({ body }) => {
      if (body.length === 2000) body.fill(0, 0, 4);
      return "pass";
    });

    const failure = await failureOf(gcsAt(relay.endpoint, bucket).write("a.snap", inPieces(noise(2000), 500), never));

    expect(failure.message).toContain("an object of other bytes than were sent; try again");
    expect(await keysOf(gcsAt(gcs.endpoint, bucket))).toEqual([]);
  });

  it("knows its own object when the response to the last part was lost", async () => {
    const bucket = await gcs.createBucket();
    await using relay = await serveRelay(gcs.endpoint, ({ method }) => (method === "PUT" ? "lose" : "pass"));

    await gcsAt(relay.endpoint, bucket).write("a.snap", inPieces(noise(2000), 500), never);

    expect(await buffer(gcsAt(gcs.endpoint, bucket).read("a.snap", never))).toEqual(noise(2000));
  });

  it("lists and writes only under its prefix, and skips the keys before a given one", async () => {
    const bucket = await gcs.createBucket();
    const storage = gcsAt(gcs.endpoint, bucket, { prefix: "prod/" });
    await gcs.put(bucket, "test/a.snap", noise(10));

    for (const name of ["a.snap", "b.snap"]) await storage.write(storage.keyOf(name), inPieces(noise(10), 10), never);

    expect(await keysOf(storage)).toEqual(["prod/a.snap", "prod/b.snap"]);
    expect(await keysOf(storage, { from: "prod/b.snap" })).toEqual(["prod/b.snap"]);
  });

  it("writes content that ends exactly with a part", async () => {
    const storage = gcsAt(gcs.endpoint, await gcs.createBucket());

    await storage.write("a.snap", inPieces(noise(2 * PART_BYTES), PART_BYTES), never);

    expect((await buffer(storage.read("a.snap", never))).equals(noise(2 * PART_BYTES))).toBe(true);
  });

  it("does not take a missing bucket for a missing object", async () => {
    const storage = gcsAt(gcs.endpoint, "missing");

    await expect(buffer(storage.read("a.snap", never))).rejects.not.toBeInstanceOf(NoSuchObject);
    await expect(storage.remove("a.snap", never)).rejects.toThrow("there is no such bucket");
  });

  it("reads an object with Content-Encoding: gzip as it is stored, whole and in ranges", async () => {
    const bucket = await gcs.createBucket();
    const stored = gzipSync(noise(2048));
    await gcs.put(bucket, "a.snap", stored, { contentEncoding: "gzip" });
    const storage = gcsAt(gcs.endpoint, bucket);

    expect(await buffer(storage.read("a.snap", never))).toEqual(stored);
    expect(await buffer(storage.read("a.snap", { ...never, range: { start: 5, length: 4 } }))).toEqual(
      stored.subarray(5, 9),
    );
  });

  it("lists only the live version of an object", async () => {
    const bucket = await gcs.createBucket({ versioning: { enabled: true } });
    for (const name of ["a.snap", "a.snap", "b.snap"]) await gcs.put(bucket, name, noise(2000));
    const storage = gcsAt(gcs.endpoint, bucket);

    await storage.remove("b.snap", never);

    expect(await keysOf(storage)).toEqual(["a.snap"]);
  });
});
