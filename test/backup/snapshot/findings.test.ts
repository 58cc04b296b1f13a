import { gunzipSync, gzipSync } from "node:zlib";
import { describe, expect, it } from "@jest/globals";
import {
  InvalidSnapshotError,
  invalidSnapshotFailure,
  readSnapshot,
  type SnapshotFinding,
} from "../../../src/backup/read-snapshot.ts";
import { head, inPieces, packSnapshot, padded, realSnapshot, snapshotParts, tar } from "../make-snapshot.ts";

const { signal } = new AbortController();
const MIB = 1024 * 1024;
const whole = realSnapshot("vault-1.21.4-awskms");
const stored = realSnapshot("openbao-2.7.2-static");
const latin1 = (text: string): Buffer => Buffer.from(text, "latin1");
const joined = (...parts: readonly (Buffer | string)[]): Buffer =>
  Buffer.concat(parts.map((part) => (typeof part === "string" ? latin1(part) : part)));
const withMeta = (fields: object): Buffer => packSnapshot(snapshotParts(undefined, undefined, fields));

describe("a file that is not an intact snapshot", () => {
  const files: readonly (readonly [string, Buffer, SnapshotFinding, string])[] = [
    ["no bytes", Buffer.alloc(0), "empty", "it is empty"],
    ["a gzip of a command that printed nothing", gzipSync(""), "empty", "its gzip is empty"],
    ["the ten bytes that a server sends without its seal", whole.subarray(0, 10), "truncated", "gzip is truncated"],
    ["all but the last byte", whole.subarray(0, -1), "truncated", "gzip is truncated"],
    ["half a tar, packed again", gzipSync(gunzipSync(whole).subarray(0, 9000)), "truncated", "ends too early"],
    ["no sealed checksums", packSnapshot(snapshotParts().slice(0, 3)), "unsealed", "SHA256SUMS.sealed is missing"],
    ["two snapshots", joined(whole, whole), "trailing-data", "two files"],
    ["a line feed after it", joined(whole, "\n"), "trailing-data", "after the end of its gzip"],
    ["a status code after it", joined(whole, "200\n"), "trailing-data", "after the end of its gzip"],
    ["zeros after it", joined(whole, Buffer.alloc(4096)), "trailing-data", "after the end of its gzip"],
    ["a zero and another snapshot after it", joined(whole, "\0", whole), "trailing-data", "after the end of its gzip"],
    ["blocks that a crash left unwritten", Buffer.alloc(20_000), "corrupt", "nothing but zeros"],
    ["CRLF for each line feed", latin1(whole.toString("latin1").replaceAll("\n", "\r\n")), "corrupt", "CRLF"],
    ["PowerShell's UTF-16", Buffer.from(`\uFEFF${whole.toString("latin1")}`, "utf16le"), "corrupt", "saved as text"],
    ["UTF-8's replacement characters", Buffer.from(whole.toString("utf8")), "corrupt", "saved as text"],
    ["Latin-1 written as UTF-8", Buffer.from(whole.toString("latin1")), "corrupt", "saved as text"],
    ["a plain tar", gunzipSync(whole), "foreign", "it is a snapshot without its gzip"],
    ["a second gzip around it", gzipSync(stored), "foreign", "holds is another gzip"],
    [
      "a tar.gz around it",
      packSnapshot([{ name: "a.snap", content: stored }]),
      "foreign",
      "tar archive of other files",
    ],
    ["its parts, packed again by name", packSnapshot(snapshotParts().toReversed()), "foreign", "no server packed"],
    ["the headers of its answer", joined("HTTP/1.1 200 OK\r\n\r\n", whole), "foreign", "HTTP headers"],
    ["a gzip of a database's dump", gzipSync("CREATE TABLE vault_kv_store;\n"), "foreign", "holds is text"],
    ["a gzip of an error", gzipSync('{"errors":["permission denied"]}'), "foreign", "a server's error message"],
    ["a zip around it", joined("PK\x03\x04", whole), "foreign", "a zip archive"],
    ["base64", latin1(whole.toString("base64")), "foreign", "base64"],
    ["age's header", joined("age-encryption.org/v1\n", whole), "foreign", "encrypted with age"],
    ["ciphertext without a header", whole.subarray(5000), "foreign", "nor in any format"],
    ["a proxy's page", latin1("<!DOCTYPE html><title>502</title>"), "foreign", "HTML"],
    ["a format of the future", withMeta({ Version: 2 }), "foreign", "newer than version 1"],
    ["no version", withMeta({ Version: undefined }), "corrupt", "not what a server writes"],
    ["index 0", withMeta({ Index: 0 }), "corrupt", "not what a server writes"],
    ["an index that no number holds exactly", withMeta({ Index: 2 ** 63 }), "corrupt", "not what a server writes"],
    ["a term as text", withMeta({ Term: "2" }), "corrupt", "not what a server writes"],
    ["no size", withMeta({ Size: undefined }), "corrupt", "not what a server writes"],
  ];

  it.each(files)("is named for what it is, however it arrives: %s", async (_what, file, finding, why) => {
    for (const piece of [61, whole.length, MIB])
      await expect(readSnapshot(inPieces(file, piece), { signal })).rejects.toMatchObject({
        finding,
        message: expect.stringContaining(why),
      });
  });

  it("blames the seal only if the server stopped early", () => {
    expect(invalidSnapshotFailure("a.snap", new InvalidSnapshotError("truncated", "why")).message).toContain(
      "seal's key",
    );
    expect(invalidSnapshotFailure("a.snap", new InvalidSnapshotError("foreign", "why")).message).toMatch(
      /why; a server sends no such/u,
    );
  });
});

