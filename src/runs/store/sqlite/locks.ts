import { z } from "zod";
import type { TimedLock } from "../../../lib/timed-lock.ts";
import type { ClusterLocks, InstanceRegistry } from "../../runner/ports.ts";
import { isHolderAlive, type Machine } from "../holder.ts";
import { finishedRunLockError } from "../store.ts";
import { attempt, transact, type Database } from "./database.ts";

const Holder = z.object({ runId: z.string(), since: z.number() });
const Listed = Holder.extend({ cluster: z.string() });

/** `RunStore.append` releases the lock of a run that ends. */
export function createSqliteLocks(database: Database): ClusterLocks {
  const { path, sqlite } = database;
  const hasEnded = sqlite.prepare("SELECT 1 FROM runs WHERE id = ? AND open = 0");
  // The update changes nothing, but makes the statement return the existing row.
  const take = sqlite.prepare(
    `INSERT INTO cluster_locks (cluster, run_id, since) VALUES (:cluster, :runId, :since)
     ON CONFLICT (cluster) DO UPDATE SET since = since RETURNING run_id AS "runId", since`,
  );
  const release = sqlite.prepare("DELETE FROM cluster_locks WHERE cluster = ? AND run_id = ?");
  const list = sqlite.prepare('SELECT cluster, run_id AS "runId", since FROM cluster_locks ORDER BY cluster');
  return {
    async acquire(cluster, runId, at) {
      return transact(database, `take the lock of cluster ${cluster}`, () => {
        if (hasEnded.get(runId) !== undefined) throw finishedRunLockError(cluster, runId);
        return Holder.parse(take.get({ cluster, runId, since: at }));
      });
    },
    async release(cluster, runId) {
      const what = `give back the lock of cluster ${cluster}`;
      return attempt(what, path, () => release.run(cluster, runId)).changes === 1;
    },
    list: async () => attempt("list the locks", path, () => list.all()).map((row) => Listed.parse(row)),
  };
}

const EpochRow = z.object({ epoch: z.number() });

/** Each statement is its own transaction, so exactly one of two processes wins. */
export function createSqliteTimedLock({ path, sqlite }: Database): TimedLock {
  const acquire = sqlite.prepare(
    `INSERT INTO walk_locks (name, epoch, expires_at) VALUES (:name, 1, :until)
     ON CONFLICT (name) DO UPDATE SET epoch = epoch + 1, expires_at = excluded.expires_at WHERE expires_at <= :at
     RETURNING epoch`,
  );
  const renew = sqlite.prepare("UPDATE walk_locks SET expires_at = :until WHERE name = :name AND epoch = :epoch");
  const release = sqlite.prepare("UPDATE walk_locks SET expires_at = 0 WHERE name = :name AND epoch = :epoch");
  return {
    async acquire(name, { at, ttlMs }) {
      const row = attempt(`take the lock ${name}`, path, () => acquire.get({ name, at, until: at + ttlMs }));
      return row === undefined ? undefined : { name, ...EpochRow.parse(row) };
    },
    async renew({ name, epoch }, { at, ttlMs }) {
      const held = attempt(`renew the lock ${name}`, path, () => renew.run({ name, epoch, until: at + ttlMs }));
      return held.changes === 1;
    },
    async release({ name, epoch }) {
      attempt(`give back the lock ${name}`, path, () => release.run({ name, epoch }));
    },
  };
}

/** The rows of instances that died without leaving are deleted after a day. */
const FORGET_AFTER_MS = 86_400_000;

const BeatRow = z.object({ beat_at: z.number() }).optional();

export function createSqliteHolders(database: Database, machine: Machine): InstanceRegistry {
  const { path, sqlite } = database;
  const beat = sqlite.prepare(
    "INSERT INTO holders (holder, beat_at) VALUES (?, ?) ON CONFLICT (holder) DO UPDATE SET beat_at = excluded.beat_at",
  );
  const forget = sqlite.prepare("DELETE FROM holders WHERE beat_at < ?");
  const lastBeat = sqlite.prepare("SELECT beat_at FROM holders WHERE holder = ?");
  const leave = sqlite.prepare("DELETE FROM holders WHERE holder = ?");
  return {
    async beat(holder, at) {
      transact(database, "record that this instance lives", () => {
        beat.run(holder, at);
        forget.run(at - FORGET_AFTER_MS);
      });
    },
    async isAlive(holder, at) {
      const row = attempt("read which instances live", path, () => lastBeat.get(holder));
      return isHolderAlive(holder, { beatAt: BeatRow.parse(row)?.beat_at, at }, machine);
    },
    async leave(holder) {
      attempt("record that this instance leaves", path, () => leave.run(holder));
    },
  };
}
