import { describe, expect, it } from "@jest/globals";
import { checks } from "../../../src/actions/registry.ts";
import { isFolded, type FlowStep } from "../../../src/runs/engine/flow-model.ts";
import { flow } from "./flow-specification.ts";

const describeStep = (step: string) => flow(`steps: [{ id: it, ${step} }]`).steps[0] as FlowStep;
const LEADER = "Ask every node for the leader.";

describe("a step of a flow", () => {
  it.each([
    { step: "say: Hello.", does: ["Tells people."], labels: ["Says"] },
    { step: "say: Hello., loud: true", does: ["Tells the whole channel."], labels: ["Says"] },
    { step: "ask: Sure?, answer: { type: bool }", does: ["A person answers with yes or no."], labels: ["Asks"] },
    { step: "manual: Work.", does: ["A person does this, and confirms it."], labels: ["The work"] },
    {
      step: "manual: Work., watch: { check: vault.leader, until: result.known, every: 3s, progress: Not yet. }",
      does: ["A person does this. The run goes on by itself when `known` is true.", `Check every 3s: ${LEADER}`],
      labels: ["The work", "Shows"],
    },
    { step: "check: vault.leader, shows: Seen.", does: [`Check: ${LEADER}`], labels: ["Shows"] },
    {
      step: "check: vault.leader, onFailure: continue",
      does: [`Check: ${LEADER}`, "If the step fails, the run goes on."],
      labels: [],
    },
    {
      step: "check: vault.leader, expect: result.known, shows: { both: Seen. }",
      does: [`Check: ${LEADER}`, "If `known` is false, the step fails."],
      labels: ["Shows"],
    },
    {
      step: "check: vault.leader, expect: result.known, otherwise: { say: None. }",
      does: [`Check: ${LEADER}`, "If `known` is false, it says so and goes on."],
      labels: ["If `known` is false, says"],
    },
    {
      step: "causes: { Disk: [{ else: Fine. }], Raft: [{ else: Fine. }] }, none: None.",
      does: ["Lists the findings, likely causes first: Disk, Raft."],
      labels: ["Disk", "Raft", "If none is a cause"],
    },
    {
      step: "forEach: inputs.nodes, as: node, steps: [{ id: hi, say: Hi. }]",
      does: ["For each `node` in the input `nodes`, one after the other:"],
      labels: [],
    },
    {
      step: "include: inner, with: { a: 1, b: two }",
      does: ["Follows the runbook `inner` with a: 1, b: two."],
      labels: [],
    },
  ])("describes what it does, and ends nothing: $step", ({ step, does, labels }) => {
    const { texts, end, ...rest } = describeStep(step);
    expect({ does: rest.does, labels: texts.map(({ label }) => label), end }).toEqual({ does, labels, end: undefined });
  });

  it("describes an action by its summary, and its call with the inputs", () => {
    expect(describeStep('do: vault.step-down, with: { node: "${inputs.node}" }')).toMatchObject({
      does: ["Action: Make the active node step down."],
      call: "`vault.step-down` with node: <node>",
    });
    expect(describeStep("check: vault.leader").call).toBe("`vault.leader`");
  });

  it("marks commands, and nothing else, as commands", () => {
    expect(describeStep("manual: Work., commands: [ls]").texts).toMatchObject([
      { label: "The work", isCommand: false },
      { label: "Commands", isCommand: true },
    ]);
  });

  it("has its title, or else its id in words", () => {
    const { steps } = flow('steps: [{ id: say_hello, say: Hi. }, { id: b, title: "Greet ${inputs.node}", say: Hi. }]');
    expect(steps.map(({ title }) => title)).toEqual(["say hello", "Greet <node>"]);
  });

  it.each([
    "check: vault.leader, expect: result.known",
    "wait: vault.leader, until: result.known, timeout: 1m",
    "manual: Work., watch: { check: vault.leader, until: result.known }",
  ])("explains the output that it evaluates: %s", (step) => {
    const sentence = checks.get("vault.leader")?.output.shape["known"]?.description as string;
    expect(describeStep(step).meanings).toEqual([`- \`known\` means: ${sentence}`]);
  });

  it("explains no input, and lends no output's sentence to a field inside it", () => {
    expect(
      describeStep(`check: cluster.problems, when: inputs.known, expect: 'result.is.sealed_node == "there"'`),
    ).toMatchObject({
      meanings: [],
      does: [expect.anything(), "If the problem `sealed-node` was not found, the step fails."],
    });
  });

  it("is folded away only if it includes more than five steps", () => {
    const one = describeStep("say: Hi.");
    const around = (step: FlowStep, length: number) => isFolded({ ...step, steps: Array.from({ length }, () => one) });
    expect([
      around(describeStep("include: inner"), 5),
      around(describeStep("include: inner"), 6),
      around(one, 6),
    ]).toEqual([false, true, false]);
  });
});

