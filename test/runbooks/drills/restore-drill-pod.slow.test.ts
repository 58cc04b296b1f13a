import { readFile, writeFile } from "node:fs/promises";
import { describe, expect, it, jest } from "@jest/globals";
import { parse, stringify } from "yaml";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { CONFIDENTIAL, prepareRestoreDrill } from "../../backup/drill/drill-source.ts";
import { kubectlCommandIn, startPodSite, type PodSite } from "../../backup/drill/pod/drill-namespace.ts";
import { describeOnBoth } from "../../support/real.ts";
import { AUTO_UNSEALED, startAutoUnsealed, startKms } from "./auto-unsealed.ts";
import { approvedBy, carryOut } from "./carry-out.ts";
import { startDrill, type DrillWorld } from "./drill-world.ts";
import { endDrill } from "./record.ts";
import { saidIn } from "./upgrade-hands.ts";

jest.setTimeout(400_000);

const OVERDUE = { alert: "VaultRestoreDrillOverdue", labels: { destination: "local", runbook: "restore-drill" } };
const COMMAND = { command: "runbook restore-drill prod destination=local" };

/** Gives the cluster a canary and a snapshot, and sealwatch the settings of its drill. */
async function prepare(world: DrillWorld, site: PodSite, kms?: OpenBaoCluster): Promise<DrillWorld> {
  const prepared = await prepareRestoreDrill(world.cluster, world.directory, kms);
  await prepared.takeSnapshot("nightly.snap");
  const config = parse(await readFile(world.configFile, "utf8")) as { clusters: [object] };
  const clusters = [{ ...config.clusters[0], restoreDrill: await site.settingsFor(prepared, kms) }];
  await writeFile(world.configFile, stringify({ ...config, clusters }));
  await world.app.reload();
  return { ...world, secrets: () => [...world.secrets(), prepared.token, CONFIDENTIAL.value, CONFIDENTIAL.key] };
}

describeOnBoth(
  ["vault", "openbao", "openssl", "bwrap", "ip", "etcd", "kube-apiserver", "kubectl"],
  "restore-drill in a Pod",
  (product) => {
    describe("with Shamir", () => {
      it("makes nothing before the approval, takes the shares through kubectl, and leaves nothing", async () => {
        await using site = await startPodSite(product);
        await using world = await startDrill({ product, nodes: 3, seal: { type: "shamir", shares: 3, threshold: 2 } });
        const watched = await prepare(world, site);

        const carried = await carryOut(world, OVERDUE, {
          drill: async (moment) => {
            expect(await site.objects()).toEqual([]);
            await approvedBy("alice")(moment);
            const command = await waitFor(
              "the command for the key holders in Slack",
              async () => kubectlCommandIn(JSON.stringify(world.slack.payloads())),
              { timeoutMs: 180_000, everyMs: 200 },
            );
            for (const share of world.cluster.unsealKeys.slice(0, 2)) await site.typeShare(command, share);
          },
        });

        expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
        const said = await saidIn(world, carried);
        expect(said).toContain("the command that takes the shares, in a Pod of namespace drills");
        expect(said).toContain("which was seen not to reach what its NetworkPolicy forbids");
        expect(said).toContain("mounts (same)");
        const [copy, witness] = site.kubelet.started;
        expect(copy?.policies).toContain(copy?.pod.metadata.name);
        expect(witness?.policies).toEqual([copy?.pod.metadata.name, witness?.pod.metadata.name]);
        expect([...(await site.objects()), ...site.kubelet.running()]).toEqual([]);
        await endDrill(watched, carried, {
          name: "restore-drill-in-a-pod",
          fault: "none: two key holders type their shares through `kubectl exec`",
          cluster: "3 nodes, Shamir 2 of 3; the copy in a Pod",
          begun: "VaultRestoreDrillOverdue",
          verified: "the NetworkPolicy was there before the Pods, and neither is left",
        });
      });
    });

    describe("with auto-unseal", () => {
      it("sends no snapshot while the network plugin ignores the policy, and passes when it heeds it", async () => {
        await using site = await startPodSite(product);
        await using kms = await startKms(product);
        await using world = await startAutoUnsealed(kms);
        const watched = await prepare(world, site, kms);

        site.kubelet.plugin = "ignores policies";
        const refused = await carryOut(world, OVERDUE, { drill: approvedBy("alice") });

        expect(refused.ended.run).toMatchObject({ result: "failed" });
        expect(await saidIn(world, refused)).toContain("reached a port that its NetworkPolicy forbids");
        expect({ forwards: site.kubelet.forwards(), left: await site.objects() }).toEqual({ forwards: 0, left: [] });
        await endDrill(watched, refused, {
          name: "restore-drill-policy-ignored",
          fault: "the network plugin ignores NetworkPolicies",
          cluster: `${AUTO_UNSEALED}; the copy in a Pod`,
          begun: "VaultRestoreDrillOverdue",
          verified: "no connection was forwarded to the Pod, and nothing is left in the namespace",
        });

        site.kubelet.plugin = "drops";
        const passed = await carryOut(world, COMMAND, { drill: approvedBy("alice") });

        expect(passed.ended.run).toMatchObject({ result: "resolved" });
        expect(await saidIn(world, passed)).toContain("The KMS unsealed the copy.");
        expect(await site.objects()).toEqual([]);
      });
    });
  },
);
