import { describe, expect, it } from "@jest/globals";
import { replication } from "../../../src/actions/checks/replication.ts";
import { replicationOf } from "../../../src/sandbox/vault/replication.ts";
import { contextOf } from "../../support/contracts/action.contract.ts";
import { createFakeCluster } from "../fake-cluster.ts";

async function read(dr: object) {
  const fake = createFakeCluster(["active"]);
  fake.answers.set("sys/replication/status", { data: { dr } });
  const node = await fake.cluster.activeNode();
  const health = { ...(await node.health()), enterprise: true };
  const cluster = { ...fake.cluster, activeNode: async () => ({ ...node, health: async () => health }) };
  return await replication.read({ ...contextOf(fake), cluster }, {});
}

describe("vault.replication, with the documented responses of Vault Enterprise", () => {
  it("counts a secondary that never joined as missing, and then knows no lag", async () => {
    const status = { ...replicationOf("primary"), known_secondaries: ["other", "unused"], last_dr_wal: 230 };

    expect(await read(status)).toMatchObject({ missing_names: ["unused"], healthy: false, lag_known: false, wal: 230 });
  });

  it.each([{ state: "idle" }, { corrupted_merkle_tree: true }])(
    "does not call a connected secondary with %j healthy",
    async (fault) => {
      expect(await read({ ...replicationOf("secondary"), ...fault })).toMatchObject({
        connected: true,
        healthy: false,
      });
    },
  );

  it("says that the Merkle tree is corrupt although the link is up", async () => {
    const result = await read({ ...replicationOf("secondary"), corrupted_merkle_tree: true });

    expect(replication.sentence?.(result, {})).toMatch(/not healthy .+, connected.+ Merkle tree is corrupt/u);
  });

  it("reads an older version, which reports neither the connection's state nor the lag", async () => {
    const status = { mode: "secondary", state: "stream-wals", primaries: [{ connection_status: "connected" }] };

    expect(await read(status)).toMatchObject({ healthy: true, lag_known: false, last_heartbeat: "" });
  });

  it("names the node of the primary that was heard last", async () => {
    const primaries = [
      { api_address: "https://standby:8200" },
      { api_address: "https://active:8200", last_heartbeat: "2026-01-01T01:00:00.5+01:00" },
    ];

    expect(await read({ ...replicationOf("secondary cut off"), primaries })).toMatchObject({
      primary_address: "https://active:8200",
      last_heartbeat: "2026-01-01T00:00:00Z",
    });
  });
});
