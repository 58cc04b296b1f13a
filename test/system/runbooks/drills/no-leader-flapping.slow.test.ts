import { expect, it, jest } from "@jest/globals";
import { describeOnBoth } from "../../../support/real.ts";
import { answeredBy, runDrill, fixedBy } from "./run-drill.ts";
import { startDrill } from "./drill-fixture.ts";
import { startFlapping } from "./flapping.ts";
import { pathOf } from "./path-of.ts";
import { readPeers } from "./raft-of.ts";
import { endDrill } from "./record.ts";

describeOnBoth(["vault", "openbao", "openssl"], "no-leader on a real cluster whose lead comes and goes", (product) => {
  jest.setTimeout(300_000);

  it("with a lead that comes and goes: says how often, and waits until one leader stays", async () => {
    await using fixture = await startDrill({ product, nodes: 3 });
    const { cluster } = fixture;
    await using flapping = startFlapping(cluster);
    await flapping.turned(2);

    const stopped = fixedBy(async () => await flapping.stop());

    const carried = await runDrill(
      fixture,
      { alert: "VaultNoActiveNode" },
      { hand_over: answeredBy("alice", "no"), cause: stopped, repair: stopped },
    );

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved", gates: [] });
    // If the run checks while the standbys still report the frozen leader, it names that leader as the cause.
    expect(pathOf(carried.ended).filter((step) => step === "cause" || step === "repair")).not.toEqual([]);
    expect(pathOf(carried.ended)).not.toContain("fine");
    expect((await readPeers(cluster)).filter(({ voter, healthy }) => voter && healthy)).toHaveLength(3);
    await endDrill(fixture, carried, {
      name: "no-leader-flapping",
      fault: "whoever leads is stopped (SIGSTOP) until another leads, again and again",
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "alert VaultNoActiveNode",
      verified: "one node calls itself active, three healthy voters by autopilot",
    });
  });
});
