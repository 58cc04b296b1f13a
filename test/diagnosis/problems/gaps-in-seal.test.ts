import { describe, expect, it } from "@jest/globals";
import type { RecordedCharge, RecordedRun, Sighting } from "../../../src/diagnosis/advice/recorded-run.ts";
import { operationSentences } from "../../../src/diagnosis/advice/run-in-charge.ts";
import type { Evaluation } from "../../../src/diagnosis/evaluation/evaluate.ts";
import { updateOnsets, urgentProblems } from "../../../src/diagnosis/evaluation/urgency.ts";
import type { FactReads } from "../../../src/diagnosis/facts/fact.ts";
import { operations } from "../../../src/diagnosis/facts/operations.ts";
import { findStaleNodes } from "../../../src/diagnosis/guards/stale-nodes.ts";
import { buildStatusView, leadProblem } from "../../../src/diagnosis/views/status-view.ts";
import { buildClusterState, evaluateSketch, NOW, type Sketch } from "../cluster-state.ts";

const AT = NOW - 120_000;
const sealed = { state: "sealed" } as const;
const withLast = (last: NonNullable<Sketch["nodes"]>[string]): Sketch => ({
  nodes: { "vault-0": sealed, "vault-1": sealed, "vault-2": last },
  leaderStatus: { by: "nobody" },
});
const ALL = withLast(sealed);
const OPEN = withLast({ state: "standby" });
const seen = (node: string, state: Sighting["state"]): Sighting => ({ node, state, at: AT + 2000 });
const charge = (procedure: RecordedCharge["procedure"], differs: Partial<RecordedCharge> = {}): RecordedCharge => ({
  procedure,
  since: AT,
  explains: [],
  title: "",
  leader: "alice",
  task: "",
  status: "open",
  activeAt: NOW,
  ...differs,
});

const sealing = (differs: Partial<RecordedRun> = {}): RecordedRun => ({
  id: "run-1",
  startedBy: "alice",
  startedAt: AT,
  outcome: "aborted",
  procedures: [{ procedure: "sealing", at: AT }],
  calls: [{ action: "vault.seal-cluster", at: AT, until: AT + 1000 }],
  sightings: [seen("vault-0", "sealed")],
  ...differs,
});
const reopening = (differs: Partial<RecordedRun>): RecordedRun =>
  sealing({ id: "run-2", procedures: [{ procedure: "reopening", at: AT + 5000 }], calls: [], ...differs });

/** Polls the sketches in turn. If `recorded` is undefined, reading the store fails. */
async function poll(...polls: readonly (readonly [Sketch, readonly RecordedRun[] | undefined])[]): Promise<Evaluation> {
  let before: Evaluation | undefined;
  for (const [sketch, recorded] of polls) {
    const runs = async () => recorded ?? (await Promise.reject(new Error("the store is down")));
    const reads = { observation: buildClusterState(sketch), runs } as unknown as FactReads;
    const value = await operations.read(reads, before?.operations && { value: before.operations, at: NOW });
    before = evaluateSketch({ ...sketch, facts: { operations: value } });
  }
  return before as Evaluation;
}

const namesOf = ({ problems }: Evaluation): readonly string[] =>
  problems.map(({ name, node = "" }) => `${name} ${node}`.trim());

