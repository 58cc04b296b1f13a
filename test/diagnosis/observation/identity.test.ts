import { expect, it } from "@jest/globals";
import { createProblemsCollector } from "../../../src/exporter/collectors/problems.ts";
import { createRaftCollector } from "../../../src/exporter/collectors/raft.ts";
import { createMemoryStore } from "../../../src/runs/store/sqlite/open.ts";
import { startSimulatedCluster } from "../../../src/sandbox/vault/simulated-cluster.ts";
import { createVaultCluster } from "../../../src/vault/create-cluster.ts";
import { scrape } from "../../exporter/scrape.ts";

const raft = createRaftCollector();

const clock = { now: () => Date.now() };

it("is remembered by the first scrape, so that a cluster which changes is read on and said to be another one", async () => {
  await using server = await startSimulatedCluster({ clock, product: "vault", version: "2.2.2", electionMs: 0 });
  const { identities } = createMemoryStore();
  const cluster = createVaultCluster(
    { name: "prod", product: "auto", clusterId: undefined, nodes: [...server.nodes], tls: {}, token: { env: "TOKEN" } },
    { identityMemory: identities, env: { TOKEN: server.rootToken } },
  );
  const poll = async () => await scrape(cluster, [createProblemsCollector(), raft], { timeoutMs: 5000 });

  await poll();

  expect(identities.load("prod")?.clusterId).toBe(server.clusterId);

  for (const { name } of server.nodes) server.restore(name, "other");
  for (const { name } of server.nodes) server.unseal(name);
  const [problems, members] = await poll();

  expect(members?.failure).toBeUndefined();
  expect(problems?.families[0]?.samples.map(({ labels }) => labels?.["problem"])).toEqual(["changed-cluster"]);
  await expect(cluster.identity()).rejects.toMatchObject({ reason: "wrong-cluster" });
  await cluster.close();
});
