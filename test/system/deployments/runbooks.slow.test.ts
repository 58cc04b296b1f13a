import { expect, it, jest } from "@jest/globals";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { answeredBy, runDrill, doneBy, fixedBy, skippedBy } from "../runbooks/drills/run-drill.ts";
import type { Script } from "../runbooks/drills/run-drill.ts";
import { startDrill } from "../runbooks/drills/drill-fixture.ts";
import type { DrillFixture } from "../runbooks/drills/drill-fixture.ts";
import { startKubernetesDrill } from "../runbooks/drills/on-kubernetes.ts";
import { nodesOf, RECOVERING } from "../runbooks/drills/recovering.ts";
import { closedByHand, sealedByTwo } from "../runbooks/drills/sealed-by-two.ts";
import {
  preparedBy,
  saidIn,
  startedNew,
  currentNode,
  unsealed,
  upgraded,
  VERSIONS,
} from "../runbooks/drills/upgrade-steps.ts";
import { requireBinary } from "../../support/binaries.ts";
import { startHaproxy } from "../../support/haproxy.ts";
import { pathOf } from "../../support/kubernetes/objects.ts";
import { describeOnBoth, describeWith } from "../../support/real.ts";
import { SHARED_STORAGES } from "../../support/shared-storage.ts";
import { eventually } from "./deployment.ts";
import { reconfigure, keepWriting } from "./real.ts";

jest.setTimeout(420_000);

const SEALING: Script = {
  measure: answeredBy("alice", "seal everything"),
  reason: answeredBy("alice", "a token leaked"),
  seal_all: sealedByTwo,
  stop_open: closedByHand,
  "rounds.guard": skippedBy("alice", "the investigation knows enough"),
};

async function run(fixture: DrillFixture, command: string, result: string, script: Script = {}): Promise<string> {
  const carried = await runDrill(fixture, { command: `runbook ${command}`, by: "alice" }, script);
  const said = await saidIn(fixture, carried);
  const { run: ended } = carried.ended;
  expect(`${"result" in ended ? ended.result : ended.status}: ${said}`).toMatch(new RegExp(`^${result}:`, "u"));
  return said;
}

async function expectAllSealed(cluster: OpenBaoCluster): Promise<void> {
  for (const node of cluster.nodes) expect((await cluster.call(node, "GET", "sys/health")).statusCode).toBe(503);
}

const upgrading = (touched: string[]): Script => ({
  ...preparedBy("alice"),
  storage_backup: doneBy("alice"),
  "rolling.swap": upgraded(touched),
  "rolling.unseal": unsealed,
  "rolling.stop_leader": async (moment) => await currentNode(moment).kill("SIGTERM"),
  "rolling.swap_leader": async (moment) =>
    await startedNew(moment.fixture.cluster.product, currentNode(moment), touched),
});

const NEEDS = ["vault", "vault-previous", "openbao", "openbao-previous", "openssl"] as const;

