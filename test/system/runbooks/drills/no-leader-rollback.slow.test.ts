import { join } from "node:path";
import { expect, it } from "@jest/globals";
import { briefingOf } from "../../../../src/runs/engine/briefing.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { waitUntilSettled } from "../../../support/settled.ts";
import { answeredBy, runDrill, doneBy, fixedBy, skippedBy } from "./run-drill.ts";
import { RECOVERING } from "./recovering.ts";
import { startDrill } from "./drill-fixture.ts";
import { commandsOf, openShell } from "./operator-shell.ts";
import { othersThan, readPeers, waitForNoLeader } from "./raft-of.ts";

function codeBlockOf(text = ""): string {
  return /```\n([^]*?)```/u.exec(text)?.[1] ?? "false";
}

describeOnBoth(["vault", "openbao", "openssl"], "the way back from peers.json on a real cluster", (product) => {
  it("restores the three voters and their data with the printed commands", async () => {
    await using fixture = await startDrill({ product, nodes: 3 });
    const { cluster } = fixture;
    const survivor = await cluster.activeNode();
    const data = join(survivor.directory, "data");
    const shell = await openShell(fixture);
    const runPrinted = async (command: string): Promise<void> => {
      const filled = command.replaceAll("RAFT_PATH", data).replaceAll("/OTHER_DISK", fixture.directory);
      expect(await shell(filled.replaceAll("NODE_NAME", survivor.name))).toMatchObject({ code: 0 });
    };
    await cluster.call(survivor, "POST", "sys/mounts/secret", { type: "kv" });
    await cluster.call(survivor, "POST", "secret/before", { word: "kept" });
    await fixture.scrape();
    const lost = othersThan(cluster, survivor);
    for (const node of lost) await node.kill();
    await waitForNoLeader(cluster, [survivor]);

    let rollback = "false";
    const { ended } = await runDrill(
      fixture,
      { alert: "VaultNoActiveNode" },
      {
        ...RECOVERING,
        replace: answeredBy("alice", "finish"),
        start_node: answeredBy("alice", "gone"),
        way: answeredBy("alice", "yes"),
        bring_back: skippedBy("alice", "the disks are lost"),
        copies: async (moment) => {
          await runPrinted(commandsOf(moment).at(-1) ?? "false");
          await doneBy("alice")(moment);
        },
        stop: fixedBy(async () => await survivor.kill()),
        peers: async (moment) => {
          await runPrinted(commandsOf(moment)[0] ?? "false");
          rollback = codeBlockOf(briefingOf(moment.loaded.run, "peers").rollback);
          await survivor.start();
        },
      },
    );
    expect(ended.run).toMatchObject({ result: "resolved" });
    expect(await readPeers(cluster)).toHaveLength(1);
    expect((await cluster.call(survivor, "POST", "secret/since", { word: "lost" })).statusCode).toBe(204);

    await survivor.kill();
    await runPrinted(rollback);
    // One lost node has a quorum only together with the survivor. So an election proves that the restored copy counts
    // as the old voter.
    for (const node of [survivor, ...lost.slice(0, 1)]) {
      await node.start();
      await node.unseal();
    }
    await cluster.activeNode();
    await lost[1]?.start();
    await lost[1]?.unseal();
    await waitUntilSettled(cluster);

    const active = await cluster.activeNode();
    expect((await readPeers(cluster)).filter(({ voter, healthy }) => voter && healthy)).toHaveLength(3);
    expect((await cluster.call(active, "GET", "secret/before")).body).toMatchObject({ data: { word: "kept" } });
    expect((await cluster.call(active, "GET", "secret/since")).statusCode).toBe(404);
  }, 300_000);
});
