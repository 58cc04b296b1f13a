import { expect, it, jest } from "@jest/globals";
import { describeOnBoth } from "../../../support/real.ts";
import { runDrill } from "./run-drill.ts";
import { RECOVERING } from "./recovering.ts";
import { startDrill } from "./drill-fixture.ts";
import { commandsOf, openShell } from "./operator-shell.ts";
import { pathOf } from "./path-of.ts";
import { othersThan, readPeers, waitForNoLeader } from "./raft-of.ts";
import { endDrill } from "./record.ts";

const ALERT = { alert: "VaultNoActiveNode" } as const;

describeOnBoth(["vault", "openbao", "openssl"], "no-leader on a real cluster", (product) => {
  jest.setTimeout(300_000);

  it("with two of three killed: guides people to bring them back, and sees the leader", async () => {
    await using fixture = await startDrill({ product, nodes: 3, multiplier: 2 });
    const { cluster } = fixture;
    const survivor = await cluster.activeNode();
    const lost = othersThan(cluster, survivor);
    for (const node of lost) await node.kill();
    await waitForNoLeader(cluster, [survivor]);

    const shell = await openShell(fixture);
    const carried = await runDrill(fixture, ALERT, {
      ...RECOVERING,
      "each.key_shares": async (moment) => {
        const [unseal = "false"] = commandsOf(moment);
        for (const share of cluster.unsealKeys.slice(0, 2)) expect((await shell(unseal, share)).code).toBe(0);
      },
    });

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    expect(pathOf(carried.ended)).toEqual(expect.arrayContaining(["start_node", "done"]));
    expect((await readPeers(cluster)).filter(({ voter, healthy }) => voter && healthy)).toHaveLength(3);
    await endDrill(fixture, carried, {
      name: "no-leader-two-of-three-killed",
      fault: "two of three processes killed, their data whole",
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "alert VaultNoActiveNode",
      verified: "one node calls itself active, three healthy voters by autopilot",
    });
  });
});
