import { describe, expect, it } from "@jest/globals";
import { Access } from "../../../src/config/sections/access.ts";
import { gatesAhead } from "../../../src/runs/engine/gates-ahead.ts";
import { isStale } from "../../../src/runs/engine/prompt.ts";
import { renderRun } from "../../../src/cli/run/render-run.ts";
import { listedSteps } from "../../../src/runs/engine/finish.ts";
import { stepTarget } from "../../../src/runs/engine/prompt.ts";
import { recordIdAt } from "../../../src/runs/engine/rounds.ts";
import { recordRun } from "../../../src/runs/export/format-1/record.ts";
import { reportRun } from "../../../src/runs/export/report.ts";
import { closedMessage } from "../../../src/slack/render/closed-request.ts";
import { own } from "../../runbook/assembly/folder.ts";
import { render, WAITS } from "../../slack/render/render.ts";
import { parseRunbook } from "../../support/parse-runbook.ts";
import { playBook, type Play } from "./nested-specification.ts";
import { actor, program, T0 } from "./run-specification.ts";

const alice = { by: actor("alice"), at: T0 + 5 };
const answer = (value: string) => ({ type: "answer", step: "way", value, ...alice }) as const;
const change = { type: "change-answer", step: "way", ...alice } as const;
const confirm = (step = "each[0].work") => ({ type: "confirm-manual", step, ...alice }) as const;

function playSteps(steps: string, more: object = {}, id = "own"): Play {
  const read = parseRunbook(
    "own.yaml",
    own(`
steps:
  - id: ring
    repeat: { until: "false", max: 9, remember: { last: 'has(steps.way) ? steps.way.answer : ""' } }
    steps:
      - { id: way, when: steps.ring.last == "", title: "Way \${steps.ring.round}", ask: How?, answer: { type: string } }
${steps}`)["own"] ?? "",
  );
  if (!read.ok) throw new Error(JSON.stringify(read.findings));
  return playBook({ ...read.parsed.runbook, id }, {}, more);
}

const WORK = `
      - id: each
        when: steps.ring.last != ""
        forEach: "[1]"
        steps: [{ id: work, title: "Work \${steps.ring.last}", manual: "Do \${steps.ring.last}." }]`;
const COMMANDS = [answer("a"), confirm(), answer("b"), confirm()];

