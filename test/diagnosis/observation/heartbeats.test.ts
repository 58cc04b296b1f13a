import { expect, it } from "@jest/globals";
import { createDiagnosis } from "../../../src/diagnosis/diagnosis.ts";
import { buildStatusView } from "../../../src/diagnosis/views/status-view.ts";
import { createReads } from "../../../src/exporter/cluster-reads.ts";
import { startSimulatedCluster } from "../../../src/sandbox/vault/simulated-cluster.ts";
import { createVaultCluster } from "../../../src/vault/create-cluster.ts";

/** The clock is fixed, so that the survivor's last heartbeat stays fresh. */
const clock = { now: () => Date.UTC(2026, 10, 22) };

async function pollNodes(nodes) {
  const cluster = createVaultCluster({ name: "prod", product: "auto", nodes, tls: {} }, { env: {} });
  const { signal } = new AbortController();
  const evaluation = await createDiagnosis().poll(
    createReads(cluster, { clock, signal, timeoutMs: 30_000, native: [] }),
  );
  await cluster.close();
  return {
    condition: buildStatusView(evaluation).condition,
    first: evaluation.problems[0].name,
    leaderStatus: evaluation.leaderStatus.by,
  };
}

it("a cluster is Down as soon as its leader and a standby are dead, although the survivor reports a heartbeat", async () => {
  await using server = await startSimulatedCluster({ clock, product: "vault", version: "2.2.2", electionMs: 0 });
  await server.stop("vault-1");
  await server.stop("vault-0");
  const health = await fetch(`${server.nodes[2].address}/v1/sys/health`);

  expect(await health.json()).toMatchObject({ ha_connection_healthy: true });
  expect(await pollNodes([...server.nodes])).toEqual({
    condition: "Down",
    first: "majority-lost",
    leaderStatus: "nobody",
  });
});
