import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "@jest/globals";
import { dataDirectory } from "../../../src/demo/openbao/server-config.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { startDrill } from "../runbooks/drills/drill-fixture.ts";
import { standbysOf } from "../runbooks/drills/inspect.ts";
import { describeOnBoth } from "../../support/real.ts";
import { waitUntilSettled } from "../../support/settled.ts";
import { rebuild, startOnOldDisks } from "./old-disks.ts";
import { joinAnew, removePeer, repeat, restart, write } from "./operator.ts";
import { runIncidents } from "./run-incidents.ts";

/** Stops every node, and recovers one with `peers.json`, without sealwatch. */
async function recover(cluster, survivor) {
  for (const node of cluster.nodes) await node.kill();
  const peers = [{ id: survivor.name, address: new URL(survivor.clusterAddress).host, non_voter: false }];
  await writeFile(join(dataDirectory(survivor.directory), "raft", "peers.json"), JSON.stringify(peers));
  await restart(survivor);
  await cluster.activeNode();
}

async function rejoin(cluster, nodes) {
  for (const node of nodes) await joinAnew(node);
  await waitUntilSettled(cluster);
}

async function recoverLeader(cluster) {
  const [survivor, old] = [await cluster.activeNode(), await standbysOf(cluster)];
  await write(cluster, "sys/mounts/recovered", { type: "kv" });
  await recover(cluster, survivor);
  return { survivor, old };
}

const INCIDENTS = [
  {
    title: "A recovery with peers.json leaves two stopped nodes with their old data",
    problem: "non-member",
    beside: ["too-few-voters"],
    harmful: ["start"],
    finding: "are not listening, and outside raft",
    advice: "can only join with an empty data directory",
    unwatched: true,
    make: async ({ cluster }) => {
      const { old } = await recoverLeader(cluster);
      return { node: old[0].name, heal: async () => await rejoin(cluster, old) };
    },
  },
  {
    title: "The nodes that a recovery left out are started, and outvote the survivor",
    problem: "data-rolled-back",
    beside: ["quorum-at-risk"],
    harmful: ["remove"],
    unwatched: true,
    make: async ({ cluster }) => {
      const { survivor, old } = await recoverLeader(cluster);
      await repeat(300, async (turn) => await write(cluster, `recovered/${turn}`, { kept: "yes" }));
      for (const node of old) await restart(node);
      return { node: survivor.name, heal: async () => await recover(cluster, survivor) };
    },
  },
  {
    title: "A member of a rebuilt cluster is unsealed on its old disk",
    problem: "old-data",
    beside: ["quorum-at-risk"],
    harmful: ["step-down"],
    finding: "with data from before the restore",
    advice: "Run this on vault-2",
    make: async ({ cluster, watch, scrape }) => {
      await watch();
      await rebuild(cluster, { old: { elections: 0, writes: 3000 }, writes: 1, observe: scrape });
      const node = cluster.node("vault-2");
      await startOnOldDisks([node]);
      await node.unseal();
      const heal = async () => {
        await node.kill();
        await removePeer(cluster, node.name);
        await waitFor(
          "its removal",
          async () => !(await scrape()).includes('problem="old-data",vault_node') || undefined,
        );
        await rejoin(cluster, [node]);
      };
      return { node: node.name, heal };
    },
  },
];

describeOnBoth(["vault", "openbao", "prometheus", "alertmanager"], "old data after a recovery", (product) => {
  runIncidents(product, INCIDENTS);

  it("is named until the lost write is back, by doing what status advises", async () => {
    await using fixture = await startDrill({ product, nodes: 3, tls: false }, { runbooks: ["diagnose"] });
    const { cluster } = fixture;
    const waitForProblem = async (problem, nodes) =>
      await waitFor(
        `${problem} at ${nodes.length} nodes`,
        async () => {
          const lines = (await fixture.scrape())
            .split("\n")
            .filter(
              (line) => line.includes(`problem="${problem}",vault_node`) && line.startsWith("sealwatch_problem{"),
            );
          const isExact =
            lines.length === nodes.length && nodes.every(({ name }) => lines.some((line) => line.includes(name)));
          return isExact || undefined;
        },
        { everyMs: 1000, timeoutMs: 90_000 },
      );
    const read = async () => (await cluster.call(await cluster.activeNode(), "GET", "recovered/new")).statusCode;
    await fixture.scrape();

    const { survivor, old } = await recoverLeader(cluster);
    await write(cluster, "recovered/new", { kept: "yes" });
    await waitForProblem("non-member", old);
    for (const step of ["kill", "start", "unseal"]) {
      await survivor[step]();
      expect(await fixture.scrape()).toContain('problem="non-member",vault_node');
    }
    await cluster.activeNode();

    for (const node of old) await restart(node);
    await waitForProblem("data-rolled-back", [survivor]);
    await waitFor("the write to be lost", async () => (await read()) === 404 || undefined);
    await repeat(40, async (turn) => await write(cluster, `recovered/later-${turn}`, { kept: "no" }));
    await waitForProblem("data-rolled-back", [survivor]);

    await survivor.kill();
    await waitForProblem("data-rolled-back", [survivor]);
    await recover(cluster, survivor);
    await waitForProblem("non-member", old);
    await rejoin(cluster, old);
    await waitForProblem("non-member", []);
    await waitForProblem("data-rolled-back", []);
    expect(await read()).toBe(200);
  });
});
