import { describe, expect, it } from "@jest/globals";
import { renderStatus } from "../../../src/cli/subcommands/status.ts";
import type { FactReads } from "../../../src/diagnosis/facts/fact.ts";
import { operations } from "../../../src/diagnosis/facts/operations.ts";
import type { Evaluation } from "../../../src/diagnosis/evaluation/evaluate.ts";
import type { RecordedRun } from "../../../src/diagnosis/advice/recorded-run.ts";
import { buildStatusView } from "../../../src/diagnosis/views/status-view.ts";
import type { Procedure } from "../../../src/vocabulary/procedure.ts";
import { clusterPanel } from "../../../src/web/pages/cluster-panel.ts";
import { recoveryTitle } from "../../support/shipped-wording.ts";
import { pattern } from "../../support/text-matchers.ts";
import { evaluateSketch, NOW, buildClusterState, type Sketch } from "../cluster-state.ts";

const AT = NOW - 120_000;
const SENTENCE = "Sealed on purpose by alice at 03:00 UTC. Do not unseal.";
const sealed = { state: "sealed" } as const;
const ALL: Sketch = { nodes: { "vault-0": sealed, "vault-1": sealed, "vault-2": sealed } };
const ONE: Sketch = { nodes: { "vault-2": sealed } };
const TWO: Sketch = { nodes: { "vault-0": sealed, "vault-2": sealed }, leaderStatus: { by: "nobody" } };
const STOPPED: Sketch = { nodes: { "vault-0": "closed", "vault-1": "unreached", "vault-2": "closed" } };

const run = (differs: Partial<RecordedRun>): RecordedRun => ({
  id: "run-1",
  startedBy: "alice",
  startedAt: AT,
  outcome: "",
  procedures: [],
  calls: [],
  ...differs,
});
const calling = (action: string, node?: string): RecordedRun =>
  run({ calls: [{ action, node, at: AT, until: AT + 1000 }] });
const reopening = (outcome: string, at = NOW): RecordedRun =>
  run({ id: "run-2", startedBy: "carol", outcome, procedures: [{ procedure: "reopening", at }] });
const SEAL = calling("vault.seal-cluster");

/** If `recorded` is undefined, reading the store fails. */
async function poll(
  sketch: Sketch,
  recorded: readonly RecordedRun[] | undefined,
  before?: Evaluation,
): Promise<Evaluation> {
  const runs = async () => recorded ?? (await Promise.reject(new Error("the store is down")));
  const reads = { observation: buildClusterState(sketch), runs } as unknown as FactReads;
  const value = await operations.read(reads, before?.operations && { value: before.operations, at: NOW });
  return evaluateSketch({ ...sketch, facts: { operations: value } });
}

const status = async (...given: Parameters<typeof poll>): Promise<string> =>
  renderStatus(buildStatusView(await poll(...given))).join("\n");

