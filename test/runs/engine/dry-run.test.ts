import { describe, expect, it } from "@jest/globals";
import { effects } from "../../../src/runs/engine/effects.ts";
import { textLike } from "../../support/text-matchers.ts";
import { bookOf, known, playBook } from "./nested-specification.ts";
import { actor, reading, T0 } from "./run-specification.ts";

const dry = (...steps: readonly unknown[]) =>
  playBook(bookOf(steps), {}, { dryRun: true, by: actor("dave", "viewer") });
const REMOVE = { id: "remove", do: "test.remove-peer" };
const WORK = { id: "work", manual: "Work." };
const BYE = { id: "bye", say: "Bye." };
const BROKEN = { ok: false, failure: { reason: "refused", message: "no such program", retryable: false } } as const;
const facts = (outcome: ReturnType<typeof reading> | typeof BROKEN) =>
  ({ type: "record-preconditions", at: T0, step: "remove", holder: "h", outcome }) as const;

describe("a dry run", () => {
  it("may be started by a viewer, and ends as a plan", () => {
    const play = dry({ id: "tell", say: "Hello." });
    expect(play.run()).toMatchObject({ status: "finished", result: "planned", text: "Dry run: nothing was changed." });
  });

  it("reads what a real run reads, and takes no lock", () => {
    const play = dry({ id: "look", check: "test.peers" }, REMOVE);
    expect(play.open().phase.name).toBe("checking");
    play.send(known("look", true));
    expect(play.open().phase.name).toBe("planning");
    expect(effects(play.open()).map(({ type }) => type)).toEqual(["preconditions"]);
  });

  it("says what would be called, what it would take, and whether it could be done now", () => {
    const play = dry(REMOVE);
    play.send({ type: "record-preconditions", at: T0, step: "remove", holder: "h", outcome: reading() });
    expect(play.run()).toMatchObject({
      status: "finished",
      result: "planned",
      steps: [
        {
          status: "planned",
          text: textLike("Would call: POST sys/storage/raft/remove-peer vault-2. 2 people ... could be done ..."),
        },
      ],
      gates: [],
    });
  });

  it("would stop at a call whose preconditions do not hold, and goes on to show the rest", () => {
    const play = dry(REMOVE, BYE);
    play.send(facts(reading(1, false)));
    expect(play.run()).toMatchObject({
      result: "failed",
      text: textLike('Dry run ... stop ... "remove": cannot test.remove-peer on prod: 1 voters, 2 needed'),
      steps: [{ status: "failed" }, { status: "planned", text: "Would say: Bye." }],
    });
  });

  it("only says what forbids a call now when a human's work before it may fix that", () => {
    const play = dry(WORK, REMOVE);
    play.send(facts(reading(1, false)));
    expect(play.run()).toMatchObject({
      result: "planned",
      steps: [{}, { text: expect.stringContaining("would be refused: 1 voters, 2 needed.") }],
    });
  });

  it.each([[[]], [[WORK]]])("would stop at a call that cannot be planned, behind %j", (before) => {
    const play = dry(...before, REMOVE, BYE);
    play.send(facts(BROKEN));
    expect(play.run()).toMatchObject({
      result: "failed",
      text: textLike('Dry run ... stop ... "remove": no such program'),
    });
  });

  it("would stop at a check that cannot be read, unless the runbook goes on without it", () => {
    const results = ["ask", "stop", "continue"].map((onFailure) => {
      const play = dry({ id: "look", check: "test.peers", onFailure });
      play.send({ type: "record-check", at: T0, step: "look", outcome: BROKEN });
      return play.run();
    });
    expect(results).toMatchObject([{ result: "failed" }, { result: "failed" }, { result: "planned" }]);
  });

  it("does not take the effect of a call that it left out for missing", () => {
    const otherwise = { finish: "stopped", say: "It is still there." };
    const play = dry(REMOVE, { id: "gone", check: "test.peers", expect: "!result.known", otherwise }, BYE);
    play.send(facts(reading()));
    play.send(known("gone", true));
    expect(play.run()).toMatchObject({
      result: "planned",
      steps: [
        {},
        { text: textLike("Would check that !result.known ... (stopped); now: known: true") },
        { text: "Would say: Bye." },
      ],
    });
  });

  it("says of a reading behind work that it left out that it is of now", () => {
    const play = dry(WORK, { id: "look", check: "test.peers", expect: "result.known" });
    play.send(known("look", true));
    expect(play.run()).toMatchObject({ steps: [{}, { status: "done", text: "As things are now: known: true" }] });
  });

  it("calls no loop done whose steps it only planned", () => {
    const play = dry({ id: "each", forEach: "[1]", steps: [WORK] });
    expect(play.steps()).toEqual(["each planned", "each[0].work planned"]);
  });

  it("reads once where a real run waits", () => {
    const play = dry({ id: "gone", wait: "test.peers", until: "!result.known" });
    play.send(known("gone", true));
    expect(play.run()).toMatchObject({
      steps: [{ status: "planned", text: "Would wait until !result.known holds; now: known: true" }],
    });
  });

  it("asks nobody: it takes the default of an answer, and says what a human would be asked", () => {
    const play = dry(
      { id: "count", ask: "How many?", answer: { type: "int", default: 2 } },
      { id: "name", ask: "Which?", answer: { type: "string" } },
      { id: "work", manual: "Work on ${inputs.node}.", commands: ["reboot ${inputs.node}"] },
      { id: "bye", say: "${string(steps.count.answer)}" },
    );
    expect(play.run()).toMatchObject({
      result: "planned",
      steps: [
        { status: "done", text: textLike("How many? Assumed ... 2.") },
        { status: "planned", text: "A human: Which?" },
        { status: "planned", text: "A human: Work on vault-2.\n$ reboot vault-2" },
        { status: "planned", text: "Would say: 2" },
      ],
    });
  });

  it("takes a value that only a real run knows for no failure, in a condition, a text and a command", () => {
    const play = dry(
      { id: "name", ask: "Which?", answer: { type: "string" } },
      { id: "maybe", ask: "Sure?", answer: { type: "bool" }, when: 'steps.name.answer == "a"' },
      { id: "perhaps", say: "x", when: "has(steps.maybe)" },
      {
        id: "work",
        manual: "On ${steps.name.answer}.",
        commands: ["ssh ${steps.name.answer}"],
        when: "has(steps.name)",
      },
    );
    expect(play.run()).toMatchObject({
      result: "planned",
      steps: [
        {},
        { status: "planned", text: textLike('May be needed ... "name" ... real run ...') },
        { status: "planned", text: textLike('May be needed ... "maybe" ... real run ...') },
        { status: "planned", text: textLike("A human: On (... real run).\n$ ssh (... real run)") },
      ],
    });
  });

  it("would stop at a value of a step that was skipped, as a real run does", () => {
    const play = dry(
      { id: "name", ask: "Which?", answer: { type: "string" }, when: 'inputs.node == ""' },
      { id: "tell", say: "x", when: 'steps.name.answer == "a"' },
    );
    expect(play.run()).toMatchObject({ result: "failed", steps: [{ status: "skipped" }, { status: "failed" }] });
  });

  it("says where a real run would end", () => {
    const otherwise = { finish: "resolved", say: "all is well" };
    const play = dry({ id: "look", check: "test.peers", expect: "result.known", otherwise }, REMOVE);
    play.send(known("look", false));
    expect(play.run()).toMatchObject({
      result: "planned",
      text: textLike("Dry run ... end ... (resolved). all is well"),
    });
  });
});

describe("a step that tests whether a failed check has a result", () => {
  it.each([
    { dryRun: true, onFailure: "ask", status: "planned" },
    { dryRun: true, onFailure: "continue", status: "skipped" },
    { dryRun: false, onFailure: "continue", status: "skipped" },
  ])("is $status with onFailure: $onFailure and dryRun: $dryRun", ({ dryRun, onFailure, status }) => {
    const steps = [
      { id: "look", check: "test.peers", onFailure },
      { ...BYE, when: "has(steps.look)" },
    ];
    const play = playBook(bookOf(steps), {}, { dryRun });
    play.send({ type: "record-check", at: T0, step: "look", outcome: BROKEN });
    expect(play.run()).toMatchObject({
      steps: [{ status: "failed" }, { status, text: expect.not.stringContaining("real run") }],
    });
  });
});
