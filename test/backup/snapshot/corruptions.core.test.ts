import { createHash } from "node:crypto";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { gunzipSync, gzipSync } from "node:zlib";
import { describe, expect, it } from "@jest/globals";
import { InvalidSnapshotError, readSnapshot } from "../../../src/backup/read-snapshot.ts";
import { FULL_RUN } from "../../support/tiers.ts";
import { inPieces, realSnapshot } from "../make-snapshot.ts";

/*
 * No checksum covers these bytes, so a change there passes. It must not change any fact.
 * - In the file: what does not change its content, that is the gzip header's time, flags and system, and unused bits.
 * - In the tar, which matters only if it was packed again after the change: the padding after each part, zeros after
 *   the end, and SHA256SUMS.sealed, which only the cluster's seal can check. A header's checksum is a plain sum, so it
 *   covers neither its own spelling nor the order of the bytes after the type, which no reader needs.
 */

const CASES = FULL_RUN ? 10_000 : 500;
const SEED = process.env["SEALWATCH_SEED"] ?? "1";
const { signal } = new AbortController();

type Corrupt = (bytes: Buffer, at: number, length: number, noise: Buffer) => Buffer;

const CORRUPTIONS: readonly (readonly [string, Corrupt])[] = [
  ["flip", (bytes, at, length) => Buffer.from(bytes).fill((bytes[at] ?? 0) ^ (1 << (length % 8)), at, at + 1)],
  ["cut", (bytes, at) => bytes.subarray(0, at)],
  ["insert", (bytes, at, _length, noise) => Buffer.concat([bytes.subarray(0, at), noise, bytes.subarray(at)])],
  ["delete", (bytes, at, length) => Buffer.concat([bytes.subarray(0, at), bytes.subarray(at + length)])],
  ["double", (bytes, at, length) => Buffer.concat([bytes.subarray(0, at + length), bytes.subarray(at)])],
];

/** Half of the cases hit the first or the last 4 KiB, where the structure is. Lengths favour single bytes and blocks. */
function corrupt(bytes: Buffer, number: number) {
  const dice = createHash("shake256", { outputLength: 2048 }).update(`${SEED} ${number}`).digest();
  const roll = (die: number, sides: number): number => dice.readUInt32LE(die * 4) % sides;
  const at = [roll(0, 4096), bytes.length - 1 - roll(0, 4096)][roll(1, 4)] ?? roll(0, bytes.length);
  const [kind, change] = CORRUPTIONS[number % CORRUPTIONS.length] as (typeof CORRUPTIONS)[number];
  const length = (kind === "flip" ? undefined : [1, 512][roll(2, 4)]) ?? 1 + roll(3, 1024);
  const changed = change(bytes, at, length, dice.subarray(32, 32 + length));
  return {
    changed,
    at,
    piece: 512 + roll(4, 65_536),
    what: `seed ${SEED}, case ${number}: ${kind} ${length} at ${at}`,
  };
}

/** A copy of a tar without what no checksum covers in `original`. */
function covered(tar: Buffer, original: Buffer): Buffer {
  const copy = Buffer.from(tar);
  for (let at = 0; original[at] !== 0;) {
    const size = Number.parseInt(original.toString("latin1", at + 124, at + 135), 8);
    const end = at + 512 + Math.ceil(size / 512) * 512;
    const isSealed = original.toString("latin1", at, at + 17) === "SHA256SUMS.sealed";
    copy.fill(0, at + 148, at + 156).fill(0, at + 512 + (isSealed ? 0 : size), end);
    copy.subarray(at + 157, at + 512).sort();
    at = end;
  }
  return copy;
}

async function read(file: Buffer, piece: number) {
  try {
    const { bytes: _bytes, sha256: _sha256, ...facts } = await readSnapshot(inPieces(file, piece), { signal });
    return facts;
  } catch (error) {
    if (error instanceof InvalidSnapshotError) return error.finding;
    throw error;
  }
}

function heldBytes(): number {
  setFlagsFromString("--expose_gc");
  const collect = runInNewContext("gc") as () => void;
  // Buffers are freed in the background, which the second collection waits for.
  collect();
  collect();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

describe.each(["vault-1.21.4-awskms", "openbao-2.7.2-static"] as const)("a snapshot of %s", (name) => {
  const file = realSnapshot(name);
  const tar = gunzipSync(file);

  it(`shows each of ${CASES} corruptions that a checksum covers, and reading them leaks no memory`, async () => {
    const facts = await read(file, file.length);
    const wanted = covered(tar, tar);
    const before = heldBytes();
    let passed = 0;
    for (let number = 0; number < CASES; number++) {
      const isPacked = number % 2 === 0;
      const { changed, at, piece, what } = corrupt(isPacked ? file : tar, number);
      const result = await read(isPacked ? changed : gzipSync(changed, { level: 0 }), piece);
      // Damage counts as an unknown format only if it hit the first bytes, which identify a snapshot.
      if (result === "foreign") expect({ what, isAtStart: at < 10 }).toEqual({ what, isAtStart: true });
      if (typeof result === "string") continue;
      passed += 1;
      const isHarmless = isPacked
        ? gunzipSync(changed).equals(tar)
        : covered(changed, tar).equals(Buffer.concat([wanted, Buffer.alloc(changed.length - tar.length)]));
      expect({ what, isHarmless, told: result }).toEqual({ what, isHarmless: true, told: facts });
    }
    expect(passed).toBeGreaterThan(0);
    expect(heldBytes() - before).toBeLessThan(8 * 1024 * 1024);
  }, 600_000);

  it("is damaged or unchanged, and never foreign, with any one bit of its first 64 bytes flipped", async () => {
    const facts = await read(file, file.length);
    for (let bit = 0; bit < 64 * 8; bit += FULL_RUN ? 1 : 7) {
      const at = bit >> 3;
      const result = await read(Buffer.from(file).fill((file[at] ?? 0) ^ (1 << (bit % 8)), at, at + 1), file.length);
      expect([facts, "corrupt", "truncated"]).toContainEqual(result);
    }
  });
});
