import { expect, it, jest } from "@jest/globals";
import type { OpenBaoCluster, ServerProduct } from "../../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { describeOnBoth, describeWith } from "../../../support/real.ts";
import { shippedPhrase } from "../../../support/shipped-wording.ts";
import {
  abortedBy,
  answeredBy,
  approvedBy,
  runDrill,
  doneBy,
  fixedBy,
  skippedBy,
  type StepHandler,
} from "./run-drill.ts";
import { runKubectl } from "./kubectl.ts";
import type { KubernetesDrillFixture } from "./on-kubernetes.ts";
import { commandsOf } from "./operator-shell.ts";
import { endDrill } from "./record.ts";
import {
  backup,
  bao,
  joined,
  led,
  lowestIndex,
  raiseIndex,
  NAME,
  read,
  saveSnapshot,
  versionsOf,
  write,
} from "./rollback-steps.ts";
import { standbysOf } from "./inspect.ts";
import { VERSIONS } from "./upgrade-steps.ts";
import { countEvictions, newImageOf, recreatePod, SEALS, startOldPods } from "./upgrade-pods.ts";

const NEEDS = ["vault", "vault-previous", "openbao", "openbao-previous", "openssl", "etcd", "kube-apiserver"] as const;

jest.setTimeout(600_000);

const BEGUN = "command /vault runbook rollback-upgrade";

const seenByTheRun: StepHandler = async () => {};

describeOnBoth(NEEDS, "rollback-upgrade on Kubernetes", (product) => {
  const { OLD, NEW } = VERSIONS[product];

  it("takes the upgraded standby out of raft, deletes its claim and evicts its pod, and it joins empty and old", async () => {
    await using fixture = await startUpgrade(product);
    const { cluster, pods } = fixture;
    const leader = await cluster.activeNode();
    const [standby] = await standbysOf(cluster);
    await recreatePod(fixture, standby);
    await write(cluster, "after", 2);
    const before = await claimsOf(fixture);

    const carried = await runDrill(
      fixture,
      { command: `runbook rollback-upgrade prod vault-0 version=${OLD} snapshot=${NAME}` },
      {
        image: fixedBy(async () => await pods.setImage(pods.firstImage)),
        "standbys.remove": approvedBy("bob", "carol"),
        "standbys.delete": approvedBy("bob", "carol"),
        "standbys.restart": approvedBy("bob"),
        "standbys.rejoin": seenByTheRun,
        "standbys.unseal": fixedBy(async () => await standby.unseal()),
      },
    );

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    expect(await versionsOf(cluster)).toEqual([OLD, OLD, OLD]);
    expect((await cluster.activeNode()).name).toBe(leader.name);
    expect(await read(cluster, leader, "after")).toBe(2);
    const replaced = [...(await claimsOf(fixture))].filter(([name, uid]) => before.get(name) !== uid);
    expect(replaced.map(([name]) => name)).toEqual([`data-${standby.name}`]);
    expect(await countEvictions(fixture)).toBe(1);
    await endDrill(fixture, carried, {
      name: "rollback-upgrade-standby-on-kubernetes",
      fault: `one standby's pod upgraded to ${NEW}, which is not wanted, while the leader has ${OLD}`,
      cluster: SEALS[product].cluster,
      begun: BEGUN,
      verified: `every node's own sys/health says ${OLD}, the same node leads, only the standby's claim is new, and what was written after the upgrade is read`,
    });
  });
});

