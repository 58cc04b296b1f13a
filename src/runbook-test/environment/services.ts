import { createHash } from "node:crypto";
import type { FindLastGood, PrometheusApi, RevocationList, Series } from "../../actions/services.ts";
import { readSnapshot, type VerifiedSnapshot } from "../../backup/read-snapshot.ts";
import { metadataOf } from "../../backup/snapshot-metadata.ts";
import type { SnapshotStore } from "../../backup/snapshot-target.ts";
import type { Clock, Timestamp } from "../../lib/clock.ts";
import { FailureError } from "../../lib/failure.ts";
import { snapshotArchive } from "../../sandbox/vault/routes/raft.ts";
import { accessorOf } from "../../sandbox/vault/token-access.ts";
import type { ClusterSetting } from "../cluster-setting.ts";

/** The raft index of the snapshots that exist when a test begins. */
const INDEX = 30;

export type MemorySnapshots = SnapshotStore & {
  /** zlib works in the thread pool, and virtual time must wait for it even while a node hangs. */
  readonly isVerifying: () => boolean;
};

/**
 * Keeps snapshots in memory, starting with valid ones of these names. Saved snapshots are verified as in production.
 */
export function createMemorySnapshots(names: readonly string[]): MemorySnapshots {
  let verifying = 0;
  const verify: typeof readSnapshot = async (file, options) => {
    // Finish the download first, because it may wait for virtual time, which does not advance during a verification.
    const chunks = await Array.fromAsync(file);
    verifying++;
    try {
      return await readSnapshot(streamOf(chunks), options);
    } finally {
      verifying--;
    }
  };
  const held = new Map<string, VerifiedSnapshot>();
  return {
    where: "the backups of a rehearsal",
    save: async (name, content, options) => {
      const read = await verify(content, options);
      if (held.has(name) || names.includes(name)) throw nameTakenError(name);
      held.set(name, read);
      return read;
    },
    find: async (name, options) =>
      names.includes(name) ? await verify(streamOf([snapshotArchive(INDEX)]), options) : held.get(name),
    isVerifying: () => verifying > 0,
  };
}

async function* streamOf(chunks: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
  yield* chunks;
}

function nameTakenError(name: string): FailureError {
  const message = `cannot save the snapshot ${name}: there is a file of this name; choose another name`;
  return new FailureError({ reason: "refused", retryable: false, message });
}

/** The last of the test's `snapshots` is the newest, and was taken at `at`. Its `damagedSnapshots` are newer. */
export function simulatedLastGood(
  setting: ClusterSetting,
  snapshotStore: SnapshotStore,
  at: Timestamp | undefined,
): FindLastGood {
  const { snapshots = [], damagedSnapshots = [], snapshotClusterId: clusterId } = setting;
  const destination = "nightly";
  return async (cluster, { name, signal }) => {
    const key = name ?? snapshots.at(-1) ?? "";
    const read = await snapshotStore.find(key, { signal });
    const metadata =
      read && clusterId !== undefined ? metadataOf(read, { cluster, clusterId, takenAt: at ?? 0 }) : undefined;
    return {
      found: read && { destination, where: snapshotStore.where, key, at, read, metadata },
      passedOver: damagedSnapshots
        .filter((each) => name === undefined || each === name)
        .map((each) => `${destination}: ${each} is damaged: its gzip is broken`),
      unread: [],
    };
  };
}

/** Responds as the test says: one series without labels, or none. */
export function createScriptedPrometheus(
  responses: Exclude<ClusterSetting["prometheus"], undefined>,
  clock: Clock,
): PrometheusApi {
  const valuesOf = (query: string): readonly number[] | undefined => {
    const values = responses.find((each) => query.includes(each.query))?.values;
    if (values === "fails") throw unreachableError();
    return values;
  };
  const seriesOf = (points: Series["points"]): readonly Series[] => [{ labels: {}, points }];
  return {
    query: async (query) => {
      const last = valuesOf(query)?.at(-1);
      return await Promise.resolve(last === undefined ? [] : seriesOf([[clock.now(), last]]));
    },
    queryRange: async (query, { from, to, stepMs }) => {
      const values = valuesOf(query);
      if (values === undefined) return await Promise.resolve([]);
      const steps = Math.floor((to - from) / stepMs) + 1;
      // Each value holds until the next, so two numbers can describe a whole hour.
      const at = (step: number): number => values[Math.floor((step * values.length) / steps)] ?? 0;
      return await Promise.resolve(
        seriesOf(Array.from({ length: steps }, (_, step) => [from + step * stepMs, at(step)])),
      );
    },
  };
}

function unreachableError(): FailureError {
  return new FailureError({
    reason: "unreachable",
    retryable: true,
    message: "cannot ask Prometheus: it does not answer; look at prometheus.url",
  });
}

/** The live tokens on a test's revocation lists. They are not secrets, because they grant no real access. */
export function simulatedTokens({ lists = [] }: ClusterSetting): readonly string[] {
  return lists.flatMap(({ name, tokens }) => tokensOf(name, tokens));
}

type WantedList = { readonly cluster: string; readonly name: string; readonly testStart: Timestamp };

/** Builds a revocation list from the test's description, with the accessors of the simulated cluster's tokens. */
export function simulatedList({ lists = [] }: ClusterSetting, wanted: WantedList): RevocationList | undefined {
  const { cluster, name, testStart } = wanted;
  const setting = lists.find((each) => each.name === name);
  if (setting === undefined) return undefined;
  const { tokens, ended, unresolved, age = 0 } = setting;
  const items = tokensOf(name, tokens + ended).map((token, index) => ({
    id: index + 1,
    accessor: accessorOf(token),
    displayName: `leaked-${index + 1}`,
    requests: 10,
  }));
  const digest = `sha256:${createHash("sha256").update(JSON.stringify(setting)).digest("hex")}`;
  return { cluster, digest, madeAt: testStart - age, items, unresolved };
}

function tokensOf(name: string, many: number): readonly string[] {
  return Array.from({ length: many }, (_, index) => `rehearsal-${name}-${index + 1}`);
}
