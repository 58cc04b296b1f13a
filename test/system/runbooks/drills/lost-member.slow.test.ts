import { expect, it, jest } from "@jest/globals";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { approvedBy, runDrill, doneBy } from "./run-drill.ts";
import { startDrill } from "./drill-fixture.ts";
import { readPeers } from "./raft-of.ts";
import { endDrill } from "./record.ts";

jest.setTimeout(240_000);

const OLD = "vault-4";
const ALERT = { alert: "VaultVoteWithoutNode" };

describeOnBoth(["vault", "openbao"], "lost-member on a real cluster", (product) => {
  it("leaves a member that is in no configuration alone while it lives, and removes it when its machine is gone", async () => {
    await using fixture = await startDrill(
      { product, nodes: 5, tls: false },
      {
        entry: ({ cluster }) => ({ nodes: cluster.nodes.slice(0, -1).map(({ name, address }) => ({ name, address })) }),
      },
    );
    const { cluster } = fixture;
    const alive = await runDrill(fixture, { command: "runbook lost-member prod" }, {});
    await cluster.node(OLD).kill();
    await waitFor("the leader give it up", async () =>
      (await readPeers(cluster)).find(({ id, healthy }) => id === OLD && !healthy),
    );

    const carried = await runDrill(fixture, ALERT, { gone: doneBy("alice"), remove: approvedBy("bob", "carol") });

    expect(alive.ended.run).toMatchObject({ result: "stopped", gates: [] });
    expect(carried.ended.run).toMatchObject({ result: "resolved" });
    expect((await readPeers(cluster)).map(({ id }) => id)).toEqual(["vault-0", "vault-1", "vault-2", "vault-3"]);
    await endDrill(fixture, carried, {
      name: "lost-member-replaced-machine",
      fault: "a voter killed that is in no configuration of sealwatch",
      cluster: "5 nodes, Shamir 2 of 3",
      begun: "alert VaultVoteWithoutNode",
      verified: "raft lists the four configured nodes",
    });
  });
});
