import { expect, it, jest } from "@jest/globals";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { call } from "../../cli/captured-io.ts";
import { answeredBy, approvedBy, runDrill, doneBy, fixedBy } from "../runbooks/drills/run-drill.ts";
import { startDrill } from "../runbooks/drills/drill-fixture.ts";
import { readPeers } from "../runbooks/drills/raft-of.ts";
import { startHaproxy } from "../../support/haproxy.ts";
import { describeOnBoth } from "../../support/real.ts";
import { eventually } from "./deployment.ts";
import { reconfigure } from "./real.ts";

jest.setTimeout(300_000);

describeOnBoth(["vault", "openbao", "openssl", "haproxy"], "lost-peer with one address", (product) => {
  it("knows the node while it is down, removed and replaced", async () => {
    await using fixture = await startDrill({ product, nodes: 3 }, { runbooks: ["first-look", "lost-peer"] });
    await using balancer = await startHaproxy(fixture.cluster.nodes, "active-only");
    await reconfigure(fixture, { nodes: [{ name: "lb", address: balancer.address }] });
    await eventually("the nodes", async () =>
      expect(await fixture.scrape()).toContain('reachable_nodes{vault_cluster="prod"} 3'),
    );
    const lost = fixture.cluster.node("vault-2");
    await lost.kill();
    await lost.removeData();
    await eventually("the leader's loss of contact", async () => {
      await fixture.scrape();
      const heard = await fixture.cluster.call(await fixture.cluster.activeNode(), "GET", "sys/ha-status");
      expect(JSON.stringify(heard.body)).not.toContain(lost.address);
    });
    // The terminal's user has no role. sealwatch checks the role only after it has validated the inputs.
    const local = await call(
      ["run", "lost-peer", "node=vault-2", "--json", "--config", fixture.configFile],
      fixture.env,
    );

    const { ended } = await runDrill(
      fixture,
      { command: "runbook lost-peer prod node=vault-2", by: "alice" },
      {
        start_node: answeredBy("alice", "gone"),
        gone: doneBy("alice"),
        remove: approvedBy("bob", "carol"),
        replace: async (moment) => {
          const isUnlisted = async () => !/^sealwatch_node_.*"vault-2"/mu.test(await fixture.scrape()) || undefined;
          await waitFor("a survey without the node", isUnlisted, { timeoutMs: 90_000, everyMs: 1000 });
          await answeredBy("alice", "replace")(moment);
        },
        joined: fixedBy(async () => await lost.start().then(lost.unseal)),
      },
    );

    const events = JSON.stringify(await fixture.app.core.store.runs.read(ended.run.id));
    expect({
      local: JSON.parse(local.out) as unknown,
      objections: events.match(/[^"]*would have no quorum|cannot find node[^"]*/gu),
      result: "result" in ended.run && ended.run.result,
    }).toEqual({ local: expect.objectContaining({ code: "role" }), objections: null, result: "resolved" });
    expect(await readPeers(fixture.cluster)).toContainEqual({ id: lost.name, voter: true, healthy: true });
  });
});
