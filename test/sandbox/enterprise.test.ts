import { describe, expect, it } from "@jest/globals";
import { startSimulatedCluster } from "../../src/sandbox/vault/simulated-cluster.ts";
import { licenseStatus, replicationStatus } from "../../src/vault/endpoints/enterprise.ts";

describe("a simulated Vault whose version ends in +ent", () => {
  it("says that it is Enterprise, and reports its licence and both kinds of replication", async () => {
    await using cluster = await startSimulatedCluster({
      clock: { now: () => 0 },
      product: "vault",
      version: "2.2.2+ent",
    });
    const headers = { "x-vault-token": cluster.rootToken };
    const read = async (path: string) =>
      await (await fetch(`${cluster.nodes[0]?.address}/v1/${path}`, { headers })).json();

    expect(await read("sys/health")).toMatchObject({ enterprise: true });
    expect(licenseStatus.response.parse(await read(licenseStatus.path))).toMatchObject({
      expiresAtSeconds: 365 * 86_400,
    });
    expect(replicationStatus.response.parse(await read(replicationStatus.path))).toMatchObject({
      dr: { mode: "disabled" },
      performance: { mode: "disabled" },
    });
  });
});
