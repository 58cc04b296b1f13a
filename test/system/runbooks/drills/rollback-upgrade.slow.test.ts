import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { describe, expect, it, jest } from "@jest/globals";
import type { OpenBaoCluster, OpenBaoNode, ServerProduct } from "../../../../src/demo/openbao/openbao.ts";
import type { OpenBaoSeal } from "../../../support/seals.ts";
import { dataDirectory } from "../../../../src/demo/openbao/server-config.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { requireBinary } from "../../../support/binaries.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { shippedPhrase } from "../../../support/shipped-wording.ts";
import { AUTO_UNSEALED, isSealed, startKms } from "./auto-unsealed.ts";
import { answeredBy, runDrill, doneBy, fixedBy, waitForRun, type Script } from "./run-drill.ts";
import { startDrill, type DrillFixture } from "./drill-fixture.ts";
import { commandsOf } from "./operator-shell.ts";
import { endDrill } from "./record.ts";
import {
  backup,
  bao,
  identityOf,
  joined,
  led,
  lowestIndex,
  raiseIndex,
  NAME,
  read,
  saveSnapshot,
  versionsOf,
  write,
} from "./rollback-steps.ts";
import { OFFERED, saidIn, startedNew, VERSIONS } from "./upgrade-steps.ts";

jest.setTimeout(300_000);

describeOnBoth(
  ["vault", "vault-previous", "openbao", "openbao-previous", "openssl"],
  "rollback-upgrade on a real cluster",
  (product) => {
    const { OLD, NEW } = VERSIONS[product];
    const command = `runbook rollback-upgrade prod vault-0 version=${OLD} snapshot=${NAME}`;

    it("while an old node leads, the new standby is emptied and copies everything from it: nothing is lost", async () => {
      await using fixture = await startOld(product);
      const { cluster } = fixture;
      await write(cluster, "before", 1);
      const leader = await cluster.activeNode();
      const standby = cluster.nodes.find((node) => node !== leader) ?? leader;
      await upgrade(product, standby);
      await write(cluster, "after", 2);

      const carried = await runDrill(
        fixture,
        { command },
        {
          "standbys.replace": fixedBy(async () => {
            await standby.kill("SIGTERM");
            await standby.removeData();
            standby.useBinary(requireBinary(`${product}-previous`));
            await standby.start();
            await joined(cluster, standby);
          }),
          "standbys.unseal": fixedBy(async () => await standby.unseal()),
        },
      );

      expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
      expect(await saidIn(fixture, carried)).toContain("Nothing was lost.");
      expect(await versionsOf(cluster)).toEqual([OLD, OLD, OLD]);
      expect((await cluster.activeNode()).name).toBe(leader.name);
      for (const [name, value] of [
        ["before", 1],
        ["after", 2],
      ] as const)
        expect(await read(cluster, leader, name)).toBe(value);
      await endDrill(fixture, carried, {
        name: "rollback-upgrade-one-standby",
        fault: `one standby upgraded to ${NEW}, which is not wanted, while the leader has ${OLD}`,
        cluster: "3 nodes, Shamir 2 of 3",
        begun: "command /vault runbook rollback-upgrade",
        verified: `every node's own sys/health says ${OLD}, the same node leads, and what was written after the upgrade is read`,
      });
    });
  },
);

describeOnBoth(
  ["vault", "vault-previous", "openbao", "openbao-previous", "openssl"],
  "rollback-upgrade on a real cluster",
  (product) => {
    const { OLD, NEW } = VERSIONS[product];
    const command = `runbook rollback-upgrade prod vault-0 version=${OLD} snapshot=${NAME}`;

    it("when all are new, the snapshot is restored into the old version and opened with the old shares", async () => {
      await using fixture = await startOld(product);
      const { cluster } = fixture;
      await write(cluster, "before", 1);
      const identity = await identityOf(await cluster.activeNode(), cluster);
      await saveSnapshot(fixture);
      for (const node of cluster.nodes) await upgrade(product, node);
      await write(cluster, "after", 2);
      const first = cluster.node("vault-0");
      let throwAway = { root: "", share: "" };

      const carried = await runDrill(
        fixture,
        { command },
        {
          ...untilOneIsEmpty(cluster),
          throw_away: fixedBy(async () => {
            const { body } = await cluster.call(
              first,
              "PUT",
              "sys/init",
              { secret_shares: 1, secret_threshold: 1 },
              "",
            );
            const made = body as { readonly root_token: string; readonly keys_base64: readonly string[] };
            throwAway = { root: made.root_token, share: made.keys_base64[0] ?? "" };
            await first.unsealWith(throwAway.share);
          }),
          restore: async (moment) => {
            await led(cluster, first);
            await raiseIndex(moment, first, throwAway.root);
            await bao(
              fixture,
              first,
              ["operator", "raft", "snapshot", "restore", "-force", backup(fixture)],
              throwAway.root,
            );
          },
          reopen: fixedBy(async () => {
            // As the runbook warns, the correct key share is refused until the node has restarted.
            const { statusCode } = await cluster.call(first, "PUT", "sys/unseal", { key: cluster.unsealKeys[0] }, "");
            expect(statusCode).toBe(400);
            await first.kill("SIGTERM");
            await first.start();
            await first.unseal();
          }),
          data: async (moment) => {
            expect(await read(cluster, first, "before")).toBe(1);
            await doneBy("alice")(moment);
          },
          join: fixedBy(async () => {
            for (const node of cluster.nodes.slice(1)) {
              await node.start();
              await joined(cluster, node);
              await node.unseal();
            }
          }),
        },
      );

      expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
      expect(await lowestIndex(cluster)).toBeGreaterThan(100_000_000);
      expect(await versionsOf(cluster)).toEqual([OLD, OLD, OLD]);
      const active = await cluster.activeNode();
      expect(await identityOf(active, cluster)).toBe(identity);
      expect(await read(cluster, active, "before")).toBe(1);
      expect(await read(cluster, active, "after")).toBeUndefined();
      await endDrill(fixture, carried, {
        name: "rollback-upgrade-from-the-snapshot",
        fault: `all nodes upgraded to ${NEW}, which is not wanted`,
        cluster: "3 nodes, Shamir 2 of 3",
        begun: "command /vault runbook rollback-upgrade",
        verified: `every node says ${OLD} and the cluster id from before; a secret of the snapshot is read, one written after it is gone`,
      });
    });
  },
);

