import { createHash } from "node:crypto";
import { gzipSync } from "node:zlib";
import { describe, expect, it } from "@jest/globals";
import { createContentCheck, FIRST_BYTES, LAST_BYTES } from "../../src/backup/content-check.ts";
import type { BackupObject, Findings } from "../../src/backup/listing.ts";
import { wholeSnapshot } from "./make-snapshot.ts";

const SNAPSHOT = wholeSnapshot();
const HALF = SNAPSHOT.subarray(0, SNAPSHOT.length / 2);
const REFUSED = Buffer.from('{"errors":["1 error occurred:\\n\\t* permission denied\\n\\n"]}\n');
const ENCRYPTED = Buffer.from("age-encryption.org/v1\n-> X25519 …");
const PACKED_AGAIN = gzipSync(SNAPSHOT);

/** Says which of these contents have a flaw or are in doubt, and how many were read. */
async function flawsOf(contents: readonly Buffer[], { looks = 1, mayRead = true, isOpaque = false } = {}) {
  const check = createContentCheck(".snap", isOpaque);
  const objects = contents.map(({ length }, index): BackupObject => ({
    name: String(index),
    modifiedMs: 1,
    sizeBytes: length,
  }));
  let reads = 0;
  let found: Findings | undefined;
  for (let listing = 0; listing < looks; listing += 1)
    found = await check(objects, async ({ name }) => {
      reads += 1;
      const content = contents[Number(name)] ?? Buffer.alloc(0);
      const headAndTail = { first: content.subarray(0, FIRST_BYTES), last: content.subarray(-LAST_BYTES) };
      return await Promise.resolve(mayRead ? headAndTail : undefined);
    });
  return {
    flaws: contents.map((_, index) => found?.flaws.get(String(index)) ?? found?.doubts.get(String(index))),
    reads,
  };
}

describe("what is in a backup", () => {
  it.each([
    { name: "a snapshot", contents: [SNAPSHOT], flaws: [undefined] },
    { name: "half of one", contents: [HALF, SNAPSHOT], flaws: ["cut-off", undefined] },
    { name: "a refusal that was saved as a snapshot", contents: [REFUSED], flaws: ["no-snapshot"] },
    { name: "a page of HTML", contents: [Buffer.from("<html>Bad Gateway</html>")], flaws: ["no-snapshot"] },
    {
      name: "a page in another language",
      contents: [Buffer.from("\r\n<h1>Überlastet</h1>")],
      flaws: ["no-snapshot"],
    },
    { name: "half of one, with no whole one to compare", contents: [HALF], flaws: ["unknown-format"] },
    {
      name: "other text",
      contents: [Buffer.from("Error: connection refused"), SNAPSHOT],
      flaws: ["no-snapshot", undefined],
    },
    { name: "an encrypted one", contents: [ENCRYPTED, SNAPSHOT], flaws: ["unknown-format", undefined] },
    {
      name: "packed once more, as all are there",
      contents: [PACKED_AGAIN, PACKED_AGAIN],
      flaws: ["unknown-format", "unknown-format"],
    },
  ])("is recognised by its first and last bytes: $name", async ({ contents, flaws }) => {
    expect((await flawsOf(contents)).flaws).toEqual(flaws);
  });

  it.each([true, false])(
    "is no truncated snapshot for being a dump beside one of 512 bytes (opaque: %s)",
    async (isOpaque) => {
      const dumps = [4001, 4096].map((bytes) => gzipSync("-- PostgreSQL database dump".padEnd(bytes)));
      const { flaws } = await flawsOf([...dumps, PACKED_AGAIN, SNAPSHOT], { isOpaque });
      expect(flaws).toEqual(["unknown-format", "unknown-format", "unknown-format", undefined]);
    },
  );

  it("is not guessed at if it is opaque, unless it is an error page", async () => {
    const signed = Buffer.concat([SNAPSHOT, Buffer.from("signature")]);
    const { flaws } = await flawsOf([signed, Buffer.from("-- a plain dump"), REFUSED, SNAPSHOT], { isOpaque: true });
    expect(flaws).toEqual(["unknown-format", "unknown-format", "no-snapshot", undefined]);
  });

  it.each([true, false])("is no error page for the first byte of its ciphertext (opaque: %s)", async (isOpaque) => {
    const ciphertext = createHash("shake256", { outputLength: 2000 }).digest();
    const contents = Array.from({ length: 256 }, (_, byte) => Buffer.concat([Buffer.of(byte), ciphertext]));
    const { flaws } = await flawsOf(contents, { isOpaque });
    expect(new Set(flaws)).toEqual(new Set(["unknown-format"]));
  });

  it("is read once, and only in every twelfth listing where we may only list", async () => {
    expect((await flawsOf([SNAPSHOT, HALF], { looks: 3 })).reads).toBe(2);
    expect(await flawsOf([REFUSED], { looks: 11, mayRead: false })).toEqual({ flaws: ["unreadable"], reads: 1 });
    expect((await flawsOf([REFUSED], { looks: 12, mayRead: false })).reads).toBe(2);
  });
});
