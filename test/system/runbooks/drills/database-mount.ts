import { Client } from "pg";
import type { OpenBaoCluster } from "../../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import type { RunningPostgresql } from "../../../support/postgresql.ts";

export const PASSWORD = "canary-of-the-database";

type Lent = { readonly lease_id: string; readonly data: { readonly username: string; readonly password: string } };

export async function asRoot<T>(cluster: OpenBaoCluster, method: string, path: string, body?: object): Promise<T> {
  const response = await cluster.call(await cluster.activeNode(), method, path, body);
  if (response.statusCode >= 300) throw new Error(`cannot ${method} ${path}: ${JSON.stringify(response)}`);
  return response.body as T;
}

export async function mountDatabase(cluster: OpenBaoCluster, database: RunningPostgresql) {
  await database.execute("postgres", `CREATE ROLE vault LOGIN CREATEROLE PASSWORD '${PASSWORD}'`);
  await asRoot(cluster, "POST", "sys/mounts/database", { type: "database" });
  await asRoot(cluster, "POST", "database/config/orders", {
    plugin_name: "postgresql-database-plugin",
    connection_url: `postgresql://{{username}}:{{password}}@127.0.0.1:${database.port}/postgres?sslmode=disable`,
    username: "vault",
    password: PASSWORD,
    allowed_roles: ["app"],
  });
  await asRoot(cluster, "POST", "database/roles/app", {
    db_name: "orders",
    creation_statements: [`CREATE ROLE "{{name}}" LOGIN PASSWORD '{{password}}'`],
    revocation_statements: [`DROP ROLE "{{name}}"`],
  });
  const { data } = await asRoot<{ data: { accessor: string } }>(cluster, "GET", "sys/mounts/database");
  return { accessor: data.accessor, lend: async () => await asRoot<Lent>(cluster, "GET", "database/creds/app") };
}

/** PostgreSQL drops no user that owns a table. Each request is one of Vault's six attempts, which else take minutes. */
export async function makeIrrevocable(cluster: OpenBaoCluster, database: RunningPostgresql, lent: Lent): Promise<void> {
  const { username } = lent.data;
  await database.execute("postgres", `CREATE TABLE "${username}" (); ALTER TABLE "${username}" OWNER TO "${username}"`);
  const isGivenUp = async (): Promise<true | undefined> => {
    if (JSON.stringify(await asRoot(cluster, "GET", "sys/leases?type=irrevocable")).includes(lent.lease_id))
      return true;
    await asRoot(cluster, "PUT", "sys/leases/revoke", { lease_id: lent.lease_id, sync: false });
    return undefined;
  };
  await waitFor("an irrevocable lease", isGivenUp, { timeoutMs: 120_000, everyMs: 300 });
}

export async function handOver(database: RunningPostgresql, { data: { username } }: Lent): Promise<void> {
  await database.execute("postgres", `REASSIGN OWNED BY "${username}" TO postgres; DROP OWNED BY "${username}"`);
}

export async function logsIn({ host, port }: RunningPostgresql, { data }: Lent): Promise<boolean> {
  const client = new Client({ host, port, database: "postgres", user: data.username, password: data.password });
  try {
    await client.connect();
    return true;
  } catch {
    return false;
  } finally {
    await client.end();
  }
}
