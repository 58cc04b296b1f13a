import { execFile } from "node:child_process";
import { mkdir, readdir, rm, stat, symlink } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { describe, expect, it, jest } from "@jest/globals";
import type { OpenBaoCluster, OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { AUDIT_DEVICES } from "../../../../src/demo/openbao/server-config.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { briefingOf } from "../../../../src/runs/engine/briefing.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { waitUntilSettled } from "../../../support/settled.ts";
import { reload, write } from "../../outages/operator.ts";
import { answeredBy, approvedBy, runDrill, doneBy, type StepContext, type StepHandler } from "./run-drill.ts";
import { startDrill } from "./drill-fixture.ts";
import { commandsOf, openShell } from "./operator-shell.ts";
import { pathOf, textOf } from "./path-of.ts";
import { endDrill } from "./record.ts";
import { waitForProgress } from "./wait-for-progress.ts";
import { standbysOf } from "./inspect.ts";
import { mountSmallDisk, moveDataToSmallDisk, type SmallDisk } from "./small-disk.ts";

jest.setTimeout(400_000);

const describeAsRoot = process.getuid?.() === 0 ? describe : describe.skip;
const THREE = "3 nodes, Shamir 2 of 3";
const LARGE = { value: "x".repeat(400_000) };

/** Nobody acts here, because the task's watch ends by itself when the node reports no disk usage. */
const leftAlone: StepHandler = async () => {};

describeOnBoth(["vault", "openbao", "openssl"], "disk-full on a real cluster", (product) => {
  describeAsRoot("as root, who can mount a disk", () => {
    it("with raft's disk of a standby full: it looks healthy and is only a few entries behind, and a person's confirmation does not end the run", async () => {
      await using fixture = await startDrill({ product, nodes: 3 });
      const { cluster, directory } = fixture;
      const [standby] = await standbysOf(cluster);
      await using disk = await moveDataToSmallDisk(cluster, standby);
      const snapshot = join(disk.path, "old.snap");
      await disk.fill(snapshot);
      await writeUntil(cluster, async () => (await standby.log()).includes("no space left on device"));
      const shell = await openShell(fixture);

      const carried = await runDrill(fixture, alertFor("VaultDiskFull", standby, disk), {
        find: async (moment) => {
          const [df = "", du = ""] = commandsOf(moment);
          expect((await shell(df)).printed).toContain("100%");
          expect((await shell(du)).printed).toContain(snapshot);
          await doneBy("alice")(moment);
        },
        room_unseen: async (moment) => {
          await doneBy("alice")(moment);
          await waitForProgress(moment, "the Raft disk is still full");
          await shell(`mv ${snapshot} ${directory}`);
        },
        records: doneBy("alice"),
        df: readFrom(disk),
      });

      expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
      expect(textOf(carried.ended, "disks")).toContain(`${standby.name}: unknown`);
      expect(textOf(carried.ended, "done")).toContain("relies on your reading of `df`");
      expect(pathOf(carried.ended)).not.toContain("start");
      await expectWell(cluster, standby, disk);
      await endDrill(fixture, carried, {
        name: "disk-full-standby",
        fault: `a saved snapshot fills raft's disk (${disk.type}) of a standby, which stops applying; a person reports room before there is any`,
        cluster: THREE,
        begun: "alert VaultDiskFull",
        verified: "the disk has room, and the node applies a new write",
      });
    });

    describe("on the leader", () => {
      it("with the disk of its audit logs full: it cannot report that, deleting an open log frees nothing, and the log is rescued", async () => {
        await using fixture = await startDrill({ product, nodes: 3 });
        const { cluster, directory } = fixture;
        const leader = await cluster.activeNode();
        await using disk = await mountSmallDisk(join(leader.directory, "audit"), 32);
        const [first = "", second = ""] = await moveAuditTo(cluster, leader, disk);
        await disk.fill(first, 0.88);
        await disk.fill(second);
        await waitFor("500", async () => (await readToken(cluster, leader)) === 500 || undefined);
        const shell = await openShell(fixture);
        const rescued = join(directory, "kept");
        await mkdir(rescued);
        const filled = (command: string, file: string): string =>
          command.replaceAll("AUDIT_FILE", file).replace("SERVER_PID", `${leader.pid}`).replace("OTHER_DISK", rescued);
        const { size } = await stat(first);
        let [listDeleted, descriptor] = ["", ""];

        const carried = await runDrill(fixture, alertFor("VaultDiskFull", leader, disk), {
          find: async (moment) => {
            listDeleted = commandsOf(moment)[2] ?? "";
            await doneBy("alice")(moment);
          },
          room: async (moment) => {
            expect(await shell(filled(commandsOf(moment)[0] ?? "", second))).toMatchObject({ code: 0 });
            await waitForProgress(moment, "% of");
            // The server reopens its file after a failed write, so a deleted file stays open only while the disk has
            // room.
            await rm(first);
            const { printed } = await shell(listDeleted);
            descriptor = /(\d+)[uw] +REG.*audit-file-a[.]log \(deleted\)/u.exec(printed)?.[1] ?? "";
            expect(await usedPercent(disk)).toBeGreaterThan(85);
            await waitForProgress(moment, "frees nothing while it is open");
            const rescue = /`(cp .*?)`/u.exec(briefingOf(moment.loaded.run, "room").text ?? "")?.[1] ?? "";
            expect(await shell(filled(rescue, "").replace("/FD", `/${descriptor}`))).toMatchObject({ code: 0 });
            reload(leader);
          },
          records: async (moment) => {
            await readToken(cluster, leader);
            const [tail = "", lsof = ""] = commandsOf(moment);
            for (const file of [first, second]) expect((await shell(filled(tail, file))).printed).toMatch(/\}\s*$/u);
            expect((await shell(filled(lsof, ""))).printed).not.toContain("deleted");
            await doneBy("alice")(moment);
          },
        });

        expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
        expect(textOf(carried.ended, "disks")).toContain(`${leader.name}: unknown`);
        expect(textOf(carried.ended, "done")).toContain("reported free space");
        expect((await stat(join(rescued, descriptor))).size).toBeGreaterThanOrEqual(size);
        expect(await readdir(rescued)).toHaveLength(2);
        expect(await readToken(cluster, leader)).toBe(200);
        await expectWell(cluster, leader, disk);
        await endDrill(fixture, carried, {
          name: "disk-full-audit-log-deleted",
          fault:
            "the audit logs fill their disk (ext4) on the leader, which answers 500; the smaller is rotated, and the larger deleted while it is open",
          cluster: THREE,
          begun: "alert VaultDiskFull",
          verified:
            "the disk has room, the node answers an audited read, both files get records, and both old logs are kept",
        });
      });

      it("with raft's disk almost full: it hands over before it fails", async () => {
        await using fixture = await startDrill({ product, nodes: 3 });
        const { cluster } = fixture;
        const [node] = await standbysOf(cluster);
        await using disk = await moveDataToSmallDisk(cluster, node);
        await makeLead(cluster, node);
        const log = join(disk.path, "server.log.1");
        await disk.fill(log, 0.97);

        const carried = await runDrill(fixture, alertFor("VaultDiskLow", node, disk), {
          hurry: answeredBy("alice", "hand over"),
          step_down: approvedBy("bob"),
          find: doneBy("alice"),
          room: leftAlone,
          room_unseen: async (moment) => {
            await rm(log);
            await doneBy("alice")(moment);
          },
          df: readFrom(disk),
          records: doneBy("alice"),
        });

        expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
        expect(textOf(carried.ended, "disks")).toMatch(new RegExp(`${node.name}: 9[67][.\\d]* % of `, "u"));
        expect((await cluster.activeNode()).name).not.toBe(node.name);
        await expectWell(cluster, node, disk);
        await endDrill(fixture, carried, {
          name: "disk-full-hand-over",
          fault: "an old log fills raft's disk (ext4) of the leader to 97 %",
          cluster: THREE,
          begun: "alert VaultDiskLow",
          verified: "another node leads, the disk has room, and the node applies a new write",
        });
      });
    });

    describe("without an alert", () => {
      it("with a lower threshold in the configuration: the run waits for space as long as status reports the disk", async () => {
        const config = () => ({ thresholds: { diskLowPercent: 60 }, exporter: { collectors: ["host", "problems"] } });
        await using fixture = await startDrill({ product, nodes: 1 }, { config });
        const node = await fixture.cluster.activeNode();
        await using disk = await mountSmallDisk(join(node.directory, "spare"), 32);
        const [kept, log] = [join(disk.path, "kept"), join(disk.path, "server.log.1")];
        await disk.fill(kept, 0.59);
        await disk.fill(log, 0.61);
        const isReported = async (): Promise<boolean> =>
          (await fixture.terminal("status", "--json")).includes(`${disk.path} is`);

        const carried = await runDrill(
          fixture,
          { command: `runbook disk-full node=${node.name} mountpoint=${disk.path}` },
          {
            find: doneBy("alice"),
            room: async (moment) => {
              expect(briefingOf(moment.loaded.run, "room").text).toContain("60 % or less");
              expect(await isReported()).toBe(true);
              await rm(log);
            },
            records: doneBy("alice"),
          },
        );

        expect(pathOf(carried.ended)).toContain("room");
        expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
        expect(await isReported()).toBe(false);
      });

      it("with vault.db filling its disk: the server exits, a person names it, and it is started on a larger volume", async () => {
        await using fixture = await startDrill({ product, nodes: 3 });
        const { cluster } = fixture;
        const [node] = await standbysOf(cluster);
        // Uses a tmpfs. All nodes share this machine, so the leader would report an ext4 disk as its own.
        await using disk = await moveDataToSmallDisk(cluster, node, { mebibytes: 8, only: "vault.db", type: "tmpfs" });
        await writeUntil(cluster, async () => await Promise.resolve(node.pid === undefined));
        expect(await node.log()).toContain("vault.db: no space left on device");
        const shell = await openShell(fixture);
        const startAndUnseal = async (moment: StepContext): Promise<void> => {
          await node.start();
          for (const share of cluster.unsealKeys.slice(0, 2)) await shell(commandsOf(moment)[1] ?? "", share);
        };

        const carried = await runDrill(
          fixture,
          { command: `runbook disk-full mountpoint=${disk.path}` },
          {
            which: answeredBy("alice", node.name),
            find: doneBy("alice"),
            room_unseen: async (moment) => {
              await disk.grow();
              await doneBy("alice")(moment);
            },
            df: readFrom(disk),
            start: startAndUnseal,
            records: doneBy("alice"),
          },
        );

        expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
        await expectWell(cluster, node, disk);
        await endDrill(fixture, carried, {
          name: "disk-full-crashed",
          fault: "vault.db fills its disk (tmpfs), and the server ends",
          cluster: THREE,
          begun: "/vault runbook",
          verified: "the grown disk has room, and the node applies a new write",
        });
      });
    });
  });
});

