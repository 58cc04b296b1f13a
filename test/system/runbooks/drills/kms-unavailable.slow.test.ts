import { execFile } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { describe, expect, it } from "@jest/globals";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { requireBinary } from "../../../support/binaries.ts";
import { describeOnBoth, describeWith } from "../../../support/real.ts";
import { temporaryDirectory } from "../../../support/temporary-directory.ts";
import { disableTransitKey, enableTransitKey } from "../../../support/transit-key.ts";
import { restart } from "../../outages/operator.ts";
import { AUTO_UNSEALED, isSealed, restartSealed, startAutoUnsealed, startKms } from "./auto-unsealed.ts";
import { answeredBy, runDrill, doneBy, fixedBy, waitForRun, type StepHandler } from "./run-drill.ts";
import { startDrill, type DrillFixture } from "./drill-fixture.ts";
import { openShell } from "./operator-shell.ts";
import { endDrill } from "./record.ts";
import { standbysOf, stepsOf, allTextOf } from "./inspect.ts";

/** Without the KMS key, a snapshot request still succeeds. OpenBao's snapshot is empty, and Vault's is truncated. */
async function expectBrokenBackup({ cluster, directory }: DrillFixture): Promise<void> {
  const active = await cluster.activeNode();
  const backup = await cluster.call(active, "GET", "sys/storage/raft/snapshot");
  expect(backup.statusCode).toBe(200);
  expect(String(backup.body).length > 100).toBe(cluster.product === "vault");
  const env = {
    VAULT_ADDR: active.address,
    VAULT_TOKEN: cluster.rootToken,
    VAULT_CACERT: cluster.caFile,
    HOME: directory,
  };
  const save = ["operator", "raft", "snapshot", "save", join(directory, "broken.snap")];
  await expect(promisify(execFile)(requireBinary(cluster.product), save, { env })).rejects.toThrow(
    "incomplete snapshot",
  );
}

describeOnBoth(["vault", "openbao", "openssl"], "kms-unavailable on a real cluster", (product) => {
  it("with the key disabled: nothing is restarted, a second node that somebody restarts is seen, and both unseal by themselves when the key is back", async () => {
    await using kms = await startKms(product);
    await using fixture = await startAutoUnsealed(kms);
    const { cluster } = fixture;
    const [first, second] = await standbysOf(cluster);
    const survivor = (await cluster.activeNode()).pid;
    await disableTransitKey(kms, "prod");
    await restartSealed(fixture, first);
    const enabled: StepHandler = async ({ fixture: drill, loaded }) => {
      await waitForRun(
        drill,
        loaded.run.id,
        "shows that the second node is lost",
        ({ run }) =>
          run.status === "open" &&
          run.phase.name === "manual" &&
          run.phase.progress?.startsWith("1 of 3 nodes unsealed") === true,
      );
      await enableTransitKey(kms, "prod");
    };

    const carried = await runDrill(
      fixture,
      { alert: "VaultKmsUnavailable" },
      {
        state: answeredBy("alice", "disabled"),
        freeze: async (moment) => {
          await restartSealed(fixture, second);
          await doneBy("alice")(moment);
        },
        returns: enabled,
      },
    );

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    expect(stepsOf(carried.ended)).toMatchObject({ returns: "done", back: "done" });
    expect(Object.keys(stepsOf(carried.ended)).filter((step) => step.endsWith(".again"))).toEqual([]);
    for (const node of cluster.nodes) expect(await isSealed(fixture, node)).toBe(false);
    expect((await cluster.activeNode()).pid).toBeDefined();
    expect(cluster.nodes.map(({ pid }) => pid)).toContain(survivor);
    await endDrill(fixture, carried, {
      name: "kms-unavailable-key-disabled",
      fault: "the key is disabled and one node restarted; while people are asked, another restarts too",
      cluster: AUTO_UNSEALED,
      begun: "alert VaultKmsUnavailable",
      verified: "sys/seal-status of every node says unsealed, and the process of the third was never restarted",
    });
  }, 240_000);
});

describeOnBoth(["vault", "openbao", "openssl"], "kms-unavailable on a real cluster", (product) => {
  it("with the key deleted for good: what is unsealed is saved and kept, and nothing is restarted", async () => {
    await using kms = await startKms(product);
    await using fixture = await startAutoUnsealed(kms);
    const { cluster } = fixture;
    await cluster.call(await cluster.activeNode(), "POST", "sys/mounts/kv", { type: "kv" });
    await cluster.call(await cluster.activeNode(), "POST", "kv/payroll", { iban: "kept" });
    const key = "transit/keys/unseal-prod";
    await kms.call(await kms.activeNode(), "POST", `${key}/config`, { deletion_allowed: true });
    await kms.call(await kms.activeNode(), "DELETE", key);
    const processes = cluster.nodes.map(({ pid }) => pid);
    let exported: unknown;

    const carried = await runDrill(
      fixture,
      { command: "runbook kms-unavailable prod" },
      {
        state: answeredBy("alice", "destroyed"),
        freeze: doneBy("alice"),
        rescue: async (moment) => {
          await expectBrokenBackup(fixture);
          exported = (await cluster.call(await cluster.activeNode(), "GET", "kv/payroll")).body;
          await doneBy("alice")(moment);
        },
      },
    );

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "stopped" });
    expect(allTextOf(carried.ended)).toContain("Keep every unsealed node running");
    expect(stepsOf(carried.ended)).toMatchObject({ rescue: "done", restart: "pending", returns: "pending" });
    expect(exported).toMatchObject({ data: { iban: "kept" } });
    expect(cluster.nodes.map(({ pid }) => pid)).toEqual(processes);
    for (const node of cluster.nodes) expect(await isSealed(fixture, node)).toBe(false);
    await endDrill(fixture, carried, {
      name: "kms-unavailable-key-deleted",
      fault: "the key is deleted while all nodes are unsealed",
      cluster: AUTO_UNSEALED,
      begun: "command",
      verified: "a secret was still read from the leader; every node is unsealed, in the process that it had",
    });
  }, 240_000);
});