describe("an archive without an end", () => {
  const gzipHeader = whole.subarray(0, 10);
  const zeros = gzipSync(Buffer.alloc(MIB));
  const noise = gzipSync(whole, { level: 0 });
  const extended = gzipSync(joined(head("meta.json", 11, "x"), padded(latin1("11 size=18\n"))));
  const upToState = (announced: number, size: number): Buffer => {
    const meta = latin1(JSON.stringify({ Size: announced }));
    const attributes = latin1(`30 size=${size}\n`);
    const state = [head("PaxHeaders.0/state.bin", attributes.length, "x"), padded(attributes), head("state.bin", 0)];
    return gzipSync(joined(head("meta.json", meta.length), padded(meta), ...state));
  };
  const archives: readonly (readonly [string, Buffer, Buffer, SnapshotFinding, string])[] = [
    ["zeros after its tar", gzipSync(tar(snapshotParts())), zeros, "endless", "zeros go on"],
    ["zeros after its gzip", whole, Buffer.alloc(1), "trailing-data", "after the end of its gzip"],
    ["extended headers", extended, extended, "endless", "one extended header follows another"],
    ["empty gzip blocks", gzipHeader, Buffer.from("000000ffff", "hex"), "endless", "without any content"],
    ["empty gzip members", whole, gzipSync(""), "endless", "without any content"],
    ["a name in its gzip header", Buffer.from(gzipHeader).fill(8, 3, 4), latin1("a"), "endless", "without any content"],
    ["a state of zeros", upToState(2 ** 39, 2 ** 39), zeros, "endless", "more than 100 times"],
    ["more state than any cluster has", upToState(2 ** 50, 2 ** 50), noise, "endless", "larger than 1 TiB"],
    ["more state than meta.json says", upToState(18, 2 ** 39), noise, "corrupt", "size given in meta.json"],
  ];

  it.each(archives)("is refused within 3 MiB, and its source closed: %s", async (_what, start, again, finding, why) => {
    const piece = Buffer.alloc(Math.ceil(65_536 / again.length) * again.length, again);
    const closed = Promise.withResolvers<number>();
    const endless = async function* (): AsyncGenerator<Uint8Array> {
      let bytes = 0;
      try {
        yield await Promise.resolve(start);
        for (; ; bytes += piece.length) yield piece;
      } finally {
        closed.resolve(bytes);
      }
    };
    await expect(readSnapshot(endless(), { signal })).rejects.toMatchObject({
      finding,
      message: expect.stringContaining(why),
    });
    expect(await closed.promise).toBeLessThan(3 * MIB);
  });
});
