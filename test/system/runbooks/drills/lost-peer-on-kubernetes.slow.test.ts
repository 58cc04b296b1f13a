import { expect, it, jest } from "@jest/globals";
import type { OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { briefingOf } from "../../../../src/runs/engine/briefing.ts";
import { isReady } from "../../../support/kubernetes/objects.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { answeredBy, approvedBy, runDrill, doneBy } from "./run-drill.ts";
import { runKubectl } from "./kubectl.ts";
import { startKubernetesDrill, type KubernetesDrillFixture } from "./on-kubernetes.ts";
import { commandsOf } from "./operator-shell.ts";
import { pathOf, textOf } from "./path-of.ts";
import { readPeers } from "./raft-of.ts";
import { endDrill } from "./record.ts";
import { standbysOf } from "./inspect.ts";

const NEEDS = ["vault", "openbao", "openssl", "etcd", "kube-apiserver"] as const;
const CLUSTER = "3 nodes, Shamir 2 of 3, as pods";
const WHOLE = ["vault-0", "vault-1", "vault-2"].map((id) => ({ id, voter: true, healthy: true }));

const UNTIL_WIPED = {
  start_node: answeredBy("alice", "gone"),
  gone: doneBy("alice"),
  remove: approvedBy("bob", "carol"),
  replace: answeredBy("alice", "replace"),
  wipe: approvedBy("bob", "carol"),
};

jest.setTimeout(400_000);

describeOnBoth(NEEDS, "lost-peer on Kubernetes", (product) => {
  it("with a broken volume: removes the peer, deletes its claim, evicts its pod, and follows the new one to a vote", async () => {
    await using fixture = await startKubernetesDrill({ product, nodes: 3 });
    const lost = await breakVolume(fixture);
    const before = await readClaimUids(fixture);

    const carried = await runDrill(
      fixture,
      { alert: "VaultNodeUnreachable", labels: { vault_node: lost.name } },
      {
        ...UNTIL_WIPED,
        evict: approvedBy("bob"),
        joined: async (moment) => {
          expect(commandsOf(moment).join()).not.toContain("delete");
          await unsealNewPod(fixture, lost);
        },
      },
    );

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    expect(textOf(carried.ended, "claims")).toContain(`data-${lost.name}: Bound, 10Gi`);
    expect(pathOf(carried.ended)).toEqual(expect.arrayContaining(["host", "wipe", "evict"]));
    expect(await readNewClaims(fixture, before)).toEqual([`data-${lost.name}`]);
    expect(await readPeers(fixture.cluster)).toEqual(WHOLE);
    await endDrill(fixture, carried, {
      name: "lost-peer-pod-replaced",
      fault: "a standby's server is killed, and cannot start on its volume",
      cluster: CLUSTER,
      begun: "alert VaultNodeUnreachable",
      verified: "only that node has a new claim, and raft lists three members, all of them healthy voters",
    });
  });
});

describeOnBoth([...NEEDS, "kubectl"], "lost-peer on Kubernetes", (product) => {
  it("with a lost host: evicts nothing, and its command frees the pod that stays Terminating", async () => {
    await using fixture = await startKubernetesDrill({ product, nodes: 3 });
    const { pods } = fixture;
    const lost = await breakVolume(fixture);
    const before = await readClaimUids(fixture);
    await pods.setHostConditions(lost.name, { Ready: "Unknown" });
    await runKubectl(fixture, `kubectl delete pod ${lost.name} -n vault --wait=false`);

    const carried = await runDrill(
      fixture,
      { alert: "VaultNodeUnreachable", labels: { vault_node: lost.name } },
      {
        ...UNTIL_WIPED,
        joined: async (moment) => {
          const flags = /`(--grace-period[^`]+)`/u.exec(briefingOf(moment.loaded.run, "joined").text ?? "")?.[1];
          await runKubectl(fixture, `${commandsOf(moment)[0]} ${flags}`);
          // Each pod has one host here, so this stands for the scheduler choosing another.
          await pods.setHostConditions(lost.name, {});
          await unsealNewPod(fixture, lost);
        },
      },
    );

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    expect(textOf(carried.ended, "pod")).toContain("is Terminating");
    expect(textOf(carried.ended, "host")).toContain("silent");
    expect(pathOf(carried.ended)).not.toContain("evict");
    expect(await readNewClaims(fixture, before)).toEqual([`data-${lost.name}`]);
    expect(await readPeers(fixture.cluster)).toEqual(WHOLE);
    await endDrill(fixture, carried, {
      name: "lost-peer-host-lost",
      fault: "a standby's host falls silent, and its pod stays Terminating",
      cluster: CLUSTER,
      begun: "alert VaultNodeUnreachable",
      verified: "only that node has a new claim, and raft lists three members, all of them healthy voters",
    });
  });
});

async function breakVolume({ cluster, pods }: KubernetesDrillFixture): Promise<OpenBaoNode> {
  const [standby] = await standbysOf(cluster);
  await pods.hold(standby.name, "until a new claim");
  await pods.waitForPod(standby.name, (pod) => !isReady(pod));
  return standby;
}

async function unsealNewPod({ cluster, pods }: KubernetesDrillFixture, node: OpenBaoNode): Promise<void> {
  await pods.waitForPod(node.name, ({ metadata }) => metadata.labels?.[`${cluster.product}-sealed`] === "true");
  await node.unseal();
}

async function readClaimUids({ pods }: KubernetesDrillFixture): Promise<readonly string[]> {
  return (await pods.read()).claims.map(({ metadata }) => metadata.uid);
}

async function readNewClaims({ pods }: KubernetesDrillFixture, uids: readonly string[]): Promise<readonly string[]> {
  return (await pods.read()).claims.flatMap(({ metadata: { name, uid } }) => (uids.includes(uid) ? [] : [name]));
}
