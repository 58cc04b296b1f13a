import { expect, it, jest } from "@jest/globals";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { OPERATOR } from "../../../support/kubernetes/operators.ts";
import { describeOnBoth, describeWith } from "../../../support/real.ts";
import { startIntruder } from "./intruder.ts";
import { startKubernetesDrill, type KubernetesDrillFixture } from "./on-kubernetes.ts";
import { endDrill } from "./record.ts";
import { answeredBy, approvedBy, doneBy, inSequence, runDrill, skippedBy, type Script } from "./run-drill.ts";
import { sealedByTwo } from "./sealed-by-two.ts";
import { asPrinted, BANK_VAULTS, callsOf, lock, OPERATED, runAsPerson } from "./under-operator.ts";

jest.setTimeout(600_000);

const NEEDS = ["vault", "openbao", "openssl", "kube-apiserver", "etcd", "kubectl"] as const;
const SEAL = { command: "runbook emergency-seal prod" };
const REOPEN = { command: "runbook reopen-after-seal prod" };
const byTwo = approvedBy("bob", "carol");
const seenByTheRun = async (): Promise<void> => {};

const CLOSING: Script = {
  measure: answeredBy("alice", "seal everything"),
  reason: answeredBy("alice", "a token leaked"),
  scale: byTwo,
  "rounds.guard": skippedBy("alice", "the investigation knows enough"),
};

const opening = (fixture: KubernetesDrillFixture): Script => ({
  findings: doneBy("alice"),
  storage: answeredBy("alice", "no"),
  cut_off: asPrinted(fixture),
  scale_up: byTwo,
  which_list: answeredBy("alice", "none"),
  prefix: answeredBy("alice", "none"),
  by_hand: doneBy("alice"),
  "rest.open": seenByTheRun,
  credentials: doneBy("alice"),
  let_in: async (moment) => {
    expect(await serviceOf(fixture)).toContain("incident");
    await asPrinted(fixture)(moment);
    expect(await serviceOf(fixture)).not.toMatch(/incident|maintenance/u);
  },
});

describeOnBoth(NEEDS, "an emergency under Bank-Vaults", (product) => {
  it("stops the operator, retains the claims and scales to 0, and the sidecar reopens the cluster", async () => {
    await using fixture = await startKubernetesDrill(
      { product, nodes: 3 },
      { pods: { ...BANK_VAULTS, whenScaled: "Delete" }, kubernetes: { selfHealing: [OPERATOR] } },
    );
    await using intruder = await startIntruder(fixture.cluster);
    await intruder.getsFrom();

    const closed = await runDrill(fixture, SEAL, {
      ...CLOSING,
      stop_healers: approvedBy("alice"),
      healing: asPrinted(fixture),
    });

    expect(closed.ended.run).toMatchObject({ result: "resolved" });
    expect(callsOf(closed)).toEqual(["kubernetes.stop-self-healing", "kubernetes.scale-to-zero"]);
    await intruder.getsNothing();
    await endDrill(fixture, closed, {
      name: "emergency-seal-bank-vaults",
      fault: "a leaked token in use on every node",
      cluster: "3 pods, Shamir, a played Bank-Vaults with its sidecar",
      begun: `/vault ${SEAL.command}`,
      verified: "no read gets anything on any node",
    });

    const opened = await runDrill(fixture, REOPEN, { ...opening(fixture), restore_healers: approvedBy("bob") });

    expect(opened.ended.run).toMatchObject({ result: "resolved" });
    await intruder.getsFrom();
    await expectOperatorRuns(fixture);
  });
});

