import { afterAll, beforeAll, describe } from "@jest/globals";
import { startSimulatedCluster } from "../../src/sandbox/vault/simulated-cluster.ts";
import { createVaultCluster } from "../../src/vault/create-cluster.ts";
import { pkiPolicy } from "../../src/vault/endpoints/pki.ts";
import { clientsContract } from "../support/contracts/clients.contract.ts";

/* test/diagnosis/clients/real.slow.test.ts holds the real servers to the same contract. */
describe.each(["vault", "openbao"] as const)("the mounts of a simulated %s", (product) => {
  const stack = new AsyncDisposableStack();
  let nodes;
  beforeAll(async () => {
    const server = stack.use(await startSimulatedCluster({ clock: { now: () => Date.now() }, product, nodes: 1 }));
    server.setPki("issuer too short");
    const open = (token, rules) => {
      server.policy(token, rules);
      const cluster = createVaultCluster(
        { name: "prod", product, nodes: server.nodes, tls: {}, token: { env: "TOKEN" } },
        { identityMemory: { load: () => undefined, save: () => {} }, env: { TOKEN: token } },
      );
      stack.defer(cluster.close);
      return cluster.node("vault-0");
    };
    nodes = { printed: open("printed", pkiPolicy("pki/")), bare: open("bare", []) };
  });
  afterAll(async () => await stack.disposeAsync());

  clientsContract(() => nodes);
});
