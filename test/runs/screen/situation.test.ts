import { expect, it } from "@jest/globals";
import type { ProblemView } from "../../../src/diagnosis/views/status-view.ts";
import type { OpenRun } from "../../../src/runs/engine/run.ts";
import { situationOf } from "../../../src/runs/screen/situation.ts";
import { loaded } from "../../slack/render/render.ts";
import { started, T0 } from "../../slack/timeline.ts";
import { bookOf, playBook } from "../engine/nested-specification.ts";
import { SEALED, problemView } from "../../slack/status-views.ts";

const run = loaded([started("R1")]).run as OpenRun;
const own = problemView("Its own.", { severity: "warning" });
const sentences = (...problems: ProblemView[]) => situationOf(run, { ...SEALED, problems }, T0)?.sentences;

it.each([
  ["another runbook's", { severity: "warning", runbook: "stale-backup" }, "Its own (+1 more)."],
  ["another node's", { severity: "warning", node: "vault-1" }, "Its own (+1 more)."],
  ["an older maintenance", { severity: "warning", isMaintenance: true }, "Its own (+1 more)."],
  ["a graver", { severity: "critical", runbook: "no-leader" }, "The other (+1 more)."],
] as const)("a card chooses between its run's problem and %s problem", (_name, other, first) => {
  expect(sentences(problemView("The other.", other), own)).toEqual([first, SEALED.doNot[0]]);
});

it.each([
  ["Down", "The cluster's"],
  ["Degraded", "Its own"],
] as const)("a card of a cluster that is %s leads with: %s", (condition, first) => {
  const lead = problemView("The cluster's.", {
    severity: "warning",
    runbook: "no-leader",
    node: undefined,
    isLead: true,
  });
  expect(situationOf(run, { ...SEALED, condition, problems: [lead, own] }, T0)?.sentences[0]).toContain(first);
});

it("a card shows no reading from before its run began", () => {
  expect(situationOf(run, { ...SEALED, at: run.startedAt - 1 }, T0)).toMatchObject({ condition: "Unknown" });
});

it("a card has one prohibition at most", () => {
  expect(sentences(problemView("Sealed on purpose. Do not unseal.", { hasProhibition: true }))).toHaveLength(1);
  expect(sentences(problemView("The server answered: Do not retry."))).toHaveLength(2);
});

it("a card only counts the maintenance that its run is not about", () => {
  const backup = problemView("No backup.", { severity: "warning", runbook: "stale-backup", isMaintenance: true });
  expect(sentences(backup)?.[0]).toBe("up, with 1 warning.");
  expect(sentences({ ...backup, runbook: run.runbook.id })?.[0]).toBe("No backup.");
});

it("a stopped run keeps the cluster's state, but no reading from before its end", () => {
  const stopped = { ...run, status: "finished", result: "stopped", text: "", finishedAt: SEALED.at } as const;
  expect(situationOf(stopped, SEALED, T0)?.condition).toBe(SEALED.condition);
  expect(situationOf({ ...stopped, finishedAt: SEALED.at + 1 }, SEALED, T0)).toBeUndefined();
  expect(situationOf({ ...stopped, result: "resolved" }, SEALED, T0)).toBeUndefined();
});

it.each([
  ["Degraded", 1],
  ["Down", 2],
] as const)("a card above a task with its own warning is %s in %i sentences", (condition, length) => {
  const task = playBook(bookOf([{ id: "work", manual: [{ warning: "Do not restart." }] }])).open();
  const view = { ...SEALED, condition, at: task.startedAt, problems: [own] };
  expect(situationOf(task, view, view.at)?.sentences).toHaveLength(length);
});
