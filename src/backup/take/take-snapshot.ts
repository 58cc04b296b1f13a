import type { Clock } from "../../lib/clock.ts";
import type { BackupStorage } from "../destination-client.ts";
import { metadataOf, type SnapshotMetadata, type SnapshotOrigin } from "../snapshot-metadata.ts";
import { createStoredSnapshots } from "../stored-snapshots.ts";
import type { Watchdog } from "./stall-guard.ts";

type Options = { readonly signal: AbortSignal };

/** A cluster, as far as snapshots need it. The methods throw `FailureError`. */
export type SnapshotSource = {
  readonly cluster: string;
  /** The pinned or remembered id; only without one are the nodes queried. Undefined if none of them reports it. */
  readonly clusterId: (options: Options) => Promise<string | undefined>;
  /** Calls the active node, and no node of another cluster. The stream and the login end when `use` does. */
  readonly withSnapshot: <T>(
    options: Options,
    use: (origin: Omit<SnapshotOrigin, "takenAt">, body: AsyncIterable<Uint8Array>) => Promise<T>,
  ) => Promise<T>;
};

type SnapshotRequest = {
  readonly source: SnapshotSource;
  readonly storage: BackupStorage;
  readonly nameOf: (origin: SnapshotOrigin) => string;
  readonly clock: Clock;
  readonly onBytes?: (bytes: number) => void;
};

export type TakenSnapshot = { readonly name: string; readonly key: string; readonly metadata: SnapshotMetadata };

/** Streams one snapshot into the storage, where it appears only if it is intact. The caller writes the metadata. */
export async function takeSnapshot(request: SnapshotRequest, { signal, waitFor }: Watchdog): Promise<TakenSnapshot> {
  const { source, storage, nameOf, clock, onBytes } = request;
  const takenAt = clock.now();
  waitFor(`the active node of ${source.cluster}`);
  return await source.withSnapshot({ signal }, async (from, body) => {
    const origin = { ...from, takenAt };
    const name = nameOf(origin);
    const watchedChunks = async function* (): AsyncGenerator<Uint8Array> {
      const node = `the node ${origin.node}`;
      waitFor(node);
      for await (const chunk of body) {
        onBytes?.(chunk.length);
        waitFor(`${storage.where} (writing ${name})`);
        yield chunk;
        waitFor(node);
      }
      waitFor(`${storage.where} (writing ${name})`);
    };
    waitFor(`${storage.where} (writing ${name})`);
    const read = await createStoredSnapshots(storage).save(name, watchedChunks(), { signal });
    return { name, key: storage.keyOf(name), metadata: metadataOf(read, origin) };
  });
}
