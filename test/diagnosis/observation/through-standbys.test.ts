import { describe, expect, it } from "@jest/globals";
import { notForwarding } from "../../../src/diagnosis/facts/forwarding.ts";
import { withLeaderStatus } from "../../../src/diagnosis/observation/heartbeats.ts";
import { evaluateCluster, type ClusterMemory } from "../../../src/diagnosis/evaluation/evaluate.ts";
import { findLeaderStatus } from "../../../src/diagnosis/observation/leader-status.ts";
import { PROBLEMS } from "../../../src/diagnosis/problems/index.ts";
import { buildStatusView } from "../../../src/diagnosis/views/status-view.ts";
import { FailureError, type FailureReason } from "../../../src/lib/failure.ts";
import { evaluateSketch, NOW, buildClusterState } from "../cluster-state.ts";

const OPENBAO = { hasVaultOnlyKeys: false, haConnectionHealthy: undefined, heartbeatAgeMs: undefined };

const hasAlert = ({ alert }) => alert !== undefined;

/** Add this marker to `succeeding` to make the standbys' `sys/health` fail too. */
const SLOW_LINK = "slow link";

/** Reads in which only these requests, as `NODE PATH` or `PATH`, are served. */
function readsOf(succeeding: readonly string[], requested: string[] = [], reason: FailureReason = "timeout") {
  const node = (name: string) => ({
    health: async () => {
      if (succeeding.includes(SLOW_LINK)) throw new FailureError({ reason, retryable: true, message: reason });
    },
    read: async ({ path }) => {
      requested.push(`${name} ${path}`);
      if (!succeeding.includes(path) && !succeeding.includes(`${name} ${path}`))
        throw new FailureError({ reason, retryable: true, message: reason });
      return await Promise.resolve(true);
    },
  });
  const nodes = ["vault-0", "vault-1", "vault-2"].map((name) => ({
    name,
    raftNodeId: name,
    address: `https://${name}`,
  }));
  return { timeoutMs: 1000, signal: new AbortController().signal, cluster: { node, nodes } };
}

describe.each([
  ["Vault", {}],
  ["OpenBao", OPENBAO],
])("a leader of %s that stops responding to sealwatch", (_product, health) => {
  /** Polls every 10 s, starting with a healthy cluster. */
  async function pollIndexes(succeeding: readonly string[], indexes: readonly number[], meanwhile = {}) {
    let before: ClusterMemory | undefined;
    let reported;
    for (const [turn, raftCommittedIndex] of [100, ...indexes].entries()) {
      const standby = { health, leader: { raftCommittedIndex } };
      const nodes = { "vault-0": turn === 0 ? {} : "silent", "vault-1": standby, "vault-2": standby } as const;
      const sketch = { at: NOW + turn * 10_000, nodes, last: before?.last ?? {} };
      const [reads, observation] = [readsOf(succeeding), buildClusterState(sketch)];
      const leader = async () => ({ ...observation.nodes[1].status.leader, ...meanwhile });
      const cluster = { node: (name: string) => ({ ...reads.cluster.node(name), leader }) };
      const { leaderStatus } = await withLeaderStatus({ ...reads, cluster }, observation);
      ({ evaluation: reported, memory: before } = evaluateCluster(
        PROBLEMS,
        buildClusterState({ ...sketch, leaderStatus }),
        before,
      ));
    }
    return {
      names: reported.problems.filter(hasAlert).map(({ name }) => name),
      condition: buildStatusView(reported).condition,
    };
  }

  it("is not to be killed while it serves a read through a standby", async () => {
    const reported = await pollIndexes(["sys/step-down", "sys/ha-status"], [100, 100]);

    expect(reported).toEqual({ names: ["unreachable-leader"], condition: "Degraded" });
  });

  it("nor, without a token, while it responds through a standby and commits writes", async () => {
    expect((await pollIndexes(["sys/step-down"], [120, 140, 140])).names).toEqual(["unreachable-leader"]);
  });

  it.each(["leaderAddress", "leaderClusterAddress"])(
    "does not serve if the standbys name another %s by then",
    async (field) => {
      const reported = await pollIndexes(["sys/step-down", "sys/ha-status"], [100], { [field]: "https://vault-1" });

      expect(reported.names).toEqual(["hanging-leader"]);
    },
  );

  it("hangs if it only refuses what needs neither storage nor audit, and commits nothing", async () => {
    expect((await pollIndexes(["sys/step-down"], [120, 120])).names).toEqual(["hanging-leader"]);
  });

  it("is not to be killed if the standbys themselves are too slow to query it", async () => {
    expect(await pollIndexes([SLOW_LINK], [100, 100])).toEqual({
      names: ["unseen-leader", "silent-node"],
      condition: "Unknown",
    });
  });

  it("is not taken for a series of elections because the index grows", async () => {
    expect((await pollIndexes([], [120, 140, 160])).names).toEqual(["hanging-leader"]);
  });
});

