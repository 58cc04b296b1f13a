import { z } from "zod";
import { NoSuchObject } from "../cloud/object-failures.ts";
import type { Timestamp } from "../lib/clock.ts";
import { FailureError, toFailure } from "../lib/failure.ts";
import { parseJson } from "../lib/json.ts";
import type { BackupStorage } from "./destination-client.ts";
import type { VerifiedSnapshot } from "./read-snapshot.ts";

/** The content of `NAME.json` beside a snapshot that sealwatch took. Keys that a later release adds are ignored. */
const SnapshotMetadata = z.object({
  /** When the snapshot was requested, as `2026-03-01T06:00:00.000Z`. */
  takenAt: z.iso.datetime(),
  bytes: z.int().positive(),
  /** Of the whole file, in hex. */
  sha256: z.string().regex(/^[0-9a-f]{64}$/u),
  index: z.int().positive(),
  term: z.int().optional(),
  /** The cluster's name in the configuration. */
  cluster: z.string(),
  /** The destination whose schedule took it. Missing up to version 1.0.0, and if the file was written after a crash. */
  destination: z.string().optional(),
  /** True if no backup job took it, but a person or a run that was not scheduled. Missing up to version 1.3.0. */
  oneOff: z.boolean().optional(),
  // These are missing if the node did not say; all but the id also if the file was written after a crash.
  clusterId: z.string().optional(),
  node: z.string().optional(),
  /** The node's. Missing up to version 1.3.0. */
  address: z.string().optional(),
  product: z.string().optional(),
  version: z.string().optional(),
  seal: z
    .object({
      type: z.string().optional(),
      keyId: z.string().optional(),
      shares: z.int().optional(),
      threshold: z.int().optional(),
    })
    .optional(),
});
export type SnapshotMetadata = Readonly<z.infer<typeof SnapshotMetadata>>;

/** The facts that the snapshot itself does not contain. */
export type SnapshotOrigin = Pick<
  SnapshotMetadata,
  "cluster" | "clusterId" | "node" | "address" | "product" | "version" | "oneOff"
> & { readonly takenAt: Timestamp };

export function metadataOf(read: VerifiedSnapshot, origin: SnapshotOrigin): SnapshotMetadata {
  const { bytes, sha256, index, term, seal } = read;
  const { takenAt, cluster, clusterId, node, address, product, version, oneOff } = origin;
  return {
    takenAt: new Date(takenAt).toISOString(),
    bytes,
    sha256,
    index,
    term,
    cluster,
    oneOff,
    clusterId,
    node,
    address,
    product: product === "unknown" ? undefined : product,
    version: version === "" ? undefined : version,
    seal,
  };
}

type Options = { readonly signal: AbortSignal };

/** Ours have about 400 bytes; the limit keeps another program's file of that name out of memory. */
const MAX_BYTES = 16 * 1024;

export function metadataKey(snapshotKey: string): string {
  return `${snapshotKey}.json`;
}

/**
 * Reads the metadata of the snapshot `key`; undefined if there is none. Throws reason `invalid-answer` if that file is
 * damaged or another program's, and what the storage throws.
 */
export async function readMetadata(
  storage: Pick<BackupStorage, "where" | "read">,
  key: string,
  { signal }: Options,
): Promise<SnapshotMetadata | undefined> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  try {
    for await (const chunk of storage.read(metadataKey(key), { signal })) {
      chunks.push(Uint8Array.from(chunk));
      bytes += chunk.length;
      if (bytes > MAX_BYTES) break;
    }
  } catch (error) {
    if (error instanceof NoSuchObject) return undefined;
    throw error;
  }
  const parsed = SnapshotMetadata.safeParse(parseJson(Buffer.concat(chunks).toString("utf8")));
  if (parsed.success) return parsed.data;
  throw new FailureError({
    reason: "invalid-answer",
    retryable: false,
    message: `cannot read ${metadataKey(key)} in ${storage.where}: it is not the metadata that sealwatch writes; remove that file if it is corrupt`,
  });
}

/** Replaces the metadata that a deleted snapshot of that name has left behind, but never another program's file. */
export async function writeMetadata(
  storage: BackupStorage,
  key: string,
  metadata: SnapshotMetadata,
  options: Options,
): Promise<void> {
  const content = async function* (): AsyncGenerator<Uint8Array> {
    yield Buffer.from(`${JSON.stringify(metadata, undefined, 2)}\n`);
  };
  try {
    await storage.write(metadataKey(key), content(), options);
  } catch (error) {
    if (toFailure(error).reason !== "refused") throw error;
    const held = await readMetadata(storage, key, options);
    if (held === undefined) throw error;
    if (held.sha256 === metadata.sha256) return;
    await storage.remove(metadataKey(key), options);
    await storage.write(metadataKey(key), content(), options);
  }
}
