import { describe, expect, it } from "@jest/globals";
import { renderRun } from "../../../src/cli/run/render-run.ts";
import type { Command, RunCommand } from "../../../src/runs/engine/commands.ts";
import { viewProgramOutput } from "../../../src/runs/engine/program-output.ts";
import type { OpenRun, Plan, ProgramOutput } from "../../../src/runs/engine/run.ts";
import { viewRun } from "../../../src/runs/engine/view.ts";
import { exportRun } from "../../../src/runs/export/export-file.ts";
import { exportMarkdown } from "../../../src/runs/export/markdown.ts";
import { pageOfRun } from "../../web/runs.ts";
import { render, loaded, messageOf } from "../../slack/render/render.ts";
import { actor, attemptId, given, play, T0, toAttempted } from "./run-specification.ts";

const RESPONDED_AT = T0 + 7;
const OUTPUT = { exit_code: 0 };

function toCall(withoutProof: Plan["withoutProof"]): readonly RunCommand[] {
  return toAttempted.map((command) =>
    command.type === "record-preconditions" && command.outcome.ok
      ? { ...command, outcome: { ok: true, value: { ...command.outcome.value, withoutProof } } }
      : command,
  );
}

function response(parts: Partial<Command<"record-performed">> = {}): RunCommand {
  const good = { outcome: { ok: true, value: OUTPUT }, answered: "ended with code 0" } as const;
  return {
    type: "record-performed",
    at: RESPONDED_AT,
    attempt: attemptId,
    epoch: 0,
    credential: undefined,
    ...good,
    ...parts,
  };
}

function failedResponse(reason: "server-error" | "denied" = "server-error"): RunCommand {
  const failure = { reason, message: "it ended with code 3", retryable: false };
  return response({
    outcome: { ok: false, failure },
    answered: undefined,
    showsFailure: true,
    printed: { text: "no such host", cut: false },
  });
}

function probe(verdict: "done" | "unknown", at = RESPONDED_AT): RunCommand {
  return { type: "record-probe", at, attempt: attemptId, verdict, evidence: "it is gone" };
}

function callStep({ steps }: OpenRun) {
  return steps.find(({ id }) => id === "remove");
}

describe("a call without a proof", () => {
  it("ends its step at once where a successful response suffices, and says that nothing verified it", () => {
    const run = given(...toCall("answer-suffices"))
      .when(response({ answered: "answered 204" }))
      .thenEvents("ProbeBegun", "StepSucceeded", "StepStarted", "WaitBegun");
    expect(callStep(run)?.text).toBe("answered 204; nothing verifies its effect");
  });

  it("asks people at once where it does not, and keeps the outputs for the steps after it", () => {
    const undecided = given(...toCall("people-decide"))
      .when(response())
      .thenEvents("ProbeBegun", "OutcomeUnknown");
    expect(viewRun(undecided).stateText).toMatch(/code 0\b.*nothing verifies/u);
    const done: RunCommand = { type: "mark-done", at: T0 + 8, step: "remove", by: actor("bob"), reason: "I looked" };
    expect(play([...toCall("people-decide"), response(), done]).run).toMatchObject({ results: { remove: OUTPUT } });
  });

  it.each(["answer-suffices", "people-decide"] as const)("asks people at once after an error response (%s)", (kind) => {
    const run = given(...toCall(kind))
      .when(failedResponse())
      .thenEvents("ProbeBegun", "OutcomeUnknown");
    expect(run.phase).toMatchObject({ name: "unknown", evidence: "it ended with code 3" });
    expect(callStep(run)?.printed?.text).toBe("no such host");
  });

  it("simply fails when the response proves that nothing was done", () => {
    expect(given(...toCall("answer-suffices")).when(failedResponse("denied")).events).toMatchObject([
      { type: "StepStuck" },
    ]);
  });

  it("asks people after a crash as soon as the call can no longer arrive, and no sooner", () => {
    const crashed = [...toCall("answer-suffices"), { type: "take-over", at: T0 + 7, driver: "host:2:b" } as const];
    const deadline = T0 + 6 + 30_000;
    const early = given(...crashed)
      .when(probe("unknown", deadline - 1))
      .thenEvents();
    expect(viewRun(early).stateText).toContain("can no longer arrive; then people decide");
    given(...crashed)
      .when(probe("unknown", deadline))
      .thenEvents("OutcomeUnknown");
  });
});