describe("standbys that may not reach the leader", () => {
  /** Polls an OpenBao cluster whose leader's autopilot has not heard from the nodes in `unheard`. */
  async function tried(unheard: readonly string[], succeeding: readonly string[], reason?: FailureReason) {
    const nodes = { "vault-1": { health: OPENBAO }, "vault-2": { health: OPENBAO } };
    const servers = ["vault-0", "vault-1", "vault-2"].map((id) => ({
      id,
      nodeId: id,
      address: `${id}:8201`,
      healthy: !unheard.includes(id),
      lastContactMs: unheard.includes(id) ? 14_000 : 500,
    }));
    const active = () => ({ raftConfiguration: () => ({ servers }), autopilotState: () => ({ servers }) });
    const requested: string[] = [];
    const cut = await notForwarding.read(
      { ...readsOf(succeeding, requested, reason), active, observation: buildClusterState({ nodes }) },
      undefined,
    );
    const getsData = { index: 90, standsSince: undefined };
    const progress = {
      value: { leaderIndex: 90, nodes: { "vault-1": getsData, "vault-2": getsData } },
      at: NOW - 5000,
    };
    const { problems } = evaluateSketch({ nodes, facts: { notForwarding: cut }, last: { progress } });
    return {
      asked: requested.length,
      told: problems.filter(hasAlert).map(({ name, node = "" }) => `${name} ${node}`.trim()),
    };
  }

  it("get no request while the leader hears from them", async () => {
    expect(await tried([], [])).toEqual({ asked: 0, told: [] });
  });

  it("are no problem if a request gets through", async () => {
    expect(await tried(["vault-1", "vault-2"], ["sys/step-down"])).toEqual({ asked: 2, told: [] });
  });

  it.each(["aborted", "rate-limited", "unreachable"] as const)(
    "are not blamed for a request that is %s",
    async (reason) => {
      await expect(tried(["vault-1", "vault-2"], [], reason)).rejects.toThrow(reason);
    },
  );

  it("are not blamed for a timeout if they are as slow without forwarding", async () => {
    await expect(tried(["vault-1", "vault-2"], [SLOW_LINK])).rejects.toThrow("timeout");
  });

  it("point to the leader's port if none gets through, and to the standby if only one does not", async () => {
    expect((await tried(["vault-1", "vault-2"], [])).told).toEqual(["forwarding-fails"]);
    expect((await tried(["vault-1", "vault-2"], ["vault-1 sys/step-down"])).told).toEqual(["cut-off-standby vault-2"]);
  });
});

it("does not say that there is no leader because sys/leader times out on every node", () => {
  const refusals = [{ path: "sys/leader", reason: "timeout" }];
  const nodes = buildClusterState().nodes.map((node) => ({
    ...node,
    refusals,
    status: { ...node.status, leader: undefined },
  }));
  expect(findLeaderStatus(nodes)).toEqual({ by: "unknown" });
});
