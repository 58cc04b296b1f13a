import { describe, expect, it } from "@jest/globals";
import { renderRun } from "../../../src/cli/run/render-run.ts";
import type { RunEvent } from "../../../src/runs/engine/events.ts";
import { currentStall } from "../../../src/runs/engine/stall.ts";
import { stepTarget } from "../../../src/runs/engine/prompt.ts";
import { detailsOf } from "../../slack/render/details.ts";
import { loaded } from "../../slack/render/render.ts";
import { pageOfRun } from "../../web/runs.ts";
import { bookOf, known, playBook } from "../engine/nested-specification.ts";
import { actor, MINUTE, reading, T0 } from "../engine/run-specification.ts";
import { firstScreens } from "./first-screens.ts";

const alice = { by: actor("alice"), at: T0 + 5 };
const failed = { ok: false, failure: { reason: "denied", message: "Xyzzy (403)", retryable: false } } as const;
const countOnScreens = (events: readonly RunEvent[], text: string) =>
  firstScreens(events).map((screen) => screen.split(text).length - 1);

async function expectOnlyInDetails(events: readonly RunEvent[], text: string): Promise<void> {
  const now = loaded(events);
  expect(countOnScreens(events, text)).toEqual([0, 0, 0]);
  const terminal = JSON.stringify(renderRun(now.run, new Set(), false, { details: true }));
  for (const details of [await detailsOf(events), String(pageOfRun(now, T0).body), terminal])
    expect(details).toContain(text);
}

describe("a failed step", () => {
  it.each(["ask", "continue", "stop"])("keeps its error under Details with onFailure: %s", async (onFailure) => {
    const play = playBook(bookOf([{ id: "look", check: "test.peers", onFailure }]));
    play.send({ type: "record-check", step: "look", at: T0 + 1, outcome: failed });
    await expectOnlyInDetails(play.events(), "Xyzzy");
    // The card in the channel repeats how a run ended.
    expect(countOnScreens(play.events(), "denied")).toEqual([onFailure === "stop" ? 2 : 1, 1, 1]);
  });

  it("does not repeat what was said above its gate", () => {
    const steps = [
      { id: "tell", say: "Plugh." },
      { id: "call", do: "test.remove-peer" },
    ];
    const play = playBook(bookOf(steps));
    play.send({ type: "record-lock", step: "call", at: T0, outcome: { ok: true, value: { runId: "R1", since: T0 } } });
    play.send({ type: "record-preconditions", step: "call", at: T0, holder: "host:1:a", outcome: reading() });
    play.send({ type: "reject", gateId: "call.1", reason: "no", ...alice });
    expect(countOnScreens(play.events(), "Plugh")).toEqual([1, 1, 1]);
  });

  it("shows what a check found, and not its expression", async () => {
    const play = playBook(
      bookOf([{ id: "look", check: "test.peers", expect: "result.known", shows: { both: "Plugh." } }]),
    );
    play.send(known("look", false));
    await expectOnlyInDetails(play.events(), "result.known");
    expect(countOnScreens(play.events(), "Plugh")).toEqual([1, 1, 1]);
  });

  it("shows the help of a confirmed task whose wait times out", async () => {
    const wait = { id: "back", wait: "test.peers", until: "result.known", timeout: "1m" };
    const play = playBook(bookOf([{ id: "work", manual: "Fix it.", help: "Kick it." }, wait]));
    play.send({ type: "confirm-manual", step: "work", ...alice });
    play.send({ type: "record-poll", step: "back", at: T0 + 6, outcome: failed });
    await expectOnlyInDetails(play.events(), "Xyzzy");
    play.send({ type: "tick", at: T0 + 2 * MINUTE });
    await expectOnlyInDetails(play.events(), "Xyzzy");
    expect(countOnScreens(play.events(), "Kick it.")).toEqual([1, 1, 1]);
  });
});

/** Each poll is its second and its progress. */
function watchTask(polls: string) {
  const watch = { check: "test.peers", until: "result.known" };
  const book = bookOf([{ id: "work", manual: "Fix it.", help: "Kick it.", watch }]);
  const play = playBook(book, {}, {}, { work: { shows: ({ result }) => JSON.stringify(result) } });
  for (const [second, state = ""] of polls.split(" ").map((poll) => poll.split(":")))
    play.send({
      type: "record-poll",
      step: "work",
      at: T0 + Number(second) * 1000,
      outcome: { ok: true, value: { known: false, state } },
    });
  return play;
}

describe("a watched task", () => {
  it.each([
    ["1:sealed 170:sealed", undefined],
    ["1:sealed 190:sealed", "unchanged"],
    ["1:sealed 190:sealed 191:one", undefined],
    ["1:sealed 2:down 3:sealed 5:sealed", undefined],
    ["1:sealed 2:down 3:sealed 15:sealed", "reverted"],
    ["1:a 500:b 1000:c", "overdue"],
  ])("after %s shows its help as %s", (polls, stall) => {
    const play = watchTask(polls);
    expect(currentStall(play.open())).toBe(stall);
    expect(countOnScreens(play.events(), "Kick it.")).toEqual(stall ? [1, 1, 1] : [0, 0, 0]);
  });

  it("shows its help when a person reports it as done, and stays open", () => {
    const play = watchTask("1:sealed");
    expect(() => play.send({ type: "confirm-manual", step: "work", ...alice })).toThrow(/not-now[^]*Kick it/u);
    play.send({ type: "confirm-manual", ...stepTarget(play.open()), ...alice });
    expect(countOnScreens(play.events(), "Kick it.")).toEqual([1, 1, 1]);
    expect(play.steps()).toEqual(["work running"]);
  });
});

it("shows an answer by its button's label, and keeps its value", () => {
  const question = { id: "way", ask: "Well?", answer: { type: "bool" }, labels: { no: "It is gone" } };
  const play = playBook(bookOf([question, { id: "work", manual: "Fix it." }]));
  play.send({ type: "answer", step: "way", value: "no", ...alice });
  expect(firstScreens(play.events())[2]).toContain("answered: It is gone");
  expect(play.open().results["way"]).toEqual({ answer: false });
});
