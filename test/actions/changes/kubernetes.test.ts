import { describe, expect, it } from "@jest/globals";
import type { Action, ActionContext, Check, Values } from "../../../src/actions/action.ts";
import { actions, checks } from "../../../src/actions/registry.ts";
import { diagnosisServices } from "../../../src/app/diagnose.ts";
import { createDiagnosis } from "../../../src/diagnosis/diagnosis.ts";
import { FailureError } from "../../../src/lib/failure.ts";
import { grantsFor, PERMISSIONS } from "../../../src/vocabulary/kubernetes-role.ts";
import { guardServices } from "../../../src/runs/runner/check-before-call.ts";
import { switched } from "../../../src/sandbox/kubernetes/simulated-workload.ts";
import { exampleOf } from "../../support/contracts/action-examples.ts";
import { contextOf, settle } from "../../support/contracts/action.contract.ts";
import { bindAction, changed } from "../bind-action.ts";
import { createFakeCluster, type FakeState } from "../fake-cluster.ts";
import { createFakeKubernetes, type FakeKubernetes } from "../fake-kubernetes.ts";

const well = () => createFakeCluster(["active", "standby", "standby"]);
const POD = { node: "vault-2", uid: "pod-3" };
const CLAIM = { node: "vault-2", uid: "claim-6" };
const withoutTarget = () => changed(well(), (fake) => void (fake.node("vault-2").member = false));

function bind(name: string, input: Values, given: FakeKubernetes = {}) {
  const { workload, state } = createFakeKubernetes(given);
  return { ...bindAction(`kubernetes.${name}`, input, { workload: () => workload }), state, workload };
}

describe("kubernetes.restart-pod", () => {
  type Case = { when: string; states: readonly FakeState[]; given?: FakeKubernetes; input?: Values; broken: string[] };
  const noBudget = { maxUnavailable: undefined };
  const down = { ...noBudget, unready: ["server-2"] };
  it.each<Case>([
    { when: "a standby of three healthy voters", states: ["active", "standby", "standby"], broken: [] },
    { when: "the leader", states: ["standby", "standby", "active"], broken: ["leads"] },
    {
      when: "the leader, if the step says so",
      states: ["standby", "standby", "active"],
      input: { leader: true },
      broken: [],
    },
    {
      when: "a voter while another is sealed",
      states: ["active", "sealed", "standby"],
      broken: ["quorum", "diagnosis"],
    },
    {
      when: "a sealed node, although no node leads",
      states: ["sealed", "sealed", "sealed"],
      given: noBudget,
      broken: [],
    },
    { when: "an unsealed node while no node leads", states: ["sealed", "standby", "standby"], broken: ["quorum"] },
    {
      when: "a silent node whose pod is ready, while no node leads",
      states: ["sealed", "sealed", "frozen"],
      broken: ["quorum"],
    },
    { when: "a silent node whose pod is not", states: ["sealed", "sealed", "frozen"], given: down, broken: [] },
    {
      when: "a silent node that the others can do without",
      states: ["active", "standby", "unreachable"],
      given: down,
      broken: [],
    },
    {
      when: "a sealed node that its budget protects",
      states: ["standby", "sealed", "sealed"],
      given: { unready: ["server-1", "server-2"] },
      broken: ["budget"],
    },
    {
      when: "a pod that would come back with another image",
      states: ["active", "standby", "standby"],
      given: { image: "vault:2" },
      broken: ["template"],
    },
    {
      when: "the same, if the step says so",
      states: ["active", "standby", "standby"],
      given: { image: "vault:2" },
      input: { update: true },
      broken: [],
    },
    {
      when: "a pod that was replaced",
      states: ["active", "standby", "standby"],
      input: { uid: "pod-0" },
      broken: ["pod"],
    },
  ])("finds $broken broken for $when", async ({ states, given, input, broken }) => {
    expect(await bind("restart-pod", { ...POD, ...input }, given).broken(createFakeCluster(states))).toEqual(broken);
  });

  it("restarts a node that raft has removed, although the two voters that are left forbid their own restart", async () => {
    expect(await bind("restart-pod", POD).broken(withoutTarget())).toEqual([]);
  });

  it.each([
    ["hashicorp/vault:1.21.4", false, ["version"]],
    ["hashicorp/vault:2.6.2", true, []],
  ])("evaluates the image %s after 2.6.2 has been active", async (image, update, broken) => {
    const fake = well();
    const diagnosis = createDiagnosis();
    const services = diagnosisServices(diagnosis, { now: () => 0 });
    await services.diagnose?.(fake.cluster, contextOf(fake));
    const { workload } = createFakeKubernetes({ image });
    const action = bindAction("kubernetes.restart-pod", { ...POD, update }, { ...services, workload: () => workload });

    expect(await action.broken(fake)).toEqual(broken);
  });

  it("needs no token for a node that says that it is sealed", async () => {
    const fake = createFakeCluster(["active", "standby", "sealed"]);
    await bind("restart-pod", POD).facts(fake);
    expect(fake.calls.flatMap(({ reads }) => reads ?? [])).toEqual([]);
  });

  it("waits for a pod that stays terminating, and does not evict it again", async () => {
    const action = bind("restart-pod", POD, { stranded: ["server-2"] });
    await action.perform(well());
    expect(await action.probe(well())).toMatchObject({ verdict: "under-way" });
    expect(await action.broken(well())).toContain("pod");
  });

  it("knows that nothing was sent if the API server is unavailable before the call, and knows nothing afterwards", async () => {
    const action = bind("restart-pod", POD, { isApiUp: false });
    expect(await settle(action.perform(well()))).toMatchObject({ reason: "refused" });
    expect(await action.probe(well())).toMatchObject({ verdict: "unknown" });
  });
});