describe("a node that is unsealed during an emergency seal", () => {
  it.each([
    ["open", sealing({ outcome: "", charge: charge("sealing") })],
    ["aborted", sealing()],
    ["resolved", sealing({ outcome: "resolved" })],
    ["closed the nodes by hand", sealing({ calls: [], sealedByHandAt: AT })],
  ])("leads every screen and pages at once when the run is or has %s", async (_name, run) => {
    const evaluation = await poll([OPEN, [run]]);
    const view = buildStatusView(evaluation);

    expect(namesOf(evaluation)).toEqual(["unsealed-during-seal vault-2", "sealed-on-purpose"]);
    expect([leadProblem(view)?.name, view.next?.problem]).toEqual(["unsealed-during-seal", "unsealed-during-seal"]);
    expect(urgentProblems(evaluation, updateOnsets(evaluation, undefined))[0]?.node).toBe("vault-2");
    expect(evaluation.problems[1]?.says).toContain("vault-2");
    expect(operationSentences(evaluation.operations, NOW).join()).toContain("vault-2");
  });

  it.each([
    ["its run is still read", [sealing()]],
    ["its run is pruned", []],
    ["the store is down", undefined],
    ["a reopening was aborted", [sealing(), reopening({})]],
    ["a reopening still prepares", [reopening({ outcome: "", charge: charge("reopening", { isPreparing: true }) })]],
  ])("keeps a cluster that has reopened itself from being Healthy while %s", async (_name, runs) => {
    const evaluation = await poll([ALL, [sealing()]], [{}, runs]);
    expect(namesOf(evaluation)).toContain("unsealed-during-seal vault-0");
    expect(buildStatusView(evaluation).condition).not.toBe("Healthy");
  });

  it.each([
    ["a reopening unseals the nodes", [sealing(), reopening({ outcome: "", charge: charge("reopening") })]],
    ["a reopening was resolved", [sealing(), reopening({ outcome: "resolved" })]],
    ["a reopening was aborted after it found no stale node", [sealing(), reopening({ mayAdmitClients: true })]],
    ["the seal was never called", [sealing({ calls: [] })]],
    ["the call closed no node", [sealing({ sightings: [] })]],
  ])("is no problem when %s", async (_name, runs) => {
    expect(namesOf(await poll([{}, runs]))).toEqual([]);
  });
});

describe("a node that does not answer during an emergency seal", () => {
  const confirmed = sealing({ sightings: [seen("vault-2", "stopped")] });

  it.each([
    ["it is frozen", "silent", sealing()],
    ["it is cut off", "unreached", sealing()],
    ["its port was never seen open", "closed", sealing()],
    ["a person calls it stopped, but it accepts connections", "silent", confirmed],
  ] as const)("may be unsealed if %s", async (_name, contact, run) => {
    expect(namesOf(await poll([withLast(contact), [run]]))).toEqual(["unverified-seal vault-2", "sealed-on-purpose"]);
  });

  it.each([
    ["a person saw it stopped", ALL, "unreached", confirmed],
    ["it was seen sealed", ALL, "silent", sealing()],
    ["its port closed after it hung", withLast("silent"), "closed", sealing()],
  ] as const)("is closed if %s", async (_name, first, contact, run) => {
    expect(namesOf(await poll([first, [run]], [withLast(contact), [run]]))).toEqual(["sealed-on-purpose"]);
  });

  it("is to be stopped although the KMS key is disabled, which forbids every other stop", async () => {
    const { operations: value } = await poll([withLast("silent"), [sealing()]]);
    const key = { name: "k", condition: "disabled", says: "It is disabled.", command: undefined } as const;
    const facts = { operations: value, kmsKeys: { keys: [key], unread: undefined } };
    const [first] = evaluateSketch({ ...withLast("silent"), facts }).problems;

    expect(first).toMatchObject({ name: "unverified-seal", helps: expect.stringContaining("SIGKILL") });
  });

  it("may be unsealed again once it was seen unsealed", async () => {
    const polls = [ALL, OPEN, withLast("unreached")].map((sketch) => [sketch, [confirmed]] as const);
    expect(namesOf(await poll(...polls))).toContain("unverified-seal vault-2");
  });

  it.each([
    ["silent", sealing(), ["vault-2"]],
    ["unreached", sealing(), ["vault-2"]],
    ["unreached", confirmed, []],
    ["closed", sealing(), []],
  ] as const)("keeps clients out of the reopened cluster unless it is stopped: %s", async (contact, run, stale) => {
    const runs = [run, reopening({ outcome: "", charge: charge("reopening") })];
    expect(findStaleNodes(await poll([{ nodes: { "vault-2": contact } }, runs]))).toEqual(stale);
  });
});

it("offers no retry or skip for a call whose outcome is unknown", async () => {
  const adviceAt = async (differs: Partial<RecordedCharge>) => {
    const run = sealing({ outcome: "", charge: charge("sealing", { status: "failed", ...differs }) });
    return buildStatusView(await poll([ALL, [run]])).next?.advice;
  };
  expect(await adviceAt({})).toMatch(/skip/u);
  expect(await adviceAt({ isOutcomeUnknown: true })).not.toMatch(/skip/u);
});
