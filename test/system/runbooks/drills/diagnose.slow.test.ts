import { expect, it, jest } from "@jest/globals";
import { describeOnBoth } from "../../../support/real.ts";
import { runDrill, doneBy } from "./run-drill.ts";
import { startDrill } from "./drill-fixture.ts";
import { loseQuorum } from "./lose-quorum.ts";
import { endDrill } from "./record.ts";

jest.setTimeout(240_000);

describeOnBoth(["vault", "openbao", "openssl"], "diagnose on a real cluster", (product) => {
  it("says that there is no leader, and ends by itself when the lost nodes are back", async () => {
    await using fixture = await startDrill({ product, nodes: 3 });
    const { cluster } = fixture;
    const lost = await loseQuorum(fixture);

    const carried = await runDrill(
      fixture,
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
    await endDrill(fixture, carried, {
      name: "diagnose-two-nodes-killed",
      fault: "the leader and a standby killed",
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "/vault runbook diagnose prod",
      verified: "a node calls itself active in sys/leader",
    });
  });

  it("does not refute an alert that it does not evaluate, and waits until a person has done what the alert says", async () => {
    await using fixture = await startDrill({ product, nodes: 1 });
    const { cluster } = fixture;
    const active = await cluster.activeNode();

    const carried = await runDrill(
      fixture,
      { alert: "VaultKeyringOld", labels: { runbook: "diagnose", severity: "warning" } },
      {
        follow: async (moment) => {
          expect(moment.loaded.run).toMatchObject({
            phase: { text: expect.stringMatching(/`VaultKeyringOld`.+cannot confirm or rule out/u) },
          });
          await cluster.call(active, "PUT", "sys/rotate");
          await doneBy("alice")(moment);
        },
      },
    );

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    expect((await cluster.call(active, "GET", "sys/key-status")).body).toMatchObject({ data: { term: 2 } });
    await endDrill(fixture, carried, {
      name: "diagnose-alert-of-its-own",
      fault: "an alert that no problem stands behind, beside a missing backup",
      cluster: "1 node, Shamir 2 of 3",
      begun: "the card of VaultKeyringOld",
      verified: "sys/key-status names the new key",
    });
  });
});