async function usedPercent({ path }: SmallDisk): Promise<number> {
  const { stdout } = await promisify(execFile)("df", ["--output=pcent", path]);
  return Number(stdout.replaceAll(/\D/gu, ""));
}

function readFrom(disk: SmallDisk): StepHandler {
  return async (moment) => await answeredBy("alice", String(await usedPercent(disk)))(moment);
}

function alertFor(alert: string, { name }: OpenBaoNode, { path }: SmallDisk) {
  return { alert, labels: { vault_node: name, mountpoint: path } };
}

/** Gives the files' new paths. */
async function moveAuditTo(cluster: OpenBaoCluster, node: OpenBaoNode, disk: SmallDisk): Promise<readonly string[]> {
  for (const { file } of AUDIT_DEVICES) {
    await rm(join(node.directory, file));
    await symlink(join(disk.path, file), join(node.directory, file));
  }
  reload(node);
  const files = AUDIT_DEVICES.map(({ file }) => join(disk.path, file));
  await waitFor("records on the small disk", async () => {
    await readToken(cluster, node);
    return (await Promise.all(files.map(async (file) => await stat(file)))).every(({ size }) => size > 0) || undefined;
  });
  return files;
}

async function makeLead(cluster: OpenBaoCluster, node: OpenBaoNode): Promise<void> {
  const leads = async (): Promise<true | undefined> => {
    await waitUntilSettled(cluster);
    const active = await cluster.activeNode();
    if (active === node) return true;
    await cluster.call(active, "PUT", "sys/step-down");
    await waitFor("another leader", async () => (await cluster.activeNode()) !== active || undefined);
    return undefined;
  };
  await waitFor(`${node.name} as the leader`, leads, { timeoutMs: 240_000 });
}

async function writeUntil(cluster: OpenBaoCluster, isEnough: () => Promise<boolean>): Promise<void> {
  for (let turn = 0; !(await isEnough()); turn++) {
    if (turn === 90) throw new Error("the disk takes every write");
    await write(cluster, `cubbyhole/${turn}`, LARGE);
  }
}

async function readToken(cluster: OpenBaoCluster, node: OpenBaoNode): Promise<number> {
  return (await cluster.call(node, "GET", "auth/token/lookup-self")).statusCode;
}

async function expectWell(cluster: OpenBaoCluster, node: OpenBaoNode, disk: SmallDisk): Promise<void> {
  expect(await usedPercent(disk)).toBeLessThan(85);
  const appliedBy = async (target: OpenBaoNode): Promise<number> =>
    ((await cluster.call(target, "GET", "sys/leader")).body as { raft_applied_index: number }).raft_applied_index;
  await write(cluster, "cubbyhole/after", LARGE);
  const index = await appliedBy(await cluster.activeNode());
  await waitFor(`entry ${index} on ${node.name}`, async () => (await appliedBy(node)) >= index || undefined);
}
