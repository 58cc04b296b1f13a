import { expect, it, jest } from "@jest/globals";
import { describeOnBoth } from "../../../support/real.ts";
import { runDrill, fixedBy } from "./run-drill.ts";
import { startDrill } from "./drill-fixture.ts";
import { textOf } from "./path-of.ts";
import { othersThan, readPeers, waitForNoLeader } from "./raft-of.ts";
import { endDrill } from "./record.ts";

const ALERT = { alert: "VaultNoActiveNode" } as const;

describeOnBoth(["vault", "openbao", "openssl"], "no-leader on a real cluster whose nodes are all up", (product) => {
  jest.setTimeout(300_000);

  it("with the network between all nodes cut: finds the clocks in sync and the ports open from here, and sees a leader when it is fixed", async () => {
    await using fixture = await startDrill({ product, nodes: 3, links: true, multiplier: 2 });
    const { cluster } = fixture;
    for (const node of cluster.nodes) node.link?.cut();
    await waitForNoLeader(cluster, cluster.nodes);

    const carried = await runDrill(fixture, ALERT, {
      repair: fixedBy(async () => {
        for (const node of cluster.nodes) node.link?.reconnect();
      }),
    });

    const { run } = carried.ended;
    expect(run).toMatchObject({ status: "finished", result: "resolved" });
    const numbersText = textOf(carried.ended, "numbers");
    expect(numbersText).toContain("- Clock: good");
    if (product === "vault") expect(numbersText).toContain("- Disk: unknown");
    const open = "- Network: open from sealwatch, unknown between the nodes.";
    // Without a leader, Vault names a cluster address only while a standby still believes in the lost one.
    const network = product === "vault" ? [open, "- Network: unknown"] : [open];
    expect(network.filter((row) => numbersText.includes(row))).toHaveLength(1);
    expect(numbersText).toContain("These nodes name another leader, or none:");
    expect(textOf(carried.ended, "done")).toContain("Failure tolerance: 1.");
    expect(othersThan(cluster, await cluster.activeNode())).toHaveLength(2);
    expect((await readPeers(cluster)).filter(({ voter, healthy }) => voter && healthy)).toHaveLength(3);
    await endDrill(fixture, carried, {
      name: "no-leader-network-cut",
      fault: "raft's network between all nodes cut, their APIs reachable",
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "alert VaultNoActiveNode",
      verified: "one node calls itself active, three healthy voters by autopilot",
    });
  });
});
