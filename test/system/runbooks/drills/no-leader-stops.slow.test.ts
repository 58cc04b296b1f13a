import { expect, it, jest } from "@jest/globals";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { runDrill } from "./run-drill.ts";
import { RECOVERING } from "./recovering.ts";
import { startDrill } from "./drill-fixture.ts";
import { pathOf } from "./path-of.ts";
import { readPeers } from "./raft-of.ts";
import { endDrill } from "./record.ts";

describeOnBoth(["vault", "openbao", "openssl"], "no-leader on a real cluster without an unsealed node", (product) => {
  jest.setTimeout(300_000);

  it("with all nodes sealed it has them unsealed, and with all of them empty it has nobody initialise anything", async () => {
    await using fixture = await startDrill({ product, nodes: 3 });
    const { cluster } = fixture;
    for (const node of cluster.nodes) await node.seal();

    const sealed = await runDrill(fixture, { alert: "VaultNoActiveNode" }, RECOVERING);

    const first = sealed.ended.run;
    expect(first).toMatchObject({ status: "finished", result: "resolved" });
    expect(pathOf(sealed.ended)).toEqual(expect.arrayContaining(["each[0].key_shares", "done"]));
    expect((await readPeers(cluster)).filter(({ healthy }) => healthy)).toHaveLength(3);
    await endDrill(fixture, sealed, {
      name: "no-leader-all-sealed",
      fault: "all nodes sealed",
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "alert VaultNoActiveNode",
      verified: "three healthy voters by autopilot",
    });

    for (const node of cluster.nodes) await node.kill();
    for (const node of cluster.nodes) await node.removeData();
    await Promise.all(cluster.nodes.map(async (node) => await node.start()));

    const empty = await runDrill(fixture, { command: "runbook no-leader prod" }, {});

    const second = empty.ended.run;
    expect(second).toMatchObject({ status: "finished", result: "stopped" });
    expect(pathOf(empty.ended)).toEqual(expect.arrayContaining(["no_data"]));
    expect(second.status === "finished" && second.text).toContain("Do not initialize any node.");
    await waitFor("three empty nodes", async () => {
      const said = await Promise.all(cluster.nodes.map(async (node) => await cluster.call(node, "GET", "sys/init")));
      return said.every(({ body }) => (body as { initialized?: boolean }).initialized === false) ? true : undefined;
    });
    await endDrill(fixture, empty, {
      name: "no-leader-all-empty",
      fault: "all data directories deleted, and all nodes started again",
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "/vault runbook no-leader prod",
      verified: "every node's own sys/init says that it is not initialised",
    });
  });
});
