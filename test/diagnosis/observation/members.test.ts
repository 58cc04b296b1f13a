import { expect, it } from "@jest/globals";
import { createDiagnosis } from "../../../src/diagnosis/diagnosis.ts";
import { createReads } from "../../../src/exporter/cluster-reads.ts";
import { createMemoryStore } from "../../../src/runs/store/sqlite/open.ts";
import { startSimulatedCluster } from "../../../src/sandbox/vault/simulated-cluster.ts";
import { createVaultCluster } from "../../../src/vault/create-cluster.ts";

it("says of a server without raft that no voter is at risk, and does not call it unknown", async () => {
  const clock = { now: () => Date.now() };
  await using server = await startSimulatedCluster({ clock, storage: "file" });
  const cluster = createVaultCluster(
    { name: "dev", product: "auto", clusterId: undefined, nodes: [...server.nodes], tls: {}, token: { env: "TOKEN" } },
    { identityMemory: createMemoryStore().identities, env: { TOKEN: server.rootToken } },
  );

  const { signal } = new AbortController();
  const { problems, unknown } = await createDiagnosis().poll(
    createReads(cluster, { clock, signal, timeoutMs: 5000, native: [] }),
  );
  await cluster.close();

  expect(problems).toEqual([]);
  expect(unknown.map(({ name }) => name)).not.toContain("quorum-at-risk");
});
