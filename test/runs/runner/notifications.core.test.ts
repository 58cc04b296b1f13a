import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { describe, expect, it, jest } from "@jest/globals";
import { stringify } from "yaml";
import { crashPoints } from "../../../src/runbook-test/environment/test-environment.ts";
import { executeTest } from "../../../src/runbook-test/execute.ts";
import { loadTests } from "../../../src/runbook-test/load-tests.ts";
import { decide } from "../../../src/runs/engine/decide.ts";
import { replay } from "../../../src/runs/engine/evolve.ts";
import { call } from "../../cli/captured-io.ts";
import { actor } from "../engine/run-specification.ts";

jest.setTimeout(60_000);

const HEAD = {
  title: "-",
  meaning: "-",
  impact: "-",
  verify: "-",
  escalate: "-",
  inputs: { cluster: { type: "cluster" } },
};
const http = { method: "POST", url: "https://status.example/hooks/T0123", body: { state: "{state}" } };
const inputs = { state: { type: "string" } };
const CALLS = [
  { name: "tell", description: "-", danger: "notification", inputs, http },
  { name: "drain", description: "-", danger: "reversible", http: { method: "PUT", url: "https://lb.example/" } },
];
const tell = (id, state = id) => ({ id, do: "tell", with: { state } });
const WORK = { id: "work", manual: "Work." };
const ON_END = [tell("end", "${outcome}")];
const DONE = [{ at: "work", confirm: true }];
const ABORT = [{ at: "work", abort: "enough" }];

async function inFolder(files, use) {
  const folder = await mkdtemp(join(tmpdir(), "notifications-"));
  for (const [name, content] of Object.entries(files)) {
    await mkdir(dirname(join(folder, name)), { recursive: true });
    await writeFile(join(folder, name), typeof content === "string" ? content : stringify(content));
  }
  return await use(folder).finally(async () => await rm(folder, { recursive: true }));
}

async function load(book, test = {}, more = {}) {
  const tests = [{ name: "-", ...test, expect: { outcome: "resolved" } }];
  const answers = CALLS.map(({ name }) => ({ call: name, status: 200 }));
  const files = {
    "sealwatch.yaml": { calls: CALLS },
    "books/own.yaml": { ...HEAD, id: "own", steps: [tell("begin"), WORK], onEnd: ON_END, ...book },
    "books/own.test.yaml": { runbook: "own", config: "../sealwatch.yaml", inputs: { cluster: "prod" }, answers, tests },
    ...more,
  };
  return await inFolder(files, async (folder) => await loadTests([join(folder, "books/own.yaml")]));
}

async function played(book, test, more) {
  const { suites, findings } = await load(book, test, more);
  expect(findings).toEqual([]);
  const [prepared] = suites[0].tests;
  const execution = await executeTest(prepared);
  expect(execution.problems).toEqual([]);
  return { ...execution, prepared, heard: heardIn(execution) };
}

const heardIn = ({ calls }) => calls.flatMap(({ text }) => /"state":"(.*)"/u.exec(text)?.[1] ?? []);
const failuresIn = ({ notes }) => notes.filter(({ kind }) => kind === "notification-failed").map(({ text }) => text);

