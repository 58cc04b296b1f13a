import { describe, expect, it } from "@jest/globals";
import { readMetadata } from "../../src/backup/snapshot-metadata.ts";
import { createStoredSnapshots } from "../../src/backup/stored-snapshots.ts";
import { textWith } from "../support/text-matchers.ts";
import { inPieces, wholeSnapshot } from "./make-snapshot.ts";
import { createBucket, createLog, ID } from "../features/snapshot-agent/job.ts";

const { signal } = new AbortController();
const ORIGIN = { cluster: "prod", clusterId: ID, node: "vault-0", product: "unknown", version: "", takenAt: 0 };

function createFixture() {
  const [{ storage, objects }, { logger, lines }] = [createBucket(), createLog()];
  const save = async (bytes: number) =>
    await createStoredSnapshots(storage, logger).save("a.snap", inPieces(wholeSnapshot(bytes), 1024), {
      signal,
      origin: ORIGIN,
    });
  return { objects, lines, save, read: async () => await readMetadata(storage, "vault/a.snap", { signal }) };
}

describe("the metadata beside a snapshot", () => {
  it("is missing until it is written, and leaves out what the node did not report", async () => {
    const { save, read } = createFixture();
    expect(await read()).toBeUndefined();
    const { bytes, sha256 } = await save(2000);
    const origin = { takenAt: "1970-01-01T00:00:00.000Z", cluster: "prod", clusterId: ID, node: "vault-0" };
    expect(await read()).toEqual({ ...origin, bytes, sha256, index: 41, term: 2 });
  });

  it("is replaced when the name of a deleted snapshot is used again", async () => {
    const { save, read, objects } = createFixture();
    await save(2000);
    objects.delete("vault/a.snap");
    const { sha256 } = await save(3000);
    expect(await read()).toMatchObject({ sha256 });
  });

  it("never replaces another program's file, and the snapshot is saved nevertheless", async () => {
    const { save, read, objects, lines } = createFixture();
    objects.set("vault/a.snap.json", Buffer.from('{"theirs":true}'));
    await save(2000);
    expect(objects.get("vault/a.snap.json")?.toString()).toBe('{"theirs":true}');
    expect(lines).toEqual([textWith("no metadata", "cannot read vault/a.snap.json")]);
    await expect(read()).rejects.toMatchObject({ reason: "invalid-answer" });
  });
});
