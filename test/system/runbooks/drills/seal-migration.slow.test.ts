import { readdir } from "node:fs/promises";
import { describe, expect, it, jest } from "@jest/globals";
import type { OpenBaoCluster, OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { waitUntilSettled } from "../../../support/settled.ts";
import { AUTO_UNSEALED, startKms } from "./auto-unsealed.ts";
import {
  abortedBy,
  answeredBy,
  approvedBy,
  runDrill,
  inSequence,
  markedDoneBy,
  type StepHandler,
  type Script,
} from "./run-drill.ts";
import { startDrill, type DrillFixture } from "./drill-fixture.ts";
import { commandsOf } from "./operator-shell.ts";
import { endDrill } from "./record.ts";
import {
  backupsOf,
  expectMigrated,
  operatorFor,
  nodeOf,
  restartWith,
  waitForProgress,
  writeSecret,
  type Target,
} from "./seal-migration-steps.ts";
import { standbysOf, stepsOf, allTextOf } from "./inspect.ts";
import { saidIn } from "./upgrade-steps.ts";

jest.setTimeout(600_000);

const SHAMIR = "3 nodes, Shamir 2 of 3";
const VERIFIED = "sys/seal-status of every node has the new seal and no migration, and a secret from before is read";

/**
 * Starts a cluster with a secret, and with the seal from which it will migrate. The multiplier keeps its leader stable
 * on a busy machine.
 */
async function startBefore(to: Target, kms: OpenBaoCluster, nodes: 1 | 3 = 3): Promise<DrillFixture> {
  const seal = to === "shamir" ? ({ type: "transit", from: kms } as const) : ({ type: "shamir" } as const);
  const fixture = await startDrill({ product: kms.product, nodes, seal, multiplier: 2 });
  await writeSecret(fixture);
  return fixture;
}

async function migrate(fixture: DrillFixture, to: Target, script: Script) {
  return await runDrill(fixture, { command: `runbook seal-migration prod to=${to}` }, script);
}

/** The step before keeps its button until Slack has taken the edit. */
function aborted(reason: string): StepHandler {
  return async (moment) => {
    await moment.fixture.app.slack?.idle();
    await abortedBy("alice", reason)(moment);
  };
}

async function bringBack(kms: OpenBaoCluster): Promise<void> {
  const node = kms.node("kms-0");
  await node.start();
  await node.unseal();
  await kms.activeNode();
}

/** A node that has failed can win every further election, so it is frozen until the other standby has failed too. */
async function stepDownUntilFailed(cluster: OpenBaoCluster, leader: OpenBaoNode, standbys: readonly OpenBaoNode[]) {
  const haveFailed = async () => {
    const logs = await Promise.all(standbys.map(async (node) => await node.log()));
    const failed = standbys.filter((_node, index) => logs[index].includes("seal migration error"));
    if (failed.length === standbys.length) return true;
    for (const node of failed) node.suspend();
    await cluster.call(leader, "PUT", "sys/step-down");
    return undefined;
  };
  try {
    await waitFor("a failed migration on every standby", haveFailed, { everyMs: 5000, timeoutMs: 120_000 });
  } finally {
    for (const node of standbys) node.resume();
  }
}

describeOnBoth(["vault", "openbao", "openssl"], "seal-migration on a real cluster", (product) => {
  describe("from transit to Shamir", () => {
    it("migrates, and the recovery key then unseals every node while the KMS is stopped", async () => {
      await using kms = await startKms(product);
      await using fixture = await startBefore("shamir", kms);
      const script = (await operatorFor(fixture, kms)).script("shamir");
      const withoutKeyService: StepHandler = async (moment) => {
        await kms.stop();
        await script["restarts.stop"]?.(moment);
      };

      const carried = await migrate(fixture, "shamir", { ...script, "restarts[0].stop": withoutKeyService });

      expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
      await expectMigrated(fixture, "shamir");
      const snapshots = (await readdir(backupsOf(fixture), { recursive: true })).filter((name) =>
        name.endsWith(".snap"),
      );
      expect(snapshots.sort()).toEqual([expect.stringContaining("new-seal-"), expect.stringContaining("old-seal-")]);
      await endDrill(fixture, carried, {
        name: "seal-migration-to-shamir",
        fault: "none: the cluster goes from a transit key to Shamir",
        cluster: AUTO_UNSEALED,
        begun: "/vault runbook seal-migration",
        verified: `${VERIFIED}; each node was restarted and unsealed while the KMS was stopped`,
      });
    });
  });

  describe("with wrong turns", () => {
    it("names an old configuration and a missing KMS, refuses a share without -migrate, and goes on after an abort", async () => {
      await using kms = await startKms(product);
      await using fixture = await startBefore("auto-unseal", kms);
      const hands = await operatorFor(fixture, kms);
      const { old, migrating, final } = hands.stanzas("auto-unseal");
      const script = hands.script("auto-unseal");

      const begun = await migrate(fixture, "auto-unseal", {
        ...script,
        "prepare[0].configure": async (moment) => {
          await restartWith(nodeOf(moment), old);
          await waitForProgress(moment, "It started with the old configuration");
          await kms.stop();
          await expect(restartWith(nodeOf(moment), migrating)).rejects.toThrow("the process ended");
          await waitForProgress(moment, "It does not answer");
          await bringBack(kms);
          await nodeOf(moment).start();
        },
        "prepare[0].migrate": async (moment) => {
          const [command = ""] = commandsOf(moment);
          const { printed } = await hands.shell(command.replace(" -migrate", ""), fixture.cluster.unsealKeys[0]);
          expect(printed.includes("migrate option not provided")).toBe(true);
          await waitForProgress(moment, "Unseal progress 0/2");
          await hands.enterShares(moment);
        },
        "prepare[1].migrate": aborted("the second key holder has left"),
      });
      expect(await saidIn(fixture, begun)).toContain("The migration is half done");
      const carried = await migrate(fixture, "auto-unseal", {
        ...script,
        "restarts[0].start_again": async (moment) => {
          await expect(restartWith(nodeOf(moment), old)).rejects.toThrow("the process ended");
          expect(await nodeOf(moment).log()).toContain("cannot seal migrate");
          await restartWith(nodeOf(moment), final);
        },
      });

      expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
      expect(stepsOf(carried.ended)).toMatchObject({ "pending[0].resume": "done", step_down: "done" });
      await expectMigrated(fixture, "auto-unseal");
      // Every node unsealed itself after its restart.
      const done = Object.entries(stepsOf(carried.ended)).flatMap(([id, status]) => (status === "done" ? [id] : []));
      expect(done.filter((id) => /[.](?:start_again|unseal)$/u.test(id))).toEqual(
        [0, 1, 2].map((round) => `restarts[${round}].start_again`),
      );
      await endDrill(fixture, carried, {
        name: "seal-migration-wrong-turns",
        fault:
          "a first run met an old configuration, a stopped KMS and a share without -migrate, and was aborted while a node waited; in this one the old leader is started with the old configuration",
        cluster: SHAMIR,
        begun: "/vault runbook seal-migration",
        verified: VERIFIED,
      });
    });

    async function recoverFromKmsFailure({ onEveryStandby }: { readonly onEveryStandby: boolean }) {
      await using kms = await startKms(product);
      await using fixture = await startBefore("shamir", kms);
      const { cluster } = fixture;
      const hands = await operatorFor(fixture, kms);
      const { old, migrating, final } = hands.stanzas("shamir");
      const script = hands.script("shamir");
      const leader = await cluster.activeNode();
      const standbys = await standbysOf(cluster);

      const stepDownWithoutKms: StepHandler = async (moment) => {
        await kms.stop();
        await approvedBy("bob")(moment);
      };
      const finishing: Script = {
        ...script,
        finished: answeredBy("alice", "no"),
        "restarts[0].start_again": async (moment) => {
          await restartWith(nodeOf(moment), old);
          await waitForProgress(moment, "with `-migrate` it would migrate the seal back");
          await restartWith(nodeOf(moment), final);
        },
      };

      // A node whose migration failed can still win raft's election, and then no node is active until it restarts.
      let carried = await migrate(fixture, "shamir", {
        ...finishing,
        step_down: inSequence(stepDownWithoutKms, markedDoneBy("bob", "it is no longer active")),
        failed: async (moment) => {
          const logs = await Promise.all(standbys.map(async (node) => await node.log()));
          expect(logs.join("")).toContain("seal migration error");
          if (onEveryStandby) await stepDownUntilFailed(cluster, leader, standbys);
          await bringBack(kms);
          await answeredBy("alice", "yes")(moment);
        },
        // Vault retests a failed KMS only once a minute, and until then no restart is allowed.
        "retries.again withdrawn": async () => await Promise.resolve(),
        "retries.again": async (moment) => await restartWith(nodeOf(moment), migrating),
        "retries.retry_unseal": hands.enterShares,
      });
      expect(stepsOf(carried.ended)).toMatchObject({ ending: "failed", "retries[0].retry_unseal": "done" });
      // If the old leader won the election, it has to step down once more.
      if (allTextOf(carried.ended).includes("The migration was not seen to end")) {
        await waitUntilSettled(cluster);
        carried = await migrate(fixture, "shamir", finishing);
      }

      expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
      await expectMigrated(fixture, "shamir");
      await endDrill(fixture, carried, {
        name: `seal-migration-${onEveryStandby ? "standbys-sealed" : "key-service-away"}`,
        fault:
          "the KMS was stopped when the leader stepped down, so the migration failed; later the old leader is started with the old configuration",
        cluster: AUTO_UNSEALED,
        begun: "/vault runbook seal-migration",
        verified: VERIFIED,
      });
    }

    it("restarts the prepared nodes after a KMS failure at the step-down, whichever node wins the election", async () => {
      await recoverFromKmsFailure({ onEveryStandby: false });
    });

    if (product === "openbao")
      it("restarts the prepared nodes when both have sealed themselves", async () => {
        await recoverFromKmsFailure({ onEveryStandby: true });
      });

    it("goes back as its rollback says before the step-down, and refuses while a node is stopped", async () => {
      await using kms = await startKms(product);
      await using fixture = await startBefore("auto-unseal", kms);
      const hands = await operatorFor(fixture, kms);
      const [standby] = await standbysOf(fixture.cluster);
      const script = hands.script("auto-unseal");
      await migrate(fixture, "auto-unseal", { ...script, "prepare[1].configure": aborted("not today") });

      await restartWith(standby, hands.stanzas("auto-unseal").old);
      await standby.unseal();
      await expectMigrated(fixture, "shamir");
      await standby.kill();
      const carried = await migrate(fixture, "auto-unseal", {});

      expect(carried.ended.run).toMatchObject({ status: "finished", result: "stopped" });
      expect(allTextOf(carried.ended)).toContain(`Not now: ${standby.name} is unreachable`);
      await endDrill(fixture, carried, {
        name: "seal-migration-node-stopped",
        fault: "a prepared standby got its old configuration back, and was then killed",
        cluster: SHAMIR,
        begun: "/vault runbook seal-migration",
        verified:
          "before the kill, sys/seal-status of every node has Shamir and no migration; the run asked for nothing",
      });
    });

    it("takes a single node to transit and back, and goes on while no node leads", async () => {
      await using kms = await startKms(product);
      await using fixture = await startBefore("auto-unseal", kms, 1);
      const hands = await operatorFor(fixture, kms);

      await migrate(fixture, "auto-unseal", hands.script("auto-unseal"));
      await expectMigrated(fixture, "auto-unseal");
      await migrate(fixture, "shamir", { ...hands.script("shamir"), "prepare.migrate": aborted("a pause") });
      const carried = await migrate(fixture, "shamir", {
        ...hands.script("shamir"),
        finished: answeredBy("alice", "no"),
      });

      expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
      await expectMigrated(fixture, "shamir");
      await endDrill(fixture, carried, {
        name: "seal-migration-single-node",
        fault: "after a run to transit, the run back to Shamir was aborted while the node waited for its shares",
        cluster: "1 node, Shamir 2 of 3 at first",
        begun: "/vault runbook seal-migration",
        verified: VERIFIED,
      });
    });
  });
});
