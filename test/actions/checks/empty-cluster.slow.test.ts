import { expect, it } from "@jest/globals";
import { clusterNodes } from "../../../src/actions/checks/cluster-nodes.ts";
import { systemClock } from "../../../src/app/system.ts";
import { createVaultCluster } from "../../../src/vault/create-cluster.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { describeOnBoth } from "../../support/real.ts";

describeOnBoth(["vault", "openbao"], "a server that was never initialized", (product) => {
  it("tells vault.cluster-nodes that its storage is not raft", async () => {
    const storageStanza = 'storage "inmem" {}';
    await using real = await openBaoForTest({ product, nodes: 1, initialize: false, tls: false, storageStanza });
    const cluster = createVaultCluster(
      { name: "prod", product: "auto", nodes: real.nodes.map(({ name, address }) => ({ name, address })), tls: {} },
      { identityMemory: { load: () => undefined, save: () => {} } },
    );
    const context = { cluster, clock: systemClock, services: {}, signal: new AbortController().signal };

    const nodes = await clusterNodes.read(context, {});
    await cluster.close();

    expect(nodes).toMatchObject({ uninitialized: 1, storage: "inmem" });
  });
});
