import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import type { SnapshotSeal } from "../../src/backup/read-snapshot.ts";

/** One file of an archive. */
export type Part = { readonly name: string; readonly content: Buffer };

/** Does not compress, like a server's ciphertext, and is the same in every run. */
const ciphertext = (bytes: number) => createHash("shake256", { outputLength: bytes }).digest();

/** An intact snapshot of a little over so many bytes: large enough to count as a backup. */
export function wholeSnapshot(bytes = 16_384): Buffer {
  return packSnapshot(snapshotParts(ciphertext(bytes)));
}

export type SnapshotOptions = {
  /** Default 41. */
  readonly index?: number;
  readonly term?: number;
  /** Whole seconds, in milliseconds. Default: the file does not say. */
  readonly writtenAt?: number;
  /** Default: the voters `vault-0` to `vault-2`. */
  readonly members?: readonly { readonly id: string; readonly isVoter: boolean }[];
  /** Default: Shamir, 3 of 5. */
  readonly seal?: SnapshotSeal;
  readonly leases?: number;
  /** The ciphertext in it, so that the file is a little larger. Default 16 KiB. */
  readonly bytes?: number;
};

/** An intact snapshot with records, laid out as a server's. The same options give the same file. */
export function makeSnapshot(options: SnapshotOptions = {}): Buffer {
  const { index = 41, term = 2, writtenAt = 0, leases = 0, bytes = 16_384 } = options;
  const { seal = { type: "shamir", shares: 5, threshold: 3 } } = options;
  const { members = [0, 1, 2].map((node) => ({ id: `vault-${node}`, isVoter: true })) } = options;
  const config = (type: string, shares?: number, threshold?: number) =>
    Buffer.from(JSON.stringify({ type, secret_shares: shares, secret_threshold: threshold }));
  const split = config("shamir", seal.shares, seal.threshold);
  const blob = Buffer.concat([field(1, ciphertext(76)), field(5, field(3, Buffer.from(seal.keyId ?? "")))]);
  const values = ciphertext(bytes);
  const state = Buffer.concat([
    record("core/hsm/barrier-unseal-keys", blob),
    ...(seal.type === "shamir" ? [] : [record("core/recovery-config", split)]),
    record("core/seal-config", seal.type === "shamir" ? split : config(seal.type, 1, 1)),
    ...Array.from({ length: Math.ceil(bytes / 4096) }, (_, at) =>
      record(`logical/kv/secret-${at}`, values.subarray(at * 4096, (at + 1) * 4096)),
    ),
    ...Array.from({ length: leases }, (_, at) => record(`sys/expire/id/database/creds/app/${at}`, ciphertext(33))),
  ]);
  const Servers = members.map(({ id, isVoter }) => ({ Suffrage: isVoter ? 0 : 1, ID: id, Address: `${id}:8201` }));
  return gzipSync(tar(snapshotParts(state, index, { Term: term, Configuration: { Servers } }), writtenAt));
}

/**
 * Taken from a throw-away server of one node with four tokens that expire, in OpenBao one of them in a namespace.
 * Consul's has one key.
 */
export function realSnapshot(
  name:
    | "consul-1.7.3"
    | "vault-1.21.4-awskms"
    | "vault-1.21.4-transit-to-shamir"
    | "vault-2.0.1-transit"
    | "openbao-2.7.2-static",
): Buffer {
  return readFileSync(new URL(`../fixtures/snapshots/${name}.tar.gz`, import.meta.url));
}

/** With one bit changed in its middle, so that its first and last bytes are still a snapshot's. */
export function withFlippedBit(snapshot: Buffer): Buffer {
  const middle = snapshot.length >> 1;
  return Buffer.from(snapshot).fill(snapshot.readUInt8(middle) ^ 1, middle, middle + 1);
}

/** One record of state.bin. */
export function record(key: string, value: Buffer): Buffer {
  const entry = Buffer.concat([field(1, Buffer.from(key)), field(2, value)]);
  return Buffer.concat([varint(entry.length), entry]);
}

function field(number: number, content: Buffer): Buffer {
  return Buffer.concat([varint(number * 8 + 2), varint(content.length), content]);
}

function varint(value: number): Buffer {
  return value < 128 ? Buffer.of(value) : Buffer.concat([Buffer.of((value & 127) | 128), varint(value >>> 7)]);
}

/** The parts of a whole raft snapshot, which a test may spoil before they are packed. */
export function snapshotParts(
  state: Buffer = Buffer.from("state of a cluster"),
  index = 41,
  more: object = {},
): Part[] {
  const meta = Buffer.from(
    JSON.stringify({ Version: 1, ID: "bolt-snapshot", Index: index, Term: 2, Size: state.length, ...more }),
  );
  return [
    { name: "meta.json", content: meta },
    { name: "state.bin", content: state },
    { name: "SHA256SUMS", content: Buffer.from(`${sum(meta)}  meta.json\n${sum(state)}  state.bin\n`) },
    { name: "SHA256SUMS.sealed", content: Buffer.from("written by the seal") },
  ];
}

/** Packs parts as the server does: tar in gzip. */
export function packSnapshot(parts: readonly Part[]): Buffer {
  return gzipSync(tar(parts));
}

/** Packs parts as tar, with the two empty blocks at its end. */
export function tar(parts: readonly Part[], writtenAt = 0): Buffer {
  return Buffer.concat([
    ...parts.flatMap(({ name, content }) => [head(name, content.length, "0", writtenAt), padded(content)]),
    Buffer.alloc(1024),
  ]);
}

/** One tar header; `size` as octal digits, or any twelve bytes. */
export function head(name: string, size: number | Buffer, type = "0", writtenAt = 0): Buffer {
  const header = Buffer.alloc(512);
  header.write(name, 0);
  header.write("0000600\0", 100);
  if (typeof size === "number") header.write(`${size.toString(8).padStart(11, "0")}\0`, 124);
  else size.copy(header, 124);
  if (writtenAt > 0)
    header.write(
      Math.floor(writtenAt / 1000)
        .toString(8)
        .padStart(11, "0"),
      136,
    );
  header.write(type, 156);
  header.write("ustar\0", 257);
  header.write("        ", 148);
  const total = header.reduce((all, byte) => all + byte, 0);
  header.write(`${total.toString(8).padStart(6, "0")}\0 `, 148);
  return header;
}

/** Content with zeros behind it up to a whole block. */
export function padded(content: Buffer): Buffer {
  return Buffer.concat([content, Buffer.alloc((512 - (content.length % 512)) % 512)]);
}

/** A buffer in pieces of so many bytes. */
export async function* inPieces(content: Buffer, bytes: number): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < content.length; at += bytes) yield await Promise.resolve(content.subarray(at, at + bytes));
}

function sum(content: Buffer): string {
  return createHash("sha256").update(content).digest("hex");
}
