import { expect, it } from "@jest/globals";
import type { FailureReason } from "../../../src/lib/failure.ts";
import type { Command, RunCommand } from "../../../src/runs/engine/commands.ts";
import { effects } from "../../../src/runs/engine/effects.ts";
import type { OpenRun } from "../../../src/runs/engine/run.ts";
import { viewRun } from "../../../src/runs/engine/view.ts";
import { firstScreens } from "../screen/first-screens.ts";
import { actor, attemptId, MINUTE, play, program, reading, T0, toAttempted } from "./run-specification.ts";

const call = { attempt: attemptId, at: T0 + MINUTE };
const person = { step: "remove", by: actor("bob"), at: call.at, reason: "why" };
const failed = (reason: FailureReason) => ({ ok: false, failure: { reason, message: "m", retryable: false } }) as const;
const response = (more: Partial<Command<"record-performed">>): RunCommand => ({
  type: "record-performed",
  ...call,
  at: T0 + 7,
  epoch: 0,
  credential: "Xyzzy",
  outcome: { ok: true, value: {} },
  ...more,
});
const facts = (read = reading(), more = {}) => ({ ...read, value: { ...read.value, command: "the-command", ...more } });
const watch = (more: Partial<Command<"record-fallback">> = {}): RunCommand => ({
  type: "record-fallback",
  ...call,
  verdict: "not-done",
  evidence: "e",
  outcome: facts(),
  ...more,
});
const DENIED = response({ outcome: failed("denied") });
const NOT_DONE: RunCommand = { type: "record-probe", ...call, verdict: "not-done", evidence: "e" };
const PLANNED: RunCommand = { type: "record-preconditions", ...person, holder: "host:1:a", outcome: reading() };
const TO_SECOND_GATE = [response({ outcome: failed("timeout") }), NOT_DONE, PLANNED];

function withCommands(effect: "once" | "idempotent") {
  const actions = new Map(
    [...program.actions].map(([name, usual]) => [name, { ...usual, effect, manualCommand: true }]),
  );
  return { ...program, actions };
}

function afterAttempt(commands: readonly RunCommand[], effect: "once" | "idempotent" = "once") {
  const { run, events } = play([...toAttempted, ...commands], withCommands(effect));
  const screens = firstScreens(events);
  expect(screens.join("")).not.toContain("Xyzzy");
  return { run: run as OpenRun, shownOn: screens.filter((screen) => screen.includes("the-command")).length };
}

it.each([
  ["is denied", [DENIED]],
  ["gets no token", [response({ outcome: failed("refused"), isUnsent: true })]],
  ["is left to a person", [response({ outcome: failed("refused"), isUnsent: true, isByHand: true })]],
  ["has no effect", [response({}), NOT_DONE]],
  ["times out without effect", TO_SECOND_GATE],
])("gives the command of a call that %s, and ends the step at its effect without another call", (_name, failing) => {
  expect(afterAttempt(failing).shownOn).toBe(0);
  expect(effects(afterAttempt(failing).run)).toMatchObject([{ type: "fallback" }]);
  expect(afterAttempt([...failing, watch()]).shownOn).toBe(3);
  const { run, shownOn } = afterAttempt([...failing, watch(), watch({ verdict: "done" })]);
  expect([run.phase, run.attempts, shownOn]).toMatchObject([{ step: "absent" }, 1, 0]);
  expect(run.gates.map(({ outcome }) => outcome)).not.toContain("open");
});

it("calls it a failure on no screen if a call is left to a person", () => {
  const screensOf = (more: object) =>
    firstScreens(
      play(
        [...toAttempted, response({ outcome: failed("refused"), isUnsent: true, ...more }), watch()],
        withCommands("once"),
      ).events,
    );

  expect(screensOf({}).join("")).toContain("Failed");
  expect(screensOf({ isByHand: true }).join("")).not.toMatch(/failed/iu);
});

it("offers a terminal the retry of a call that is left to a person only when its approval has expired", () => {
  const left = response({ outcome: failed("refused"), isUnsent: true, isByHand: true });
  const terminalAt = (at: number) =>
    firstScreens(play([...toAttempted, left, watch({ at })], withCommands("once")).events)[2];

  expect(terminalAt(call.at)).not.toContain("sealwatch retry");
  expect(terminalAt(T0 + 600 * MINUTE)).toContain("sealwatch retry");
});

it.each<[string, RunCommand[]]>([
  ["the action refused for safety", [response({ outcome: failed("refused") }), watch()]],
  ["the outcome is unknown", [response({}), { ...NOT_DONE, verdict: "unknown" }, watch()]],
  ["a precondition fails", [DENIED, watch(), watch({ outcome: facts(reading(3, false)) })]],
  ["an approved value has changed", [DENIED, watch(), watch({ outcome: facts(reading(5)) })]],
  ["the preconditions cannot be read", [DENIED, watch(), watch({ outcome: failed("timeout") })]],
  ["the approval has expired", [DENIED, watch(), watch({ at: T0 + 600 * MINUTE })]],
  ["the effect is under way", [DENIED, watch(), watch({ verdict: "under-way" })]],
  ["the alert is resolved", [DENIED, watch(), { type: "note-alert", status: "resolved", ...call }, watch()]],
  ["the lock is lost", [DENIED, watch(), { type: "break-lock", ...person, by: actor("root", "admin") }, watch()]],
  ["the step is retried", [DENIED, watch(), { type: "retry", ...person }, PLANNED, watch()]],
  [
    "the next gate is rejected",
    [...TO_SECOND_GATE, watch(), { type: "reject", gateId: "remove.2", ...person }, watch()],
  ],
])("gives no command once %s", (_name, commands) => {
  expect(afterAttempt(commands).shownOn).toBe(0);
});

it("stops repeating an idempotent call after three attempts, and gives its command", () => {
  const rounds = [1, 2, 3].flatMap((round) =>
    TO_SECOND_GATE.map((command) => ({ ...command, attempt: `R1/remove/${round}` })),
  );
  const { run, shownOn } = afterAttempt([...rounds, watch({ attempt: "R1/remove/3" })], "idempotent");
  expect([run.phase.name, run.attempts, shownOn]).toEqual(["stuck", 3, 3]);
});

it("takes a person's word only for a call that nothing can verify", () => {
  const confirm: RunCommand = { type: "confirm-manual", ...person };
  expect(viewRun(afterAttempt([DENIED, watch()]).run).choices).toEqual(["retry", "skip", "abort"]);
  expect(() => afterAttempt([DENIED, watch(), confirm])).toThrow("refused");
  const unverifiable = watch({ outcome: facts(reading(), { needsConfirmation: true }) });
  expect(afterAttempt([DENIED, unverifiable, confirm]).run.phase).toMatchObject({ step: "absent" });
});
