import { expect, it, jest } from "@jest/globals";
import { describeOnBoth } from "../../../support/real.ts";
import { runDrill } from "./run-drill.ts";
import { RECOVERING } from "./recovering.ts";
import { startDrill } from "./drill-fixture.ts";
import { pathOf } from "./path-of.ts";
import { readPeers } from "./raft-of.ts";
import { endDrill } from "./record.ts";

const ALERT = { alert: "VaultNoActiveNode" } as const;

describeOnBoth(["vault", "openbao", "openssl"], "no-leader on a real cluster", (product) => {
  jest.setTimeout(300_000);

  it("with the leader killed and another elected before anybody checks: has the old one started, and reports the numbers", async () => {
    await using fixture = await startDrill({ product, nodes: 3 });
    const { cluster } = fixture;
    const old = await cluster.activeNode();
    await old.kill();
    const next = await cluster.activeNode();

    const carried = await runDrill(fixture, ALERT, RECOVERING);

    const { run } = carried.ended;
    expect(run).toMatchObject({ status: "finished", result: "resolved" });
    expect(pathOf(carried.ended)).toEqual(expect.arrayContaining(["start_node", "lead", "numbers", "done"]));
    expect((await readPeers(cluster)).filter(({ healthy }) => healthy)).toHaveLength(3);
    expect((await cluster.activeNode()).name).toBe(next.name);
    await endDrill(fixture, carried, {
      name: "no-leader-healed-by-itself",
      fault: "the leader killed, another elected by itself",
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "alert VaultNoActiveNode",
      verified: "the other node calls itself active",
    });
  });
});
