import { describe, expect, it } from "@jest/globals";
import type { ActionContext } from "../../../src/actions/action.ts";
import { clusterNodes } from "../../../src/actions/checks/cluster-nodes.ts";
import { createPollCluster } from "../../../src/app/diagnose.ts";
import { systemClock } from "../../../src/app/system.ts";
import { createDiagnosis, createDiagnosisMemory, type DiagnosisMemory } from "../../../src/diagnosis/diagnosis.ts";
import type { ClusterMemory } from "../../../src/diagnosis/evaluation/evaluate.ts";
import { readMemory, writeMemory } from "../../../src/diagnosis/stored-memory.ts";
import { startSimulatedCluster } from "../../../src/sandbox/vault/simulated-cluster.ts";
import { contextOf } from "../../support/contracts/action.contract.ts";
import { textWith } from "../../support/text-matchers.ts";
import { createFakeCluster, type FakeState } from "../fake-cluster.ts";
import { readNodesWithoutToken } from "./nodes-without-token.ts";

const CLASSES = ["unsealed", "sealed", "uninitialized", "removed", "unreachable", "unknown"] as const;

describe("vault.cluster-nodes", () => {
  it("puts every node into exactly one class, by name", async () => {
    const states: FakeState[] = [
      "active",
      "standby",
      "sealed",
      "uninitialized",
      "removed",
      "unreachable",
      "frozen",
      "garbage",
      "limited",
      "denied",
    ];
    const result = await clusterNodes.read(contextOf(createFakeCluster(states)), {});
    expect(result).toMatchObject({
      expected: 10,
      reachable: 8,
      unsealed_nodes: ["vault-0", "vault-1", "vault-9"],
      sealed_nodes: ["vault-2"],
      uninitialized_nodes: ["vault-3"],
      removed_nodes: ["vault-4"],
      unreachable_nodes: ["vault-5", "vault-6"],
      unknown_nodes: ["vault-7", "vault-8"],
    });
    expect(CLASSES.reduce((sum, name) => sum + Number(result[name]), 0)).toBe(10);
  });

  it("knows the product from before a restart of sealwatch when every node is stopped", async () => {
    const [before, after] = [createDiagnosisMemory(), createDiagnosisMemory()];
    const poll = async (memory: DiagnosisMemory, { cluster, clock, signal }: ActionContext) =>
      await createPollCluster(createDiagnosis(memory), clock)(cluster, { signal });
    const stopped = contextOf(Object.assign(createFakeCluster(["unreachable"]), { product: "unknown" as const }));
    const save: DiagnosisMemory["save"] = (name, memory) =>
      after.save(name, readMemory(writeMemory(memory, "1"), "1") as ClusterMemory);
    await poll({ ...before, save }, contextOf(createFakeCluster(["active"])));
    await poll(after, stopped);

    const { lastProduct } = createDiagnosis(after);

    expect(await clusterNodes.read({ ...stopped, services: { lastProduct } }, {})).toMatchObject({
      product: "openbao",
    });
  });

  it.each([
    { name: "all of three", states: ["active", "standby", "standby"], quorum: 2, margin: 1, majority: true },
    { name: "two of three", states: ["active", "standby", "sealed"], quorum: 2, margin: 0, majority: true },
    { name: "one of three", states: ["active", "unreachable", "sealed"], quorum: 2, margin: -1, majority: false },
    { name: "two of four", states: ["active", "standby", "sealed", "sealed"], quorum: 3, margin: -1, majority: false },
  ] as const)("says how far from the end it is with $name unsealed", async ({ states, quorum, margin, majority }) => {
    expect(await clusterNodes.read(contextOf(createFakeCluster(states)), {})).toMatchObject({
      quorum,
      margin,
      majority,
    });
  });

  it("does not say that every node is stopped while some of them only refuse us", async () => {
    await expect(
      clusterNodes.read(contextOf(createFakeCluster(["unreachable", "expired", "frozen"])), {}),
    ).rejects.toMatchObject({
      reason: "refused",
      message: textWith("vault-1", "this is a fake"),
    });
    const result = await clusterNodes.read(contextOf(createFakeCluster(["standby", "expired", "expired"])), {});
    expect(result).toMatchObject({ unsealed: 1, unreachable: 2, unreachable_nodes: ["vault-1", "vault-2"] });
  });

  it("does not count a node of another cluster as one of ours", async () => {
    const fake = createFakeCluster(["active", "unreachable", "active"]);
    fake.node("vault-2").clusterId = "other";
    const result = await clusterNodes.read(contextOf(fake), {});
    expect(result).toMatchObject({ unsealed: 1, majority: false, unknown_nodes: ["vault-2"] });
  });
});

it("counts every node as a voter when it has no token", async () => {
  await using simulated = await startSimulatedCluster({ clock: systemClock });

  const nodes = await readNodesWithoutToken(simulated.nodes);

  expect(nodes).toMatchObject({
    unsealed: 3,
    quorum: 2,
    voters_assumed: true,
  });
});

it("names the storage of a cluster that it first sees with every node empty", async () => {
  await using simulated = await startSimulatedCluster({ clock: systemClock, storage: "postgresql" });
  for (const { name } of simulated.nodes) {
    await simulated.stop(name);
    simulated.removeData(name);
    await simulated.start(name);
  }

  const nodes = await readNodesWithoutToken(simulated.nodes);

  expect(nodes).toMatchObject({ uninitialized: 3, storage: "postgresql" });
});
