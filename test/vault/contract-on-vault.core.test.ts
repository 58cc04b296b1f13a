import { singleServerContract } from "../support/contracts/single-server.contract.ts";
import { vaultContract } from "../support/contracts/vault.contract.ts";
import { describeWith } from "../support/real.ts";
import { startSingleServer } from "../support/single-server.ts";
import { realContractCluster } from "./real-contract-cluster.ts";

describeWith(["vault", "openssl"], "a real cluster of HashiCorp Vault", () => {
  vaultContract("vault", async () => {
    return await realContractCluster("vault", async (cluster, name) => await cluster.node(name).seal());
  });
});

describeWith(["vault"], "a real HashiCorp Vault that keeps its data in memory (server -dev)", () => {
  singleServerContract(async () => await startSingleServer("vault", "inmem"));
});

describeWith(["vault-2", "openssl"], "a real cluster of HashiCorp Vault 2", () => {
  vaultContract("vault-2", async () => {
    return await realContractCluster("vault-2", async (cluster, name) => await cluster.node(name).seal());
  });
});
