import { expect, it, jest } from "@jest/globals";
import { describeWith } from "../../support/real.ts";
import { carryOut } from "./carry-out.ts";
import { startDrill } from "./drill-world.ts";
import { endDrill } from "./record.ts";

jest.setTimeout(240_000);

describeWith(["openbao", "openssl"], "diagnose on a real cluster", () => {
  it("says that no node leads, and ends by itself when the lost nodes are back", async () => {
    await using world = await startDrill({ nodes: 3 });
    const { cluster } = world;
    const active = await cluster.activeNode();
    const lost = [active, ...cluster.nodes.filter((node) => node !== active).slice(0, 1)];
    for (const node of lost) await node.kill();

    const carried = await carryOut(
      world,
      { command: "runbook diagnose prod" },
      {
        mend: async () => {
          for (const node of lost) {
            await node.start();
            await node.unseal();
          }
        },
      },
    );

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    await cluster.activeNode();
    await endDrill(world, carried, {
      name: "diagnose-two-nodes-killed",
      fault: "the leader and a standby killed",
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "/vault runbook diagnose prod",
      verified: "a node calls itself active in sys/leader",
    });
  });
});
