import { waitFor } from "../../../src/demo/wait-for.ts";
import type { Logger } from "../../../src/lib/logger.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import type { RunningPostgresql } from "../../support/postgresql.ts";
import type { DrillSource } from "./drill-source.ts";

/**
 * Takes a snapshot with an expired lease of a real database user, and stops the source. The database is down meanwhile,
 * so the source cannot revoke the lease itself. Returns whether the user still exists.
 */
export async function snapshotExpiredLease(
  source: DrillSource,
  database: RunningPostgresql,
): Promise<() => Promise<boolean>> {
  const { user, password } = database.administratorOf("postgres");
  await source.write("sys/mounts/database", { type: "database" });
  await source.write("database/config/main", {
    plugin_name: "postgresql-database-plugin",
    connection_url: `postgresql://{{username}}:{{password}}@${database.host}:${database.port}/postgres?sslmode=disable`,
    username: user,
    password,
    allowed_roles: "*",
  });
  await source.write("database/roles/app", {
    db_name: "main",
    creation_statements: `CREATE ROLE "{{name}}" LOGIN PASSWORD '{{password}}'`,
  });
  const lease = (await source.write("database/creds/app", undefined, "GET")) as {
    readonly lease_id: string;
    readonly data: { readonly username: string };
  };
  await database.stop();
  // This only moves the lease's end to now.
  await source.write("sys/leases/revoke", { lease_id: lease.lease_id, sync: false });
  await source.takeSnapshot("expired-lease.snap");
  await source.cluster.stop();
  await database.start();
  const query = `SELECT 1 FROM pg_roles WHERE rolname = '${lease.data.username}'`;
  return async () => (await database.execute("postgres", query)).length === 1;
}

/** Options of a drill whose copy lives until it has failed to revoke a lease. */
export function untilRevocationFails(): { readonly logger: Logger; readonly beforeComparing: () => Promise<unknown> } {
  let hasFailed = false;
  return {
    logger: { ...silentLogger, debug: (message) => (hasFailed ||= message.includes("failed to revoke")) },
    beforeComparing: async () => await waitFor("a failed revocation", async () => hasFailed || undefined),
  };
}
