import { expect, it } from "@jest/globals";
import type { RecordedRun } from "../../../src/diagnosis/advice/recorded-run.ts";
import { updateCutRotation } from "../../../src/diagnosis/facts/cut-rotation.ts";
import { objectionsTo } from "../../../src/diagnosis/guards/objections.ts";
import { buildStatusView } from "../../../src/diagnosis/views/status-view.ts";
import type { RunEvent } from "../../../src/runs/engine/events.ts";
import { recordedRotationOf } from "../../../src/runs/runner/recorded-rotation.ts";
import { buildClusterState, evaluateSketch, NOW, type Sketch } from "../cluster-state.ts";

const AT = NOW - 60_000;
const CALL = { type: "StepAttempted", at: AT, plan: { call: { name: "vault.rotate-keyring", with: { term: 1 } } } };
const [LOST, ANSWERED] = [{}, { replaced_term: 1 }].map((output) => ({ type: "ProbeBegun", output }));
const DONE = { type: "StepSucceeded", step: "rotate", result: {} };
const ABORTED = { type: "RunFinished" };

const restart = (node: string, at: number) => [
  { type: "ManualBegun", step: node, at, guard: { remedy: { kind: "restart", nodes: [node] } } },
  { type: "StepSucceeded", step: node, result: {} },
];

/** Evaluates a healthy cluster after these events and these earlier polls. */
function after(events: readonly unknown[], polls: readonly Sketch[] = [], facts: Sketch["facts"] = {}) {
  const runs = [{ id: "run-1", ...recordedRotationOf(events as readonly RunEvent[]) }] as readonly RecordedRun[];
  let cutRotation: ReturnType<typeof updateCutRotation>;
  for (const poll of [...polls, {}]) cutRotation = updateCutRotation(buildClusterState(poll), runs, cutRotation);
  const operations = { seals: [], lifted: [], readAt: NOW, cutRotation };
  return evaluateSketch({ facts: { product: "vault", operations, ...facts } });
}

const doubted = ({ problems }: ReturnType<typeof after>) =>
  problems.filter(({ name }) => name === "unfinished-rotation").map(({ node }) => node);

it.each([
  ["lost its answer", [CALL, LOST, DONE], ["vault-1", "vault-2"]],
  ["was aborted", [CALL, ABORTED], ["vault-1", "vault-2"]],
  ["was answered, and then aborted", [CALL, ANSWERED, ABORTED], []],
  ["was refused", [CALL, { type: "StepStuck" }, DONE], []],
  ["had no effect, and was repeated", [CALL, LOST, { type: "PlanRequested" }, CALL, ANSWERED, DONE], []],
  ["was followed by another", [CALL, LOST, DONE, CALL, ANSWERED, DONE], ["vault-1", "vault-2"]],
  ["came after a restart", [...restart("vault-1", AT - 1), CALL, LOST, DONE], ["vault-1", "vault-2"]],
  ["came before a restart", [CALL, LOST, DONE, ...restart("vault-1", AT + 1)], ["vault-2"]],
])("knows which standbys may lack the key after a rotation that %s", (_name, events, nodes) => {
  expect(doubted(after(events))).toEqual(nodes);
});

it("keeps the leader until every standby has been seen to restart", () => {
  const first: Sketch = { nodes: { "vault-1": "closed" } };
  const [half, whole] = [[first], [first, { nodes: { "vault-2": { state: "sealed" } } } as Sketch]].map((polls) =>
    after([CALL, LOST, DONE], polls),
  );

  expect(objectionsTo(half, "step-down", "vault-0")).toHaveLength(1);
  expect(objectionsTo(half, "restart", "vault-0")).toHaveLength(1);
  expect(objectionsTo(half, "restart", "vault-2")).toEqual([]);
  expect(buildStatusView(half).next?.runbook?.id).toBe("restart-standbys");
  expect(objectionsTo(whole, "step-down", "vault-0")).toEqual([]);
});

it("believes an OpenBao standby that reports the new key", () => {
  expect(doubted(after([CALL, LOST, DONE], [], { product: "openbao" }))).toEqual([]);
});

it.each([
  ["openbao", 2, ["vault-2"]],
  ["openbao", 1, ["vault-1", "vault-2"]],
  ["vault", 2, ["vault-1", "vault-2"]],
])("on %s, weighs the term %i that a standby has reported to the run", (product, term, nodes) => {
  const asked = {
    type: "WaitBegun",
    step: "loaded",
    at: AT + 1,
    call: { name: "vault.key-status", with: { node: "vault-1" } },
  };
  const answered = { type: "StepSucceeded", step: "loaded", result: { term } };

  expect(doubted(after([{ type: "RunStarted", product }, CALL, LOST, DONE, asked, answered]))).toEqual(nodes);
});
