import { expect, it } from "@jest/globals";
import { openBaoForTest } from "../../support/openbao.ts";
import { describeOnBoth } from "../../support/real.ts";
import { readNodesWithoutToken } from "./nodes-without-token.ts";

describeOnBoth(["vault", "openbao"], "a server that was never initialized", (product) => {
  it("reports to vault.cluster-nodes that its storage is not raft", async () => {
    const storageStanza = 'storage "inmem" {}';
    await using real = await openBaoForTest({ product, nodes: 1, initialize: false, tls: false, storageStanza });

    const nodes = await readNodesWithoutToken(real.nodes);

    expect(nodes).toMatchObject({ uninitialized: 1, storage: "inmem" });
  });
});