describe("with auto-unseal", () => {
  describeOnBoth(
    ["vault", "vault-previous", "openbao", "openbao-previous", "openssl"],
    "rollback-upgrade on a real cluster",
    (product) => {
      const { OLD, NEW } = VERSIONS[product];

      it("the restored node does not seal, and the run waits for its restart before the others join", async () => {
        await using kms = await startKms(product);
        await using fixture = await startOld(product, { type: "transit", from: kms });
        const { cluster } = fixture;
        await write(cluster, "before", 1);
        await saveSnapshot(fixture);
        for (const node of cluster.nodes) {
          await node.kill("SIGTERM");
          await startedNew(product, node, []);
          await unsealedItself(fixture, node);
        }
        await write(cluster, "after", 2);
        const first = cluster.node("vault-0");
        let root = "";
        let restoredProcess: number | undefined;

        const carried = await runDrill(
          fixture,
          { command: `runbook rollback-upgrade prod vault-0 version=${OLD} snapshot=${NAME}` },
          {
            ...untilOneIsEmpty(cluster),
            throw_away: fixedBy(async () => {
              const shares = { recovery_shares: 1, recovery_threshold: 1 };
              const { body } = await cluster.call(first, "PUT", "sys/init", shares, "");
              root = (body as { readonly root_token: string }).root_token;
            }),
            restore: fixedBy(async () => {
              await led(cluster, first);
              restoredProcess = first.pid;
              await bao(fixture, first, ["operator", "raft", "snapshot", "restore", "-force", backup(fixture)], root);
            }),
            halt: async ({ loaded }) => {
              await waitForRun(
                fixture,
                loaded.run.id,
                "waits for the stop",
                ({ run }) =>
                  run.status === "open" &&
                  run.phase.name === "manual" &&
                  run.phase.progress?.startsWith("vault-0 is active.") === true,
              );
              expect(await read(cluster, first, "before")).toBe(1);
              await first.kill("SIGTERM");
            },
            reopen: fixedBy(async () => await first.start()),
            data: async (moment) => {
              expect(first.pid).not.toBe(restoredProcess);
              await doneBy("alice")(moment);
            },
            join: fixedBy(async () => {
              for (const node of cluster.nodes.slice(1)) {
                await node.start();
                await unsealedItself(fixture, node);
              }
            }),
          },
        );

        expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
        expect(await versionsOf(cluster)).toEqual([OLD, OLD, OLD]);
        const active = await cluster.activeNode();
        expect(await read(cluster, active, "before")).toBe(1);
        expect(await read(cluster, active, "after")).toBeUndefined();
        await endDrill(fixture, carried, {
          name: "rollback-upgrade-auto-unseal",
          fault: `all nodes upgraded to ${NEW}, which is not wanted`,
          cluster: AUTO_UNSEALED,
          begun: "command /vault runbook rollback-upgrade",
          verified: `the restored node was restarted, and every node says ${OLD}; a secret of the snapshot is read, one written after it is gone`,
        });
      });
    },
  );
});

/** People accept the loss, stop and empty every node, and start vault-0 with the old program. */
function untilOneIsEmpty(cluster: OpenBaoCluster): Script {
  return {
    loss: answeredBy("alice", shippedPhrase("rollback-upgrade", "loss")),
    stop_all: fixedBy(async () => await Promise.all(cluster.nodes.map(async (node) => await node.kill("SIGTERM")))),
    aside: async (moment) => {
      const [move = "false"] = commandsOf(moment);
      for (const node of cluster.nodes) {
        await promisify(execFile)("sh", ["-c", move.replace("RAFT_PATH", dataDirectory(node.directory))]);
        node.useBinary(requireBinary(`${cluster.product}-previous`));
      }
      await doneBy("alice")(moment);
    },
    first: fixedBy(async () => await cluster.node("vault-0").start()),
  };
}

async function unsealedItself(fixture: DrillFixture, node: OpenBaoNode): Promise<void> {
  await waitFor(`${node.name} unseal itself`, async () => ((await isSealed(fixture, node)) ? undefined : true), {
    timeoutMs: 60_000,
  });
}

const SHAMIR = { type: "shamir", shares: 3, threshold: 2 } as const;

async function startOld(product: ServerProduct, seal: OpenBaoSeal = SHAMIR): Promise<DrillFixture> {
  const fixture = await startDrill({ product, nodes: 3, seal, binary: requireBinary(`${product}-previous`) }, OFFERED);
  const { cluster } = fixture;
  const active = await cluster.activeNode();
  await cluster.call(active, "POST", "sys/mounts/kept", { type: "kv" });
  return fixture;
}

async function upgrade(product: ServerProduct, node: OpenBaoNode): Promise<void> {
  await node.kill("SIGTERM");
  await startedNew(product, node, []);
  await node.unseal();
}