describe("an intentional seal", () => {
  it.each([
    ["every node is sealed", ALL, [SEAL]],
    [
      "the pods are gone",
      STOPPED,
      [{ ...calling("kubernetes.scale-to-zero"), sightings: [{ state: "stopped", at: NOW }] }],
    ],
    ["its run was aborted", ALL, [{ ...SEAL, outcome: "aborted" }]],
    ["the reopening was given up", ALL, [reopening("aborted"), SEAL]],
    ["an earlier seal was reopened", ALL, [SEAL, reopening("resolved", AT - 1)]],
  ])("is the only problem when %s", async (_name, sketch, runs) => {
    expect((await poll(sketch, runs)).problems.map(({ says }) => says)).toEqual([SENTENCE]);
  });

  it.each([
    ["Vault's last standby stays unsealed", TWO, ["vault-1"]],
    ["the call has missed the leader", ONE, ["vault-0", "vault-1"]],
  ])("is in force behind the nodes that it has left open when %s", async (_name, sketch, open) => {
    expect((await poll(sketch, [SEAL])).problems.map(({ name, node }) => node ?? name)).toEqual([
      ...open,
      "sealed-on-purpose",
    ]);
  });

  it.each([
    ["the run has sealed nothing", ALL, [calling("vault.step-down")]],
    ["it was reopened", ALL, [reopening("resolved"), SEAL]],
    ["it was scaled up", ALL, [calling("kubernetes.scale-up"), calling("kubernetes.scale-to-zero")]],
    ["the cluster has a leader after the run", ONE, [{ ...SEAL, outcome: "resolved" }]],
  ])("is not in force when %s", async (_name, sketch, runs) => {
    expect(await status(sketch, runs)).not.toContain("on purpose");
  });

  it.each([SEAL, calling("vault.seal-node", "vault-2")])(
    "ends for good once the nodes were seen unsealed",
    async (seal) => {
      const open = await poll({}, [seal], await poll(ALL, [seal]));
      expect(await status(ALL, [seal], await poll(ALL, [seal], open))).not.toContain("on purpose");
    },
  );

  it("is not ended by a poll during the call", async () => {
    const during = run({ calls: [{ action: "vault.seal-cluster", at: AT, until: NOW + 1 }] });
    expect(await status(ALL, [SEAL], await poll({}, [during]))).toContain(SENTENCE);
  });

  it("outlasts its run and the store", async () => {
    const before = await poll(ALL, [SEAL]);
    for (const runs of [[], undefined]) expect(await status(ALL, runs, before)).toContain(SENTENCE);
  });

  it("is unknown without the store, unless nothing is sealed", async () => {
    expect(await status(ALL, undefined)).toContain("Not checked: sealed-on-purpose");
    expect(await status({}, undefined)).not.toContain("sealed-on-purpose");
  });

  it("leaves unsealing to the run that reopens", async () => {
    expect((await poll(ALL, [reopening(""), SEAL])).problems).toMatchObject([
      { helps: "Unseal only when run-2 asks for it.", forbids: [] },
    ]);
  });

  it("names nobody to a visitor who is not signed in", async () => {
    const view = buildStatusView(await poll(ALL, [SEAL]));
    const panel = (mayRead: boolean): string =>
      JSON.stringify(clusterPanel({ view, measures: undefined }, { mayRead } as Parameters<typeof clusterPanel>[1]));
    expect(panel(true)).toContain(SENTENCE);
    expect(panel(false)).toContain("Do not unseal.");
    expect(panel(false)).not.toMatch(/alice|run-1/u);
  });

  it("of one node does not cover another", async () => {
    const text = await status(TWO, [calling("vault.seal-node", "vault-2")]);
    expect(text).toContain("vault-2 was sealed on purpose by alice");
    expect(text).toMatch(pattern`NEXT +${recoveryTitle("unseal", { nodes: ["vault-0"] })}\.[^]*Do not unseal vault-2`);
  });
});

it("puts the widest procedure in charge, then the latest, but none from before another run's seal", async () => {
  const leading = (id: string, procedure: Procedure, since: number): RecordedRun =>
    run({
      id,
      charge: { procedure, since, explains: [], title: "", leader: "", task: "", status: "open", activeAt: 0 },
    });
  const inCharge = async (...runs: RecordedRun[]) => (await poll(ALL, runs)).operations?.inCharge?.run;
  const early = leading("early", "reopening", AT - 1);

  expect(await inCharge(leading("rolling", "upgrade", NOW), early)).toBe("early");
  expect(await inCharge(early, leading("late", "outage", NOW))).toBe("late");
  expect(await inCharge(early, SEAL)).toBeUndefined();
});

it.each(["upgrade", "rollback"] as const)("names an upgrade while its run is open: %s", async (procedure) => {
  const differs = { procedures: [{ procedure, at: AT }] };
  expect(await status(ONE, [run(differs)])).toContain("Upgrade in progress: alice started run-1 at 03:00 UTC.");
  expect(await status(ONE, [run({ ...differs, outcome: "aborted" })])).not.toContain("Upgrade");
});
