import { describe, expect, it } from "@jest/globals";
import { restoreTarget } from "../../../src/actions/checks/restore-target.ts";
import { systemClock } from "../../../src/app/system.ts";
import { startSimulatedCluster } from "../../../src/sandbox/vault/simulated-cluster.ts";
import type { SimulationOptions } from "../../../src/sandbox/vault/state.ts";
import { createVaultCluster } from "../../../src/vault/create-cluster.ts";

/** What the check says of the one node of a cluster, for a sealwatch that has no token and may remember nothing. */
async function read(simulation: Partial<SimulationOptions>, snapshot: Readonly<Record<string, string>> = {}) {
  const simulated = await startSimulatedCluster({ clock: systemClock, nodes: 1, version: "2.6.2", ...simulation });
  const nodes = simulated.nodes.map(({ name, address }) => ({ name, address }));
  const identityMemory = {
    load: () => ({ clusterId: "the id from before", clusterName: "prod" }),
    save: () => {
      throw new Error("the id of a throw-away cluster must not be remembered");
    },
  };
  const cluster = createVaultCluster({ name: "prod", product: "auto", nodes, tls: {} }, { identityMemory });
  try {
    const context = { cluster, clock: systemClock, signal: new AbortController().signal, services: {} };
    return await restoreTarget.read(context, { node: "vault-0", ...snapshot });
  } finally {
    await cluster.close();
    await simulated.close();
  }
}

describe("vault.restore-target", () => {
  it("reports the id and index of a node that is foreign to every other check", async () => {
    const { cluster_id: id, index, ...rest } = await read({});
    expect(id).toMatch(/^[0-9a-f-]{36}$/u);
    expect(index).toBeGreaterThan(0);
    expect(rest).toMatchObject({ state: "active", unfit: "", expected_nodes: 1 });
  });

  it.each([
    [{}, { product: "openbao", version: "2.6.2", seal: "shamir" }, ""],
    [{}, { product: "unknown", version: "", seal: "" }, ""],
    [{}, { version: "2.5.0" }, ""],
    [{}, { version: "2.7.2" }, expect.stringMatching(/^[^,]* 2\.6\.2,[^,]* 2\.7\.2 or newer$/u)],
    [{}, { product: "vault", version: "1.21.4" }, expect.stringMatching(/^[^,]* openbao,[^,]* vault$/u)],
    [{}, { seal: "awskms" }, expect.stringMatching(/^[^,]* shamir,[^,]* awskms$/u)],
    [{ sealType: "awskms" }, { seal: "awskms" }, ""],
    [{ sealType: "awskms" }, { seal: "shamir" }, expect.stringMatching(/^[^,]* awskms,[^,]* shamir$/u)],
  ])("compares a node %j with a snapshot %j", async (simulation, snapshot, unfit) => {
    expect(await read(simulation, snapshot)).toMatchObject({ unfit });
  });
});
