import { describe, expect, it } from "@jest/globals";
import { renderRun } from "../../../src/cli/run/render-run.ts";
import { formatTimeline } from "../../../src/runbook-test/run-suite.ts";
import { replay } from "../../../src/runs/engine/evolve.ts";
import type { FinishedRun, OpenRun } from "../../../src/runs/engine/run.ts";
import { exportRun } from "../../../src/runs/export/export-file.ts";
import { exportMarkdown } from "../../../src/runs/export/markdown.ts";
import { phasesOf } from "../../../src/runs/screen/phases.ts";
import { stepMessage } from "../../../src/slack/render/step-message.ts";
import { pageOfRun } from "../../web/runs.ts";
import { textLike } from "../../support/text-matchers.ts";
import { bookOf, innerOf, known, playBook, type Play } from "./nested-specification.ts";
import { T0 } from "./run-specification.ts";

const STOP = { finish: "stopped", say: "Stop." };
const BOTH = { yes: "Listed.", no: "Not listed." };
const CHECK_STEP = { id: "look", title: "Is it listed?", check: "test.peers", expect: "result.known", otherwise: STOP };

function afterCheck(more: object, value = false): Play {
  const play = playBook(bookOf([{ ...CHECK_STEP, ...more }]));
  play.send(known("look", value));
  return play;
}

const runOf = (play: Play) => play.run() as OpenRun | FinishedRun;

describe("a check whose expectation does not hold", () => {
  it.each([
    { what: "`no`", shows: BOTH, text: "Not listed." },
    { what: "`both`", shows: { both: "Listed: ${result.known}." }, text: "Listed: false." },
    { what: "what was read in place of a constant", shows: "Listed.", text: "known: false" },
    { what: "what was read in place of a text that names it", shows: "Fine: ${result.known}", text: "known: false" },
    { what: "a text that branches on it", shows: '${result.known ? "Yes" : "No"}.', text: "No." },
    { what: "a text that branches on its opposite", shows: '${!result.known ? "No" : "Yes"}.', text: "No." },
    { what: "every output without a text", shows: undefined, text: "known: false" },
  ])("shows $what", ({ shows, text }) => {
    expect(runOf(afterCheck({ shows })).steps).toMatchObject([{ status: "unexpected", text }]);
  });

  it.each([
    { expects: "size(inputs.node) < 3", asks: "size( inputs.node )>=3", shown: true },
    { expects: 'inputs.node == "a"', asks: "(inputs.node != 'a')", shown: true },
    { expects: "size(inputs.node) == 0", asks: "size(inputs.node) > 0", shown: true },
    { expects: "size(inputs.node) < 3", asks: "size(inputs.node) == 1", shown: false },
    { expects: "size(inputs.node) < 3", asks: "size(inputs.node) < 4", shown: false },
    { expects: 'result.known && inputs.node == "a"', asks: "result.known", shown: true },
    { expects: '!result.known && inputs.node == "a"', asks: "result.known", shown: false },
    { expects: 'result.known || inputs.node == "a"', asks: "result.known", shown: false },
  ])("with $expects shows a text that tests $asks: $shown", ({ expects, asks, shown }) => {
    const [step] = runOf(afterCheck({ expect: expects, shows: `\${${asks} ? "own" : "own"}` })).steps;
    expect(step?.text).toBe(shown ? "own" : "known: false");
  });

  it("does not show a text that branches on the part that failed, if its other words may be about the rest", () => {
    const shows = '${result.known ? "Listed" : "Not listed"}, and its name is a.';
    const [step] = runOf(afterCheck({ expect: 'result.known && inputs.node == "a"', shows })).steps;
    expect(step?.text).toBe("known: false");
  });

  it("shows `yes` and is done when it does hold", () => {
    expect(runOf(afterCheck({ shows: BOTH }, true)).steps).toMatchObject([{ status: "done", text: "Listed." }]);
  });

  it.each([
    { shows: BOTH, text: "Not listed. Go on." },
    { shows: "Listed.", text: "Go on." },
  ])("is not green either when the run goes on: $text", ({ shows, text }) => {
    const run = runOf(afterCheck({ shows, otherwise: { say: "Go on." } }));
    expect(run).toMatchObject({ result: "resolved", steps: [{ status: "unexpected", text }] });
  });

  it("is not green either when it ends an included runbook", () => {
    const inner = innerOf([{ ...CHECK_STEP, otherwise: { finish: "resolved", say: "Nothing to do." } }]);
    const play = playBook(bookOf([{ id: "sub", include: "inner", with: { word: "w" } }]), { inner });
    play.send(known("sub.look", false));
    expect(play.steps()).toEqual(["sub done", "sub.look unexpected"]);
  });

  it("fails without the good sentence when it has no `otherwise`", () => {
    expect(afterCheck({ shows: "Listed.", otherwise: undefined }).open().phase).toMatchObject({
      failure: { message: textLike('"look" ... result.known ... (known: false)') },
    });
  });

  it("has its own sign in the terminal, Slack, the web page, the export and a runbook test", () => {
    const play = afterCheck({ shows: BOTH });
    const run = runOf(play);
    const stored = play.events().map((event, index) => ({ sequence: index + 1, event, hash: "0" }));
    const markdown = exportMarkdown(exportRun({ run, head: "0", stored, firstBreak: undefined, exportedAt: T0 }), run);

    expect(renderRun(run)[0]?.lines[0]).toMatch(/^ {2}! Is it listed\?/u);
    expect(run.steps.map((step) => stepMessage(run, step, "").text)).toEqual([
      ":warning: *Is it listed?*\nNot listed.",
    ]);
    expect(phasesOf(run)).toMatchObject([{ tone: "warning" }]);
    expect(JSON.stringify(pageOfRun({ run, version: 1, head: "0" }, T0).body)).toMatch(/unexpected\W+data-mark=\W+⚠/u);
    expect(markdown).toContain("| ≠ | Is it listed? (check look) | unexpected |");
    expect(markdown).toContain("look: not as expected: Not listed.");
    expect(formatTimeline(play.events()).join("\n")).toContain("NotAsExpected  look  Not listed.");
  });

  it("stays as it was recorded in a run of an earlier version, so that its export still verifies", () => {
    const old = afterCheck({})
      .events()
      .map((event) => {
        if (event.type !== "StepSucceeded") return event;
        const { unexpected: _unexpected, ...recorded } = event;
        return recorded;
      });
    expect(replay(old)).toMatchObject({ steps: [{ status: "done" }] });
  });
});
