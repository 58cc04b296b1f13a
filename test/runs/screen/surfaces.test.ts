import { describe, expect, it } from "@jest/globals";
import { renderRun } from "../../../src/cli/run/render-run.ts";
import type { RunEvent } from "../../../src/runs/engine/events.ts";
import { helpOf } from "../../../src/runs/screen/request.ts";
import { screenOf } from "../../../src/runs/screen/screen.ts";
import { closedMessage } from "../../../src/slack/render/closed-request.ts";
import { bookOf, known, playBook } from "../engine/nested-specification.ts";
import { actor, T0 } from "../engine/run-specification.ts";
import { render, loaded, messageOf, WAITS } from "../../slack/render/render.ts";
import { detailsOf } from "../../slack/render/details.ts";
import { pageOfRun } from "../../web/runs.ts";
import { visibleText } from "../../system/acceptance/threads/count-words.ts";
import { gateOpened, started } from "../../slack/timeline.ts";
import { firstScreens } from "./first-screens.ts";

const CHECK = { id: "look", check: "test.peers", expect: "result.known" };
const TASK = { id: "work", title: "Work", manual: "Explanation.", commands: ["the-command"] };
const alice = { by: actor("alice"), at: T0 + 5 };

describe("a result before a task", () => {
  const reading = { ...CHECK, expect: undefined, shows: "Xyzzy." };
  it.each([
    { name: "a passing check", step: { ...CHECK, shows: "Xyzzy." }, isShown: false },
    {
      name: "a passing check that warns",
      step: { ...CHECK, shows: [{ say: "Fine.", warning: "Xyzzy." }] },
      isShown: true,
    },
    {
      name: "a conditional sentence",
      step: { ...CHECK, shows: [{ when: "result.known", say: "Xyzzy." }] },
      isShown: true,
    },
    { name: "an otherwise", step: { ...CHECK, expect: "!result.known", otherwise: { say: "Xyzzy." } }, isShown: true },
    {
      name: "a failure",
      step: { ...CHECK, title: "Xyzzy", expect: "!result.known", onFailure: "continue" },
      isShown: true,
    },
    { name: "a reading", step: reading, isShown: true },
    { name: "a reading with foldChecks", step: reading, foldChecks: true, isShown: false },
    { name: "a warning with foldChecks", step: { ...reading, warning: true }, foldChecks: true, isShown: true },
    { name: "fold: false", step: { ...reading, fold: false }, foldChecks: true, isShown: true },
    { name: "a say", step: { id: "look", say: "Xyzzy." }, foldChecks: true, isShown: true },
    { name: "fold: true", step: { id: "look", say: "Xyzzy.", fold: true }, isShown: false },
  ])("is always under Details, and shown at once: $isShown, for $name", async ({ step, foldChecks, isShown }) => {
    const play = playBook(bookOf([step, TASK], { foldChecks }));
    play.send(known("look", true));
    expect(firstScreens(play.events()).map((screen) => screen.includes("Xyzzy"))).toEqual([isShown, isShown, isShown]);
    expect(render(play.events()).messages).toHaveLength(2);
    expect(await detailsOf(play.events())).toContain("Xyzzy");
  });

  it.each([true, false])("moves to Slack's next message unless the task was posted: %s", (wasPosted) => {
    const play = playBook(bookOf([{ id: "warn", say: "Xyzzy." }, TASK]));
    play.send({ type: "confirm-manual", step: "work", ...alice });
    const postedAt = (key: string) => (wasPosted && key === "run:R1/manual:work:1" ? T0 : undefined);
    const end = messageOf("run:R1/end", play.events(), { waits: { ...WAITS, postedAt } });
    expect(visibleText(end).includes("Xyzzy")).toBe(!wasPosted);
  });
});

describe("every surface", () => {
  it.each([
    { textFirst: false, order: /the-command[^]*Explanation/u },
    { textFirst: true, order: /Explanation[^]*the-command/u },
  ])("puts the command first, unless the text leads up to it: $textFirst", ({ textFirst, order }) => {
    for (const screen of firstScreens(playBook(bookOf([{ ...TASK, manual: "Explanation.", textFirst }])).events()))
      expect(screen).toMatch(order);
  });

  it("keeps help one step away, with its values", () => {
    const play = playBook(bookOf([{ ...TASK, help: "Kick ${inputs.node}." }]));
    for (const screen of firstScreens(play.events())) expect(screen).not.toContain("Kick");
    expect(String(pageOfRun(loaded(play.events()), T0).body)).toContain("Kick vault-2.");
    expect(JSON.stringify(renderRun(play.open(), new Set(), false, { details: true }))).toContain("Kick vault-2.");
  });

  it("drops a withdrawn instruction with its title, commands and help", async () => {
    const remedy = { kind: "stop", node: "${inputs.node}" };
    const play = playBook(bookOf([{ ...TASK, title: "Halt it", help: "Try the-command twice.", remedy }]));
    const verdict = (objection: string) =>
      play.send({ type: "record-check", step: "work", at: T0 + 1, outcome: { ok: true, value: { objection } } });
    verdict("");
    for (const screen of firstScreens(play.events())) expect(screen).toMatch(/Halt it \(vault-2\)[^]*the-command/u);
    verdict("prod would lose quorum.");
    const screens = firstScreens(play.events());
    for (const screen of screens) expect(screen).toContain("would lose quorum");
    const behind = [await detailsOf(play.events()), helpOf(play.open()), closedMessage(play.open(), "manual", "work")];
    expect(JSON.stringify([screens, behind])).not.toMatch(/the-command|Halt it|Explanation/u);
  });

  it("says at a gate why it is asked, that a drill is real, and what to do meanwhile", () => {
    const begun = { ...started("R1"), drill: true, inputs: { cluster: "prod", reason: "root token leaked" } };
    const [step, gate] = gateOpened();
    for (const screen of firstScreens([begun, { ...step, meanwhile: "Call the key holders." }, gate] as RunEvent[]))
      expect(screen).toMatch(/calls are real[^]*root token leaked[^]*calls are real[^]*Call the key holders/u);
  });

  it("renders no tick for a run that has not fixed it", () => {
    const play = playBook(bookOf([{ id: "tell", say: "Sealed." }, TASK]));
    const end: RunEvent = { type: "RunFinished", at: T0, result: "stopped", text: "Not fixed: sealed.", by: undefined };
    const events = [...play.events(), end];
    for (const screen of firstScreens(events)) expect(screen).toMatch(/not fixed/iu);
    expect(JSON.stringify([render(events), firstScreens(events)])).not.toMatch(/[✓✔]|check_mark|Stopped/u);
  });
});

it.each([
  { step: { say: "It is lost.", offer: "lost-peer" }, offered: ["lost-peer"] },
  { step: { say: "Try again.", offer: ["lost-peer", "self"] }, offered: ["lost-peer", "outer"] },
  { step: { say: "Start the runbook lost-peer." }, offered: [] },
])("offers $offered for $step.say", ({ step, offered }) => {
  const { run } = loaded(playBook(bookOf([{ id: "end", finish: "stopped", ...step }])).events());
  const findRunbook = (id: string) => (["lost-peer", "outer"].includes(id) ? run : undefined);
  expect(screenOf(run, { now: T0, findRunbook }).offers.map(({ id }) => id)).toEqual(offered);
});
