import { describe, expect, it } from "@jest/globals";
import { createDiagnosis, createDiagnosisMemory } from "../../../src/diagnosis/diagnosis.ts";
import { nameAddresses } from "../../../src/diagnosis/facts/members.ts";
import { createReads } from "../../../src/exporter/cluster-reads.ts";
import { fakeCluster, NOW } from "../../exporter/cluster-fixture.ts";
import { buildClusterState } from "../cluster-state.ts";

describe("the nodes' own cluster addresses", () => {
  it("are requested again after ten minutes, or when raft has a node elsewhere", async () => {
    const cluster = fakeCluster({
      nodes: [
        { name: "vault-0", state: "active" },
        { name: "vault-1", state: "standby" },
      ],
      answers: {
        "sys/ha-status": {
          data: {
            nodes: ["vault-0", "vault-1"].map((name) => ({
              api_address: `https://${name}:8200`,
              cluster_address: `https://${name}:8201`,
            })),
          },
        },
      },
    });
    const diagnosis = createDiagnosis(createDiagnosisMemory());
    const isFetchedAt = async (minute: number): Promise<boolean> => {
      cluster.calls.length = 0;
      const clock = { now: () => NOW + minute * 60_000 };
      const { signal } = new AbortController();
      await diagnosis.poll(createReads(cluster, { clock, signal, timeoutMs: 5000, native: [] }));
      return cluster.calls.some(({ path }) => path === "sys/ha-status");
    };

    expect([await isFetchedAt(0), await isFetchedAt(1), await isFetchedAt(9), await isFetchedAt(10)]).toEqual([
      true,
      false,
      false,
      true,
    ]);
  });

  it("are found by the nodes' hosts where each names its API by the address of its pod", () => {
    const reported = [{ apiAddress: "https://10.0.0.7:8200", clusterAddress: "https://vault-1.vault-internal:8201" }];

    expect(nameAddresses(buildClusterState().nodes, reported)).toEqual({ "vault-1": "vault-1.vault-internal:8201" });
  });
});
