import { createHash } from "node:crypto";
import type { Timestamp } from "../lib/clock.ts";
import type { ByteReader } from "./snapshot/byte-reader.ts";
import { readGzip } from "./snapshot/gzip.ts";
import { InvalidSnapshotError } from "./snapshot/invalid-snapshot.ts";
import { GZIP_HEADER, otherFormat } from "./snapshot/other-formats.ts";
import { createStateScanner, type StateFacts } from "./snapshot/state.ts";
import { BLOCK, isHeader, tarMembers, type TarMember } from "./snapshot/tar.ts";
import { countOf, fieldsOf, printable } from "./snapshot/untrusted.ts";

export { InvalidSnapshotError, invalidSnapshotFailure, type SnapshotFinding } from "./snapshot/invalid-snapshot.ts";
export type { SnapshotSeal } from "./snapshot/state.ts";

export type VerifiedSnapshot = SnapshotFacts & { readonly bytes: number; readonly sha256: string };

/** A fact that the file does not contain is absent. */
type SnapshotFacts = StateFacts & {
  /** The snapshot contains everything up to this raft index. */
  readonly index: number;
  readonly term: number;
  readonly stateBytes: number;
  /** By the server's clock. */
  readonly writtenAt?: Timestamp;
  /** Raft's members at that time. */
  readonly members?: readonly { readonly id: string; readonly isVoter: boolean }[];
};

/** `keep` gets each chunk of the file before it is unpacked. */
type Options = { readonly signal: AbortSignal; readonly keep?: (chunk: Uint8Array) => Promise<void> };

/**
 * Verifies a snapshot (a gzipped tar) as a stream, a few chunks in memory at a time. Throws `InvalidSnapshotError` if
 * it is incomplete, `AbortError` on abort, and whatever the source or `keep` throws. Without the cluster's keys this
 * cannot tell whether the snapshot can be decrypted, or whether the checksums were forged too.
 */
export async function readSnapshot(
  file: AsyncIterable<Uint8Array>,
  { signal, keep }: Options,
): Promise<VerifiedSnapshot> {
  const sum = createHash("sha256");
  let bytes = 0;
  const counted = async function* (): AsyncGenerator<Uint8Array> {
    for await (const chunk of file) {
      bytes += chunk.length;
      sum.update(chunk);
      await keep?.(chunk);
      yield chunk;
    }
  };
  const facts = await readGzip(counted(), readArchive, signal);
  return { ...facts, bytes, sha256: sum.digest("hex") };
}

/** The parts of a raft snapshot, in the order in which the server writes them. The cluster's seal encrypts the last. */
const PARTS = ["meta.json", "state.bin", "SHA256SUMS", "SHA256SUMS.sealed"] as const;

/** Limit for all parts but state.bin. OpenBao itself accepts less than 8 KiB. */
const MAX_SMALL_PART_BYTES = 16 * 1024;

/** Limit for state.bin, far above what raft can serve. */
const MAX_STATE_BYTES = 2 ** 40;

async function readArchive(archive: ByteReader): Promise<SnapshotFacts> {
  await requireSnapshotStart(archive);
  const members = tarMembers(archive);
  const next = async (name: (typeof PARTS)[number]): Promise<TarMember> => {
    const { done, value } = await members.next();
    if (done === true)
      throw new InvalidSnapshotError(name === "SHA256SUMS.sealed" ? "unsealed" : "truncated", `${name} is missing`);
    if (value.name !== name)
      throw new InvalidSnapshotError("corrupt", `its part ${PARTS.indexOf(name) + 1} is not ${name}`);
    return value;
  };
  const first = await next("meta.json");
  const metaJson = await readSmall(first);
  const meta = fieldsOf(metaJson);
  const { sha256, isConsul, ...state } = await readState(await next("state.bin"), meta["Size"]);
  const metaSum = createHash("sha256").update(metaJson).digest("hex");
  requireSums(await readSmall(await next("SHA256SUMS")), { "meta.json": metaSum, "state.bin": sha256 });
  if (isConsul)
    throw new InvalidSnapshotError("foreign", "it is a snapshot of Consul", "check it with consul snapshot inspect");
  const sealed = await readSmall(await next("SHA256SUMS.sealed"));
  if ((await members.next()).done !== true)
    throw new InvalidSnapshotError("trailing-data", "its part 5 is not the end");
  if (sealed.length === 0) throw new InvalidSnapshotError("unsealed", "SHA256SUMS.sealed is empty");
  if (state.stateBytes === 0) throw new InvalidSnapshotError("empty", "state.bin is empty");
  return { ...raftFactsOf(meta), ...state, ...(first.modifiedAt !== undefined && { writtenAt: first.modifiedAt }) };
}

