import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import type { Change, Workload } from "../../src/kubernetes/workload.ts";
import { toFailure } from "../../src/lib/failure.ts";
import { describeGrant } from "../../src/vocabulary/kubernetes-role.ts";
import { workloadContract } from "../support/contracts/workload.contract.ts";
import { describeWith } from "../support/real.ts";
import { startRealFixture, type RealFixture } from "./real-fixture.ts";

const options = { signal: new AbortController().signal };

/**
 * A pod without a disruption budget. Even a refused eviction of a ready pod uses up that pod's budget for two minutes.
 */
const BYSTANDER = "bystander";

describeWith(["kube-apiserver", "etcd", "openbao", "openssl"], "a StatefulSet on the real API server", () => {
  let fixture: RealFixture;
  beforeAll(async () => {
    fixture = await startRealFixture("openbao");
    const spec = { containers: [{ name: "idle", image: "idle" }] };
    await fixture.api.admin("POST", "/api/v1/namespaces/vault/pods", { metadata: { name: BYSTANDER }, spec });
  });
  afterAll(async () => await fixture[Symbol.asyncDispose]());

  it("refuses every change of an object that has changed since, and responds to every read", async () => {
    const { reads, changes } = await everyRequest(fixture.workload);
    expect(await failuresOf(reads)).toEqual([]);
    const refusals = await failuresOf(changes);
    expect(refusals.map(({ reason, message }) => [reason, /answered \d+/u.exec(message)?.[0]])).toEqual(
      changes.map(() => ["refused", "answered 409"]),
    );
  });

  it("denies exactly one request for each verb that is taken from the Role, and names verb and resource", async () => {
    const { workload, account, grants } = fixture;
    const { reads, changes } = await everyRequest(workload);
    expect(grants).toHaveLength(reads.length + changes.length);
    for (const missing of grants) {
      await account.grant(grants.filter((grant) => grant !== missing));
      const denied = (await failuresOf([...reads, ...changes])).filter(({ reason }) => reason === "denied");
      // The error also names the pod or the claim, which this Role does not.
      const messages = denied.map(({ message }) => message.replace(/(?<=` of `p[\w/]+`) \S+(?= in namespace)/u, ""));
      expect(messages).toEqual([expect.stringContaining(describeGrant(missing))]);
      expect(await workload.may(missing, options)).toBe(false);
    }
    await account.grant(grants);
    for (const grant of grants) expect(await workload.may(grant, options)).toBe(true);
  });

  it("makes a change although a controller has written the object's status since it was read", async () => {
    const { workload, api } = fixture;
    const pod = await workload.pod(BYSTANDER, options);
    if (pod === undefined) throw new Error(`there is no pod ${BYSTANDER}`);
    await api.admin("PATCH", `/api/v1/namespaces/vault/pods/${BYSTANDER}/status`, { status: { message: "written" } });
    await workload.change({ kind: "evict", pod }, options);
    expect(await workload.pod(BYSTANDER, options)).toBeUndefined();
    const statefulSet = { ...(await workload.statefulSet(options)), resourceVersion: "1" };
    await expect(workload.change({ kind: "scale", statefulSet, replicas: 3 }, options)).resolves.toBeUndefined();
  });

  describe("as the simulation", () => {
    workloadContract(() => ({
      workload: fixture.workload,
      unseal: async (pod) => await fixture.cluster.node(pod).unseal(),
    }));
  });

  it("does not call a change refused while the API server is unavailable, because it may have arrived", async () => {
    const { workload, api } = fixture;
    const statefulSet = await workload.statefulSet(options);
    await api.kill();
    await expect(workload.change({ kind: "scale", statefulSet, replicas: 3 }, options)).rejects.toMatchObject({
      reason: "unreachable",
      message: expect.stringContaining("cannot scale the StatefulSet vault to 3 at the Kubernetes API"),
    });
  });
});

type Request = () => Promise<unknown>;

/** Makes one request for each verb. The writes name outdated versions of their objects, so none takes effect. */
async function everyRequest(workload: Workload) {
  const stale = <T>(object: T): T => ({ ...object, resourceVersion: "1", generation: 0, setting: "0" });
  const set = await workload.statefulSet(options);
  const [[pod], [claim]] = [await workload.pods(set, options), await workload.claims(options)];
  const bystander = await workload.pod(BYSTANDER, options);
  if (pod === undefined || claim === undefined || bystander === undefined) throw new Error("a pod is missing");
  const healers = await Promise.all(
    workload.settings.selfHealing.map(async (healer) => await workload.selfHealer(healer, options)),
  );
  const reads: readonly Request[] = [
    async () => await workload.statefulSet(options),
    async () => await workload.pod(pod.name, options),
    async () => await workload.pods(set, options),
    async () => await workload.events(pod.name, options),
    async () =>
      await workload.log({ pod: pod.name, container: pod.container, sinceSeconds: 1, previous: false }, options),
    async () => await workload.claims(options),
    async () => await workload.budgets(pod.labels, options),
    async () => await workload.host(pod.host, options),
    ...healers.map((healer) => async () => await workload.selfHealer(healer, options)),
  ];
  const changes: readonly Change[] = [
    { kind: "evict", pod: { ...bystander, uid: "an-earlier-pod" } },
    { kind: "delete-claim", claim: stale(claim) },
    { kind: "scale", statefulSet: stale(set), replicas: 0 },
    { kind: "pause-rollout", statefulSet: stale(set) },
    ...healers.map((healer): Change => ({ kind: "stop-healer", healer: stale(healer) })),
  ];
  return {
    reads,
    changes: changes.map(
      (change): Request =>
        async () =>
          await workload.change(change, options),
    ),
  };
}

async function failuresOf(requests: readonly Request[]) {
  const results = await Promise.allSettled(requests.map(async (request) => await request()));
  return results.flatMap((end) => (end.status === "rejected" ? [toFailure(end.reason)] : []));
}