describeWith(NEEDS, "OpenBao: an emergency under an operator", () => {
  it("pauses openbao-operator, and its admission policy accepts every printed command", async () => {
    await using fixture = await startKubernetesDrill(
      { product: "openbao", nodes: 3, seal: { type: "static" } },
      { pods: OPERATED.openbao, kubernetes: { readOnly: true } },
    );
    await lock(fixture);
    await using intruder = await startIntruder(fixture.cluster);
    await intruder.getsFrom();
    const printed = asPrinted(fixture);

    const closed = await runDrill(fixture, SEAL, { ...CLOSING, stop_operator: printed, scale_by_hand: printed });

    expect(closed.ended.run).toMatchObject({ result: "resolved" });
    await intruder.getsNothing();

    const opened = await runDrill(fixture, REOPEN, {
      ...opening(fixture),
      scale_by_hand: printed,
      "first.start": seenByTheRun,
      resume_operator: printed,
    });

    expect(opened.ended.run).toMatchObject({ result: "resolved" });
    await intruder.getsFrom();
    await expectOperatorRuns(fixture);
  });

  it("is not resolved if sealwatch cannot read the StatefulSet to look for an operator", async () => {
    await using fixture = await startKubernetesDrill(
      { product: "openbao", nodes: 3 },
      { pods: { operator: "unknown" }, kubernetes: { statefulSet: "misspelt" }, discovery: false },
    );

    const { ended } = await runDrill(fixture, SEAL, { ...CLOSING, seal_all: sealedByTwo });

    expect(ended.run).toMatchObject({ result: "stopped", text: expect.stringMatching(/^Not verified.*operator/u) });
  });

  it("seals instead if an unknown operator's policy refuses the scaling", async () => {
    await using fixture = await startKubernetesDrill(
      { product: "openbao", nodes: 3 },
      { pods: { operator: "unknown" }, kubernetes: { selfHealing: [OPERATOR] } },
    );
    await lock(fixture, "statefulsets/scale");
    await using intruder = await startIntruder(fixture.cluster);
    await intruder.getsFrom();

    const closed = await runDrill(fixture, SEAL, {
      ...CLOSING,
      stop_healers: approvedBy("alice"),
      scale: inSequence(byTwo, async (moment) => {
        expect(JSON.stringify(moment.loaded.run)).toContain("change the owner instead");
        await skippedBy("alice", "it is refused")(moment);
      }),
      seal_all: sealedByTwo,
    });

    expect(closed.ended.run).toMatchObject({ result: "resolved" });
    await intruder.getsNothing();
  });
});

describeWith(NEEDS, "Vault: an emergency under an operator", () => {
  it("closes the cluster again when an unknown operator returns, and is not resolved when it returns last", async () => {
    await using fixture = await startKubernetesDrill(
      { product: "vault", nodes: 3 },
      { pods: { ...BANK_VAULTS, operator: "unknown" } },
    );
    await using intruder = await startIntruder(fixture.cluster);
    const startOperator = async (): Promise<void> => {
      await intruder.getsNothing();
      await runAsPerson(fixture, "kubectl scale deployment -n operators controller --replicas=1");
      await intruder.getsFrom();
    };

    const closed = await runDrill(fixture, SEAL, {
      ...CLOSING,
      stop_operator: asPrinted(fixture),
      "rounds[0].guard": startOperator,
      "rounds[0].stop_operator_again": asPrinted(fixture),
      "rounds[0].scale_again": byTwo,
      "rounds[1].guard": async (moment) => await skippedBy("alice", "it is closed")(moment).then(startOperator),
    });

    expect(closed.ended.run).toMatchObject({ result: "stopped" });
    expect(callsOf(closed)).toEqual(["kubernetes.scale-to-zero", "kubernetes.scale-to-zero"]);
  });
});

async function serviceOf(fixture: KubernetesDrillFixture): Promise<string> {
  return await runAsPerson(fixture, "kubectl get service -n vault vault-internal -o yaml");
}

async function expectOperatorRuns(fixture: KubernetesDrillFixture): Promise<void> {
  await runAsPerson(fixture, "kubectl scale statefulset -n vault vault --replicas=2");
  await waitFor("the replicas restored", async () => (await fixture.pods.read()).set.spec.replicas === 3 || undefined);
}
