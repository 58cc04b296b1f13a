import { describe, expect, it } from "@jest/globals";
import type { RunCommand } from "../../../src/runs/engine/commands.ts";
import type { Gate, GateRecord, OpenRun } from "../../../src/runs/engine/run.ts";
import { choiceCommand, hasResult, viewRun, type RunView } from "../../../src/runs/engine/view.ts";
import { textLike } from "../../support/text-matchers.ts";
import { bookOf, playBook } from "./nested-specification.ts";
import { runIn, TO } from "./phases.ts";
import { actor, play, T0 } from "./run-specification.ts";

const viewAfter = (...commands: readonly RunCommand[]) => viewRun(play(commands).run as OpenRun);
const viewAt = (step: object) => viewRun(playBook(bookOf([{ id: "it", ...step }])).open());
const commandsOf = (view: RunView) => view.choices.map((choice) => choiceCommand(choice, view));
const person = (name: string) => ({ id: name, name });
const abort: RunCommand = { type: "abort", at: T0 + 9, by: actor("bob"), reason: "enough" };

function viewAtGate(terms: Partial<Gate>, more: Partial<OpenRun> = {}): RunView {
  const run = runIn("gate");
  if (run.phase.name !== "gate") throw new Error("no gate");
  return viewRun({ ...run, ...more, phase: { ...run.phase, gate: { ...run.phase.gate, ...terms } } });
}

describe("the view of a run that waits", () => {
  it("for an answer has the question, and the command that answers it", () => {
    const view = viewAt({ ask: "Sure?", answer: { type: "bool" } });

    expect(view).toMatchObject({
      state: "waiting",
      stateText: "waiting for an answer",
      nextActor: "alice",
      question: { text: "Sure?", answer: { type: "bool" } },
      choices: ["answer", "skip", "abort"],
    });
    expect(commandsOf(view)[0]).toBe("sealwatch answer R1 VALUE --prompt e78f876d");
    expect(viewAfter(...TO.manual).question).toBeUndefined();
  });

  it("for work that it watches itself offers no confirmation", () => {
    const watch = { check: "test.peers", until: "result.known" };
    expect(viewAt({ manual: "Work.", watch }).choices).toEqual(["skip", "abort"]);
  });

  it("for the cluster's lock names the run that has it, once that is known", () => {
    const heldBy = { runId: "R0", since: T0 };
    const taken: RunCommand = { type: "record-lock", at: T0 + 3, step: "remove", outcome: { ok: true, value: heldBy } };

    expect(viewAfter(...TO.locking)).toMatchObject({ state: "running", stateText: "asking for the cluster's lock" });
    expect(viewAfter(...TO.locking, taken)).toMatchObject({
      state: "waiting",
      stateText: textLike("waiting for the cluster: run R0 ..."),
      nextActor: "a responder who can end run R0",
      lockHeldBy: heldBy,
      choices: ["skip", "abort"],
    });
  });

  it("behind a failed reading asks for no reason to retry it", () => {
    expect(commandsOf(viewAfter(...TO.stuck))[0]).toBe("sealwatch retry R1 --prompt c39288ea");
  });

  it("at a gate asks for a phrase only if the gate has one, and aborts the run rather than the gate", () => {
    expect(commandsOf(viewAtGate({ phrase: undefined, planHash: "0123456789abcdef" }))).toEqual([
      "sealwatch approve R1 remove.1 --plan 0123456789ab",
      "sealwatch reject R1 remove.1 --reason 'WHY'",
      "sealwatch abort R1 --reason 'WHY'",
    ]);
  });
});

describe("who is asked at a gate", () => {
  const anyOne = { approvals: 1, notTheStarter: false };
  const scheduled = { origin: { surface: "schedule" } } as const;
  const votes = ["bob", "carol"].map((name) => ({ by: person(name), at: T0 }));

  it.each<[string, Partial<Gate>, Partial<OpenRun>]>([
    ["alice or any other approver", anyOne, {}],
    ["2 more approvers", { notTheStarter: false }, {}],
    ["1 more approver of dba or sre", { ...anyOne, groups: ["dba", "sre"] }, {}],
    ["1 more approver, after bob and carol", { ...anyOne, approvals: 3, votes }, {}],
    ["2 more approvers, not alice or dave", {}, { assignee: person("dave") }],
  ])("in a run that alice started: %s", (who, terms, run) => {
    expect(viewAtGate(terms, run).nextActor).toBe(who);
  });

  it.each<[string, Partial<Gate>, Partial<OpenRun>]>([
    ["2 more approvers", {}, {}],
    ["2 more approvers, not dave", {}, { assignee: person("dave") }],
    ["1 more approver", anyOne, { assignee: person("dave") }],
  ])("in a scheduled run, whose starter is no person: %s", (who, terms, run) => {
    expect(viewAtGate(terms, { ...scheduled, ...run }).nextActor).toBe(who);
  });

  it("a responder is enough for a reversible change", () => {
    const { plan } = (runIn("gate").gates[0] as GateRecord).gate;
    expect(viewAtGate({ ...anyOne, plan: { ...plan, danger: "reversible" } }).nextActor).toBe(
      "alice or any other responder",
    );
  });
});

describe("the view of a run that is being aborted", () => {
  it.each(["attempted", "probing"] as const)("says that it is still probing its call, when it was %s", (phase) => {
    expect(viewAfter(...TO[phase], abort)).toMatchObject({
      state: "running",
      stateText: "being aborted by bob: looking what its call did",
      choices: ["abort"],
    });
  });

  it("says that it checks what is left, during the steps of onCancel", () => {
    const onCancel = { steps: [{ id: "look", check: "test.peers" }] };
    const run = playBook(bookOf([{ id: "work", manual: "Work." }], { onCancel }));
    run.send(abort);
    expect(viewRun(run.open()).stateText).toEqual(textLike("being aborted by bob ... left"));
  });
});

describe("a step has a result to show", () => {
  it("if it is done, as expected or not", () => {
    const statuses = ["pending", "running", "done", "unexpected", "failed", "skipped", "planned"] as const;
    const [step] = runIn("checking").steps;
    expect(statuses.filter((status) => step !== undefined && hasResult({ ...step, status }))).toEqual([
      "done",
      "unexpected",
    ]);
  });
});
