import { z } from "zod";
import type { DiagnosisStore } from "../../../diagnosis/stored-memory.ts";
import type { IdentityMemory } from "../../../vault/cluster.ts";
import { DiagnosisRow } from "../rows.ts";
import type { StoredClusters } from "../store.ts";
import { attempt, openReadOnly, type Database } from "./database.ts";
import { refuseIncompatible } from "./migrate.ts";

const IdentityRow = z.object({ clusterId: z.string(), clusterName: z.string() });

/** Stores the identity that each cluster reported while unsealed. */
export function createSqliteIdentities({ path, sqlite }: Database): IdentityMemory {
  const load = sqlite.prepare(
    'SELECT cluster_id AS "clusterId", cluster_name AS "clusterName" FROM identities WHERE cluster = ?',
  );
  const save = sqlite.prepare(
    `INSERT INTO identities (cluster, cluster_id, cluster_name) VALUES (:cluster, :clusterId, :clusterName)
     ON CONFLICT (cluster) DO UPDATE SET cluster_id = excluded.cluster_id, cluster_name = excluded.cluster_name`,
  );
  return {
    load(cluster) {
      const row = attempt("read a cluster's identity", path, () => load.get(cluster));
      return row === undefined ? undefined : IdentityRow.parse(row);
    },
    save(cluster, { clusterId, clusterName }) {
      attempt("store a cluster's identity", path, () => save.run({ cluster, clusterId, clusterName }));
    },
  };
}

/** Stores the latest diagnosis of each cluster. */
export function createSqliteDiagnoses({ path, sqlite }: Database): DiagnosisStore {
  const list = sqlite.prepare("SELECT cluster, memory FROM diagnoses");
  const save = sqlite.prepare(
    `INSERT INTO diagnoses (cluster, memory) VALUES (:cluster, :memory)
     ON CONFLICT (cluster) DO UPDATE SET memory = excluded.memory`,
  );
  return {
    list: async () =>
      attempt("read what was seen of the clusters", path, () => list.all()).map((row) => DiagnosisRow.parse(row)),
    async save(cluster, memory) {
      attempt("store what was seen of a cluster", path, () => save.run({ cluster, memory }));
    },
  };
}

/** Works with or without a running server, and creates and changes no file. Throws if the store is missing or older. */
export async function peekSqlite(path: string, clusters: readonly string[]): Promise<StoredClusters> {
  const sqlite = openReadOnly(path);
  try {
    const identities = createSqliteIdentities({ path, sqlite });
    const memories = await createSqliteDiagnoses({ path, sqlite }).list();
    return { identities: new Map(clusters.map((name) => [name, identities.load(name)])), memories };
  } finally {
    sqlite.close();
  }
}

/** Throws what opening the store would if the file is no database, another program's, or too new. Changes nothing. */
export function recognizeSqlite(path: string): void {
  attempt("open the store", path, () => {
    const sqlite = openReadOnly(path);
    try {
      refuseIncompatible({ path, sqlite });
    } finally {
      sqlite.close();
    }
  });
}
