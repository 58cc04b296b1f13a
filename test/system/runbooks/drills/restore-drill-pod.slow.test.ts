import { readFile, writeFile } from "node:fs/promises";
import { describe, expect, it, jest } from "@jest/globals";
import { parse, stringify } from "yaml";
import type { OpenBaoCluster } from "../../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { CONFIDENTIAL, prepareRestoreDrill } from "../../../features/restore-drill/drill-source.ts";
import { kubectlCommandIn, startPodSite, type PodSite } from "../../../features/restore-drill/pod/drill-namespace.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { AUTO_UNSEALED, startAutoUnsealed, startKms } from "./auto-unsealed.ts";
import { approvedBy, runDrill } from "./run-drill.ts";
import { startDrill, type DrillFixture } from "./drill-fixture.ts";
import { endDrill } from "./record.ts";
import { saidIn } from "./upgrade-steps.ts";

jest.setTimeout(400_000);

const OVERDUE = { alert: "VaultRestoreDrillOverdue", labels: { destination: "local", runbook: "restore-drill" } };
const COMMAND = { command: "runbook restore-drill prod destination=local" };

/** Gives the cluster a canary and a snapshot, and sealwatch the settings of its drill. */
async function prepare(fixture: DrillFixture, site: PodSite, kms?: OpenBaoCluster): Promise<DrillFixture> {
  const prepared = await prepareRestoreDrill(fixture.cluster, fixture.directory, kms);
  await prepared.takeSnapshot("nightly.snap");
  const config = parse(await readFile(fixture.configFile, "utf8")) as { clusters: [object] };
  const clusters = [{ ...config.clusters[0], restoreDrill: await site.settingsFor(prepared, kms) }];
  await writeFile(fixture.configFile, stringify({ ...config, clusters }));
  await fixture.app.reload();
  return { ...fixture, secrets: () => [...fixture.secrets(), prepared.token, CONFIDENTIAL.value, CONFIDENTIAL.key] };
}

describeOnBoth(
  ["vault", "openbao", "openssl", "bwrap", "ip", "etcd", "kube-apiserver", "kubectl"],
  "restore-drill in a Pod",
  (product) => {
    describe("with Shamir", () => {
      it("makes nothing before the approval, takes the shares through kubectl, and leaves nothing", async () => {
        await using site = await startPodSite(product);
        await using fixture = await startDrill({
          product,
          nodes: 3,
          seal: { type: "shamir", shares: 3, threshold: 2 },
        });
        const watched = await prepare(fixture, site);

        const carried = await runDrill(fixture, OVERDUE, {
          drill: async (moment) => {
            expect(await site.objects()).toEqual([]);
            await approvedBy("alice")(moment);
            const command = await waitFor(
              "the command for the key holders in Slack",
              async () => kubectlCommandIn(JSON.stringify(fixture.slack.payloads())),
              { timeoutMs: 180_000, everyMs: 200 },
            );
            for (const share of fixture.cluster.unsealKeys.slice(0, 2)) await site.typeShare(command, share);
          },
        });

        expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
        const said = await saidIn(fixture, carried);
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
        await using fixture = await startAutoUnsealed(kms);
        const watched = await prepare(fixture, site, kms);

        site.kubelet.plugin = "ignores policies";
        const refused = await runDrill(fixture, OVERDUE, { drill: approvedBy("alice") });

        expect(refused.ended.run).toMatchObject({ result: "failed" });
        expect(await saidIn(fixture, refused)).toContain("reached a port that its NetworkPolicy forbids");
        expect({ forwards: site.kubelet.forwards(), left: await site.objects() }).toEqual({ forwards: 0, left: [] });
        await endDrill(watched, refused, {
          name: "restore-drill-policy-ignored",
          fault: "the network plugin ignores NetworkPolicies",
          cluster: `${AUTO_UNSEALED}; the copy in a Pod`,
          begun: "VaultRestoreDrillOverdue",
          verified: "no connection was forwarded to the Pod, and nothing is left in the namespace",
        });

        site.kubelet.plugin = "drops";
        const passed = await runDrill(fixture, COMMAND, { drill: approvedBy("alice") });

        expect(passed.ended.run).toMatchObject({ result: "resolved" });
        expect(await saidIn(fixture, passed)).toContain("The KMS unsealed the copy.");
        expect(await site.objects()).toEqual([]);
      });
    });
  },
);
