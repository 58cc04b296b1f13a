import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, jest } from "@jest/globals";
import type { OpenBaoNode, ServerProduct } from "../../../src/demo/openbao/openbao.ts";
import { dataDirectory } from "../../../src/demo/openbao/server-config.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { describeOnBoth } from "../../support/real.ts";
import { waitUntilSettled } from "../../support/settled.ts";
import { recoveryTitle } from "../../support/shipped-wording.ts";
import { begin } from "../../support/slack-actions.ts";
import { startDrill, type DrillFixture } from "../runbooks/drills/drill-fixture.ts";
import { commandsOf, openShell, type OperatorShell } from "../runbooks/drills/operator-shell.ts";
import { RECOVERING } from "../runbooks/drills/recovering.ts";
import { abortedBy, approvedBy, doneBy, fixedBy, runDrill, waitForRun } from "../runbooks/drills/run-drill.ts";
import { countNew, putDiskAside, rebuild, startOnOldDisks, stepDown, waitForSameIndex, writeNew } from "./old-disks.ts";
import { forceRestore, joinAnew, repeat, restart, saveSnapshot, write } from "./operator.ts";

jest.setTimeout(500_000);

const start = async (product: ServerProduct): Promise<DrillFixture> =>
  await startDrill({ product, nodes: 3, tls: false, multiplier: 2 });

/** The findings about old data at one scrape, as `PROBLEM NODE`. */
async function findings(fixture: DrillFixture): Promise<readonly string[]> {
  const series = /^sealwatch_problem\{.*problem="(old-data|data-rolled-back)",vault_node="([^"]*)".*\} 1$/gmu;
  return [...(await fixture.scrape()).matchAll(series)].map(([, problem, node]) => `${problem} ${node}`).toSorted();
}

/** `status` reads what the server has stored, which follows a scrape by a moment. */
async function statusWith(fixture: DrillFixture, wanted: RegExp): Promise<string> {
  let status = "";
  const read = async () => {
    await fixture.scrape();
    status = await fixture.terminal("status");
    return wanted.test(status) || undefined;
  };
  await waitFor("the status", read, { everyMs: 1000, timeoutMs: 20_000 }).catch(() => undefined);
  expect(status).toMatch(wanted);
  return status;
}

/** Runs the check that a screen prints for this node. */
async function checkDisk(shell: OperatorShell, screen: string, node: OpenBaoNode): Promise<string> {
  const line = new RegExp(`# On ${node.name}:[\\s$]+(stat .*)`, "u").exec(screen)?.[1];
  return (await shell(line?.replace("RAFT_PATH", dataDirectory(node.directory)) ?? "false")).printed.trim();
}

function peersOf({ name, clusterAddress }: OpenBaoNode): string {
  return JSON.stringify([{ id: name, address: new URL(clusterAddress).host }]);
}

async function recoverWith(node: OpenBaoNode, peers: string): Promise<void> {
  await writeFile(join(dataDirectory(node.directory), "raft", "peers.json"), peers);
  await restart(node);
}

