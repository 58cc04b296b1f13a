import { expect, it } from "@jest/globals";
import { createPollCluster } from "../../src/app/diagnose.ts";
import { systemClock } from "../../src/app/system.ts";
import { createDiagnosis } from "../../src/diagnosis/diagnosis.ts";
import { readMemory, writeMemory } from "../../src/diagnosis/stored-memory.ts";
import { createVaultCluster } from "../../src/vault/create-cluster.ts";
import { createDnsDiscovery } from "../../src/vault/discovery/dns.ts";
import { openBaoForTest } from "../support/openbao.ts";
import { describeOnBoth } from "../support/real.ts";
import { createManualFixture } from "../vault/discovery/fixture.ts";

describeOnBoth(["vault", "openbao"], "a discovered cluster that sealwatch has no token for", (product) => {
  it("misses a node that died while sealwatch was stopped, until expectedNodes is lowered", async () => {
    await using servers = await openBaoForTest({ product, nodes: 3, tls: false });
    const listed = servers.nodes.slice(0, 1).map(({ name, address }) => ({ name, address }));
    const records = servers.nodes.slice(1).map(({ address }, at) => ({
      name: at === 0 ? "127.0.0.1" : "localhost",
      port: Number(new URL(address).port),
      priority: 0,
    }));
    let stored = "";
    const afterRestart = async (size: { readonly expectedNodes?: number } = {}) => {
      const resolver = {
        addresses: async () => await Promise.resolve([]),
        services: async () => await Promise.resolve(records),
      };
      const discovery = createDnsDiscovery(
        { scheme: "http", port: 8200, name: "vault.test", record: "SRV", refresh: 60_000 },
        { ...createManualFixture().fixture, resolver },
      );
      const cluster = createVaultCluster(
        { name: "prod", product, tls: {}, nodes: listed, ...size },
        { identityMemory: { load: () => undefined, save: () => {} }, discovery },
      );
      await discovery.start();
      const diagnosis = createDiagnosis({
        load: () => readMemory(stored, "1"),
        save: (_, memory) => void (stored = writeMemory(memory, "1")),
      });
      const { problems } = await createPollCluster(diagnosis, systemClock)(cluster, new AbortController());
      await cluster.close();
      return problems.filter(({ name }) => name === "unreached-node").map(({ node }) => node);
    };
    expect(await afterRestart()).toEqual([]);

    await servers.nodes[2]?.kill();
    records.pop();

    expect(await afterRestart()).toEqual(["localhost"]);
    expect(await afterRestart()).toEqual(["localhost"]);
    expect(await afterRestart({ expectedNodes: 2 })).toEqual([]);
  });
});
