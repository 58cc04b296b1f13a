import { describe, expect, it } from "@jest/globals";
import type { OpenBaoCluster } from "../../../../src/demo/openbao/openbao.ts";
import { startPostgresql, type RunningPostgresql } from "../../../support/postgresql.ts";
import { describeOnBoth } from "../../../support/real.ts";
import {
  answeredBy,
  approvedBy,
  runDrill,
  doneBy,
  inSequence,
  skippedBy,
  retriedBy,
  type StepHandler,
} from "./run-drill.ts";
import { startDrill } from "./drill-fixture.ts";
import { asRoot, handOver, logsIn, makeIrrevocable, mountDatabase, PASSWORD } from "./database-mount.ts";
import { commandsOf, openShell } from "./operator-shell.ts";
import { textOf } from "./path-of.ts";
import { endDrill } from "./record.ts";

const PATIENCE_MS = 300_000;

describeOnBoth(["vault", "openbao", "openssl", "postgresql"], "irrevocable-leases on a real cluster", (product) => {
  it(
    "with a database that will not drop two users: a retry revokes only what was repaired, and a healthy lease lives on",
    async () => {
      await using fixture = await startDrill({ product, nodes: 1 });
      await using database = await startPostgresql();
      const { cluster } = fixture;
      const { accessor, lend } = await mountDatabase(cluster, database);
      const [first, second, healthy] = [await lend(), await lend(), await lend()];
      for (const lent of [first, second]) await makeIrrevocable(cluster, database, lent);
      expect(await logsIn(database, first)).toBe(true);
      const repairsOne: StepHandler = async (moment) => {
        await handOver(database, first);
        await doneBy("alice")(moment);
      };
      const repairsTheOther: StepHandler = async (moment) => {
        const message = expect.stringContaining("1 revoked, and the backend still refuses 1 like `ERROR: role");
        expect(moment.loaded.run).toMatchObject({ phase: { name: "stuck", failure: { message } } });
        expect([await logsIn(database, first), await logsIn(database, second)]).toEqual([false, true]);
        await handOver(database, second);
        await retriedBy("alice")(moment);
      };

      const carried = await runDrill(
        fixture,
        { alert: "VaultLeasesIrrevocable", labels: { mount: "database/", mount_accessor: accessor } },
        { repair: repairsOne, revoke: inSequence(approvedBy("bob"), repairsTheOther, approvedBy("bob")) },
      );

      expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
      expect(textOf(carried.ended, "found")).toMatch(
        /^`database\/` has 2 irrevocable leases\..*\n- 2 like `ERROR: role "v-[^"]+" cannot be dropped[^\n]*`$/u,
      );
      expect(await lentUsers(database)).toEqual([healthy.data.username]);
      expect(await logsIn(database, healthy)).toBe(true);
      expect(await leaseIds(cluster)).toEqual([healthy.lease_id]);
      const secrets = () => [...fixture.secrets(), PASSWORD, first.data.password, first.lease_id];
      await endDrill({ ...fixture, secrets }, carried, {
        name: "irrevocable-leases-repaired",
        fault: "PostgreSQL will not drop the users of two leases; it still refuses one at the first retry",
        cluster: "1 node, Shamir 2 of 3",
        begun: "the alert's card",
        verified: "pg_roles has neither user; a healthy lease of the same role is still listed, and its user logs in",
      });
    },
    PATIENCE_MS,
  );

  describe("as the last resort", () => {
    it(
      "a user that was dropped by hand is forced with the printed commands, and a healthy lease lives on",
      async () => {
        await using fixture = await startDrill({ product, nodes: 3 });
        await using database = await startPostgresql();
        const { cluster } = fixture;
        const { lend } = await mountDatabase(cluster, database);
        const [stuck, healthy] = [await lend(), await lend()];
        await makeIrrevocable(cluster, database, stuck);
        const shell = await openShell(fixture);
        await shell(
          `${product === "vault" ? "vault" : "bao"} login -no-print -address=${(await cluster.activeNode()).address}`,
          cluster.rootToken,
        );
        const dropsTheUser: StepHandler = async (moment) => {
          await handOver(database, stuck);
          await database.execute("postgres", `DROP ROLE "${stuck.data.username}"`);
          await answeredBy("alice", "all are removed")(moment);
        };
        const forces: StepHandler = async (moment) => {
          const [list = "", force = ""] = commandsOf(moment);
          const [id = "none"] = /database\/creds\/app\/\w+/u.exec((await shell(list)).printed) ?? [];
          expect((await shell(force.replace("LEASE_ID", id))).code).toBe(0);
        };
        const beyondRepair = { repair: doneBy("alice") };
        const refused = () => inSequence(approvedBy("bob"), skippedBy("alice", "the database still refuses"));
        const command = { command: "runbook irrevocable-leases" };

        const early = await runDrill(fixture, command, {
          ...beyondRepair,
          revoke: refused(),
          removed: answeredBy("alice", "not yet"),
        });
        expect(early.ended.run).toMatchObject({ status: "finished", result: "stopped" });
        expect(await logsIn(database, stuck)).toBe(true);
        const carried = await runDrill(fixture, command, {
          ...beyondRepair,
          revoke: refused(),
          removed: dropsTheUser,
          force: forces,
        });

        expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
        expect(textOf(carried.ended, "done")).toContain("only your word");
        expect(await leaseIds(cluster)).toEqual([healthy.lease_id]);
        expect(await logsIn(database, healthy)).toBe(true);
        await endDrill(fixture, carried, {
          name: "irrevocable-leases-forced",
          fault:
            "PostgreSQL refuses every retry; a first run stops because the user is still there, then it is dropped by hand",
          cluster: "3 nodes, Shamir 2 of 3",
          begun: "/vault runbook, twice",
          verified: "sys/leases/lookup lists only the healthy lease of the same role, and its user logs in",
        });
      },
      PATIENCE_MS,
    );
  });
});

async function lentUsers(database: RunningPostgresql): Promise<readonly unknown[]> {
  const rows = await database.execute("postgres", "SELECT rolname FROM pg_roles WHERE rolname LIKE 'v-%'");
  return rows.map(({ rolname }) => rolname);
}

async function leaseIds(cluster: OpenBaoCluster): Promise<readonly string[]> {
  const path = "sys/leases/lookup/database/creds/app?list=true";
  const { data } = await asRoot<{ data: { keys: string[] } }>(cluster, "GET", path);
  return data.keys.map((key) => `database/creds/app/${key}`);
}