describe("with the key in sealwatch's configuration", () => {
  describeOnBoth(["vault", "openbao", "openssl"], "kms-unavailable on a real cluster", (product) => {
    it("sees the key disabled, asks nothing, and its command brings back the key and the node", async () => {
      await using kms = await startKms(product);
      await using home = await temporaryDirectory();
      const token = await kms.createToken('path "transit/keys/unseal-prod" { capabilities = ["read"] }');
      const file = join(home.path, "token");
      await writeFile(file, token, { mode: 0o600 });
      const { address } = await kms.activeNode();
      const transit = { address, keyName: "unseal-prod", version: 1, token: { file }, tls: { caFile: kms.caFile } };
      await using fixture = await startDrill(
        { product, nodes: 3, seal: { type: "transit", from: kms } },
        { entry: () => ({ kmsKeys: [{ name: "unseal", transit }] }) },
      );
      const { cluster } = fixture;
      const [standby] = await standbysOf(cluster);
      await disableTransitKey(kms, "prod");
      await restartSealed(fixture, standby);
      const processes = cluster.nodes.map(({ pid }) => pid);
      const asOwner = await openShell({ ...fixture, cluster: kms });
      const login = `${product === "vault" ? "vault" : "bao"} login -no-print -address=${address}`;
      expect((await asOwner(login, kms.rootToken)).code).toBe(0);

      const carried = await runDrill(
        fixture,
        { alert: "VaultKmsKeyDisabled" },
        {
          freeze: doneBy("alice"),
          key_back: async ({ loaded: { run } }) => {
            const instruction = run.status === "open" && run.phase.name === "manual" ? run.phase.text : "";
            const [, command = "false"] = /```\n(.+)\n```/u.exec(instruction) ?? [];
            expect(command).toContain("min_decryption_version=1");
            expect(await isSealed(fixture, standby)).toBe(true);
            expect((await asOwner(command)).code).toBe(0);
          },
          returns: async () => await Promise.resolve(),
        },
      );

      expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
      expect(stepsOf(carried.ended)).toMatchObject({ state: "skipped", key_back: "done", key_end: "done" });
      expect(allTextOf(carried.ended)).toContain("Key unseal (transit) is disabled");
      expect(allTextOf(carried.ended)).toContain("sealwatch's own identity");
      for (const node of cluster.nodes) expect(await isSealed(fixture, node)).toBe(false);
      expect(cluster.nodes.map(({ pid }) => pid)).toEqual(processes);
      await endDrill({ ...fixture, secrets: () => [...fixture.secrets(), token] }, carried, {
        name: "kms-unavailable-key-seen-disabled",
        fault: "the key, which sealwatch reads, is disabled and one node restarted",
        cluster: AUTO_UNSEALED,
        begun: "alert VaultKmsKeyDisabled",
        verified: "after the printed command, sys/seal-status of every node says unsealed, with no further restart",
      });
    }, 400_000);
  });
});

/* A new leader of HashiCorp's tries its seal at once. OpenBao's waits ten minutes. */
describe("with every node unsealed", () => {
  describeWith(["vault", "openssl"], "kms-unavailable on HashiCorp Vault", () => {
    it("ends by itself when the leader can use the KMS again", async () => {
      await using kms = await startKms("vault");
      await using fixture = await startDrill({
        product: "vault",
        nodes: 3,
        seal: { type: "transit", from: kms },
      });
      const { cluster } = fixture;
      const isHealthy = async (): Promise<boolean> => {
        const { body } = await cluster.call(await cluster.activeNode(), "GET", "sys/seal-backend-status");
        return (body as { healthy: boolean }).healthy;
      };
      await kms.node("kms-0").kill();
      await cluster.call(await cluster.activeNode(), "PUT", "sys/step-down");
      await waitFor(
        "the leader miss it",
        async () => /^sealwatch_kms_unreachable_seconds\S+ (?!0$)/mu.test(await fixture.scrape()) || undefined,
        { everyMs: 1000, timeoutMs: 120_000 },
      );
      expect(await isHealthy()).toBe(false);

      const carried = await runDrill(
        fixture,
        { alert: "VaultKmsUnavailable" },
        {
          state: answeredBy("alice", "unreachable"),
          freeze: doneBy("alice"),
          heals: fixedBy(async () => await restart(kms.node("kms-0"))),
        },
      );

      expect(carried.ended.run).toMatchObject({ result: "resolved" });
      expect(await isHealthy()).toBe(true);
      await endDrill(fixture, carried, {
        name: "kms-unavailable-comes-back",
        fault: "the key service is stopped while all nodes are unsealed, and started again",
        cluster: AUTO_UNSEALED,
        begun: "alert VaultKmsUnavailable",
        verified: "the leader's sys/seal-backend-status says healthy",
      });
    }, 400_000);
  });
});
