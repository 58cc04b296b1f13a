import { describe, expect, it } from "@jest/globals";
import type { Runbook } from "../../../src/runbook/schema.ts";
import { bookOf, known, playBook, type Play } from "./nested-specification.ts";
import { actor, T0 } from "./run-specification.ts";

const GOAL = { check: "test.peers", expect: "result.known", shows: { yes: "Good.", no: "${inputs.node} is bad." } };
const CHECK_STEP = { id: "look", check: "test.peers" };
const FIX = { id: "fix", include: "inner", with: { node: "vault-1" } };
const AFTER = { id: "after", say: "Close the ticket." };
const EARLY = { id: "end", say: "Hooray", finish: "resolved" };

function included(steps: readonly object[], goal: readonly object[] = [GOAL, GOAL]): Record<string, Runbook> {
  return { inner: bookOf(steps, { id: "inner", goal }), middle: bookOf([FIX], { id: "middle" }) };
}

/** Passes every check, except `failing`. Returns the goals that were read. */
function readAll(play: Play, failing?: string): readonly string[] {
  const read: string[] = [];
  for (let run = play.run(); run.status === "open" && run.phase.name === "checking"; run = play.run()) {
    if (run.phase.goal !== undefined) read.push(run.phase.step);
    play.send(known(run.phase.step, run.phase.step !== failing));
  }
  return read;
}

describe.each([
  ["after its last step", [CHECK_STEP], false],
  ["with a closing message", [CHECK_STEP, { id: "end", say: "Hooray" }], true],
  ["early, at a message", [EARLY, CHECK_STEP], true],
  ["early, in its own loop", [{ id: "each", forEach: "[1, 2]", steps: [EARLY] }], true],
  [
    "early, at a check",
    [{ ...CHECK_STEP, expect: "!result.known", otherwise: { say: "Hooray", finish: "resolved" } }],
    true,
  ],
])("a runbook that ends %s", (_how, steps, cheers) => {
  describe.each([
    ["directly", FIX, ["fix"]],
    ["through another", { ...FIX, id: "via", include: "middle" }, ["via.fix"]],
    ["in a loop", { id: "all", forEach: "[1, 2]", steps: [FIX] }, ["all[0].fix", "all[1].fix"]],
  ])("and is included %s", (_where, block, paths) => {
    const goals = paths.flatMap((path) => [`${path}.$goal1`, `${path}.$goal2`]);
    const said = (play: Play) => play.events().flatMap((event) => (event.type === "StepSucceeded" ? event.text : []));

    it("has each check of its goal read once", () => {
      const play = playBook(bookOf([block, AFTER]), included(steps));

      expect(readAll(play)).toEqual(goals);
      expect(play.run()).toMatchObject({ result: "resolved" });
      expect(said(play).includes("Hooray")).toBe(cheers);
    });

    it.each(goals)("stops the run if %s does not hold, and announces no success", (goal) => {
      const play = playBook(bookOf([block, AFTER]), included(steps));
      readAll(play, goal);

      expect(play.run()).toMatchObject({ result: "stopped", text: "Not fixed: vault-1 is bad." });
      expect(said(play)).not.toContain(AFTER.say);
      expect(said(play).includes("Hooray")).toBe(cheers && goal.startsWith("all[1]"));
    });
  });
});

describe("the goal of an included runbook", () => {
  it("can read the step that ends it", () => {
    const steps = [{ ...CHECK_STEP, expect: "false", otherwise: { say: "Hooray", finish: "resolved" } }];
    const play = playBook(
      bookOf([FIX]),
      included(steps, [{ ...GOAL, when: "has(steps.look)", expect: "steps.look.known" }]),
    );

    expect(readAll(play)).toEqual(["fix.$goal1"]);
    expect(play.run()).toMatchObject({ result: "resolved" });
  });

  it("is not verified if a person skips the include", () => {
    const play = playBook(bookOf([{ ...FIX, with: {} }, AFTER]), included([CHECK_STEP]));
    play.send({ type: "skip", step: "fix", reason: "later", by: actor("alice"), at: T0 });

    expect(play.run()).toMatchObject({ result: "stopped", text: expect.stringMatching(/^Not verified/u) });
  });

  it("does not count if the include is not needed", () => {
    expect(playBook(bookOf([{ ...FIX, when: "false" }]), included([CHECK_STEP])).run()).toMatchObject({
      result: "resolved",
    });
  });

  it("is read again after a changed answer in it", () => {
    const play = playBook(
      bookOf([FIX, { id: "work", manual: "Work." }]),
      included([{ id: "way", ask: "?", answer: { type: "bool" } }]),
    );
    const request = { step: "fix.way", by: actor("alice"), at: T0 };
    play.send({ ...request, type: "answer", value: "yes" });
    readAll(play);
    play.send({ ...request, type: "change-answer" });
    play.send({ ...request, type: "answer", value: "no" });

    expect(readAll(play)).toEqual(["fix.$goal1", "fix.$goal2"]);
  });
});
