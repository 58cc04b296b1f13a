import { refusal } from "../lib/failure.ts";
import type { VerifiedSnapshot } from "./read-snapshot.ts";
import type { SnapshotOrigin } from "./snapshot-metadata.ts";

/** Keeps the snapshots of one cluster. A snapshot is stored completely or not at all. */
export type SnapshotStore = {
  readonly where: string;
  /** Throws `FailureError` if it is plain, without writing, that `save` would fail. */
  readonly check?: (options: { readonly signal: AbortSignal }) => Promise<void>;
  /**
   * Verifies the snapshot before giving it its name, and never replaces one. With an `origin` it writes the metadata
   * too. Throws `FailureError`.
   */
  readonly save: (
    name: string,
    content: AsyncIterable<Uint8Array>,
    options: { readonly signal: AbortSignal; readonly origin?: SnapshotOrigin },
  ) => Promise<VerifiedSnapshot>;
  /** Verifies a stored snapshot; undefined if it is missing or incomplete. Throws `FailureError`. */
  readonly find: (name: string, options: { readonly signal: AbortSignal }) => Promise<VerifiedSnapshot | undefined>;
};

type StoredSnapshot = Pick<VerifiedSnapshot, "bytes" | "sha256" | "index"> & { readonly name: string };

/** Without a `destination`, the cluster's first one is meant. */
type Options = { readonly signal: AbortSignal; readonly destination?: string | undefined };

/** The `SnapshotStore`s of all clusters, as the steps of runbooks use them. */
export type SnapshotTarget = {
  /** Describes the destination; undefined if the cluster has no such one. */
  readonly describe: (cluster: string, destination?: string) => string | undefined;
  readonly check: (cluster: string, options: Options) => Promise<void>;
  readonly save: (
    cluster: string,
    name: string,
    content: AsyncIterable<Uint8Array>,
    options: Options & { readonly origin?: SnapshotOrigin },
  ) => Promise<StoredSnapshot>;
  readonly find: (cluster: string, name: string, options: Options) => Promise<StoredSnapshot | undefined>;
};

/**
 * `stores` has each cluster's first destination, and `named` finds the others; without it, every name means the first.
 * `save` and `find` throw reason `refused` if there is none.
 */
export function createSnapshotTarget(
  stores: ReadonlyMap<string, SnapshotStore>,
  named: (cluster: string, destination: string) => SnapshotStore | undefined = (cluster) => stores.get(cluster),
): SnapshotTarget {
  const lookUp = (cluster: string, destination: string | undefined): SnapshotStore | undefined =>
    destination === undefined ? stores.get(cluster) : named(cluster, destination);
  const storeOf = (cluster: string, { destination }: Options): SnapshotStore => {
    const store = lookUp(cluster, destination);
    if (store !== undefined) return store;
    const why =
      destination === undefined
        ? "no destination is configured"
        : `it has no destination "${destination}" that stores files`;
    throw refusal(
      `cannot keep a snapshot of ${cluster}: ${why}; give it a directory or a bucket in clusters[].backups`,
    );
  };
  return {
    describe: (cluster, destination) => lookUp(cluster, destination)?.where,
    check: async (cluster, options) => await storeOf(cluster, options).check?.(options),
    save: async (cluster, name, content, options) =>
      toStoredSnapshot(name, await storeOf(cluster, options).save(requirePlainName(name), content, options)),
    find: async (cluster, name, options) => {
      const found = await storeOf(cluster, options).find(requirePlainName(name), options);
      return found === undefined ? undefined : toStoredSnapshot(name, found);
    },
  };
}

/** Refuses names that are paths: they could lead out of the directory or the bucket's prefix. */
function requirePlainName(name: string): string {
  if (/^[^./\\\p{Cc}][^/\\\p{Cc}]*$/u.test(name)) return name;
  throw refusal(
    `cannot use "${name}" as the name of a snapshot: it is a path or a hidden name; give a plain file name`,
  );
}

function toStoredSnapshot(name: string, { bytes, sha256, index }: VerifiedSnapshot): StoredSnapshot {
  return { name, bytes, sha256, index };
}
