import { describe, expect, it } from "@jest/globals";
import { marksOf } from "../../../src/runbook/assembly/marks.ts";
import { allSteps, isRepeated } from "../../../src/runbook/steps.ts";
import { differences, findingsOf, inFolder, load, own } from "./folder.ts";

const CRASH = { crashEverywhere: true };
const answers = (at: string, ...values: readonly string[]) => values.map((answer) => ({ at, answer }));

const LOOP = `
inputs: { last: { type: string, default: z } }
names: { word: steps.way.answer }
steps:
  - id: ring
    repeat: { until: word == inputs.last, max: 3, remember: { with: steps.ring.with + word } }
    steps:
      - { id: way, ask: "Round \${steps.ring.round} after (\${steps.ring.with})", answer: { type: string } }
      - { id: each, when: word == "a", forEach: "[1]", steps: [{ id: work, say: Work. }, { point: inside }] }
      - id: current
        stop: { check: vault.cluster-nodes, when: result.sealed > 0, ends: block }
        steps: [{ point: later, when: word == "b" }]
  - { id: done, say: "Last \${word}, \${has(steps.each)}" }`;
const using = (steps: string) => ({ "ring.part": LOOP, ...own(`steps: [${steps}]`) });

describe("a repeat", () => {
  it.each([
    ["{ use: ring }", "way"],
    ["{ use: ring, prefix: p_ }", "p_way"],
    ["{ use: ring, ids: { ring: other, way: how } }, { id: ring, say: x }", "how"],
    ['{ id: all, as: one, forEach: "[1]", steps: [{ use: ring }] }', "all[0].way"],
    ["{ id: fix, include: inner }", "fix.way"],
  ])("remembers only what it is told to, also after a crash: %s", async (steps, at) => {
    const inner = (using("{ use: ring }") as Record<string, string>)["own"]?.replace("id: own", "id: inner") ?? "";
    const says = ["Round 1 after ()", "Round 3 after (ab)", "Last z, false"];
    const test = { people: answers(at, "a", "b", "z"), expect: { outcome: "resolved", says } };
    expect(await differences({ inner, ...using(steps) }, test, CRASH)).toEqual([]);
  });

  it("starts afresh in each round of one around it", async () => {
    const files = using("{ id: outer, repeat: { until: steps.outer.round == 2, max: 2 }, steps: [{ use: ring }] }");
    const expected = { outcome: "resolved", says: ["Round 2 after (a)", "Round 2 after (b)"] };
    expect(await differences(files, { people: answers("way", "a", "z", "b", "z"), expect: expected })).toEqual([]);
  });

  it("fails at its limit, and a retry grants more rounds", async () => {
    const people = [...answers("way", "a", "a", "a"), { at: "ring_until", retry: true }, ...answers("way", "b", "z")];
    const expected = { outcome: "resolved", failures: [{ step: "ring_until", reason: "timeout" }], says: ["(aaab)"] };
    expect(await differences(using("{ use: ring }"), { people, expect: expected }, CRASH)).toEqual([]);
  });

  it("has one round in a dry run", async () => {
    expect(
      await differences(using("{ use: ring }"), { dryRun: true, expect: { outcome: "planned", saysNot: ["Round 2"] } }),
    ).toEqual([]);
  });

  it("needs a new approval and a new confirmation in each round", async () => {
    const files = own(`
steps:
  - id: ring
    repeat: { until: steps.ring.round == 2, max: 2 }
    steps:
      - { id: save, do: vault.snapshot-save, with: { name: "a\${steps.ring.round}.snap" } }
      - { id: work, manual: Work., remedy: { kind: stop, node: vault-1, irreversible: Gone. } }`);
    const work = [
      { at: "work", answer: "continue" },
      { at: "work", confirm: true },
    ];
    const people = [
      { at: "save", approve: true },
      ...work,
      { at: "save", reject: "no" },
      { at: "save", skip: "no" },
      ...work,
    ];
    const gates = ["agreed", "rejected"].map((outcome) => ({ step: "save", outcome }));
    const expected = {
      outcome: "stopped",
      gates,
      calls: ["vault.snapshot-save on vault-0"],
      failures: [{ step: "save", reason: "refused" }],
    };
    expect(await differences(files, { cluster: { snapshots: [] }, people, expect: expected })).toEqual([]);
  });

  it.each([
    ["until: steps.nope.x, max: 2", "use-before-exists"],
    ['until: "true", max: 101', ""],
    ['until: "true", max: 2, remember: { a: "1" }', "expression-type"],
    ['until: "true", max: 2, remember: { round: today }', "reserved-name"],
  ])("has a mistake reported at its line: %s", async (repeat, rule) => {
    const files = own(`steps:\n  - id: ring\n    repeat: { ${repeat} }\n    steps: [{ id: a, say: x }]`);
    expect(await findingsOf(files)).toEqual([expect.stringContaining(`own.yaml:3 ${rule}`)]);
  });
});

