import { join } from "node:path";
import type { OpenBaoCluster } from "../../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { DEFAULT_COLLECTORS } from "../../../../src/config/sections/exporter.ts";
import { startWriter } from "../../runbooks/drills/slowness.ts";
import { startPostgresql } from "../../../support/postgresql.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { slowDownDisk } from "../../../support/slow-disk.ts";
import { runTestCases } from "./run-test-cases.ts";
import { spedUp } from "./sped-up.ts";
import type { Heal, AlertTestCase, AlertTestEnvironment } from "./test-case.ts";

const NOT_FILLED = "Nothing is filled: the threshold is below what the machine uses, and is raised again to heal";

const TEST_CASES: readonly AlertTestCase[] = [
  // This case comes first, because the leases of other test cases would distort its baseline.
  {
    alert: "VaultLeasesGrowing",
    how: "A client creates five tokens a second",
    thresholds: { leaseGrowth: 200 },
    provoke: createTokens,
  },
  {
    alert: "VaultLeasesMany",
    how: "A client creates five tokens a second",
    thresholds: { leases: 50 },
    provoke: createTokens,
  },
  {
    alert: "VaultTokensCreatedFast",
    how: "A client creates five tokens a second",
    thresholds: { tokensPerSecond: 2 },
    provoke: createTokens,
  },
  {
    alert: "VaultLeasesIrrevocable",
    how: "PostgreSQL refuses to drop the user of a lease, six times",
    provoke: refuseRevocation,
  },
  { alert: "VaultRequestsSlow", how: "Clients write while each sync of the disk takes 250 ms", provoke: writeSlowly },
  {
    alert: "VaultRaftCommitsSlow",
    how: "Clients write while each sync of the disk takes 250 ms",
    provoke: writeSlowly,
  },
  {
    alert: "VaultAuditSlow",
    how: "Each write to one audit file takes 30 ms, and requests queue for it",
    provoke: async ({ cluster, hold }) => {
      const { pid = 0, directory } = await cluster.activeNode();
      return hold(slowDownDisk(pid, 30, [join(directory, "audit-file-a.log")])).mend;
    },
  },
  byThreshold("VaultMemoryLow", { memoryUsedPercent: 0 }),
  byThreshold("VaultDiskLow", { diskLowPercent: 0 }),
  byThreshold("VaultDiskFull", { diskFullPercent: 0, diskFullFreeGibibytes: 1_000_000 }),
];

describeOnBoth(
  ["openbao", "vault", "prometheus", "alertmanager", "postgresql", "strace"],
  "alerts of latency, leases and machines",
  (product) => {
    runTestCases(product, TEST_CASES, {
      cluster: { nodes: 1 },
      config: () => ({ exporter: { collectors: [...DEFAULT_COLLECTORS, "host"] } }),
    });
  },
);

/** Calls the active node with the root token, and gives the response's body. */
async function admin<T>(cluster: OpenBaoCluster, method: string, path: string, body?: object): Promise<T> {
  const response = await cluster.call(await cluster.activeNode(), method, path, body);
  if (response.statusCode >= 300) throw new Error(`cannot ${method} ${path}: ${JSON.stringify(response)}`);
  return response.body as T;
}

async function createTokens({ cluster, hold }: AlertTestEnvironment): Promise<Heal> {
  await admin(cluster, "POST", "auth/token/roles/leak", { allowed_policies: ["default"] });
  const active = await cluster.activeNode();
  const calls: Promise<unknown>[] = [];
  // On a busy machine a call may time out, and the client goes on.
  const create = async () =>
    await cluster.call(active, "POST", "auth/token/create/leak", { ttl: "1h" }).catch(() => {});
  const client = hold(setInterval(() => calls.push(create()), 200));
  return async () => {
    clearInterval(client);
    await Promise.all(calls);
    // So many leases may take longer than one call waits. The next call goes on with the rest.
    const revoke = async () => await admin(cluster, "PUT", "sys/leases/revoke-prefix/auth/token/create/leak");
    await waitFor("the tokens revoked", async () => await revoke().then(() => true), { timeoutMs: 240_000 });
  };
}

async function refuseRevocation({ cluster, hold }: AlertTestEnvironment): Promise<Heal> {
  const database = hold(await startPostgresql());
  await database.execute("postgres", "CREATE ROLE vault LOGIN CREATEROLE PASSWORD 'of-a-test'");
  await admin(cluster, "POST", "sys/mounts/database", { type: "database" });
  await admin(cluster, "POST", "database/config/orders", {
    plugin_name: "postgresql-database-plugin",
    connection_url: `postgresql://{{username}}:{{password}}@127.0.0.1:${database.port}/postgres?sslmode=disable`,
    username: "vault",
    password: "of-a-test",
    allowed_roles: ["app"],
  });
  await admin(cluster, "POST", "database/roles/app", {
    db_name: "orders",
    creation_statements: [`CREATE ROLE "{{name}}" LOGIN PASSWORD '{{password}}'`],
    revocation_statements: [`DROP ROLE "{{name}}"`],
  });
  type Credentials = { readonly lease_id: string; readonly data: { readonly username: string } };
  const { lease_id, data } = await admin<Credentials>(cluster, "GET", "database/creds/app");
  await database.execute("postgres", `CREATE TABLE kept (); ALTER TABLE kept OWNER TO "${data.username}"`);
  // Each request triggers a revocation attempt at once. The server's own six attempts would take ten minutes.
  const isGivenUp = async (): Promise<true | undefined> => {
    type Count = { readonly data: { readonly lease_count: number } };
    if ((await admin<Count>(cluster, "GET", "sys/leases/count?type=irrevocable")).data.lease_count > 0) return true;
    await admin(cluster, "PUT", "sys/leases/revoke", { lease_id, sync: false });
    return undefined;
  };
  await waitFor("an irrevocable lease", isGivenUp, { timeoutMs: 120_000, everyMs: 1000 });
  return async () => {
    await database.execute("postgres", "DROP TABLE kept");
    await admin(cluster, "PUT", "sys/leases/revoke", { lease_id, sync: true });
  };
}

async function writeSlowly({ cluster, hold }: AlertTestEnvironment): Promise<Heal> {
  const writer = hold(await startWriter(cluster));
  const disk = hold(slowDownDisk((await cluster.activeNode()).pid ?? 0, 250));
  return async () => {
    await writer.stop();
    await disk.mend();
  };
}

/** A test must not fill the memory or the disk of the machine that it runs on. */
function byThreshold(alert: string, thresholds: Readonly<Record<string, number>>): AlertTestCase {
  const raised = Object.fromEntries(Object.keys(thresholds).map((name) => [name, 100]));
  return {
    alert,
    how: NOT_FILLED,
    thresholds,
    watchesItself: true,
    provoke: async ({ tune, watch }) => {
      await tune(spedUp({ thresholds: raised }));
      await watch();
      await tune(spedUp({ thresholds }));
      return async () => await tune(spedUp({ thresholds: raised }));
    },
  };
}
