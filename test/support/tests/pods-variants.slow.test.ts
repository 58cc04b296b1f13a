import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { startKubernetesDrill, type KubernetesDrillFixture } from "../../system/runbooks/drills/on-kubernetes.ts";
import { isReady, isTerminating, pathOf, type Pod } from "../kubernetes/objects.ts";
import { selfHealerPath } from "../kubernetes/self-healers.ts";
import { describeWith } from "../real.ts";

const HEALERS = [
  { kind: "flux-kustomization", namespace: "flux-system", name: "apps" },
  { kind: "flux-helm-release", namespace: "vault", name: "vault" },
  { kind: "operator", namespace: "operators", name: "vault-operator" },
] as const;

const containerOf = (pod: Pod) => pod.status?.containerStatuses?.[0];

describe("the variants of the played controllers", () => {
  describeWith(["kube-apiserver", "etcd", "vault", "openssl"], "with listed nodes of Vault", () => {
    let fixture: KubernetesDrillFixture;
    beforeAll(async () => {
      const pods = {
        auditStorage: true,
        livenessAfterSeconds: 10,
        selfHealers: HEALERS,
        whenScaled: "Delete",
      } as const;
      fixture = await startKubernetesDrill({ nodes: 3, product: "vault" }, { pods, discovery: false });
    });
    afterAll(async () => await fixture[Symbol.asyncDispose]());

    it("restart a sealed server by its liveness probe, and say so in an event", async () => {
      const active = await fixture.cluster.activeNode();

      await active.seal();

      await fixture.pods.waitForPod(active.name, (pod) => containerOf(pod)?.restartCount === 1);
      expect(JSON.stringify(await fixture.api.admin("GET", pathOf(fixture.pods, "events")))).toContain(
        "failed liveness probe",
      );
      await active.unseal();
    });

    it("leave a pod terminating while its host is unresponsive, and then replace it at the same address", async () => {
      const before = await fixture.pods.waitForPod("vault-1");
      await fixture.pods.setHostConditions("vault-1", { Ready: "Unknown" });
      await fixture.api.admin("DELETE", pathOf(fixture.pods, "pods", "vault-1"));

      await fixture.pods.waitForPod("vault-1", (pod) => isTerminating(pod) && !isReady(pod));
      await expect(fixture.api.admin("GET", pathOf(fixture.pods, "pods", "vault-1", "log"))).rejects.toMatchObject({
        code: 500,
      });
      expect(await fixture.api.admin("GET", `/api/v1/nodes/${fixture.pods.hostOf("vault-1")}`)).toMatchObject({
        status: { conditions: expect.arrayContaining([expect.objectContaining({ type: "Ready", status: "Unknown" })]) },
      });
      await fixture.pods.setHostConditions("vault-1", {});

      const isNew = (pod: Pod) =>
        pod.metadata.uid !== before.metadata.uid && pod.metadata.labels?.["vault-sealed"] === "true";
      expect((await fixture.pods.waitForPod("vault-1", isNew)).status?.podIP).toBe(before.status?.podIP);
      expect((await fixture.scrape()).match(/^sealwatch_node_up\{.*\} 1$/gmu)).toHaveLength(3);
    });

    it("start no process from an image that cannot be pulled", async () => {
      await fixture.pods.setImage("hashicorp/vault:misspelt");

      await fixture.api.admin("DELETE", pathOf(fixture.pods, "pods", "vault-2"));

      await fixture.pods.waitForPod(
        "vault-2",
        (pod) => containerOf(pod)?.state?.waiting?.reason === "ImagePullBackOff",
      );
      expect(fixture.cluster.node("vault-2").pid).toBeUndefined();
    });

    it("let a scaling stand once Flux and the operator are stopped, and delete the claims if told to", async () => {
      const [kustomization, helmRelease, operator] = HEALERS;
      for (const flux of [kustomization, helmRelease])
        await fixture.api.admin("PATCH", selfHealerPath(flux), { spec: { suspend: true } });
      await fixture.api.admin("PATCH", selfHealerPath(operator), { spec: { replicas: 0 } });

      await fixture.api.admin("PATCH", pathOf(fixture.pods, "statefulsets", "vault", "scale"), {
        spec: { replicas: 1 },
      });

      const left = await waitFor("two claims", async () => {
        const { claims } = await fixture.pods.read();
        return claims.length === 2 ? claims.map(({ metadata }) => metadata.name) : undefined;
      });
      expect(left).toEqual(["audit-vault-0", "data-vault-0"]);
    });
  });
});
