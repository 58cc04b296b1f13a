import { systemTimers } from "../../../src/app/system.ts";
import type { BackupStorage } from "../../../src/backup/destination-client.ts";
import type { SnapshotSource } from "../../../src/backup/take/take-snapshot.ts";
import { createVerifier } from "../../../src/backup/verifier.ts";
import { NoSuchObject } from "../../../src/cloud/object-failures.ts";
import { FailureError, type FailureReason } from "../../../src/lib/failure.ts";
import { silentLogger, type LogFacts, type Logger } from "../../../src/lib/logger.ts";
import { inPieces, wholeSnapshot } from "../../backup/make-snapshot.ts";

export const HOUR = 3_600_000;
export const DAY = 24 * HOUR;
export const ID = "1f0c9a7e-0000-4000-8000-000000000001";

export function failure(reason: FailureReason, message: string): FailureError {
  return new FailureError({ reason, retryable: true, message });
}

type Operation = "list" | "read" | "write" | "point" | "remove" | "clear";

/** A bucket in memory. `before` may throw or wait, to play a fault. `stored` changes a new snapshot. */
export function createBucket() {
  const objects = new Map<string, Buffer>();
  const times = new Map<Buffer, number>();
  /** New content has a new time. A buffer that is changed in place keeps its time, as with bit rot. */
  const timeOf = (content: Buffer) => times.set(content, times.get(content) ?? times.size).get(content) ?? 0;
  const changes: string[] = [];
  const faults: {
    stored?: ((content: Buffer) => Buffer) | undefined;
    before?: ((operation: Operation, key: string) => Promise<void> | void) | undefined;
  } = {};
  const change = async (operation: Operation, key: string, signal: AbortSignal): Promise<void> => {
    await faults.before?.(operation, key);
    signal.throwIfAborted();
    changes.push(`${operation} ${key}`.trim());
  };
  const held = (key: string): Buffer => {
    const found = objects.get(key);
    if (found === undefined) throw new NoSuchObject(`there is no ${key}`);
    return found;
  };
  const storage: BackupStorage = {
    where: "mem://backups/",
    keyOf: (name) => `vault/${name}`,
    pages: async function* () {
      await faults.before?.("list", "");
      yield [...objects].map(([name, content]) => ({ name, sizeBytes: content.length, modifiedMs: timeOf(content) }));
    },
    read: async function* (key, { range }) {
      await faults.before?.("read", key);
      yield held(key).subarray(range?.start, range && range.start + range.length);
    },
    write: async (key, content, { signal }) => {
      const whole = Buffer.concat(await Array.fromAsync(content));
      if (objects.has(key)) throw failure("refused", `${key} is there`);
      await change("write", key, signal);
      objects.set(key, key.endsWith(".snap") ? (faults.stored?.(whole) ?? whole) : whole);
    },
    point: async (key, target, { signal }) => {
      await change("point", key, signal);
      objects.set(key, held(target));
    },
    remove: async (key, { signal }) => {
      await change("remove", key, signal);
      objects.delete(key);
    },
    removeUnfinished: async ({ signal }) => await change("clear", "", signal),
  };
  return { storage, objects, changes, faults };
}

/** A cluster whose every snapshot differs. `body` replaces what the node sends. */
export function createSource(cluster = "prod") {
  const node: {
    id: string | undefined;
    asked: number;
    body?: ((signal: AbortSignal) => AsyncIterable<Uint8Array>) | undefined;
  } = { id: ID, asked: 0 };
  const source: SnapshotSource = {
    cluster,
    clusterId: async () => node.id,
    withSnapshot: async ({ signal }, use) => {
      node.asked += 1;
      const origin = { cluster, clusterId: node.id, node: "vault-0", product: "vault", version: "1.21.4" };
      return await use(origin, node.body?.(signal) ?? inPieces(wholeSnapshot(2000 + node.asked), 1024));
    },
  };
  return { source, node };
}

export function createLog(): { readonly logger: Logger; readonly lines: string[] } {
  const lines: string[] = [];
  const note = (message: string, facts?: LogFacts) => void lines.push(`${message}: ${String(facts?.["why"])}`);
  return { lines, logger: { ...silentLogger, warn: note, error: note } };
}

/** The parts of a job that is alone in its bucket. Each turn gets a new verifier, as after a restart. */
export function jobIn(storage: BackupStorage, budgetBytes = 1e9) {
  let remembered: string | undefined;
  const target = { cluster: "prod", destination: "s3", storage };
  return {
    ...target,
    suffix: ".snap",
    hasPointer: true,
    siblings: async () => [],
    readBack: () => createVerifier({ ...target, budgetBytes, clock: { now: () => 0 }, timers: systemTimers }),
    memory: { load: async () => remembered, save: async (text: string) => void (remembered = text) },
  };
}