describeOnBoth([...NEEDS, "postgresql", "consul"], "runbooks without raft", (product) => {
  // OpenBao has no Consul storage.
  const type = product === "vault" ? "consul" : "postgresql";

  it("slow storage, an outage, an upgrade and a seal", async () => {
    await using storage = await SHARED_STORAGES[type]();
    await using fixture = await startDrill({
      product,
      nodes: 3,
      storageStanza: storage.stanza,
      binary: requireBinary(`${product}-previous`),
    });
    {
      await storage.delayWrites(500);
      using _writer = keepWriting(fixture.cluster);
      const repair = fixedBy(async () => await storage.delayWrites(0));
      expect(await run(fixture, "high-latency prod", "resolved", { repair })).toContain(
        `Check the storage backend, ${type}`,
      );
    }

    await storage.stop();
    await eventually("the outage", async () =>
      expect(await fixture.scrape()).toMatch(/^sealwatch_problem\{.*storage-down/mu),
    );
    // Consul's old lock may outlast the wait for an election, and the task then says to wait.
    const script = { cause: fixedBy(storage.start), repair: fixedBy(async () => undefined) };
    expect(await run(fixture, "no-leader prod", "resolved", script)).toContain("connection refused");

    const touched: string[] = [];
    const leader = await fixture.cluster.activeNode();
    await run(
      fixture,
      `upgrade prod version=${VERSIONS[product].NEW} snapshot=before.snap stable=2s`,
      "resolved",
      upgrading(touched),
    );
    expect(touched).toEqual([expect.any(String), expect.any(String), leader.name]);

    await run(fixture, "emergency-seal prod", "resolved", SEALING);
    await expectAllSealed(fixture.cluster);
  });
});

describeOnBoth([...NEEDS, "haproxy"], "runbooks through a load balancer", (product) => {
  it("round robin: latency, an upgrade and a seal", async () => {
    await using fixture = await startDrill({
      product,
      nodes: 3,
      binary: requireBinary(`${product}-previous`),
    });
    await using balancer = await startHaproxy(fixture.cluster.nodes, "round-robin");
    await reconfigure(fixture, { nodes: [{ name: "lb", address: balancer.address }] });
    await eventually("the nodes", async () =>
      expect(await fixture.scrape()).toContain('reachable_nodes{vault_cluster="prod"} 3'),
    );

    await run(fixture, "high-latency prod", "resolved");
    const touched: string[] = [];
    await run(
      fixture,
      `upgrade prod version=${VERSIONS[product].NEW} snapshot=before.snap stable=2s`,
      "resolved",
      upgrading(touched),
    );
    expect(touched).toEqual(["vault-1", "vault-2", "vault-0"]);

    await run(fixture, "emergency-seal prod", "resolved", SEALING);
    await expectAllSealed(fixture.cluster);
  });
});

describeWith(["openbao", "openssl"], "runbooks with non-voters", () => {
  it("no-leader asks for one unseal, and for voters once they are gone", async () => {
    await using fixture = await startDrill({ nodes: 5, nonVoters: 2 });
    const { node } = fixture.cluster;
    await node("vault-1").seal();
    await node("vault-2").kill();
    await run(fixture, "no-leader prod", "resolved", RECOVERING);

    await node("vault-1").kill();
    await node("vault-2").kill();
    await eventually("the outage", async () =>
      expect(await fixture.scrape()).toMatch(/^sealwatch_problem\{.*majority-lost/mu),
    );
    const said = await run(fixture, "no-leader prod", "resolved", {
      ...RECOVERING,
      start_node: answeredBy("alice", "gone"),
      way: answeredBy("alice", "yes"),
    });
    expect(said).toContain("Can 1 of them come back");
  });
});

describeWith(
  ["openbao", "openssl", "kube-apiserver", "etcd"],
  "an OrderedReady StatefulSet after a full restart",
  () => {
    it.each([true, false])("with discovery %s: each pod is named in turn", async (discovery) => {
      await using fixture = await startKubernetesDrill(
        { nodes: 3 },
        { discovery, pods: { podManagement: "OrderedReady" } },
      );
      const set = pathOf(fixture.pods, "statefulsets", fixture.pods.statefulSet);
      const scale = async (replicas: number) => await fixture.api.admin("PATCH", set, { spec: { replicas } });
      await fixture.scrape();
      await scale(0);
      await eventually("the pods gone", async () => expect((await fixture.pods.read()).pods).toEqual([]));
      await scale(3);

      await eventually("the first pod", async () => {
        expect(await fixture.scrape()).toMatch(/^sealwatch_problem\{.*waiting-pods/mu);
        expect(await fixture.terminal("status", "--json")).toContain("unseal vault-0; missing:");
      });
      const named: string[] = [];
      // Kubernetes starts each pod by itself.
      const waiting = async (): Promise<void> => undefined;
      await run(fixture, "no-leader prod", "resolved", {
        start_node: waiting,
        "each.key_shares": async (moment) => {
          named.push(...nodesOf(moment).map(({ name }) => name));
          await RECOVERING["each.key_shares"]?.(moment);
        },
      });
      expect(named).toEqual(["vault-0", "vault-1", "vault-2"]);
      await fixture.cluster.activeNode();
    });
  },
);
