import type { OpenBaoCluster } from "../../src/demo/openbao/openbao.ts";
import { renderPolicy } from "../../src/vocabulary/vault-policy.ts";
import type { ServerLine } from "../support/contracts/products.ts";
import type { ContractCluster } from "../support/contracts/vault.contract.ts";
import { requireBinary } from "../support/binaries.ts";
import { openBaoForTest } from "../support/openbao.ts";

/** Starts a real three-node cluster for the contract. `seal` must tolerate a node that is already sealed. */
export async function realContractCluster(
  line: ServerLine,
  seal: (cluster: OpenBaoCluster, name: string) => Promise<void>,
): Promise<ContractCluster> {
  const cluster = await openBaoForTest({ binary: requireBinary(line), nodes: 3, clusterName: "contract" });
  return {
    name: cluster.name,
    nodes: cluster.nodes.map(({ name, address }) => ({ name, address, raftNodeId: name })),
    caFile: cluster.caFile,
    rootToken: cluster.rootToken,
    createToken: async (rules) => await cluster.createToken(renderPolicy(rules)),
    seal: async (name) => await seal(cluster, name),
    unseal: async (name) => await cluster.node(name).unseal(),
    stop: async (name) => await cluster.node(name).kill(),
    start: async (name) => {
      if (cluster.node(name).pid === undefined) await cluster.node(name).start();
    },
    [Symbol.asyncDispose]: cluster[Symbol.asyncDispose],
  };
}
