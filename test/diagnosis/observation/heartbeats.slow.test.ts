import { expect, it } from "@jest/globals";
import { createPollCluster } from "../../../src/app/diagnose.ts";
import { createDiagnosis } from "../../../src/diagnosis/diagnosis.ts";
import { buildStatusView } from "../../../src/diagnosis/views/status-view.ts";
import { createVaultCluster } from "../../../src/vault/create-cluster.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { describeWith } from "../../support/real.ts";

describeWith(["vault", "openssl"], "a real HashiCorp Vault", () => {
  it("is Down at the first poll after its leader and a standby were killed", async () => {
    await using servers = await openBaoForTest({ product: "vault", nodes: 3 });
    const nodes = servers.nodes.map(({ name, address }) => ({ name, address }));
    const cluster = createVaultCluster(
      { name: "prod", product: "auto", nodes, tls: { caFile: servers.caFile } },
      { env: {} },
    );
    const leader = await servers.activeNode();
    const [standby] = servers.nodes.filter(({ name }) => name !== leader.name);
    await Promise.all([leader.kill(), standby.kill()]);

    const poll = createPollCluster(createDiagnosis(), { now: () => Date.now() });
    const evaluation = await poll(cluster, { signal: AbortSignal.timeout(30_000) });
    await cluster.close();

    expect(buildStatusView(evaluation).condition).toBe("Down");
    expect(evaluation.problems[0].name).toBe("majority-lost");
  });
});
