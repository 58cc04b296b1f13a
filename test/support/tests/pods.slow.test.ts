import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { startKubernetesDrill, type KubernetesDrillFixture } from "../../system/runbooks/drills/on-kubernetes.ts";
import { requireBinary } from "../binaries.ts";
import { isReady, isTerminating, pathOf, type Pod, type Snapshot } from "../kubernetes/objects.ts";
import { selfHealerPath } from "../kubernetes/self-healers.ts";
import { describeWith } from "../real.ts";

const ARGO = { kind: "argocd", namespace: "argocd", name: "vault" } as const;
const NEW_IMAGE = "openbao/openbao:new";

const containerOf = (pod: Pod) => pod.status?.containerStatuses?.[0];

describeWith(
  ["kube-apiserver", "etcd", "openbao", "openbao-previous", "openssl"],
  "the played controllers of Kubernetes",
  () => {
    let fixture: KubernetesDrillFixture;
    beforeAll(async () => {
      fixture = await startKubernetesDrill(
        { nodes: 3, seal: { type: "static" }, binary: requireBinary("openbao-previous") },
        { pods: { images: { [NEW_IMAGE]: requireBinary("openbao") }, graceSeconds: 2, selfHealers: [ARGO] } },
      );
    });
    afterAll(async () => await fixture[Symbol.asyncDispose]());

    const podPath = (...below: string[]): string => pathOf(fixture.pods, "pods", ...below);
    const evict = async (name: string) =>
      await fixture.api.admin("POST", podPath(name, "eviction"), {
        apiVersion: "policy/v1",
        kind: "Eviction",
        metadata: { name },
      });
    const until = async (what: string, holds: (snapshot: Snapshot) => boolean) =>
      await waitFor(what, async () => holds(await fixture.pods.read()) || undefined, { everyMs: 200 });
    const successorOf = async ({ metadata }: Pod): Promise<Pod> =>
      await fixture.pods.waitForPod(metadata.name, (pod) => pod.metadata.uid !== metadata.uid && isReady(pod));

    it("let sealwatch find the nodes at their pods' addresses", async () => {
      expect((await fixture.scrape()).match(/^sealwatch_node_up\{.*\} 1$/gmu)).toHaveLength(3);
    });

    it("replace an evicted pod, even a frozen one, from the new image, and allow no second eviction meanwhile", async () => {
      const before = await fixture.pods.waitForPod("vault-2");
      await fixture.pods.setImage(NEW_IMAGE);
      fixture.cluster.node("vault-2").suspend();

      await evict("vault-2");

      await expect(evict("vault-1")).rejects.toMatchObject({ code: 429 });
      const after = await successorOf(before);
      expect(after.status?.podIP).not.toBe(before.status?.podIP);
      expect(after.metadata.labels?.["openbao-version"]).not.toBe(before.metadata.labels?.["openbao-version"]);
      await until("another eviction allowed", ({ budget }) => budget?.status?.disruptionsAllowed === 1);
    });

    it("restart a process that died while the API server was unavailable, and serve the log of each", async () => {
      await fixture.api.kill();
      await fixture.cluster.node("vault-2").kill();
      await fixture.api.start();

      const pod = await fixture.pods.waitForPod(
        "vault-2",
        (each) => containerOf(each)?.restartCount === 1 && isReady(each),
      );

      expect(containerOf(pod)?.lastState?.terminated?.exitCode).toBe(137);
      const log = async (query: string) =>
        String(await fixture.api.admin("GET", `${podPath("vault-2", "log")}?${query}`));
      const [current, previous] = [await log("sinceSeconds=600"), await log("previous=true")];
      expect([current, previous].map((text) => text.match(/server started!/gu)?.length)).toEqual([1, 1]);
      expect(current).not.toBe(previous);
      expect(await log("previous=true&tailLines=1&limitBytes=10")).toBe(previous.split("\n").at(-2)?.slice(0, 10));
    });

    it("keep a deleted claim while its pod exists, and give the next pod an empty one", async () => {
      await fixture.pods.hold("vault-2", "until a new claim");
      const before = await fixture.pods.waitForPod(
        "vault-2",
        (pod) => containerOf(pod)?.state?.waiting?.reason === "CrashLoopBackOff",
      );
      await fixture.api.admin("DELETE", pathOf(fixture.pods, "persistentvolumeclaims", "data-vault-2"));
      await until("the claim terminating", ({ claims }) => claims.some(isTerminating));

      await evict("vault-2");

      await successorOf(before);
      expect((await fixture.pods.read()).claims.filter((claim) => !isTerminating(claim))).toHaveLength(3);
      expect(await fixture.api.admin("GET", podPath("vault-2", "log"))).toContain(
        "successfully joined the raft cluster",
      );
    });

    it("roll outdated pods down to the partition", async () => {
      const [first, second] = [await fixture.pods.waitForPod("vault-0"), await fixture.pods.waitForPod("vault-1")];
      const updateStrategy = { type: "RollingUpdate", rollingUpdate: { partition: 1 } };

      await fixture.api.admin("PATCH", pathOf(fixture.pods, "statefulsets", "vault"), { spec: { updateStrategy } });

      expect(containerOf(await successorOf(second))?.image).toBe(NEW_IMAGE);
      expect((await fixture.pods.pod("vault-0"))?.metadata.uid).toBe(first.metadata.uid);
    });

    it("undo a scaling until the self-healer is stopped, and then end every process", async () => {
      const scale = async () =>
        await fixture.api.admin("PATCH", pathOf(fixture.pods, "statefulsets", "vault", "scale"), {
          spec: { replicas: 0 },
        });
      await scale();
      await until("the replicas back", ({ set }) => set.spec.replicas === 3);

      await fixture.api.admin("PATCH", selfHealerPath(ARGO), { spec: { syncPolicy: { automated: null } } });
      await scale();

      await until("no pod", ({ pods, set }) => pods.length === 0 && set.spec.replicas === 0);
      expect(fixture.cluster.nodes.map(({ pid }) => pid)).toEqual([undefined, undefined, undefined]);
    });
  },
);
