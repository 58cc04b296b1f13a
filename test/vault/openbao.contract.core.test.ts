import type { OpenBaoCluster } from "../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { singleServerContract } from "../support/contracts/single-server.contract.ts";
import { vaultContract } from "../support/contracts/vault.contract.ts";
import { describeWith } from "../support/real.ts";
import { startSingleServer } from "../support/single-server.ts";
import { realContractCluster } from "./real-contract-cluster.ts";

describeWith(["openbao", "openssl"], "a real OpenBao cluster", () => {
  vaultContract("openbao", async () => await realContractCluster("openbao", seal));
});

describeWith(["openbao"], "a real OpenBao that keeps its data in memory (server -dev)", () => {
  singleServerContract(async () => await startSingleServer("openbao", "inmem"));
});

describeWith(["openbao-previous"], "a real OpenBao that keeps its data in files", () => {
  singleServerContract(async () => await startSingleServer("openbao-previous", "file"));
});

/** The number of polls of a sealed node, 25 ms apart, after which it is assumed to have survived. */
const POLLS = 10;

/**
 * Seals a node, and restarts it if it crashes. OpenBao 2.7.2 sometimes crashes when it is sealed, just before or after
 * its 204. A usage gauge that waited for the seal's lock then reads what the seal removed (a nil pointer in
 * NamespaceStore.ListNamespaces). After a restart, the node is sealed anyway.
 */
async function seal(cluster: OpenBaoCluster, name: string): Promise<void> {
  const node = cluster.node(name);
  let seen = 0;
  await waitFor(`${name} sealed and alive`, async () => {
    if (node.pid === undefined) await node.start();
    const { body } = await cluster.call(node, "GET", "sys/seal-status");
    const { sealed } = body as { readonly sealed: boolean };
    if (!sealed) await cluster.call(node, "PUT", "sys/seal");
    seen = sealed ? seen + 1 : 0;
    return seen >= POLLS ? true : undefined;
  });
}