describe("a call with a proof", () => {
  it("shows its response and then the proof", () => {
    const { run } = play([...toAttempted, response(), probe("done")]);
    expect(callStep(run as OpenRun)?.text).toBe("ended with code 0; proof: it is gone");
  });

  it("does not hide that its program failed", () => {
    const run = given(...toAttempted)
      .when(failedResponse())
      .thenEvents("Said", "ProbeBegun");
    expect(run.notes.map(({ text }) => text)).toEqual(["it ended with code 3"]);
  });
});

const numbered = (count: number): string => Array.from({ length: count }, (_, index) => `line ${index + 1}\n`).join("");

describe("the caption of a program's output", () => {
  it.each([
    { lines: 3, cut: false, caption: "The program wrote:" },
    { lines: 3, cut: true, caption: "The program wrote (the last 3 lines; the beginning was not kept):" },
    { lines: 30, cut: false, caption: "The program wrote (the last 5 lines of 30):" },
    { lines: 30, cut: true, caption: "The program wrote (the last 5 lines of 30; the beginning was not kept):" },
  ])("is $caption", ({ lines, cut, caption }) => {
    const view = viewProgramOutput({ text: numbered(lines), cut }, { lines: 5, characters: 1000 });
    expect(view.caption).toBe(caption);
    expect(view.text.split("\n").at(-1)).toBe(`line ${lines}`);
  });
});

describe("a program's output in the views", () => {
  const HOSTILE = "```\n<!here> <b>*bold*</b> [a](https://evil.example)";
  const proven = (printed: ProgramOutput) => play([...toAttempted, response({ printed }), probe("done")]).events;
  const events = proven({ text: `${HOSTILE}\n`, cut: false });
  const STEP = "run:R1/step:remove:1";

  it("stands behind a bar in the terminal, with the proof below", () => {
    const shown = renderRun(loaded(events).run).flatMap(({ lines }) => lines);
    expect(shown.join("\n")).toMatch(
      /The program wrote:\n +│ ```\n +│ <!here>.*\n +ended with code 0; proof: it is gone/u,
    );
  });

  it("stays inside its block in Slack", () => {
    expect(messageOf(STEP, events).blocks.slice(1, 3)).toMatchObject([
      {
        text: {
          text: "The program wrote:\n```\nʹʹʹ\n&lt;!here&gt; &lt;b&gt;*bold*&lt;/b&gt; [a](https://evil.example)\n```",
        },
      },
      { text: { text: "ended with code 0; proof: it is gone" } },
    ]);
  });

  it("goes into a file in Slack when it is long, which says what is missing", () => {
    const { blocks, file } = messageOf(STEP, proven({ text: numbered(357), cut: true }));
    expect(JSON.stringify(blocks)).toContain("(the last 12 lines of 357; the beginning was not kept)");
    expect(file?.text).toMatch(/^The program wrote \(the last 357 lines; the beginning was not kept\):\nline 1\n/u);
  });

  it("fits one section of Slack however much of it must be escaped", () => {
    const [, block] = messageOf(STEP, proven({ text: "&".repeat(1100), cut: false })).blocks;
    expect(JSON.stringify(block).length).toBeLessThan(2900);
  });

  it("is plain text on the web", () => {
    expect(String(pageOfRun(loaded(events), T0).body)).toContain(
      "<pre>```\n&lt;!here&gt; &lt;b&gt;*bold*&lt;/b&gt; [a](https://evil.example)</pre>",
    );
  });

  it("has a fence in the Markdown export that it cannot close", () => {
    const stored = events.map((event, index) => ({ sequence: index + 1, event, hash: "0".repeat(64) }));
    const file = exportRun({ ...loaded(events), stored, firstBreak: undefined, exportedAt: T0 });
    expect(exportMarkdown(file, loaded(events).run)).toContain(
      `\`\`\`\`text\n${HOSTILE}\n\`\`\`\`\n\nended with code 0; proof: it is gone`,
    );
  });

  it("is shown to the people who must decide, in the terminal and in Slack", () => {
    const undecided = play([...toCall("people-decide"), failedResponse()]).events;
    expect(renderRun(loaded(undecided).run).at(-1)?.lines).toContain("    │ no such host");
    expect(JSON.stringify(render(undecided).messages)).toContain("The program wrote:\\n```\\nno such host\\n```");
  });
});
