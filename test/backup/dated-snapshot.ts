import { createHash } from "node:crypto";
import { gzipSync } from "node:zlib";
import { snapshotParts, tar } from "./make-snapshot.ts";

export const DAY = 86_400_000;

/** An intact snapshot that a server wrote so many days after 1970 began, at the raft index `day * 100`. */
export function snapshotOfDay(day: number): Buffer {
  const state = createHash("shake256", { outputLength: 32_768 }).update(String(day)).digest();
  const archive = tar(snapshotParts(state, day * 100));
  archive.write(`${((day * DAY) / 1000).toString(8).padStart(11, "0")}\0`, 136);
  archive.fill(" ", 148, 156);
  const sum = archive.subarray(0, 512).reduce((all, byte) => all + byte, 0);
  archive.write(`${sum.toString(8).padStart(6, "0")}\0 `, 148);
  return gzipSync(archive);
}

/** One bit is flipped in the middle, which a listing does not read. */
export function damaged(snapshot: Buffer): Buffer {
  const bytes = Buffer.from(snapshot);
  const middle = bytes.length >> 1;
  bytes.writeUInt8(bytes.readUInt8(middle) ^ 1, middle);
  return bytes;
}

/** What lies beside a snapshot that sealwatch took of an OpenBao cluster. */
export function metadataOf(snapshot: Buffer, clusterId: string): string {
  const sha256 = createHash("sha256").update(snapshot).digest("hex");
  const origin = { cluster: "prod", clusterId, product: "openbao", version: "2.7.2" };
  return JSON.stringify({ takenAt: "1970-01-02T00:00:00.000Z", bytes: snapshot.length, sha256, index: 100, ...origin });
}
