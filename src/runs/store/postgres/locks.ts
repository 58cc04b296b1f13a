import { z } from "zod";
import type { TimedLock } from "../../../lib/timed-lock.ts";
import type { ClusterLocks, InstanceRegistry } from "../../runner/ports.ts";
import { isHolderAlive, type Machine } from "../holder.ts";
import { finishedRunLockError } from "../store.ts";
import type { Database } from "./database.ts";

const Holder = z.object({ runId: z.string(), since: z.coerce.number() });
const Listed = Holder.extend({ cluster: z.string() });

/**
 * Takes no lock for a finished run; `FOR SHARE` serializes this with a run that is just finishing. The update changes
 * nothing, but makes the statement return the existing row.
 */
const ACQUIRE = `
  WITH run AS (SELECT open FROM sealwatch.runs WHERE id = $2 FOR SHARE)
  INSERT INTO sealwatch.cluster_locks AS held (cluster, run_id, since)
  SELECT $1, $2, $3::bigint WHERE coalesce((SELECT open FROM run), true)
  ON CONFLICT (cluster) DO UPDATE SET since = held.since
  RETURNING run_id AS "runId", since`;

/** The SQL function `append` releases the lock of a run that ends. */
export function createPostgresLocks(database: Database): ClusterLocks {
  return {
    async acquire(cluster, runId, at) {
      const queryOptions = { what: `take the lock of cluster ${cluster}`, again: "once" } as const;
      const [row] = await database.execute(queryOptions, { text: ACQUIRE, values: [cluster, runId, at] });
      if (row === undefined) throw finishedRunLockError(cluster, runId);
      return Holder.parse(row);
    },
    async release(cluster, runId) {
      const text = "DELETE FROM sealwatch.cluster_locks WHERE cluster = $1 AND run_id = $2 RETURNING cluster";
      // No retry once sent: the second result would be "not held".
      const queryOptions = { what: `give back the lock of cluster ${cluster}`, again: "unsent" } as const;
      return (await database.execute(queryOptions, { text, values: [cluster, runId] })).length === 1;
    },
    async list() {
      const text = 'SELECT cluster, run_id AS "runId", since FROM sealwatch.cluster_locks ORDER BY cluster';
      return (await database.execute({ what: "list the locks", again: "once" }, { text })).map((row) =>
        Listed.parse(row),
      );
    },
  };
}

const EpochRow = z.object({ epoch: z.coerce.number() });

const ACQUIRE_TIMED = `
  INSERT INTO sealwatch.walk_locks AS held (name, epoch, expires_at) VALUES ($1, 1, sealwatch.now_ms() + $2)
  ON CONFLICT (name) DO UPDATE SET epoch = held.epoch + 1, expires_at = excluded.expires_at
  WHERE held.expires_at <= sealwatch.now_ms()
  RETURNING epoch`;

const RENEW_TIMED = `
  UPDATE sealwatch.walk_locks SET expires_at = sealwatch.now_ms() + $3 WHERE name = $1 AND epoch = $2 RETURNING epoch`;
const RELEASE_TIMED = "UPDATE sealwatch.walk_locks SET expires_at = 0 WHERE name = $1 AND epoch = $2";

/**
 * Uses the database's clock, because replicas' clocks may differ by more than a lock's lifetime. Each statement is its
 * own transaction, so exactly one of two replicas wins.
 */
export function createPostgresTimedLock(database: Database): TimedLock {
  return {
    async acquire(name, { ttlMs }) {
      // No retry once sent: the second try would be refused by our own lock.
      const queryOptions = { what: `take the lock ${name}`, again: "unsent" } as const;
      const [row] = await database.execute(queryOptions, { text: ACQUIRE_TIMED, values: [name, ttlMs] });
      return row === undefined ? undefined : { name, ...EpochRow.parse(row) };
    },
    async renew({ name, epoch }, { ttlMs }) {
      const values = [name, epoch, ttlMs];
      const rows = await database.execute(
        { what: `renew the lock ${name}`, again: "once" },
        { text: RENEW_TIMED, values },
      );
      return rows.length === 1;
    },
    async release({ name, epoch }) {
      const queryOptions = { what: `give back the lock ${name}`, again: "once" } as const;
      await database.execute(queryOptions, { text: RELEASE_TIMED, values: [name, epoch] });
    },
  };
}

/** Also deletes, after a day, the rows of instances that died without leaving. */
const HEARTBEAT = `
  WITH forgotten AS (
    DELETE FROM sealwatch.holders WHERE holder <> $1 AND beat_at < clock_timestamp() - interval '1 day'
  )
  INSERT INTO sealwatch.holders (holder, beat_at, reads_texts) VALUES ($1, clock_timestamp(), true)
  ON CONFLICT (holder) DO UPDATE SET beat_at = excluded.beat_at`;

const HEARTBEAT_AGE = `
  SELECT (extract(epoch FROM clock_timestamp() - beat_at) * 1000)::float8 AS ms FROM sealwatch.holders WHERE holder = $1`;

const HeartbeatAgeRow = z.object({ ms: z.number() }).optional();

/** Uses the database's clock, because replicas' clocks may differ. */
export function createPostgresHolders(database: Database, machine: Machine): InstanceRegistry {
  return {
    async beat(holder) {
      const queryOptions = { what: "record that this instance lives", again: "once" } as const;
      await database.execute(queryOptions, { text: HEARTBEAT, values: [holder] });
    },
    async isAlive(holder) {
      const queryOptions = { what: "read which instances live", again: "once" } as const;
      const [row] = await database.execute(queryOptions, { text: HEARTBEAT_AGE, values: [holder] });
      const heartbeatAge = HeartbeatAgeRow.parse(row);
      return isHolderAlive(
        holder,
        { beatAt: heartbeatAge === undefined ? undefined : 0, at: heartbeatAge?.ms ?? 0 },
        machine,
      );
    },
    async leave(holder) {
      const text = "DELETE FROM sealwatch.holders WHERE holder = $1";
      await database.execute({ what: "record that this instance leaves", again: "once" }, { text, values: [holder] });
    },
  };
}
