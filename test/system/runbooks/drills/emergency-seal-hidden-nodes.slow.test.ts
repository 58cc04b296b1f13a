import { expect, it, jest } from "@jest/globals";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { reconfigure } from "../../deployments/real.ts";
import { startHaproxy } from "../../../support/haproxy.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { answeredBy, runDrill, doneBy, skippedBy } from "./run-drill.ts";
import { startDrill } from "./drill-fixture.ts";
import { sealedByTwo } from "./sealed-by-two.ts";

jest.setTimeout(400_000);

describeOnBoth(["vault", "openbao", "openssl", "haproxy"], "emergency-seal behind a load balancer", (product) => {
  it("is not verified while a hidden node is unsealed", async () => {
    await using fixture = await startDrill({ product, nodes: 3 }, { runbooks: ["emergency-seal"] });
    const { cluster } = fixture;
    await using balancer = await startHaproxy(cluster.nodes, "active-only");
    // With one expected node, sealwatch does not look for the others' addresses.
    await reconfigure(fixture, { nodes: [{ name: "lb", address: balancer.address }], expectedNodes: 1 });
    await waitFor("the leader", async () => (await fixture.scrape()).includes("sealwatch_raft_margin{") || undefined);

    const { ended } = await runDrill(
      fixture,
      { command: "runbook emergency-seal prod reason=leak" },
      {
        measure: answeredBy("alice", "seal everything"),
        seal_all: sealedByTwo,
        silent: async (moment) => {
          for (const node of cluster.nodes) await node.kill();
          await doneBy("alice")(moment);
        },
        "rounds.guard": async (moment) => {
          await cluster.node("vault-2").start();
          await cluster.node("vault-2").unseal();
          await skippedBy("alice", "we know enough")(moment);
        },
      },
    );

    expect(ended.run).toMatchObject({ result: "stopped", text: expect.stringMatching(/^Not verified/u) });
  });
});
