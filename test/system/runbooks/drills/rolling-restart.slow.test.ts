import { appendFile, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, jest } from "@jest/globals";
import type { OpenBaoCluster, OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { requireBinary } from "../../../support/binaries.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { waitUntilSettled } from "../../../support/settled.ts";
import { AUTO_UNSEALED, startAutoUnsealed, startKms } from "./auto-unsealed.ts";
import { startDrill } from "./drill-fixture.ts";
import { reconfigureFromInit } from "./from-init.ts";
import { effectsOf, pasteOn } from "./host-commands.ts";
import { standbysOf } from "./inspect.ts";
import { startLoad } from "./load.ts";
import { commandsOf } from "./operator-shell.ts";
import { endDrill } from "./record.ts";
import { answeredBy, runDrill, skippedBy, type StepHandler } from "./run-drill.ts";
import { currentNode, saidIn, unsealed } from "./upgrade-steps.ts";

jest.setTimeout(400_000);

const START = { command: "runbook rolling-restart prod stable=2s" };
const RESOLVED = { result: "resolved", text: expect.stringContaining("Every node has restarted") };

describeOnBoth(["vault", "vault-previous", "openbao", "openbao-previous", "openssl"], "rolling-restart", (product) => {
  it("with key shares and the configuration from init: its commands restart each node once, and lose no write", async () => {
    await using fixture = await startDrill({ product, nodes: 3, seal: { type: "shamir", shares: 3, threshold: 2 } });
    const { cluster } = fixture;
    const account = await reconfigureFromInit(fixture);
    const leader = await cluster.activeNode();
    await using load = await startLoad(cluster);
    const restarted: string[] = [];
    // The host's package has put another binary on the PATH.
    const patched = { ...account, env: { ...account.env, PATH: `.:${account.env["PATH"]}` } };

    const carried = await runDrill(fixture, START, {
      "rolling.restart_node": async (moment) => {
        const paste = { fixture, account: patched, commands: commandsOf(moment) };
        expect(await effectsOf(paste, requireBinary(`${product}-previous`))).toEqual([]);
        restarted.push(currentNode(moment).name);
        await pasteOn(currentNode(moment), paste, requireBinary(product));
      },
      "rolling.unseal": unsealed,
    });
    const { writes, lost } = await load.end();

    expect(carried.ended.run).toMatchObject(RESOLVED);
    expect([restarted.toSorted(), restarted.at(-1)]).toEqual([cluster.nodes.map(({ name }) => name), leader.name]);
    expect([lost, writes > 100]).toEqual([[], true]);
    await endDrill(fixture, carried, {
      name: "rolling-restart",
      fault: "none; a writer was at work",
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "/vault runbook",
      verified: `each node was restarted once, and all of ${writes} acknowledged writes were read again`,
    });
  });

  it("with auto-unseal: a bad configuration reaches one node, and a second run follows a leader that moves", async () => {
    await using kms = await startKms(product);
    await using fixture = await startAutoUnsealed(kms);
    const { cluster } = fixture;
    await using load = await startLoad(cluster);
    const [broken] = await standbysOf(cluster);
    const others = cluster.nodes.filter((node) => node !== broken);
    const pids = others.map(({ pid }) => pid);
    const file = join(broken.directory, "server.hcl");
    const good = await readFile(file, "utf8");
    const giveUp: StepHandler = async (moment) => {
      await expect(broken.start()).rejects.toMatchObject({ reason: "refused" });
      await skippedBy("alice", "it does not start")(moment);
    };
    const breakIt = async (): Promise<void> => {
      await appendFile(file, "listener {\n");
      await broken.kill("SIGTERM");
    };
    const works = { "rolling.works": answeredBy("alice", "yes") };

    const failed = await runDrill(fixture, START, {
      ...works,
      "rolling.restart_node": async (moment) => await breakIt().then(async () => await giveUp(moment)),
      "rolling.stop_node": breakIt,
      "rolling.start_node": giveUp,
    });

    expect(failed.ended.run).toMatchObject({ result: "stopped" });
    expect(await saidIn(fixture, failed)).toContain(`${broken.name} is unreachable`);
    expect(others.map(({ pid }) => pid)).toEqual(pids);

    await writeFile(file, good);
    await broken.start();
    await waitUntilSettled(cluster);
    await waitUntilCaughtUp(cluster, broken);
    const stopped: string[] = [];
    let hasMoved = false;
    const stop = async (node: OpenBaoNode): Promise<void> => {
      stopped.push(node.name);
      await node.kill("SIGTERM");
      const maintenance = new RegExp(`^sealwatch_maintenance_end_timestamp_seconds.*vault_node="${node.name}"`, "mu");
      await waitFor("its maintenance", async () => maintenance.test(await fixture.scrape()) || undefined);
    };
    const carried = await runDrill(fixture, START, {
      ...works,
      "rolling[1].works": async (moment) => {
        if (!hasMoved) await cluster.call(await cluster.activeNode(), "PUT", "sys/step-down");
        hasMoved = true;
        await waitUntilSettled(cluster);
        await answeredBy("alice", "yes")(moment);
      },
      "rolling.restart_node": async (moment) => await stop(currentNode(moment)).then(currentNode(moment).start),
      "rolling.stop_node": async (moment) => await stop(currentNode(moment)),
      "rolling.start_node": async (moment) => await currentNode(moment).start(),
    });
    const { writes, lost } = await load.end();

    expect(carried.ended.run).toMatchObject(RESOLVED);
    expect(stopped.toSorted()).toEqual(cluster.nodes.map(({ name }) => name));
    expect([lost, writes > 100]).toEqual([[], true]);
    await endDrill(fixture, carried, {
      name: "rolling-restart-auto-unseal",
      fault: "a first run met a configuration that does not parse, and the leader stepped down during the second",
      cluster: AUTO_UNSEALED,
      begun: "/vault runbook",
      verified: `each node was restarted once, and all of ${writes} acknowledged writes were read again`,
    });
  });
});

/** Raft backs off from a member that was down, so autopilot calls it healthy before it gets the missed writes. */
async function waitUntilCaughtUp(cluster: OpenBaoCluster, node: OpenBaoNode): Promise<void> {
  const indexOf = async (each: OpenBaoNode): Promise<number> =>
    ((await cluster.call(each, "GET", "sys/leader")).body as { raft_applied_index: number }).raft_applied_index;
  const index = await indexOf(await cluster.activeNode());
  await waitFor(`${node.name} to catch up`, async () => (await indexOf(node)) >= index || undefined);
}
