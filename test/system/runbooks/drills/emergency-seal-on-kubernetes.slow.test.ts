import { expect, it, jest } from "@jest/globals";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import type { SelfHealer } from "../../../../src/vocabulary/kubernetes-role.ts";
import { pathOf as apiPathOf } from "../../../support/kubernetes/objects.ts";
import { selfHealerPath } from "../../../support/kubernetes/self-healers.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { holds, reject } from "../../../support/slack-actions.ts";
import { autoUnsealOf, startKms } from "./auto-unsealed.ts";
import { answeredBy, approvedBy, runDrill, doneBy, inSequence, fixedBy, skippedBy } from "./run-drill.ts";
import type { DrillResult, StepContext, StepHandler, Script } from "./run-drill.ts";
import { startIntruder } from "./intruder.ts";
import { runKubectl } from "./kubectl.ts";
import { startKubernetesDrill, type KubernetesDrillFixture } from "./on-kubernetes.ts";
import { pathOf } from "./path-of.ts";
import { endDrill } from "./record.ts";
import { listTokensOf, LISTS } from "./revocation-list.ts";
import { sealedByTwo } from "./sealed-by-two.ts";

jest.setTimeout(600_000);

const NEEDS = ["vault", "openbao", "openssl", "kube-apiserver", "etcd", "kubectl"] as const;
const ARGO_CD: SelfHealer = { kind: "argocd", namespace: "argocd", name: "vault" };
const SEAL = { command: "runbook emergency-seal prod" };
const REOPEN = { command: "runbook reopen-after-seal prod" };
const LEAKED = "a leaked token in use on every node";
const byTwo = approvedBy("bob", "carol");

const CLOSING: Script = {
  measure: answeredBy("alice", "seal everything"),
  reason: answeredBy("alice", "a token leaked"),
  "rounds.guard": skippedBy("alice", "the investigation knows enough"),
};

const OPENING: Script = {
  findings: doneBy("alice"),
  storage: answeredBy("alice", "no"),
  cut_off: doneBy("alice"),
  which_list: answeredBy("alice", "none"),
  prefix: answeredBy("alice", "none"),
  by_hand: doneBy("alice"),
  credentials: doneBy("alice"),
  let_in: doneBy("alice"),
};

/** Nobody acts here, because the new pod unseals itself and the step detects that. */
const nothingToDo = fixedBy(async () => {});

describeOnBoth(NEEDS, "an emergency on Kubernetes", (product) => {
  it("with auto-unseal, a liveness probe and Argo CD: is scaled to 0, and reopened by a restarted sealwatch", async () => {
    await using kms = await startKms(product);
    await using fixture = await startKubernetesDrill(
      { product, nodes: 3, seal: autoUnsealOf(kms) },
      { ...LISTS, pods: { livenessAfterSeconds: 30, selfHealers: [ARGO_CD] } },
    );
    await using attacker = await startIntruder(fixture.cluster);
    await using bystander = await startIntruder(fixture.cluster);
    await attacker.getsFrom();
    await listTokensOf(fixture, attacker);
    const healing = await specOfArgoCd(fixture);
    const cluster = "3 pods, auto-unseal, a liveness probe, a played Argo CD";

    const closed = await close(fixture, { ...CLOSING, stop_healers: approvedBy("alice"), scale: byTwo });

    expect(closed.ended.run).toMatchObject({ result: "resolved" });
    expect(callsOf(closed)).toEqual(["kubernetes.stop-self-healing", "kubernetes.scale-to-zero"]);
    await expectStopped(fixture);
    await bystander.getsNothing();
    await endDrill(fixture, closed, {
      name: "emergency-seal-kubernetes",
      fault: LEAKED,
      cluster,
      begun: `/vault ${SEAL.command}`,
      verified: "no pod and no server's process is left, the three claims are, and no read gets anything",
    });

    const startAgain = await fixture.stopApp();
    await startAgain();
    const opened = await runDrill(fixture, REOPEN, {
      ...OPENING,
      scale_up: byTwo,
      "first.start": nothingToDo,
      which_list: answeredBy("alice", "leaked-ci"),
      revoke_list: byTwo,
      "rest.open": nothingToDo,
      restore_healers: approvedBy("bob"),
    });

    expect(opened.ended.run).toMatchObject({ result: "resolved" });
    expect(callsOf(opened)).toEqual(["kubernetes.scale-up", "vault.revoke-list", "kubernetes.restore-self-healing"]);
    const since = Date.now();
    await bystander.getsFrom();
    await attacker.getsNothing();
    expect(attacker.gotFrom(since)).toEqual([]);
    expect(await specOfArgoCd(fixture)).toEqual(healing);
    await endDrill(fixture, opened, {
      name: "reopen-after-seal-kubernetes",
      fault: "scaled to 0 on purpose, and sealwatch was restarted since; one token of a list was stolen",
      cluster,
      begun: `/vault ${REOPEN.command}`,
      verified: "another client reads on every node, the stolen token on none, and the Application is as before",
    });
  });
});