describe("the rounds of a repeat", () => {
  it("each get their own messages, and are printed once", () => {
    const play = playSteps(WORK);
    const printed = new Map<string, string>();
    const keys = COMMANDS.map((command) => {
      play.send(command);
      for (const { key, lines } of renderRun(play.open(), new Set(printed.keys()))) printed.set(key, lines.join("\n"));
      return render(play.events()).messages.at(-1)?.key;
    });
    expect(new Set(keys).size).toBe(4);
    expect([...printed.values()].join("\n").match(/(?<=• )W\w+ \w/gu)).toEqual(["Way 1", "Work a", "Way 3", "Work b"]);
    const closed = [1, 2].map((attempt) =>
      JSON.stringify(closedMessage(play.open(), "manual", recordIdAt(play.open(), "each[0].work", attempt))),
    );
    expect(closed).toEqual([expect.stringContaining("Do a."), expect.stringContaining("Do b.")]);
  });

  it.each([
    ["a", false],
    ["b", true],
  ])("refuse a request without a prompt after a change from a to %s: %s", (value, isRefused) => {
    const play = playSteps(WORK);
    for (const command of [answer("a"), change, answer(value)]) play.send(command);
    expect(isStale(play.open(), { step: "each[0].work", by: actor("bob") })).toBe(isRefused);
  });

  it("keep a gate ahead that this round has left out", () => {
    const play = playSteps(`      - { id: call, when: steps.ring.last == "remove", do: test.remove-peer }${WORK}`);
    play.send(answer("a"));
    const ahead = gatesAhead(play.open(), program.actions, Access.parse({}));
    expect(ahead.map(({ path }) => path)).toEqual(["call"]);
  });

  it("are listed and exported in order, without markers and steps that were not needed", () => {
    const play = playSteps(WORK);
    for (const command of COMMANDS) play.send(command);
    const report = reportRun(play.open(), play.events());
    const record = recordRun(play.open(), play.events());
    for (const steps of [listedSteps(play.open()), report.steps, record.steps.filter(({ attempts }) => attempts > 0)])
      expect(steps.map(({ title }) => title)).toEqual(["Way 1", "each", "Work a", "Way 3", "each", "Work b", "Way 5"]);
    expect(report.steps.filter(({ attempts }) => attempts !== 1)).toEqual([]);
    expect(JSON.stringify([report.steps, report.timeline])).not.toMatch(/~|ring|not needed/u);
  });

  it("say once why a task was withdrawn, without a tick", () => {
    const play = playSteps(`
      - id: b
        stop: { check: test.peers, when: result.known, say: Overtaken., ends: block }
        steps: [{ id: work, manual: Work. }]`);
    const read = (type: "record-check" | "record-poll", known: boolean) =>
      play.send({ type, step: "b_stop", at: T0 + 5, outcome: { ok: true, value: { known } } });
    play.send(answer("a"));
    read("record-check", false);
    const posted = render(play.events()).messages.at(-1)?.key;
    read("record-poll", true);
    read("record-check", false);
    const thread = (postedAt: (key: string) => number | undefined) =>
      JSON.stringify(render(play.events(), { waits: { ...WAITS, postedAt } }));
    expect(closedMessage(play.open(), "manual", recordIdAt(play.open(), "work", 1)).text).toContain("Overtaken.");
    expect(thread((key) => (key === posted ? T0 : undefined))).not.toContain("Overtaken.");
    expect(thread(() => undefined)).toContain("Overtaken.");
    expect(JSON.stringify(renderRun(play.open())).match(/Withdrawn|Overtaken|✔|still needed|passed/gu)).toEqual([
      "Withdrawn",
      "Overtaken",
    ]);
  });

  it("end at the limit, which people are told", () => {
    const play = playSteps("");
    for (const value of "abcde") play.send(answer(value));
    expect(JSON.stringify(render(play.events()).messages.at(-1))).toContain("9 rounds");
  });

  it("refuse the buttons of earlier ones", () => {
    const play = playSteps(WORK);
    const question = stepTarget(play.open());
    play.send(answer("a"));
    const [task, back] = [stepTarget(play.open()), stepTarget(play.open(), "way")];
    play.send(confirm());
    expect(() => play.send({ ...answer("b"), ...question })).toThrow("[changed]");
    play.send(answer("b"));
    expect(() => play.send({ ...confirm(), ...task })).toThrow("[changed]");
    expect(() => play.send({ ...change, ...back })).toThrow("[changed]");
  });

  it.each([0, 2])("go back to an answer that ended its round, after %d commands", (count) => {
    const play = playSteps(WORK);
    for (const command of COMMANDS.slice(0, count)) play.send(command);
    const state = () => [play.steps(), play.open().results, play.open().blocks];
    const before = state();
    for (const value of ["x", "y"]) {
      play.send(answer(value));
      play.send({ ...change, ...stepTarget(play.open(), "way") });
      expect(state()).toEqual(before);
    }
    play.send(answer("z"));
    expect(play.open().phase).toMatchObject({ text: "Do z." });
    play.send(confirm());
    expect(() => play.send(change)).toThrow("[not-now]");
  });

  it.each([
    ["a", true],
    ["b", false],
  ])("know that an earlier one wiped a, when they unseal %s", (node, isAllowed) => {
    const play = playSteps(`
      - { id: wipe, when: steps.ring.round == 1, manual: x, remedy: { kind: wipe, node: "\${steps.way.answer}", irreversible: false } }
      - { id: unseal, when: steps.ring.round == 2, manual: x, remedy: { kind: unseal, node: ${node} } }`);
    play.send(answer("a"));
    play.send({ type: "record-check", step: "wipe", at: T0 + 5, outcome: { ok: true, value: { objection: "" } } });
    play.send(confirm("wipe"));
    expect(play.open().phase).toMatchObject({ step: "unseal" });
    expect(JSON.stringify(play.open().phase).includes("despite")).toBe(isAllowed);
  });

  it.each(["isAssistant", "isOnlooker"])("with a call cannot be started by one who %s", (flag) => {
    const [steps, more] = [
      "      - { id: call, do: test.remove-peer, with: { node: a } }",
      { by: { ...actor("bob"), [flag]: true } },
    ];
    expect(() => playSteps(steps, more, "no-leader")).toThrow("[role]");
  });
});