describe("a notification", () => {
  const gated = { id: "work", do: "drain", onFailure: "stop" };

  it.each([
    ["resolved", "the work is done", WORK, DONE],
    ["aborted", "a person aborts", WORK, ABORT],
    ["stopped", "a step stops the run", { id: "work", say: "No.", finish: "stopped" }, []],
    ["failed", "a check fails", { id: "work", check: "vault.leader", expect: "!result.known", onFailure: "stop" }, []],
    ["failed", "a gate is rejected", gated, [{ at: "work", reject: "no" }]],
    ["failed", "a gate expires", gated, [{ at: "work", expire: true }]],
  ])("reports %s when %s, without a gate of its own", async (outcome, _when, step, people) => {
    const { run, heard } = await played({ steps: [tell("begin"), step] }, { people });

    expect([run.result, heard]).toEqual([outcome, ["begin", outcome]]);
    expect(run.gates.filter(({ gate }) => gate.step !== "work")).toEqual([]);
  });

  it("is sent from onCancel, before those of onEnd", async () => {
    const { heard } = await played({ onCancel: { steps: [tell("undo")] } }, { people: ABORT });
    expect(heard).toEqual(["begin", "undo", "aborted"]);
  });

  it("is sent from the onEnd of an included runbook only if that has begun", async () => {
    const more = {
      "books/inner.yaml": { ...HEAD, id: "inner", steps: [{ id: "hi", say: "Hi." }], onEnd: [tell("inner")] },
    };
    const steps = [WORK, { id: "part", include: "inner" }];

    expect((await played({ steps }, { people: DONE }, more)).heard).toEqual(["inner", "resolved"]);
    expect((await played({ steps }, { people: ABORT }, more)).heard).toEqual(["aborted"]);
  });

  it("arrives in order after a crash at any point, and may be repeated", async () => {
    const { prepared, boundaries } = await played({}, { people: DONE });
    const points = crashPoints(boundaries);

    expect(points.length).toBeGreaterThan(3);
    for (const point of points) {
      const execution = await executeTest(prepared, point);
      const distinct = heardIn(execution).filter((state, index, all) => state !== all[index - 1]);
      expect([point, execution.run.result, distinct]).toEqual([point, "resolved", ["begin", "resolved"]]);
    }
  });

  it.each([{ status: 500 }, { fails: "timeout" }, { fails: "dropped" }, { fails: "unreachable" }])(
    "that fails is reported without its path, and changes no outcome: %j",
    async (answer) => {
      const { run, heard } = await played({}, { people: DONE, answers: [{ call: "tell", ...answer }] });

      expect(run.result).toBe("resolved");
      expect(heard).toHaveLength(answer.fails === "unreachable" ? 0 : 6);
      expect(failuresIn(run)).toEqual([expect.stringContaining("status.example"), expect.stringContaining("tell")]);
      expect(JSON.stringify(run.notes)).not.toContain("T0123");
      expect(run.steps[1].endedAt - run.startedAt).toBeLessThan(2000);
    },
  );

  it("whose value cannot be evaluated is reported, and the run goes on", async () => {
    const steps = [tell("begin", "${string(int(inputs.cluster))}"), WORK];
    const { run, heard } = await played({ steps }, { people: DONE });

    expect([run.result, heard, failuresIn(run).length]).toEqual(["resolved", ["resolved"], 1]);
  });

  it("that hangs at the end is given up by an abort, which keeps the outcome and says so", async () => {
    const { events } = await played({}, { people: DONE, answers: [{ call: "tell", fails: "timeout" }] });
    const run = replay(events.slice(0, events.findIndex(({ ending }) => ending) + 1));
    const abort = (afterMs) =>
      decide({ type: "abort", by: actor("bob"), reason: "-", at: run.ending.since + afterMs }, run, {
        steps: new Map(),
      });

    expect(abort(100)).toMatchObject({ code: "ended" });
    const ended = replay(abort(6000).events, run);
    expect([ended.result, failuresIn(ended).length]).toEqual(["resolved", 2]);
  });

  it("is not sent in a dry run", async () => {
    const { run, calls } = await played({}, { dryRun: true });
    expect([run.result, calls]).toEqual(["planned", []]);
  });

  it.each([
    ["a call with a gate in onEnd", { onEnd: [{ id: "undo", do: "drain" }] }],
    ["a call with a gate in onCancel", { onCancel: { steps: [{ id: "undo", do: "drain" }] } }],
    ["a gate on a notification", { steps: [{ ...tell("begin"), gate: { approvals: 2 } }] }],
  ])("has a lint rule against %s", async (_name, book) => {
    expect((await load(book)).findings).toMatchObject([{ rule: "notification" }]);
  });
});

it("the manual's status page passes its test", async () => {
  const page = await readFile(new URL("../../../docs/calls.md", import.meta.url), "utf8");
  const blocks = page.slice(page.indexOf("## A notification")).matchAll(/```yaml\n# (\S+\.yaml)\n([^]*?)```/gu);
  const files = Object.fromEntries([...blocks].map(([, name, text]) => [name, text]));

  expect(Object.keys(files)).toHaveLength(4);
  const result = await inFolder(
    files,
    async (folder) => await call(["runbook", "test", join(folder, "runbooks/patch-day.yaml")]),
  );
  expect(result).toMatchObject({ code: 0 });
});