describeOnBoth(NEEDS, "other emergencies on Kubernetes", (product) => {
  it("with Shamir: is sealed first, a scaling up is noticed and undone, and the shares open one pod after the other", async () => {
    await using fixture = await startKubernetesDrill(
      { product, nodes: 3 },
      { pods: { podManagement: "OrderedReady" } },
    );
    await using intruder = await startIntruder(fixture.cluster);
    await intruder.getsFrom();
    const cluster = "3 pods that start one after the other, Shamir 2 of 3";

    const closed = await close(fixture, {
      ...CLOSING,
      seal_all: sealedByTwo,
      scale_rest: byTwo,
    });

    expect(closed.ended.run).toMatchObject({ result: "resolved" });
    expect(callsOf(closed)[0]).toBe("vault.seal-cluster");
    await intruder.getsNothing();
    if (product === "vault") await expectStopped(fixture);
    await endDrill(fixture, closed, {
      name: "emergency-seal-kubernetes-shamir",
      fault: LEAKED,
      cluster,
      begun: `/vault ${SEAL.command}`,
      verified: "no read gets anything on any node",
    });

    await patchSet(fixture, { replicas: 0 });
    await waitFor("the pods gone", async () => (await fixture.pods.read()).pods.length === 0 || undefined);
    const watched = await close(fixture, {
      ...CLOSING,
      "rounds[0].guard": fixedBy(async () => await patchSet(fixture, { replicas: 3 })),
      "rounds[0].scale_again": byTwo,
      "rounds[1].guard": fixedBy(async () => await patchSet(fixture, { replicas: 3 })),
      "rounds[1].scale_again": inSequence(
        async ({ loaded }) => {
          await reject(fixture, loaded, "bob", "we do it by hand");
        },
        skippedBy("alice", "we do it by hand"),
      ),
      "rounds[1].stop_again": async (moment) => {
        await asPrinted(fixture, "kubectl patch")(moment);
        await waitFor("the pods gone", async () => (await fixture.pods.read()).pods.length === 0 || undefined);
      },
    });

    await fixture.slack.waitForMessage((message) => message.broadcast && holds(message, "was scaled up again"));
    expect(pathOf(watched.ended)).not.toContain("reason");
    await expectStopped(fixture);
    await endDrill(fixture, watched, {
      name: "emergency-seal-kubernetes-scaled-up",
      fault: "scaled to 0 on purpose; during the watch an administrator scales it to 3",
      cluster,
      begun: `/vault ${SEAL.command}`,
      verified: "the channel was told, and no pod and no server's process is left",
    });

    const opened = await runDrill(fixture, REOPEN, {
      ...OPENING,
      scale_up: byTwo,
      "first.shares": sharesEntered,
      "rest.open": sharesEntered,
    });

    expect(opened.ended.run).toMatchObject({ result: "resolved" });
    await intruder.getsFrom();
    await endDrill(fixture, opened, {
      name: "reopen-after-seal-kubernetes-shamir",
      fault: "scaled to 0 on purpose",
      cluster,
      begun: `/vault ${REOPEN.command}`,
      verified: "a client reads on every node",
    });
  });

  it("with a frozen pod: is sealed without a question about the call, and that pod is stopped", async () => {
    await using fixture = await startKubernetesDrill({ product, nodes: 3 }, {});
    const { cluster } = fixture;
    await using intruder = await startIntruder(cluster);
    await intruder.getsFrom();
    const active = await cluster.activeNode();
    cluster.nodes.find((node) => node !== active)?.suspend();

    const closed = await close(fixture, { ...CLOSING, seal_all: inSequence(byTwo), scale_rest: inSequence(byTwo) });

    expect(closed.ended.run).toMatchObject({ result: "resolved" });
    await expectStopped(fixture);
    expect(await fixture.scrape()).not.toMatch(/sealwatch_problem\{problem="(?:unverified|unsealed-during)-seal"/u);
  });

  it("with `whenScaled: Delete`: is sealed and never scaled, and reopened by restarts of its pods", async () => {
    await using kms = await startKms(product);
    await using fixture = await startKubernetesDrill(
      { product, nodes: 3, seal: { type: "transit", from: kms } },
      { pods: { whenScaled: "Delete" } },
    );
    await using intruder = await startIntruder(fixture.cluster);
    await intruder.getsFrom();
    const claims = await claimsOf(fixture);
    const cluster = "3 pods, auto-unseal, `whenScaled: Delete`";
    const deletePod = asPrinted(fixture, "kubectl delete pod");

    const closed = await close(fixture, {
      ...CLOSING,
      healing: async (moment) => {
        await Promise.all(kms.nodes.map(async (node) => await kms.call(node, "PUT", "sys/seal")));
        await doneBy("alice")(moment);
      },
      seal_all: sealedByTwo,
      stop_open: async (moment) => {
        expect(commandsOf(moment).join()).not.toContain("scale");
        await deletePod(moment);
      },
      silent: doneBy("alice"),
    });

    expect(closed.ended.run).toMatchObject({ result: "resolved" });
    expect(callsOf(closed)).toEqual(["vault.seal-cluster"]);
    expect(closed.ended.run.briefings?.["healing"]?.text).toContain("Do not scale it to 0");
    expect((await fixture.pods.read()).set.spec.replicas).toBe(3);
    expect(await claimsOf(fixture)).toEqual(claims);
    await intruder.getsNothing();
    await endDrill(fixture, closed, {
      name: "emergency-seal-kubernetes-claims-deleted",
      fault: LEAKED,
      cluster,
      begun: `/vault ${SEAL.command}`,
      verified: "the StatefulSet has its 3 replicas and the same claims, and no read gets anything",
    });

    await Promise.all(kms.nodes.map(async (node) => await node.unseal()));
    const opened = await runDrill(fixture, REOPEN, {
      ...OPENING,
      "first.restart": byTwo,
      "first.start": async (moment) => {
        if (commandsOf(moment).join().includes("delete")) await deletePod(moment);
      },
      "rest.its_restart": approvedBy("bob"),
      "rest.open": nothingToDo,
    });

    expect(opened.ended.run).toMatchObject({ result: "resolved" });
    expect(callsOf(opened)).toContain("kubernetes.restart-pod");
    expect(await claimsOf(fixture)).toEqual(claims);
    await intruder.getsFrom();
    await endDrill(fixture, opened, {
      name: "reopen-after-seal-kubernetes-restarts",
      fault: "sealed on purpose, with its pods left; the disruption budget forbids the first evictions",
      cluster,
      begun: `/vault ${REOPEN.command}`,
      verified: "a client reads on every node, and the claims are the same",
    });
  });
});

/** As under Prometheus, sealwatch has its connections to the nodes before the emergency begins. */
async function close(fixture: KubernetesDrillFixture, script: Script): Promise<DrillResult> {
  await fixture.scrape();
  return await runDrill(fixture, SEAL, script);
}

function callsOf({ ended }: DrillResult): readonly string[] {
  return ended.run.gates.filter(({ outcome }) => outcome === "agreed").map(({ gate }) => gate.plan.call.name);
}

function commandsOf({ loaded: { run } }: StepContext): readonly string[] {
  return run.status === "open" && run.phase.name === "manual" ? run.phase.commands : [];
}

/** A person runs the step's command that has this beginning. */
function asPrinted(fixture: KubernetesDrillFixture, beginning: string): StepHandler {
  return async (moment) =>
    await runKubectl(fixture, commandsOf(moment).find((each) => each.startsWith(beginning)) ?? "");
}

/** The test's kubelet serves no `kubectl exec`, so the shares go to the node whose pod the step names. */
async function sharesEntered(moment: StepContext): Promise<void> {
  const commands = commandsOf(moment).join();
  const node = moment.fixture.cluster.nodes.find(({ name }) => commands.includes(`exec -it -n vault ${name} -- `));
  if (node === undefined) throw new Error(`no pod is named: ${commands}`);
  await node.unseal();
}

async function expectStopped(fixture: KubernetesDrillFixture): Promise<void> {
  const { set, pods, claims } = await fixture.pods.read();
  expect([set.spec.replicas, pods.length, claims.length]).toEqual([0, 0, 3]);
  expect(fixture.cluster.nodes.filter(({ pid }) => pid !== undefined)).toEqual([]);
}

async function claimsOf({ pods }: KubernetesDrillFixture): Promise<readonly (string | undefined)[]> {
  return (await pods.read()).claims.map(({ metadata }) => metadata.uid);
}

async function patchSet(
  { api, pods: { namespace, statefulSet } }: KubernetesDrillFixture,
  spec: object,
): Promise<void> {
  await api.admin("PATCH", apiPathOf({ namespace }, "statefulsets", statefulSet), { spec });
}

async function specOfArgoCd({ api }: KubernetesDrillFixture): Promise<unknown> {
  return ((await api.admin("GET", selfHealerPath(ARGO_CD))) as { readonly spec: unknown }).spec;
}
