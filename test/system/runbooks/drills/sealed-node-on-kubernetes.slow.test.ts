import { expect, it, jest } from "@jest/globals";
import type { OpenBaoCluster, OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { isReady } from "../../../support/kubernetes/objects.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { disableTransitKey, enableTransitKey } from "../../../support/transit-key.ts";
import { AUTO_UNSEALED, isSealed, startKms } from "./auto-unsealed.ts";
import { answeredBy, approvedBy, runDrill, doneBy, fixedBy, type StepHandler } from "./run-drill.ts";
import { runKubectl } from "./kubectl.ts";
import { startKubernetesDrill, type KubernetesDrillFixture } from "./on-kubernetes.ts";
import { commandsOf } from "./operator-shell.ts";
import { textOf } from "./path-of.ts";
import { endDrill } from "./record.ts";
import { allTextOf, standbysOf, stepsOf } from "./inspect.ts";

const NEEDS = ["vault", "openbao", "openssl", "etcd", "kube-apiserver"] as const;
const CLUSTER = `${AUTO_UNSEALED}, as pods`;

jest.setTimeout(400_000);

describeOnBoth(NEEDS, "sealed-node on Kubernetes", (product) => {
  it("with auto-unseal: evicts the sealed node's pod, and no other, and follows the new one until it has caught up", async () => {
    await using kms = await startKms(product);
    await using fixture = await startKubernetesDrill(unsealedBy(kms));
    const sealed = await sealLeader(fixture);
    const before = await readUids(fixture);

    const carried = await runDrill(
      fixture,
      { alert: "VaultNodeSealed", labels: { vault_node: sealed.name } },
      {
        "kms.state": answeredBy("alice", "works"),
        "kms.restart.evict": approvedBy("bob"),
        "kms.restart.again": async (moment) => expect(commandsOf(moment)).toEqual([]),
      },
    );

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved", gates: [{ outcome: "agreed" }] });
    expect(textOf(carried.ended, "log")).toContain("vault is sealed");
    expect(await readReplaced(fixture, before)).toEqual([sealed.name]);
    expect(await isSealed(fixture, sealed)).toBe(false);
    await endDrill(fixture, carried, {
      name: "sealed-node-evicted",
      fault: "the leader sealed by a call; the key service works",
      cluster: CLUSTER,
      begun: "alert VaultNodeSealed",
      verified: "only that pod is a new one, and the node's own sys/seal-status says unsealed",
    });
  });
});

describeOnBoth([...NEEDS, "kubectl"], "sealed-node and kms-unavailable on Kubernetes", (product) => {
  it("with a Shamir seal: shows why the server restarted, and gives the command for the shares in its pod", async () => {
    await using fixture = await startKubernetesDrill({ product, nodes: 3 });
    const [node] = await standbysOf(fixture.cluster);
    const before = await readUids(fixture);
    await crash(fixture, node);
    const program = product === "vault" ? "vault" : "bao";

    const carried = await runDrill(
      fixture,
      { alert: "VaultNodeSealed", labels: { vault_node: node.name } },
      {
        "each.key_shares": async (moment) => {
          expect(commandsOf(moment)).toEqual([`kubectl exec -it -n vault ${node.name} -- ${program} operator unseal`]);
          await node.unseal();
        },
      },
    );

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved", gates: [] });
    expect(textOf(carried.ended, "pod")).toContain("not ready, restarted once, last exited with Error, code 137");
    expect(textOf(carried.ended, "events")).toContain("Back-off restarting failed container");
    expect(stepsOf(carried.ended)).toMatchObject({ host: "done", crash: "done", log: "done" });
    expect(await readReplaced(fixture, before)).toEqual([]);
    expect(await isSealed(fixture, node)).toBe(false);
    await endDrill(fixture, carried, {
      name: "sealed-node-crashed-pod-shamir",
      fault: "a standby's process is killed, and its container starts again",
      cluster: "3 nodes, Shamir 2 of 3, as pods",
      begun: "alert VaultNodeSealed",
      verified: "every pod is the one from before, and the node's own sys/seal-status says unsealed",
    });
  });

  it("without a leader: leaves to people what the budget forbids, and evicts once it allows", async () => {
    await using kms = await startKms(product);
    await using fixture = await startKubernetesDrill(unsealedBy(kms));
    const sealed = [await sealLeader(fixture), await sealLeader(fixture)].map(({ name }) => name).sort();
    const before = await readUids(fixture);
    const deletedByHand: StepHandler = async (moment) => {
      for (const command of commandsOf(moment)) await runKubectl(fixture, command);
    };

    const carried = await runDrill(
      fixture,
      { alert: "VaultNodeSealed", labels: { vault_node: sealed[0] ?? "" } },
      {
        "kms.state": answeredBy("alice", "works"),
        "kms.restart.evict": approvedBy("bob"),
        // The second pod is also deleted by hand if Kubernetes has not yet counted the first as ready.
        "kms.restart.again": deletedByHand,
      },
    );

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    expect(allTextOf(carried.ended)).toContain("forbids the eviction (ready pods: 1, needed: 2)");
    expect(await readReplaced(fixture, before)).toEqual(sealed);
    for (const node of fixture.cluster.nodes) expect(await isSealed(fixture, node)).toBe(false);
    await endDrill(fixture, carried, {
      name: "sealed-node-budget-forbids",
      fault: "two of three nodes sealed by a call",
      cluster: CLUSTER,
      begun: "alert VaultNodeSealed",
      verified: "the third pod is the one from before, and sys/seal-status of every node says unsealed",
    });
  });

  it("with the key disabled: shows the refusal from the pod's log, and restarts nothing", async () => {
    await using kms = await startKms(product);
    await using fixture = await startKubernetesDrill(unsealedBy(kms));
    const [node] = await standbysOf(fixture.cluster);
    const before = await readUids(fixture);
    await disableTransitKey(kms, "prod");
    await crash(fixture, node);

    const carried = await runDrill(
      fixture,
      { alert: "VaultKmsUnavailable" },
      {
        state: answeredBy("alice", "disabled"),
        freeze: doneBy("alice"),
        returns: fixedBy(async () => await enableTransitKey(kms, "prod")),
      },
    );

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved", gates: [] });
    expect(textOf(carried.ended, "logs[0].log")).toContain("disallowed by policy");
    expect(carried.ended.run.results["restarters"]).toMatchObject({ liveness_probe: false });
    expect(await readReplaced(fixture, before)).toEqual([]);
    expect(await isSealed(fixture, node)).toBe(false);
    await endDrill(fixture, carried, {
      name: "kms-unavailable-crashed-pod",
      fault: "the key is disabled, and a standby's container starts again",
      cluster: CLUSTER,
      begun: "alert VaultKmsUnavailable",
      verified: "every pod is the one from before, and the node's own sys/seal-status says unsealed",
    });
  });
});

function unsealedBy(kms: OpenBaoCluster) {
  return { product: kms.product, nodes: 3, seal: { type: "transit", from: kms } } as const;
}

/** On Vault only the leader can be sealed by a call. */
async function sealLeader({ cluster, pods }: KubernetesDrillFixture): Promise<OpenBaoNode> {
  const leader = await cluster.activeNode();
  await leader.seal();
  await pods.waitForPod(leader.name, (pod) => !isReady(pod));
  return leader;
}

/** Kills the server, and waits until its container runs again, sealed. */
async function crash({ cluster, pods }: KubernetesDrillFixture, node: OpenBaoNode): Promise<void> {
  await node.kill();
  await pods.waitForPod(node.name, ({ metadata }) => metadata.labels?.[`${cluster.product}-sealed`] === "true");
}

async function readUids({ pods }: KubernetesDrillFixture): Promise<readonly string[]> {
  return (await pods.read()).pods.map(({ metadata }) => metadata.uid);
}

async function readReplaced({ pods }: KubernetesDrillFixture, uids: readonly string[]): Promise<readonly string[]> {
  return (await pods.read()).pods.flatMap(({ metadata: { name, uid } }) => (uids.includes(uid) ? [] : [name])).sort();
}
