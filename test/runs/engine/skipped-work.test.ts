import { describe, expect, it } from "@jest/globals";
import { textWith } from "../../support/text-matchers.ts";
import { bookOf, known, playBook, type Play } from "./nested-specification.ts";
import { actor, T0 } from "./run-specification.ts";

const TASK = { id: "work", title: "Replace the disk", manual: "Replace it." };
const WAIT = { id: "work", title: "Replace the disk", wait: "test.peers", until: "result.known" };
const CHEER = { id: "end", say: "Hooray" };
const GOAL = { check: "test.peers", expect: "result.known", shows: { yes: "Good.", no: "Bad." } };
const INCLUDE = { id: "fix", include: "inner", with: { node: "vault-1" } };

function skip(play: Play, step = "work"): void {
  play.send({ type: "skip", step, reason: "later", by: actor("alice"), at: T0 });
}

describe("a run in which a person has skipped work", () => {
  it.each([
    ["a task", [TASK], "work"],
    ["a wait", [WAIT], "work"],
    ["a task before the closing message", [TASK, CHEER], "work"],
    ["a task before an early end", [TASK, { ...CHEER, finish: "resolved" }, { ...TASK, id: "more" }], "work"],
    ["a task in a loop", [{ id: "each", forEach: "[1]", steps: [TASK] }], "each[0].work"],
    ["a task of an included runbook", [INCLUDE], "fix.work"],
  ])("is not resolved without a goal: %s", (_, steps, path) => {
    const play = playBook(bookOf(steps), { inner: bookOf([TASK], { id: "inner" }) });
    skip(play, path);

    expect(play.run()).toMatchObject({ result: "stopped", text: textWith("Not verified", TASK.title) });
  });

  it("is resolved if its goal holds", () => {
    const play = playBook(bookOf([TASK], { goal: [GOAL] }));
    skip(play);
    play.send(known("$goal1", true));

    expect(play.run()).toMatchObject({ result: "resolved" });
  });

  it("is resolved if the goal of the included runbook with that work holds", () => {
    const play = playBook(bookOf([INCLUDE]), { inner: bookOf([TASK], { id: "inner", goal: [GOAL] }) });
    skip(play, "fix.work");
    play.send(known("fix.$goal1", true));

    expect(play.run()).toMatchObject({ result: "resolved" });
  });

  it.each([
    ["a question", { id: "work", ask: "Why?", answer: { type: "bool" } }],
    ["a task whose author has made the skip an answer", { ...TASK, labels: { skip: "Not needed here" } }],
  ])("is resolved if that was only %s", (_, step) => {
    const play = playBook(bookOf([step]));
    skip(play);

    expect(play.run()).toMatchObject({ result: "resolved" });
  });
});
