import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, jest } from "@jest/globals";
import { describeOnBoth } from "../../../support/real.ts";
import { answeredBy, runDrill, doneBy, fixedBy } from "./run-drill.ts";
import { RECOVERING } from "./recovering.ts";
import { startDrill } from "./drill-fixture.ts";
import { commandsOf, openShell } from "./operator-shell.ts";
import { pathOf } from "./path-of.ts";
import { othersThan, readPeers, waitForNoLeader } from "./raft-of.ts";
import { endDrill } from "./record.ts";

const ALERT = { alert: "VaultNoActiveNode" } as const;
const SECRET = { path: "secret/kept", body: { data: { word: "still here" } } } as const;

describeOnBoth(["vault", "openbao", "openssl"], "no-leader on a real cluster whose majority is lost", (product) => {
  jest.setTimeout(300_000);

  it("with the data of two of three lost: the survivor goes on alone by peers.json as instructed, with its data, and others join anew", async () => {
    await using fixture = await startDrill({ product, nodes: 3, multiplier: 2 });
    const { cluster } = fixture;
    const survivor = await cluster.activeNode();
    await cluster.call(survivor, "POST", "sys/mounts/secret", { type: "kv" });
    await cluster.call(survivor, "POST", SECRET.path, SECRET.body);
    // Without a leader HashiCorp's nodes do not report raft's members.
    await fixture.scrape();
    const lost = othersThan(cluster, survivor);
    for (const node of lost) {
      await node.kill();
      await node.removeData();
    }
    await waitForNoLeader(cluster, [survivor]);

    const shell = await openShell(fixture);
    const carried = await runDrill(fixture, ALERT, {
      ...RECOVERING,
      start_node: answeredBy("alice", "gone"),
      way: answeredBy("alice", "no"),
      copies: doneBy("alice"),
      stop: fixedBy(async () => await survivor.kill()),
      peers: async (moment) => {
        const [write = "false"] = commandsOf(moment);
        expect(await shell(write.replace("RAFT_PATH", join(survivor.directory, "data")))).toMatchObject({ code: 0 });
        await survivor.start();
      },
    });

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    expect(pathOf(carried.ended)).toEqual(
      expect.arrayContaining(["copies", "stop", "peers", "replace", "joined", "tell_users", "done"]),
    );
    expect(await readPeers(cluster)).toEqual(
      cluster.nodes.map(({ name }) => ({ id: name, voter: true, healthy: true })),
    );
    expect((await cluster.call(survivor, "GET", SECRET.path)).body).toMatchObject({ data: SECRET.body });
    // The node has read peers.json once, and deleted it.
    await expect(readFile(join(survivor.directory, "data", "raft", "peers.json"))).rejects.toMatchObject({
      code: "ENOENT",
    });
    await endDrill(fixture, carried, {
      name: "no-leader-data-of-two-lost",
      fault: "two of three killed and their data directories deleted",
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "alert VaultNoActiveNode",
      verified: "a secret of before is there, and two empty nodes joined to three healthy voters",
    });
  });
});