describeOnBoth(["vault", "openbao"], "old disks that return as members", (product) => {
  it("with a higher term: are checked before an unseal, page once they have taken over, and let no run resolve", async () => {
    await using fixture = await start(product);
    const { cluster } = fixture;
    const [a, b, c] = cluster.nodes;
    const shell = await openShell(fixture);
    const observe = async () => expect(await findings(fixture)).toEqual([]);
    await rebuild(cluster, { old: { elections: 4, writes: 150 }, writes: 50, observe });

    await startOnOldDisks([b, c]);
    const status = await statusWith(fixture, /same disk/u);
    expect([await checkDisk(shell, status, b), await checkDisk(shell, status, c)]).toEqual([
      "OTHER DISK",
      "OTHER DISK",
    ]);
    const runId = await begin(fixture, { command: "runbook recover-cluster prod" });
    const loaded = await waitForRun(fixture, runId, "asks", ({ run }) => run.status === "open" && "text" in run.phase);
    expect(loaded.run).toMatchObject({ phase: { name: "asking", text: expect.stringContaining("same disk") } });
    await abortedBy("alice", "the disks are old")({ fixture, loaded });
    await waitForRun(fixture, runId, "ends", ({ run }) => run.status === "finished");

    for (const node of [b, c]) await node.unseal();
    expect(await countNew(cluster)).toBe(0);
    await waitUntilSettled(cluster);
    expect(await findings(fixture)).toEqual([`data-rolled-back ${a.name}`]);
    const advice = await statusWith(fixture, /took over/u);
    expect(advice).not.toMatch(/Healthy|firewall/u);
    const { ended } = await runDrill(fixture, { command: `runbook move-leader prod ${a.name}` }, {});
    expect(ended.run).toMatchObject({ result: "stopped" });

    for (const node of cluster.nodes) await node.kill();
    await recoverWith(a, /\[\{"id".*\}\]/u.exec(advice)?.[0] ?? "");
    expect(await countNew(cluster)).toBe(50);
    await observe();
    for (const node of [b, c]) await joinAnew(node);
    await waitUntilSettled(cluster);
    await observe();
  });

  it("with a lower term and more entries: page before a step-down, and the run keeps every write", async () => {
    await using fixture = await start(product);
    const { cluster } = fixture;
    const [a, b, c] = cluster.nodes;
    const shell = await openShell(fixture);
    await rebuild(cluster, { old: { elections: 0, writes: 200 }, writes: 20, observe: fixture.scrape });

    await startOnOldDisks([b, c]);
    await fixture.scrape();
    for (const node of [b, c]) await node.unseal();
    expect(await cluster.activeNode()).toBe(a);
    await fixture.scrape();
    expect(await findings(fixture)).toEqual([`old-data ${b.name}`, `old-data ${c.name}`]);
    expect(await statusWith(fixture, recoveryTitle("stop", { nodes: ["vault-1", "vault-2"] }))).not.toMatch(
      /Healthy|firewall/u,
    );

    const { ended } = await runDrill(
      fixture,
      { command: "runbook recover-cluster prod" },
      {
        ...RECOVERING,
        stop_old: fixedBy(async () => await Promise.all([b.kill(), c.kill()])),
        remove: approvedBy("bob"),
        copies: doneBy("alice"),
        stop: fixedBy(async () => await a.kill()),
        peers: async (moment) => {
          await shell((commandsOf(moment)[0] ?? "").replace("RAFT_PATH", dataDirectory(a.directory)));
          await a.start();
        },
      },
    );

    expect(ended.run).toMatchObject({ result: "resolved" });
    await stepDown(cluster);
    expect(await countNew(cluster)).toBe(20);
    expect(await findings(fixture)).toEqual([]);
  });

  // One election gives the old disks the rebuilt cluster's term.
  it.each([
    { disks: "the same term and fewer entries", old: { elections: 1, writes: 60 }, writes: 200, isSeen: true },
    { disks: "the same term and more entries", old: { elections: 1, writes: 120 }, writes: 20, isSeen: true },
    { disks: "a lower term, fewer entries and no poll", old: { elections: 0, writes: 60 }, writes: 200, isSeen: false },
    { disks: "a lower term, more entries and no poll", old: { elections: 0, writes: 120 }, writes: 20, isSeen: false },
  ])("with $disks: page although they catch up between two scrapes", async ({ old, writes, isSeen }) => {
    await using fixture = await start(product);
    const { cluster } = fixture;
    const [a, b, c] = cluster.nodes;
    await rebuild(cluster, { old, writes, observe: fixture.scrape });

    await startOnOldDisks([b, c]);
    if (isSeen) await fixture.scrape();
    for (const node of [b, c]) await node.unseal();
    await repeat(150, async (turn) => await write(cluster, `kv/later-${turn}`, { kept: "yes" }));
    await waitForSameIndex(cluster);
    // A longer log of the same term wins the election at once.
    if ((await cluster.activeNode()) === a) {
      const early = await findings(fixture);
      // Only OpenBao's standbys serve their own metrics.
      if (isSeen && product === "openbao") expect(early).toEqual([`old-data ${b.name}`, `old-data ${c.name}`]);
      await stepDown(cluster);
    }

    expect(await countNew(cluster)).toBeLessThan(writes);
    expect(await findings(fixture)).toEqual([`data-rolled-back ${a.name}`]);
  });

  it.each([
    { disks: "the same term and fewer entries", old: { elections: 1, writes: 60 }, writes: 200 },
    { disks: "the same term and more entries", old: { elections: 1, writes: 120 }, writes: 20 },
    { disks: "a lower term", old: { elections: 0, writes: 60 }, writes: 20 },
  ])("after a raised index, with $disks: get the new data, and lose no write", async ({ old, writes }) => {
    await using fixture = await start(product);
    const { cluster } = fixture;
    const [a, b, c] = cluster.nodes;
    await rebuild(cluster, { old, writes, observe: fixture.scrape, raisesIndex: true });

    await startOnOldDisks([b, c]);
    for (const node of [b, c]) await node.unseal();
    await waitForSameIndex(cluster);
    for (const node of [b, c]) await restart(node);
    await waitUntilSettled(cluster);
    await a.kill();

    expect(await countNew(cluster)).toBe(writes);
    expect(await findings(fixture)).toEqual([]);
  });

  it("after a raised index, with a higher term: page however much is written and restarted unseen", async () => {
    await using fixture = await start(product);
    const { cluster } = fixture;
    const [a, b, c] = cluster.nodes;
    const old = { elections: 4, writes: 20 };
    await rebuild(cluster, { old, writes: 200, observe: fixture.scrape, raisesIndex: true });

    await a.kill();
    await startOnOldDisks([b, c]);
    for (const node of [b, c]) await node.unseal();
    await repeat(400, async (turn) => await write(cluster, `kv/later-${turn}`, { kept: "yes" }));
    for (const node of [b, c]) await restart(node);

    expect(await countNew(cluster)).toBe(0);
    expect(await findings(fixture)).toEqual([`data-rolled-back ${a.name}`]);
  });

  it("under new node ids: cannot stand for election", async () => {
    await using cluster = await openBaoForTest({ product, nodes: 3, tls: false, multiplier: 2 });
    const [a, b, c] = cluster.nodes;
    await rebuild(cluster, { old: { elections: 3, writes: 60 }, writes: 20, observe: async () => {}, hasNewIds: true });
    const logged = await Promise.all([b, c].map(async (node) => (await node.log()).length));

    await startOnOldDisks([b, c]);
    for (const [index, node] of [b, c].entries()) {
      await node.unseal();
      const abstains = async () => (await node.log()).slice(logged[index]).includes("not part of stable configuration");
      await waitFor(`${node.name} to abstain`, async () => (await abstains()) || undefined);
    }

    for (const node of cluster.nodes) await node.kill();
    await recoverWith(a, peersOf(a));
    expect(await countNew(cluster)).toBe(20);
  });

  it("after a recovery with peers.json: page once they have elected a leader", async () => {
    await using fixture = await start(product);
    const { cluster } = fixture;
    const [a, b, c] = cluster.nodes;
    await write(cluster, "sys/mounts/kv", { type: "kv" });
    await fixture.scrape();
    for (const node of [b, c]) await putDiskAside(node);
    await a.kill();
    await recoverWith(a, peersOf(a));
    await cluster.activeNode();
    await fixture.scrape();
    for (const node of [b, c]) await restart(node);
    await waitUntilSettled(cluster);
    await writeNew(cluster, 50);
    expect(await findings(fixture)).toEqual([]);

    await a.kill();
    await startOnOldDisks([b, c]);
    const status = await statusWith(fixture, /same disk/u);
    expect(await checkDisk(await openShell(fixture), status, b)).toBe("OTHER DISK");
    for (const node of [b, c]) await node.unseal();

    expect(await countNew(cluster)).toBe(0);
    expect(await findings(fixture)).toEqual([`data-rolled-back ${a.name}`]);
  });

  it("are not seen in a rebuilt cluster's restarts, lagging followers, elections and restores", async () => {
    await using fixture = await start(product);
    const { cluster } = fixture;
    const [a, b, c] = cluster.nodes;
    const observe = async () => expect(await findings(fixture)).toEqual([]);
    await rebuild(cluster, { old: { elections: 1, writes: 60 }, writes: 20, observe });
    const file = join(a.directory, "after.snap");
    await saveSnapshot(cluster, file);

    await b.kill();
    await observe();
    await writeNew(cluster, 100);
    await b.start();
    const status = await statusWith(fixture, /same disk/u);
    expect(await checkDisk(await openShell(fixture), status, b)).toBe("same disk");
    await b.unseal();
    await observe();
    await waitUntilSettled(cluster);

    await c.kill();
    await observe();
    await joinAnew(c);
    await observe();
    await waitUntilSettled(cluster);
    await forceRestore(cluster, cluster.rootToken, file);
    await observe();
    await waitFor("the restore", async () => (await countNew(cluster)) === 20 || undefined);
    await waitUntilSettled(cluster);
    await observe();

    for (const node of cluster.nodes) await node.kill();
    await observe();
    for (const node of [b, c, a]) {
      await restart(node);
      await observe();
    }
    for (let turn = 0; turn < 3; turn++) {
      await waitUntilSettled(cluster);
      await observe();
      await stepDown(cluster);
      await observe();
    }
  });
});
