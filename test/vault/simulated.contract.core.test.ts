import { describe } from "@jest/globals";
import { startSimulatedCluster } from "../../src/sandbox/vault/simulated-cluster.ts";
import { singleServerContract } from "../support/contracts/single-server.contract.ts";
import { vaultContract } from "../support/contracts/vault.contract.ts";

describe.each([
  { line: "openbao", product: "openbao", version: "2.7.2" },
  { line: "vault", product: "vault", version: "1.21.4" },
  { line: "vault-2", product: "vault", version: "2.2.2" },
] as const)("a simulated cluster that speaks as $product $version", ({ line, product, version }) => {
  vaultContract(line, async () => {
    const clock = { now: () => Date.now() };
    const cluster = await startSimulatedCluster({
      clock,
      product,
      version,
      clusterName: "simulated",
      heartbeatMs: 100,
    });
    let tokens = 0;
    return {
      ...cluster,
      name: cluster.clusterName,
      caFile: undefined,
      createToken: async (rules) => {
        tokens += 1;
        const token = `s.simulated-${tokens}`;
        cluster.policy(token, rules);
        return await Promise.resolve(token);
      },
      seal: async (name) => await Promise.resolve(cluster.seal(name)),
      unseal: async (name) => await Promise.resolve(cluster.unseal(name)),
    };
  });
});

describe.each(["inmem", "file"] as const)("a simulated server with storage %s", (storage) => {
  singleServerContract(async () => {
    const server = await startSimulatedCluster({ clock: { now: () => Date.now() }, storage, shares: 1 });
    return {
      address: server.nodes[0]?.address ?? "",
      rootToken: server.rootToken,
      unsealKey: server.unsealKeys[0] ?? "",
      storage,
      [Symbol.asyncDispose]: server[Symbol.asyncDispose],
    };
  });
});