describe("kubernetes.delete-volume", () => {
  it("needs a leader, the same claim, and a raft that does not list the node", async () => {
    expect(await bind("delete-volume", CLAIM).broken(withoutTarget())).toEqual([]);
    expect(await bind("delete-volume", CLAIM).broken(well())).toEqual(["member"]);
    expect(await bind("delete-volume", CLAIM).broken(createFakeCluster(["sealed", "sealed", "sealed"]))).toEqual([
      "leader",
    ]);
    expect(await bind("delete-volume", { ...CLAIM, uid: "claim-5" }).broken(withoutTarget())).toEqual(["claim"]);
  });

  it("deletes nothing if the node may be a member under another id", async () => {
    const fake = changed(
      well(),
      (held) => void Object.assign(held.node("vault-2"), { configuredId: "x", host: "elsewhere" }),
    );
    const action = bind("delete-volume", CLAIM);
    expect(await settle(action.perform(fake))).toMatchObject({ reason: "refused" });
    expect(action.state.claims.get("server-2")).toMatchObject({ isTerminating: false });
  });
});

describe.each([
  ["delete-volume", CLAIM.uid, "member"],
  ["restart-pod", POD.uid, "leads"],
])("kubernetes.%s, given the name of the leader's pod,", (name, uid, fact) => {
  const led = () => createFakeCluster(["standby", "standby", "active"]);
  const input = { node: "server-2", uid };

  it("evaluates it as that node", async () => {
    expect(await bind(name, input).broken(led())).toEqual([fact]);
    expect(await bind(name, input).facts(led())).toEqual(await bind(name, { node: "vault-2", uid }).facts(led()));
  });

  it.each([
    ["no node has a pod", {}],
    ["the leader has none", { "vault-0": "server-0", "vault-1": "server-1" }],
    ["two nodes have that one", { "vault-0": "server-0", "vault-1": "server-2", "vault-2": "server-2" }],
    ["the pods are swapped", { "vault-0": "server-0", "vault-1": "server-2", "vault-2": "server-1" }],
  ])("refuses it if in the configuration %s", async (_how, pods) => {
    const fake = changed(led(), (held) => void (held.node("vault-2").host = "server-2.internal"));
    const action = bind(name, input, { settings: { pods: new Map(Object.entries(pods)) } });
    await expect(action.facts(fake)).rejects.toThrow("cannot tell whose pod server-2 is");
  });

  it("changes no StatefulSet that may be another cluster's", async () => {
    const action = bind(name, input, { settings: { doubt: "it may be that of staging" } });
    expect(await action.broken(withoutTarget())).toEqual(["permitted"]);
    await expect(action.perform(withoutTarget())).rejects.toThrow("it may be that of staging");
  });
});

describe("kubernetes.scale-to-zero", () => {
  const alone = { settings: { selfHealing: [] } };

  it("calls no node, so that it works when Vault does not", async () => {
    const fake = createFakeCluster(["hanging", "hanging", "hanging"]);
    const action = bind("scale-to-zero", {}, alone);
    expect(await action.broken(fake)).toEqual([]);
    expect(await action.perform(fake)).toEqual({ from: 3 });
    expect(await action.probe(fake)).toMatchObject({ verdict: "done" });
  });

  it("never scales a StatefulSet that would delete its claims, also if that was set after the approval", async () => {
    const action = bind("scale-to-zero", {}, { ...alone, deletesClaimsWhenScaled: true });
    expect(await action.broken(well())).toEqual(["volumes"]);
    expect(await settle(action.perform(well()))).toMatchObject({ reason: "refused" });
    expect(action.state.conditions.replicas).toBe(3);
  });

  it("is not done while a pod on a lost host may still run", async () => {
    const action = bind("scale-to-zero", {}, { ...alone, stranded: ["server-1"] });
    await action.perform(well());
    expect(await action.probe(well())).toEqual({
      verdict: "under-way",
      evidence: expect.stringMatching(/^server \D*0\D* server-1$/u),
    });
  });

  it("warns of a manager that it cannot stop", async () => {
    const fact = await bind("scale-to-zero", {}, { ...alone, managers: ["Flux"] }).fact(well(), "self-healing");
    expect(fact).toMatchObject({ ok: true, text: expect.stringContaining("Flux, which may scale it up again") });
  });
});

