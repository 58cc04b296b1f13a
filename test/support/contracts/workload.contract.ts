import { expect, it } from "@jest/globals";
import { evaluateEviction } from "../../../src/actions/shared/kubernetes/budgets.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import type { Pod, Workload } from "../../../src/kubernetes/workload.ts";

/** The StatefulSet `vault` with three ready pods, a disruption budget of one pod, and self-healers that do nothing. */
export type WorkloadFixture = {
  readonly workload: Workload;
  /** A new pod is not ready until this is called. */
  readonly unseal: (pod: string) => Promise<void>;
};

const options = { signal: new AbortController().signal };

/** The behaviour that the actions rely on. The tests follow each other on one fixture, and the last leaves it without pods. */
export function workloadContract(fixture: () => WorkloadFixture): void {
  const podWhere = async (name: string, holds: (pod: Pod) => boolean): Promise<Pod> =>
    await waitFor(`the pod ${name} as expected`, async () => {
      const pod = await fixture().workload.pod(name, options);
      return pod !== undefined && holds(pod) ? pod : undefined;
    });
  const untilHealthy = async ({ labels }: Pod, healthy: number) =>
    await waitFor(`${healthy} ready pods in the budget`, async () => {
      const budgets = await fixture().workload.budgets(labels, options);
      return budgets[0]?.healthy === healthy ? budgets : undefined;
    });
  const evict = async (pod: Pod): Promise<void> => await fixture().workload.change({ kind: "evict", pod }, options);

  it("shows the StatefulSet, its pods by ordinal, and a data claim for each", async () => {
    const { workload } = fixture();
    const set = await workload.statefulSet(options);
    expect(set).toMatchObject({ name: "vault", replicas: 3, isObserved: true, claimTemplates: ["data"] });
    const own = { ownerUid: set.uid, revision: set.updateRevision, image: set.image, isTerminating: false };
    expect(await workload.pods(set, options)).toMatchObject([0, 1, 2].map((at) => ({ name: `vault-${at}`, ...own })));
    const claims = (await workload.claims(options)).map(({ name }) => name);
    expect(claims.toSorted()).toEqual(["data-vault-0", "data-vault-1", "data-vault-2"]);
    expect(await workload.pod("vault-7", options)).toBeUndefined();
  });

  it("pauses a rolling update, and gives the strategy back as it was", async () => {
    const { workload } = fixture();
    const before = await workload.statefulSet(options);
    expect(before).toMatchObject({ strategy: "RollingUpdate", pausedFrom: undefined });
    await workload.change({ kind: "pause-rollout", statefulSet: before }, options);
    const paused = await observed(workload);
    expect(paused).toMatchObject({ strategy: "OnDelete", pausedFrom: before.strategySetting });
    await workload.change({ kind: "resume-rollout", statefulSet: paused }, options);
    expect(await observed(workload)).toMatchObject({ strategySetting: before.strategySetting, pausedFrom: undefined });
  });

  it("stops each self-healer, and restores its setting", async () => {
    const { workload } = fixture();
    expect(workload.settings.selfHealing).toHaveLength(4);
    for (const healer of workload.settings.selfHealing) {
      const active = await workload.selfHealer(healer, options);
      await workload.change({ kind: "stop-healer", healer: active }, options);
      const stopped = await workload.selfHealer(healer, options);
      expect(stopped).toMatchObject({ ...healer, isActive: false, stoppedFrom: active.setting });
      await workload.change({ kind: "restore-healer", healer: stopped }, options);
      const restored = await workload.selfHealer(healer, options);
      expect(restored).toMatchObject({ isActive: true, setting: active.setting, stoppedFrom: undefined });
    }
  });

  it("evicts as the budget says: one ready pod, no second, and one that is not ready; and never a successor", async () => {
    const first = await podWhere("vault-2", ({ isReady }) => isReady);
    expect(evaluateEviction(first, await untilHealthy(first, 3)).allows).toBe(true);
    await evict(first);
    const sealed = await podWhere("vault-2", ({ uid, phase }) => uid !== first.uid && phase === "Running");
    const budgets = await untilHealthy(first, 2);

    const other = await podWhere("vault-1", ({ isReady }) => isReady);
    expect(evaluateEviction(other, budgets).allows).toBe(false);
    await expect(evict(other)).rejects.toMatchObject({
      reason: "refused",
      message: expect.stringContaining("disruption budget"),
    });
    await expect(evict({ ...sealed, uid: first.uid })).rejects.toMatchObject({ reason: "refused" });

    expect(evaluateEviction(sealed, budgets).allows).toBe(true);
    // The pod's status may still be changing, which changes its resourceVersion and fails the eviction.
    await waitFor("the eviction", async () => await evict(await podWhere("vault-2", () => true)).then(() => true));
    await podWhere("vault-2", ({ uid }) => uid !== sealed.uid);
    await fixture().unseal("vault-2");
    await untilHealthy(first, 3);
  });

  it("holds a deleted claim while its pod is there, and scaling to 0 keeps the others", async () => {
    const { workload } = fixture();
    const claims = async () => await workload.claims(options);
    const [claim] = (await claims()).filter(({ name }) => name === "data-vault-2");
    if (claim === undefined) throw new Error("vault-2 has no claim");
    const replaced = workload.change({ kind: "delete-claim", claim: { ...claim, uid: "another" } }, options);
    await expect(replaced).rejects.toMatchObject({ reason: "refused" });
    await workload.change({ kind: "delete-claim", claim }, options);
    expect(await claims()).toContainEqual(expect.objectContaining({ uid: claim.uid, isTerminating: true }));

    const statefulSet = await waitFor("the scaling", async () => {
      const set = await workload.statefulSet(options);
      return await workload.change({ kind: "scale", statefulSet: set, replicas: 0 }, options).then(() => set);
    });
    await waitFor("no pod", async () => (await workload.pods(statefulSet, options)).length === 0 || undefined);
    await waitFor("two claims", async () => (await claims()).length === 2 || undefined);
    expect((await claims()).map(({ name }) => name).toSorted()).toEqual(["data-vault-0", "data-vault-1"]);
  });
}

async function observed(workload: Workload) {
  return await waitFor("the change observed", async () => {
    const set = await workload.statefulSet(options);
    return set.isObserved ? set : undefined;
  });
}
