import { describe, expect, it } from "@jest/globals";
import { listedSteps } from "../../../src/runs/engine/finish.ts";
import { bookOf, innerOf, known, playBook } from "./nested-specification.ts";

const book = bookOf([
  { id: "peers", check: "test.peers" },
  { id: "unknown", when: "!steps.peers.known", say: "Stop.", finish: "stopped" },
  { id: "hint", when: "!steps.peers.known", say: "A hint." },
  { id: "work", manual: "Work." },
]);

const checkStep = {
  id: "look",
  check: "test.peers",
  expect: "result.known",
  otherwise: { finish: "resolved", say: "Gone." },
};

function listedAfter(isKnown: boolean | undefined): readonly string[] {
  const play = playBook(book);
  if (isKnown !== undefined) play.send(known("peers", isKnown));
  const run = play.run();
  return run.status === "none" ? [] : listedSteps(run).map(({ id }) => id);
}

describe("the steps that a card or a page lists", () => {
  it("leave out an end that has not come, or was not needed", () => {
    expect(listedAfter(undefined)).toEqual(["peers", "hint", "work"]);
    expect(listedAfter(true)).toEqual(["peers", "hint", "work"]);
  });

  it("include the end at which the run stopped", () => {
    expect(listedAfter(false)).toEqual(["peers", "unknown", "hint", "work"]);
  });
});

describe("an included runbook that may end early, inside a loop", () => {
  const inner = {
    ...innerOf([
      { id: "first", check: "test.peers" },
      { id: "each", forEach: "[1]", steps: [checkStep] },
      { id: "last", say: "Still there." },
    ]),
    gives: { first: "steps.first.known" },
  };

  it.each([
    { isKnown: true, result: "done", rest: ["part.each done", "part.each[0].look done", "part.last done"] },
    {
      isKnown: false,
      result: "resolved",
      rest: ["part.each skipped", "part.each[0].look unexpected", "part.last skipped"],
    },
  ])("gives its values and leaves no step open when it is $result", ({ isKnown, result, rest }) => {
    const play = playBook(bookOf([{ id: "part", include: "inner", with: { word: "w" } }]), { inner });
    play.send(known("part.first", true));
    play.send(known("part.each[0].look", isKnown));

    expect(play.run()).toMatchObject({ results: { part: { first: true, result } } });
    expect(play.steps()).toEqual(["part done", "part.first done", ...rest]);
  });
});

describe("an included runbook that ends at a check", () => {
  it("can give what that check read", () => {
    const inner = { ...innerOf([checkStep]), gives: { known: "steps.look.known" } };
    const play = playBook(bookOf([{ id: "part", include: "inner", with: { word: "w" } }]), { inner });
    play.send(known("part.look", false));

    expect(play.run()).toMatchObject({ results: { part: { known: false } } });
  });
});