/** Limits what is unpacked of a gzip of something else, to see whether the gzip itself is broken. */
const MAX_OTHER_FORMAT_BYTES = 1024 * 1024;

/** Distinguishes a gzip of something else from a snapshot, even from one whose start is damaged. */
async function requireSnapshotStart(archive: ByteReader): Promise<void> {
  const start = await archive.peek(4 * BLOCK);
  if (start.length === 0) throw new InvalidSnapshotError("empty", "its gzip is empty");
  const name = start.toString("latin1", 0, 100).split("\0")[0] ?? "";
  const isCutOff = start.length < BLOCK && "meta.json".startsWith(name);
  // OpenBao does not compress, so the names of its parts show through whatever is wrapped around its gzip.
  const isDamaged = !isHeader(start) && start.includes("state.bin\0") && !start.includes(GZIP_HEADER);
  if (/^(?:PaxHeaders\.\d+\/)?meta\.json$/u.test(name) || isCutOff || isDamaged) return;
  await archive.peek(MAX_OTHER_FORMAT_BYTES);
  throw otherFormat("what its gzip holds is", start);
}

async function readSmall({ name, size, content }: TarMember): Promise<Buffer> {
  if (size > MAX_SMALL_PART_BYTES) throw new InvalidSnapshotError("endless", `${name} is too long`);
  return Buffer.concat(await Array.fromAsync(content()));
}

/** Consul, which some clusters store their data in, packs the same parts but the last. Its state is MessagePack. */
const CONSUL_START = Buffer.from("\x81\xA9LastIndex", "latin1");

async function readState({ size, content }: TarMember, announced: unknown) {
  if (announced === undefined) throw notByServer();
  if (size !== announced)
    throw new InvalidSnapshotError("corrupt", "state.bin does not have the size given in meta.json");
  if (size > MAX_STATE_BYTES) throw new InvalidSnapshotError("endless", "state.bin claims to be larger than 1 TiB");
  const sum = createHash("sha256");
  const walk = createStateScanner();
  let start = Buffer.alloc(0);
  for await (const chunk of content()) {
    if (start.length < CONSUL_START.length) start = Buffer.concat([start, chunk]).subarray(0, CONSUL_START.length);
    sum.update(chunk);
    walk.push(chunk);
  }
  return { ...walk.end(), stateBytes: size, sha256: sum.digest("hex"), isConsul: start.equals(CONSUL_START) };
}

/** A server writes one `<64 hex digits>  <name>` per line, in any order, and the seal covers exactly these bytes. */
function requireSums(file: Buffer, sums: Readonly<Record<string, string>>): void {
  const lines = file.toString("latin1").split(/(?<=\n)/u);
  for (const [name, sum] of Object.entries(sums))
    if (!lines.includes(`${sum}  ${name}\n`))
      throw new InvalidSnapshotError("corrupt", `${name} does not match its checksum in SHA256SUMS`);
  if (lines.length !== 2) throw new InvalidSnapshotError("corrupt", "SHA256SUMS has more than its two lines");
}

function raftFactsOf(meta: Readonly<Record<string, unknown>>): Pick<SnapshotFacts, "index" | "term" | "members"> {
  const version = countOf(meta["Version"]);
  if (version !== undefined && version > 1)
    throw new InvalidSnapshotError(
      "foreign",
      "its format is newer than version 1, which sealwatch knows",
      "upgrade sealwatch",
    );
  const index = countOf(meta["Index"]);
  const term = countOf(meta["Term"]);
  if (version === undefined || index === undefined || term === undefined) throw notByServer();
  const { Servers: servers } = Object(meta["Configuration"]) as Readonly<Record<string, unknown>>;
  if (!Array.isArray(servers)) return { index, term };
  const members = servers.map((server) => {
    const { ID: id, Suffrage: suffrage } = Object(server) as Readonly<Record<string, unknown>>;
    return { id: printable(id) ?? "?", isVoter: suffrage === 0 };
  });
  return { index, term, members };
}

function notByServer(): InvalidSnapshotError {
  return new InvalidSnapshotError("corrupt", "meta.json is not what a server writes");
}
