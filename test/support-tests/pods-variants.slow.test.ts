import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import { waitFor } from "../../src/demo/wait-for.ts";
import { startKubernetesDrill, type KubernetesDrillWorld } from "../runbooks/drills/on-kubernetes.ts";
import { isReady, isTerminating, pathOf, type Pod } from "../support/kubernetes/objects.ts";
import { selfHealerPath } from "../support/kubernetes/self-healers.ts";
import { describeWith } from "../support/real.ts";

const HEALERS = [
  { kind: "flux-kustomization", namespace: "flux-system", name: "apps" },
  { kind: "flux-helm-release", namespace: "vault", name: "vault" },
  { kind: "operator", namespace: "operators", name: "vault-operator" },
] as const;

const containerOf = (pod: Pod) => pod.status?.containerStatuses?.[0];

describe("the variants of the played controllers", () => {
  describeWith(["kube-apiserver", "etcd", "vault", "openssl"], "with listed nodes of Vault", () => {
    let world: KubernetesDrillWorld;
    beforeAll(async () => {
      const pods = {
        auditStorage: true,
        livenessAfterSeconds: 10,
        selfHealers: HEALERS,
        whenScaled: "Delete",
      } as const;
      world = await startKubernetesDrill({ nodes: 3, product: "vault" }, { pods, discovery: false });
    });
    afterAll(async () => await world[Symbol.asyncDispose]());

    it("restart a sealed server by its liveness probe, and say so in an event", async () => {
      const active = await world.cluster.activeNode();

      await active.seal();

      await world.pods.waitForPod(active.name, (pod) => containerOf(pod)?.restartCount === 1);
      expect(JSON.stringify(await world.api.admin("GET", pathOf(world.pods, "events")))).toContain(
        "failed liveness probe",
      );
      await active.unseal();
    });

    it("leave a pod terminating while its host is unresponsive, and then replace it at the same address", async () => {
      const before = await world.pods.waitForPod("vault-1");
      await world.pods.setHostConditions("vault-1", { Ready: "Unknown" });
      await world.api.admin("DELETE", pathOf(world.pods, "pods", "vault-1"));

      await world.pods.waitForPod("vault-1", (pod) => isTerminating(pod) && !isReady(pod));
      await expect(world.api.admin("GET", pathOf(world.pods, "pods", "vault-1", "log"))).rejects.toMatchObject({
        code: 500,
      });
      expect(await world.api.admin("GET", `/api/v1/nodes/${world.pods.hostOf("vault-1")}`)).toMatchObject({
        status: { conditions: expect.arrayContaining([expect.objectContaining({ type: "Ready", status: "Unknown" })]) },
      });
      await world.pods.setHostConditions("vault-1", {});

      const isNew = (pod: Pod) =>
        pod.metadata.uid !== before.metadata.uid && pod.metadata.labels?.["vault-sealed"] === "true";
      expect((await world.pods.waitForPod("vault-1", isNew)).status?.podIP).toBe(before.status?.podIP);
      expect((await world.scrape()).match(/^sealwatch_node_up\{.*\} 1$/gmu)).toHaveLength(3);
    });

    it("start no process from an image that cannot be pulled", async () => {
      await world.pods.setImage("hashicorp/vault:misspelt");

      await world.api.admin("DELETE", pathOf(world.pods, "pods", "vault-2"));

      await world.pods.waitForPod("vault-2", (pod) => containerOf(pod)?.state?.waiting?.reason === "ImagePullBackOff");
      expect(world.cluster.node("vault-2").pid).toBeUndefined();
    });

    it("let a scaling stand once Flux and the operator are stopped, and delete the claims if told to", async () => {
      const [kustomization, helmRelease, operator] = HEALERS;
      for (const flux of [kustomization, helmRelease])
        await world.api.admin("PATCH", selfHealerPath(flux), { spec: { suspend: true } });
      await world.api.admin("PATCH", selfHealerPath(operator), { spec: { replicas: 0 } });

      await world.api.admin("PATCH", pathOf(world.pods, "statefulsets", "vault", "scale"), { spec: { replicas: 1 } });

      const left = await waitFor("two claims", async () => {
        const { claims } = await world.pods.read();
        return claims.length === 2 ? claims.map(({ metadata }) => metadata.name) : undefined;
      });
      expect(left).toEqual(["audit-vault-0", "data-vault-0"]);
    });
  });
});