describe("a stop that ends its block", () => {
  const guarded = (step: string, more = true) =>
    own(`
steps:
  - id: b
    stop: { check: vault.cluster-nodes, when: result.sealed > 0, say: Overtaken., ends: block }
    steps: [{ id: work, ${step} }, { id: next, when: "attended == ${more}", say: Next. }]
  - { id: later, say: "stopped: \${steps.b_stop.stopped}" }`);
  const changes = [{ when: "work", after: "20s", do: [{ seal: "vault-2" }] }];

  it.each([
    ["manual: Work.", {}],
    ["ask: Well?, answer: { type: bool }", {}],
    ['wait: vault.leader, until: "!result.known"', {}],
    ['forEach: "[1, 2]", steps: [{ id: deep, manual: Work. }]', {}],
    ['check: vault.leader, expect: "!result.known"', { failures: [{ step: "work", reason: "refused" }] }],
    ["do: vault.snapshot-save, with: { name: a.snap }", { gates: [{ step: "work", outcome: "voided" }] }],
  ])("withdraws %s, and the run goes on", async (step, more) => {
    const expected = { outcome: "resolved", says: ["Overtaken.", "stopped: true"], neverReaches: ["next"], ...more };
    expect(await differences(guarded(step), { cluster: { snapshots: [] }, changes, expect: expected }, CRASH)).toEqual(
      [],
    );
  });

  it.each([true, false])("lets finished work end as done, and has stopped if more was due: %s", async (more) => {
    const files = guarded(
      "manual: Work., watch: { check: vault.cluster-nodes, until: result.sealed > 0, every: 1m }",
      more,
    );
    const expected = { outcome: "resolved", says: [`stopped: ${more}`], saysNot: ["Overtaken.", "Next."] };
    expect(await differences(files, { changes, expect: expected })).toEqual([]);
  });

  it.each([{ round: 3 }, { nth: 2 }])("meets a test's change at %j", async (turn) => {
    const files = own(`
steps:
  - id: ring
    stop: { check: vault.cluster-nodes, when: result.sealed > 0, ends: block }
    repeat: { until: "false", max: 5 }
    steps: [{ id: work, when: steps.ring.round > 1, manual: Work. }]
  - { id: later, say: "Round \${steps.ring.round}" }`);
    const test = {
      changes: [{ when: "work", ...turn, do: [{ seal: "vault-2" }] }],
      people: [{ at: "work", confirm: true }],
    };
    expect(await differences(files, { ...test, expect: { outcome: "resolved", says: ["Round 3"] } })).toEqual([]);
  });
});

describe("a point in a part", () => {
  const extended = async (use: string) => {
    const add = "extends: own\nadd: { inside: [{ id: one, say: x }], later: [{ id: two, manual: x }] }";
    return await inFolder({ own: add }, async (folder) => await load(using(use), ["own"], [folder]));
  };

  it("takes a team's steps into the part's loops and under its stop", async () => {
    const entry = (await extended("{ use: ring }")).runbooks.get("own");
    if (entry === undefined) throw new Error("not loaded");
    const added = allSteps(entry).filter(({ step, path }) => marksOf(step).addedAt && isRepeated(entry, path));
    expect(added.map(({ path, step }) => [path, step.when])).toEqual([
      ["each.one", undefined],
      ["two", 'steps.way.answer == "b"'],
    ]);
    expect(allSteps(entry).flatMap(({ step }) => marksOf(step).stops?.steps ?? [])).toEqual(["two"]);
  });

  it("is not there under a prefix", async () => {
    const { findings } = await extended("{ use: ring, prefix: p_ }");
    expect(findings.map(({ rule }) => rule)).toEqual(["unknown-point", "unknown-point"]);
  });
});

describe("attended", () => {
  const SAY = '{ id: a, say: "is ${attended}" }';
  it.each([
    [`steps: [${SAY}]`, true, "is true"],
    [`steps: [${SAY}]`, false, "is false"],
    [`names: { attended: "7" }\nsteps: [${SAY}]`, true, "is 7"],
    [`steps: [{ id: l, forEach: "[8]", as: attended, steps: [${SAY}] }]`, true, "is 8"],
  ])("in %s, %s: %s", async (text, attended, said) => {
    expect(await differences(own(text), { attended, expect: { outcome: "resolved", says: [said] } })).toEqual([]);
  });
});
