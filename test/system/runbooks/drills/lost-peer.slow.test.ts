import { expect, it, jest } from "@jest/globals";
import { describeOnBoth } from "../../../support/real.ts";
import { inSequence, answeredBy, approvedBy, runDrill, doneBy, fixedBy } from "./run-drill.ts";
import { nodesOf, RECOVERING } from "./recovering.ts";
import { startDrill } from "./drill-fixture.ts";
import { approve } from "../../../support/slack-actions.ts";
import { pathOf, textOf } from "./path-of.ts";
import { othersThan, readPeers } from "./raft-of.ts";
import { endDrill } from "./record.ts";

jest.setTimeout(300_000);

describeOnBoth(["vault", "openbao", "openssl"], "lost-peer on a real cluster", (product) => {
  it("with a machine destroyed: two people remove the peer, one of them with the wrong name at first, and its replacement is followed to a vote", async () => {
    await using fixture = await startDrill({ product, nodes: 3 });
    const { cluster } = fixture;
    const [gone = cluster.node("vault-2")] = othersThan(cluster, await cluster.activeNode());
    await gone.kill();
    await gone.removeData();

    const carried = await runDrill(
      fixture,
      { alert: "VaultQuorumAtRisk", labels: { vault_node: gone.name } },
      {
        start_node: answeredBy("alice", "gone"),
        gone: doneBy("alice"),
        remove: async (moment) => {
          expect(await approve(fixture, moment.loaded, "bob", "staging")).toContain("prod");
          await approvedBy("bob", "carol")(moment);
        },
        replace: answeredBy("alice", "replace"),
        joined: fixedBy(async () => {
          expect((await readPeers(cluster)).map(({ id }) => id)).not.toContain(gone.name);
          await gone.start();
          await gone.unseal();
        }),
      },
    );

    expect(carried.ended.run).toMatchObject({
      status: "finished",
      result: "resolved",
      gates: [{ outcome: "agreed" }, { outcome: "agreed" }],
    });
    expect(pathOf(carried.ended)).toEqual(expect.arrayContaining(["gone", "remove", "replace", "joined"]));
    expect(textOf(carried.ended, "next")).toContain("3 of 3 voters are healthy. Failure tolerance: 1.");
    expect(await readPeers(cluster)).toEqual(
      ["vault-0", "vault-1", "vault-2"].map((id) => ({ id, voter: true, healthy: true })),
    );
    await endDrill(fixture, carried, {
      name: "lost-peer-replaced",
      fault: "a standby killed and its data directory deleted",
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "alert VaultQuorumAtRisk",
      verified: "raft lists three members, all of them healthy voters",
    });
  });
});

describeOnBoth(["vault", "openbao", "openssl"], "lost-peer on a real cluster", (product) => {
  it("with a second voter killed while people decide: withdraws the gate, and leads back to three voters", async () => {
    await using fixture = await startDrill({ product, nodes: 3 });
    const { cluster } = fixture;
    const leader = await cluster.activeNode();
    const [gone = leader, next = leader] = othersThan(cluster, leader);
    await gone.kill();

    const carried = await runDrill(
      fixture,
      { alert: "VaultNodeUnreachable", labels: { vault_node: gone.name } },
      {
        gone: doneBy("alice"),
        ...RECOVERING,
        start_node: async (moment) =>
          await (nodesOf(moment).includes(next) ? next.start() : answeredBy("alice", "gone")(moment)),
        remove: inSequence(
          fixedBy(async () => await next.kill()),
          approvedBy("bob", "carol"),
        ),
      },
    );

    expect(carried.ended.run).toMatchObject({
      status: "finished",
      result: "resolved",
      gates: [{ outcome: "voided" }, { outcome: "agreed" }, { outcome: "agreed" }],
    });
    expect(pathOf(carried.ended)).toEqual(expect.arrayContaining(["start_node"]));
    expect((await readPeers(cluster)).map(({ id }) => id)).toEqual(["vault-0", "vault-1", "vault-2"]);
    await endDrill(fixture, carried, {
      name: "lost-peer-second-fault",
      fault: "a standby killed, and the other one while people decide",
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "alert VaultNodeUnreachable",
      verified: "raft lists three members",
    });
  });
});
