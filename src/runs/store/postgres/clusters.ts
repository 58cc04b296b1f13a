import { z } from "zod";
import type { DiagnosisStore } from "../../../diagnosis/stored-memory.ts";
import { wait, type Timers } from "../../../lib/clock.ts";
import { toFailure } from "../../../lib/failure.ts";
import type { Logger } from "../../../lib/logger.ts";
import type { ClusterIdentity, IdentityMemory } from "../../../vault/cluster.ts";
import { DiagnosisRow } from "../rows.ts";
import type { StoredClusters } from "../store.ts";
import type { PostgresOptions } from "./connection.ts";
import { openDatabase, type Database } from "./database.ts";

const RETRY_MS = 5000;

const IdentityRow = z.object({ cluster: z.string(), clusterId: z.string(), clusterName: z.string() });

const COLUMNS = 'cluster, cluster_id AS "clusterId", cluster_name AS "clusterName"';

/** Writes only if no other replica has stored a different id. `$4` is the id that we knew, or null. No row: we lost. */
const SAVE_IDENTITY = `
  INSERT INTO sealwatch.identities AS held (cluster, cluster_id, cluster_name) VALUES ($1, $2, $3)
  ON CONFLICT (cluster) DO UPDATE SET cluster_id = excluded.cluster_id, cluster_name = excluded.cluster_name
  WHERE held.cluster_id IN ($2, $4)
  RETURNING cluster`;

export type PostgresIdentities = IdentityMemory & {
  /** Stops retrying, and waits for the write in progress. */
  readonly close: () => Promise<void>;
};

export type IdentitiesDeps = { readonly database: Database; readonly timers: Timers; readonly logger: Logger };

/**
 * Stores the identity that each cluster reported while unsealed. Reads all of them now; `save` writes in the background
 * and retries until it succeeds. If two replicas pin a cluster at once, the first write wins: the other replica adopts
 * it, and refuses nodes that report something else.
 */
export async function openPostgresIdentities(deps: IdentitiesDeps): Promise<PostgresIdentities> {
  const known = await readIdentities(deps.database);
  const take = (rows: readonly unknown[]): void => {
    for (const [cluster, identity] of identitiesOf(rows)) known.set(cluster, identity);
  };
  const closing = new AbortController();
  let writing: Promise<void> = Promise.resolve();
  const write = async (cluster: string, identity: ClusterIdentity, before: string | undefined): Promise<void> => {
    while (!closing.signal.aborted) {
      try {
        return take(await pin(deps.database, { cluster, identity, before }));
      } catch (error) {
        deps.logger.warn("a cluster's identity is not stored yet", { cluster, why: toFailure(error).message });
        await wait(RETRY_MS, deps.timers, closing.signal);
      }
    }
  };
  return {
    load: (cluster) => known.get(cluster),
    save: (cluster, identity) => {
      const before = known.get(cluster)?.clusterId;
      known.set(cluster, { ...identity });
      writing = writing.then(async () => await write(cluster, identity, before));
    },
    close: async () => {
      closing.abort();
      await writing;
    },
  };
}

type Pin = { readonly cluster: string; readonly identity: ClusterIdentity; readonly before: string | undefined };

/** Returns the row of the replica that was first, or nothing if this one was. */
async function pin(database: Database, { cluster, identity, before }: Pin): Promise<readonly unknown[]> {
  const queryOptions = { what: "store a cluster's identity", again: "once" } as const;
  const values = [cluster, identity.clusterId, identity.clusterName, before ?? null];
  const saved = await database.execute(queryOptions, { text: SAVE_IDENTITY, values });
  if (saved.length > 0) return [];
  const text = `SELECT ${COLUMNS} FROM sealwatch.identities WHERE cluster = $1`;
  return await database.execute(queryOptions, { text, values: [cluster] });
}

export async function readIdentities(database: Database): Promise<Map<string, ClusterIdentity>> {
  const text = `SELECT ${COLUMNS} FROM sealwatch.identities`;
  return identitiesOf(await database.execute({ what: "read the clusters' identities", again: "once" }, { text }));
}

function identitiesOf(rows: readonly unknown[]): Map<string, ClusterIdentity> {
  return new Map(rows.map((row) => IdentityRow.parse(row)).map(({ cluster, ...identity }) => [cluster, identity]));
}

const SAVE_DIAGNOSIS = `
  INSERT INTO sealwatch.diagnoses (cluster, memory) VALUES ($1, $2)
  ON CONFLICT (cluster) DO UPDATE SET memory = excluded.memory`;

/** Stores the latest diagnosis of each cluster, whichever replica made it. */
export function createPostgresDiagnoses(database: Database): DiagnosisStore {
  return {
    async list() {
      const text = "SELECT cluster, memory FROM sealwatch.diagnoses";
      const rows = await database.execute({ what: "read what was seen of the clusters", again: "once" }, { text });
      return rows.map((row) => DiagnosisRow.parse(row));
    },
    async save(cluster, memory) {
      const queryOptions = { what: "store what was seen of a cluster", again: "unsent" } as const;
      await database.execute(queryOptions, { text: SAVE_DIAGNOSIS, values: [cluster, memory] });
    },
  };
}

/** Changes nothing. Throws if there is no store, or its schema is older. */
export async function peekPostgres(options: PostgresOptions): Promise<StoredClusters> {
  const database = openDatabase(options);
  try {
    const [identities, memories] = await Promise.all([
      readIdentities(database),
      createPostgresDiagnoses(database).list(),
    ]);
    return { identities, memories };
  } finally {
    await database.close();
  }
}
