import { readdir, readFile, truncate, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { describe, expect, it, jest } from "@jest/globals";
import { parse, stringify } from "yaml";
import type { OpenBaoCluster } from "../../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import {
  CONFIDENTIAL,
  prepareRestoreDrill,
  typeShare,
  unsealCommandIn,
} from "../../../features/restore-drill/drill-source.ts";
import { requireBinary } from "../../../support/binaries.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { giveUp } from "../../../support/slack-actions.ts";
import { startAutoUnsealed, startKms } from "./auto-unsealed.ts";
import { approvedBy, runDrill, playOut, waitForRun, type StepContext } from "./run-drill.ts";
import { startDrill, type DrillFixture } from "./drill-fixture.ts";
import { textOf } from "./path-of.ts";
import { endDrill } from "./record.ts";
import { saidIn } from "./upgrade-steps.ts";

jest.setTimeout(300_000);

const PASSED = /^sealwatch_restore_drill_last_success\{.*destination="local".*\} 1$/mu;
const COMMAND = { command: "runbook restore-drill prod destination=local" };

/** Gives the cluster a canary and a snapshot, and sealwatch the settings of its drill. */
async function prepare(fixture: DrillFixture, { kms, more }: { kms?: OpenBaoCluster; more?: object } = {}) {
  const prepared = await prepareRestoreDrill(fixture.cluster, fixture.directory, kms);
  const secrets = [...fixture.secrets(), prepared.token, CONFIDENTIAL.value, CONFIDENTIAL.key];
  await prepared.takeSnapshot("nightly.snap");
  const config = parse(await readFile(fixture.configFile, "utf8")) as { clusters: [object] };
  const clusters = [{ ...config.clusters[0], restoreDrill: prepared.restoreDrill }];
  await writeFile(fixture.configFile, stringify({ ...config, clusters, ...more }));
  fixture.env["PATH"] = dirname(requireBinary("bwrap"));
  await fixture.app.reload();
  return { ...prepared, watched: { ...fixture, secrets: () => secrets } };
}

/** Approves, and reads the command for the key holders in Slack. */
async function approveAndReadCommand(moment: StepContext): Promise<string> {
  await approvedBy("alice")(moment);
  return await waitFor(
    "the command for the key holders in Slack",
    async () => unsealCommandIn(JSON.stringify(moment.fixture.slack.payloads())),
    { timeoutMs: 120_000 },
  );
}

describeOnBoth(["vault", "openbao", "openssl", "bwrap"], "restore-drill on a real cluster", (product) => {
  it("with Shamir: an abort destroys the waiting copy, and in the next run the key holders open it", async () => {
    await using fixture = await startDrill({ product, nodes: 3, seal: { type: "shamir", shares: 3, threshold: 2 } });
    const { scratch, watched } = await prepare(fixture);

    const aborted = await runDrill(fixture, COMMAND, {
      drill: async (moment) => {
        await approveAndReadCommand(moment);
        expect(await readdir(scratch)).toHaveLength(1);
        await giveUp(fixture, moment.loaded, "alice", { what: "abort", reason: "the key holders have left" });
      },
    });

    expect(aborted.ended.run).toMatchObject({ result: "aborted" });
    expect(await readdir(scratch)).toEqual([]);

    const carried = await runDrill(fixture, COMMAND, {
      drill: async (moment) => {
        await approvedBy("alice")(moment);
        const { run } = await waitForRun(fixture, moment.loaded.run.id, "asks for shares", ({ run: now }) =>
          Boolean(now.status === "open" && "progress" in now.phase && unsealCommandIn(now.phase.progress ?? "")),
        );
        const command = unsealCommandIn(JSON.stringify(run)) ?? "";
        for (const share of fixture.cluster.unsealKeys.slice(0, 2)) await typeShare(command, share);
      },
    });

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    const said = await saidIn(fixture, carried);
    expect(said).toContain("No restore drill is known.");
    expect(said).toContain("The copy needs 2 key shares");
    expect(said).toContain("mounts (same)");
    expect(await readdir(scratch)).toEqual([]);
    await endDrill(watched, carried, {
      name: "restore-drill-shamir",
      fault: "none: two key holders type their shares at the scratch server's prompt",
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "/vault runbook restore-drill",
      verified: "the copy has the cluster's mounts and its canary, and nothing of it is left",
    });
  });

  describe("with auto-unseal", () => {
    it("passes, then fails for a cut-off file, and for a seal whose key is gone", async () => {
      await using kms = await startKms(product);
      await using fixture = await startAutoUnsealed(kms);
      const { takeSnapshot, watched } = await prepare(fixture, { kms });
      const overdue = { alert: "VaultRestoreDrillOverdue", labels: { destination: "local", runbook: "restore-drill" } };

      const passed = await runDrill(fixture, overdue, { drill: approvedBy("alice") });
      expect(passed.ended.run).toMatchObject({ result: "resolved" });

      await truncate(await takeSnapshot("second.snap"), 4096);
      const cut = await runDrill(fixture, COMMAND, { drill: approvedBy("alice") });
      expect(cut.ended.run).toMatchObject({ result: "stopped", text: expect.stringContaining("Do not count on") });
      expect(await saidIn(fixture, cut)).toMatch(/fetch FAILED.*second\.snap/u);

      await takeSnapshot("third.snap");
      const node = await kms.activeNode();
      await kms.call(node, "DELETE", "sys/mounts/transit");
      const keyless = await runDrill(fixture, COMMAND, { drill: approvedBy("alice") });

      expect(keyless.ended.run).toMatchObject({ result: "stopped", text: expect.stringContaining("Do not count on") });
      expect(textOf(keyless.ended, "before")).toContain("The last restore drill failed");
      await endDrill(watched, keyless, {
        name: "restore-drill-key-gone",
        fault: "the seal's key was deleted after the snapshot, whose checksums are all right",
        cluster: "3 nodes, transit seal",
        begun: "/vault runbook restore-drill",
        verified: "the same drill passed while the key was there",
      });
    });

    it("on a schedule: waits at its gate, and one click makes the drill and its metric", async () => {
      await using kms = await startKms(product);
      await using fixture = await startAutoUnsealed(kms);
      const inputs = { cluster: "prod", destination: "local" };
      const schedule = [{ name: "drill", runbook: "restore-drill", inputs, when: "* * * * *" }];
      await prepare(fixture, { kms, more: { schedule } });
      const { id } = await waitFor(
        "the scheduled run",
        async () => (await fixture.app.core.store.runs.list({ open: true, limit: 1 }))[0],
        { timeoutMs: 120_000 },
      );

      const carried = await playOut(fixture, id, { drill: approvedBy("alice") });

      expect(carried.ended.run).toMatchObject({ result: "resolved" });
      await waitFor("the drill's metric", async () => PASSED.exec(await fixture.scrape()) ?? undefined, {
        timeoutMs: 120_000,
        everyMs: 1000,
      });
    });
  });
});