describe("kubernetes.scale-up", () => {
  it("never scales down", async () => {
    const action = bind("scale-up", { replicas: 2 });
    expect(await action.broken(well())).toEqual(["replicas"]);
    expect(await settle(action.perform(well()))).toMatchObject({ reason: "refused" });
  });

  it.each([
    { emptied: false, broken: ["quorum"] },
    { emptied: true, broken: [] },
  ])("starts one pod of three only if the volumes were emptied: $emptied", async ({ emptied, broken }) => {
    const action = bind("scale-up", { replicas: 1, emptied });
    action.state.conditions.replicas = 0;
    expect(await action.broken(well())).toEqual(broken);
  });
});

describe("kubernetes.stop-self-healing", () => {
  it("does not say that nothing was changed when it fails at the second", async () => {
    const selfHealing = (["argocd", "operator"] as const).map((kind) => ({ kind, namespace: "ops", name: "vault" }));
    const action = bind("stop-self-healing", {}, { settings: { selfHealing }, denied: ["patch deployments/scale"] });
    expect(await settle(action.perform(well()))).toMatchObject({
      reason: "server-error",
      message: expect.stringContaining("Switched before that: Argo CD's Application ops/vault"),
    });
    expect(await action.probe(well())).toEqual({
      verdict: "not-done",
      evidence: "still active: the operator ops/vault",
    });
  });
});

const ALL = [...checks.values(), ...actions.values()].filter(({ name }) => name.startsWith("kubernetes."));
const ACTIONS = ALL.filter((each) => each.kind === "action");

/** A fixture in which this check or action has something to do. */
function fixtureFor({ name }: Check | Action, given: FakeKubernetes = {}) {
  const isPaused = name.endsWith("resume-rollout");
  const kubernetes = createFakeKubernetes({ strategy: isPaused ? "OnDelete" : "RollingUpdate", isPaused, ...given });
  const { state, workload } = kubernetes;
  state.healers = state.healers.map((healer) => switched(healer, name.endsWith("stop-self-healing")));
  const usual = contextOf(withoutTarget());
  const context: ActionContext = { ...usual, services: { ...usual.services, workload: () => workload } };
  return {
    ...kubernetes,
    context,
    now: () => JSON.stringify([state.conditions, state.healers, [...state.pods], [...state.claims]]),
  };
}

/** Returns all results and errors of a check or an action, as text. */
async function textOf(subject: Check | Action, context: ActionContext): Promise<string> {
  const input = exampleOf(subject);
  const results =
    subject.kind === "check"
      ? [await settle(subject.read(context, input))]
      : [
          await settle(subject.preconditions(context, input)),
          await settle(subject.perform(context, input)),
          await settle(subject.probe(context, input, { at: 0 })),
        ];
  return results.map((result) => (result instanceof FailureError ? result.message : JSON.stringify(result))).join("\n");
}

describe.each(ALL)("$name", (subject) => {
  it("is denied, by verb and resource, without each permission that it declares, and needs no other", async () => {
    const { settings } = createFakeKubernetes().workload;
    const healers = (["get", "patch"] as const).map((verb) => ({ on: "self-healers", verb }) as const);
    const missed = [];
    for (const grant of grantsFor([...Object.values(PERMISSIONS), ...healers], settings)) {
      const { context } = fixtureFor(subject, { denied: [`${grant.verb} ${grant.resource}`] });
      if ((await textOf(subject, context)).includes(`\`${grant.verb}\` of \`${grant.resource}\``)) missed.push(grant);
    }
    expect(new Set(missed)).toEqual(new Set(grantsFor(subject.kubernetes ?? [], settings)));
  });
});

describe.each(ACTIONS)("$name", (action) => {
  const input = exampleOf(action);

  it("changes something in its call, and nothing in its preconditions and its probe", async () => {
    const { context, now } = fixtureFor(action);
    const before = now();
    expect((await action.preconditions(context, input)).filter(({ ok }) => !ok)).toEqual([]);
    expect(await action.probe(context, input, { at: 0 })).toMatchObject({ verdict: "not-done" });
    expect(now()).toBe(before);
    await action.perform(context, input);
    expect(await action.probe(context, input, { at: 0 })).toMatchObject({ verdict: "done" });
  });

  it("changes nothing with readOnly, whatever the Role permits", async () => {
    const { context, now } = fixtureFor(action, { settings: { readOnly: true } });
    const before = now();
    expect(await action.preconditions(context, input)).toContainEqual(
      expect.objectContaining({ name: "permitted", ok: false }),
    );
    expect(await settle(action.perform(context, input))).toMatchObject({ reason: "refused" });
    expect(now()).toBe(before);
  });

  it("changes nothing if the run does not want the call any more", async () => {
    const { context, now } = fixtureFor(action);
    const before = now();
    const services = guardServices(context.services, async () => await Promise.reject(new Error("aborted meanwhile")));
    await expect(action.perform({ ...context, services }, input)).rejects.toThrow("aborted meanwhile");
    expect(now()).toBe(before);
  });
});