describe("the names of a flow", () => {
  it("are those that stand for more than one value, described as a condition or as a value", () => {
    const { names } = flow(`
names:
  leader: steps.leader
  lost: "!leader.known"
  either: lost || leader.known
  mine: leader.node in inputs.nodes
  looked: has(steps.inside)
  many: size(inputs.nodes)
steps:
  - { id: leader, check: vault.leader }
  - { id: each, forEach: "[1]", steps: [{ id: inside, check: vault.leader }] }`);

    expect(names.map(({ name, means }) => `${name}: ${means}`)).toEqual([
      "lost: `leader.known` (step 1) is false",
      "either: `lost` is true or `leader.known` (step 1) is true",
      "mine: `leader.node` (step 1) is among the input `nodes`",
      "looked: step 2.1 ran",
      "many: the size of the input `nodes`",
    ]);
  });
});

describe("the overview of a flow", () => {
  const WAITS = "If a step fails, the run waits until a person retries, skips or aborts";

  it("of a runbook that only reads promises that, and has one end", () => {
    expect(flow("steps: [{ id: look, check: vault.leader }]")).toMatchObject({
      summary: ["sealwatch only reads, and changes nothing."],
      ends: ["*Resolved* after the last step.", `${WAITS}.`],
      onAbort: { says: "The run ends as aborted." },
    });
  });

  it("names every step that changes something, needs a person or ends the run", () => {
    const { summary, ends } = flow(`
steps:
  - { id: a, do: vault.step-down, onFailure: stop }
  - { id: b, do: vault.step-down, onFailure: stop }
  - { id: c, do: vault.step-down }
  - { id: d, ask: Sure?, answer: { type: bool } }
  - { id: e, manual: Work. }
  - { id: f, say: Good., finish: resolved }
  - { id: g, say: Good., finish: resolved }
  - { id: h, say: Bad., finish: stopped }
  - { id: i, say: Bad., finish: stopped }`);

    expect([...summary, ...ends]).toEqual([
      "sealwatch changes something only in steps 1, 2 and 3, after approval.",
      "From its first change on, the run has the cluster to itself.",
      "It may need a person's work or answer in steps 4 and 5.",
      "*Resolved* after the last step, or in step 6 or 7.",
      "*Stopped* in step 8 or 9.",
      "*Failed* if step 1 or 2 fails.",
      `${WAITS}, unless the step says otherwise. A gate that is rejected or expires fails its step.`,
    ]);
  });

  it("promises no lock for a change that takes none", () => {
    expect(flow("steps: [{ id: save, do: vault.snapshot-save }]").summary).toEqual([
      "sealwatch changes something only in step 1, after approval.",
    ]);
  });

  it.each(["do: vault.step-down", "manual: Work."])("warns that an abort does not undo `%s`", (step) => {
    expect(flow(`steps: [{ id: it, ${step} }]`).onAbort.says).toBe("Nothing is undone. The run ends as aborted.");
  });
});
