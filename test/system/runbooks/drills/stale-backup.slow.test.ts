import { execFile } from "node:child_process";
import { readdir, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it, jest } from "@jest/globals";
import { systemClock } from "../../../../src/app/system.ts";
import { requireBinary } from "../../../support/binaries.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { confirmWork } from "../../../support/slack-actions.ts";
import { runDrill, doneBy } from "./run-drill.ts";
import { startDrill } from "./drill-fixture.ts";
import { endDrill } from "./record.ts";

jest.setTimeout(240_000);

const TWO_DAYS_AGO = -2 * 86_400;

describeOnBoth(["vault", "openbao", "openssl"], "stale-backup on a real cluster", (product) => {
  it("with a job that has not run for two days: a human makes a backup with the server's own program, and its archive is whole", async () => {
    await using fixture = await startDrill({ product, nodes: 3 });
    const { cluster, directory } = fixture;
    const backups = join(directory, "backups");
    const old = join(backups, "old.snap");
    await writeFile(old, "what the job left");
    const then = systemClock.now() / 1000 + TWO_DAYS_AGO;
    await utimes(old, then, then);

    const carried = await runDrill(
      fixture,
      { alert: "VaultBackupStale", labels: { destination: "local", severity: "warning" } },
      {
        why: doneBy("alice"),
        again: async ({ fixture: here, loaded }) => {
          const { address } = await cluster.activeNode();
          await promisify(execFile)(
            requireBinary(product),
            ["operator", "raft", "snapshot", "save", `-address=${address}`, join(backups, "new.snap")],
            { env: { VAULT_TOKEN: cluster.rootToken, HOME: directory, VAULT_CACERT: cluster.caFile } },
          );
          await confirmWork(here, loaded, "alice");
        },
      },
    );

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    expect((await readdir(backups)).sort()).toEqual(["new.snap", "old.snap"]);
    const { stdout } = await promisify(execFile)("tar", ["-tzf", join(backups, "new.snap")]);
    expect(stdout.trim().split("\n").at(-1)).toBe("SHA256SUMS.sealed");
    await endDrill(fixture, carried, {
      name: "stale-backup-job-did-not-run",
      fault: "the newest backup is two days old",
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "alert VaultBackupStale",
      verified: "the new archive ends with SHA256SUMS.sealed",
    });
  });
});