describeOnBoth(NEEDS, "rollback-upgrade on Kubernetes", (product) => {
  const { OLD, NEW } = VERSIONS[product];
  const isShamir = SEALS[product].seal.type === "shamir";

  it("when all are new, scales to 0 and up again around the restore, and deletes no claim", async () => {
    await using fixture = await startUpgrade(product);
    const { cluster, pods } = fixture;
    await write(cluster, "before", 1);
    await saveSnapshot(fixture);
    for (const node of [...(await standbysOf(cluster)), await cluster.activeNode()]) await recreatePod(fixture, node);
    await write(cluster, "after", 2);
    const claims = await claimsOf(fixture);
    const first = cluster.node("vault-0");
    let root = "";

    const carried = await runDrill(
      fixture,
      { command: `runbook rollback-upgrade prod vault-0 version=${OLD} snapshot=${NAME}` },
      {
        loss: answeredBy("alice", shippedPhrase("rollback-upgrade", "loss")),
        image_for_all: fixedBy(async () => await pods.setImage(pods.firstImage)),
        scale_down: approvedBy("bob", "carol"),
        aside: async (moment) => {
          for (const node of cluster.nodes) await node.removeData();
          await doneBy("alice")(moment);
        },
        emptied: answeredBy("alice", "yes"),
        scale_to_one: approvedBy("bob"),
        first: seenByTheRun,
        throw_away: fixedBy(async () => (root = await initialise(cluster, isShamir))),
        restore: async (moment) => {
          await led(cluster, first);
          await raiseIndex(moment, first, root);
          await bao(fixture, first, ["operator", "raft", "snapshot", "restore", "-force", backup(fixture)], root);
        },
        halt_pod: approvedBy("bob", "carol"),
        start_pod: approvedBy("bob"),
        reopen: fixedBy(async () => {
          await joined(cluster, first);
          if (isShamir) await first.unseal();
        }),
        data: doneBy("alice"),
        scale_to_all: approvedBy("bob"),
        join: fixedBy(async () => {
          for (const node of isShamir ? cluster.nodes.slice(1) : []) {
            await joined(cluster, node);
            await node.unseal();
          }
        }),
      },
    );

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    expect(await lowestIndex(cluster)).toBeGreaterThan(100_000_000);
    expect(await versionsOf(cluster)).toEqual([OLD, OLD, OLD]);
    const active = await cluster.activeNode();
    expect([await read(cluster, active, "before"), await read(cluster, active, "after")]).toEqual([1, undefined]);
    expect(await claimsOf(fixture)).toEqual(claims);
    await endDrill(fixture, carried, {
      name: "rollback-upgrade-snapshot-on-kubernetes",
      fault: `all pods upgraded to ${NEW}, which is not wanted`,
      cluster: SEALS[product].cluster,
      begun: BEGUN,
      verified: `every node says ${OLD}, and has its claim from before; a secret of the snapshot is read, one written after it is gone`,
    });
  });
});

describeWith([...NEEDS, "kubectl"], "Vault: rollback-upgrade on Kubernetes", () => {
  it("with `whenScaled: Delete`, the printed scale-down keeps every claim", async () => {
    await using fixture = await startOldPods("vault", { pods: { whenScaled: "Delete" } });
    await saveSnapshot(fixture);
    const claims = await claimsOf(fixture);

    await runDrill(
      fixture,
      { command: `runbook rollback-upgrade prod vault-0 version=1.18.5 snapshot=${NAME}` },
      {
        loss: answeredBy("alice", shippedPhrase("rollback-upgrade", "loss")),
        image_for_all: skippedBy("alice", "no pod is started here"),
        scale_down: skippedBy("alice", "it is refused"),
        stop_all: async (moment) => await runKubectl(fixture, commandsOf(moment).join("\n")),
        aside: abortedBy("alice", "the pods are stopped"),
      },
    );

    await waitFor("the last pod to end", async () => (await fixture.pods.read()).pods.length === 0 || undefined);
    expect(await claimsOf(fixture)).toEqual(claims);
    expect(
      (await fixture.pods.read()).claims.filter(({ metadata }) => metadata.deletionTimestamp === undefined),
    ).toHaveLength(3);
  });
});

/** The StatefulSet has the new image, and no pod has it yet. */
async function startUpgrade(product: ServerProduct): Promise<KubernetesDrillFixture> {
  const fixture = await startOldPods(product);
  await fixture.cluster.call(await fixture.cluster.activeNode(), "POST", "sys/mounts/kept", { type: "kv" });
  await fixture.pods.setImage(newImageOf(product));
  return fixture;
}

/** The uid of each claim, by its name. */
async function claimsOf({ pods }: KubernetesDrillFixture): Promise<ReadonlyMap<string, string>> {
  return new Map((await pods.read()).claims.map(({ metadata }) => [metadata.name, metadata.uid]));
}

/** Makes vault-0 a throw-away cluster, and gives its root token. */
async function initialise(cluster: OpenBaoCluster, isShamir: boolean): Promise<string> {
  const first = cluster.node("vault-0");
  const shares = isShamir ? { secret_shares: 1, secret_threshold: 1 } : { recovery_shares: 1, recovery_threshold: 1 };
  const { body } = await cluster.call(first, "PUT", "sys/init", shares, "");
  const made = body as { readonly root_token: string; readonly keys_base64: readonly string[] };
  if (isShamir) await first.unsealWith(made.keys_base64[0] ?? "");
  return made.root_token;
}
