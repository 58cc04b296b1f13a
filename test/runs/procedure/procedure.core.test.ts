import { describe, expect, it } from "@jest/globals";
import { declarations } from "../../../src/app/core.ts";
import { procedureOf, type Known, type ProcedureStep } from "../../../src/runs/procedure/procedure.ts";
import { findingsOf, load, own } from "../../runbook/assembly/folder.ts";

async function pageOf(files: Readonly<Record<string, string>>, known?: Known, id = "own") {
  const { runbooks, findings } = await load(files, [id]);
  expect(findings).toEqual([]);
  return procedureOf(runbooks.get(id), declarations, known);
}

const texts = (steps: readonly ProcedureStep[]) =>
  steps.flatMap(({ text, steps: inner }) => (inner.length === 0 ? [text] : [text, texts(inner)]));

describe("the lines of a page", () => {
  it("are the summaries, each covering the steps up to the next one, also across blocks", async () => {
    const { steps } = await pageOf(
      own(`
steps:
  - { id: a, summary: One., check: vault.leader }
  - id: block
    when: steps.a.known
    steps:
      - { id: b, manual: Hidden. }
      - { id: c, summary: Two., check: vault.leader }
  - { id: d, do: vault.snapshot-save, with: { name: a.snap } }
  - id: each
    summary: Three.
    forEach: "[1]"
    steps: [{ id: e, check: vault.leader }, { id: f, summary: Inside., ask: Well?, answer: { type: bool } }]`),
    );

    expect(texts(steps)).toEqual(["One.", "Two.", "Three.", ["Inside."]]);
    expect(steps.map(({ who }) => who)).toEqual(["you", "sealwatch after 1 approval", ""]);
  });

  it("name the second person at a point of no return, and only there", async () => {
    const { steps } = await pageOf(
      own(`
steps:
  - { id: a, manual: Restart it., remedy: { kind: restart, node: vault-1 } }
  - { id: b, manual: Empty it., remedy: { kind: wipe, node: vault-1 }, rollback: Put it back. }`),
    );

    expect(steps.map(({ who }) => who.includes("second person"))).toEqual([false, true]);
  });

  it("are the titles and instructions of a runbook without summaries, and never an expression", async () => {
    const { steps } = await pageOf(
      own(`
steps:
  - { id: kube, check: kubernetes.access, title: Where does it run? }
  - { id: a, title: Drain, only: kubernetes, manual: 'Drain \${inputs.cluster}\${attended ? "" : " later"}.' }
  - { id: b, when: steps.kube.reads, steps: [{ id: c, say: Told. }] }
  - use: recovery-loop`),
    );

    expect(texts(steps)).toEqual([
      "Where does it run?",
      "On Kubernetes: Drain. Drain <cluster>….",
      "Only in some cases:",
      ["Told."],
      "Recover the cluster.",
    ]);
    expect(steps.at(-1)?.runbooks).toEqual(["recover-cluster"]);
  });

  it.each([
    ["upgrade", "before-upgrade"],
    ["upgrade", "before-node"],
    ["no-leader", "before-recovery"],
    ["emergency-seal", "before-seal"],
  ])("have the steps that a team adds to %s at %s", async (id, point) => {
    const added = `extends: ${id}\nadd: { ${point}: [{ id: acme, title: Ours, manual: Ask first., commands: [acme ask] }] }`;
    const page = JSON.stringify((await pageOf({ [id]: added }, {}, id)).steps);

    expect(page.split('"Ours. Ask first."')).toHaveLength(2);
    expect(page).toContain("acme ask");
  });

  it("show a part's own lines each time that it is used", async () => {
    const files = {
      ...own("steps: [{ use: two }, { use: two, prefix: again_ }, { use: two, prefix: folded_, summary: Both. }]"),
      "two.part": "steps: [{ id: a, summary: A., say: x }, { id: b, summary: B., say: x }]",
    };
    expect(texts((await pageOf(files)).steps)).toEqual(["A.", "B.", "A.", "B.", "Both."]);
  });
});

it("names the group that must approve a line's calls", async () => {
  const call = (id: string, more: string) => `{ id: ${id}, do: vault.step-down, with: { node: vault-0 }, ${more} }`;
  const gate = "gate: { groups: [security] }";
  const calls = [
    call("a", `summary: A., ${gate}`),
    call("b", "summary: B."),
    call("c", gate),
    call("d", "summary: D."),
  ];
  const { steps } = await pageOf(own(`steps: [${calls.join(", ")}]`));

  expect(steps.map(({ who }) => who.replace("sealwatch after 1 approval", ""))).toEqual([
    " from security",
    ", in some cases from security",
    "",
  ]);
});

it("tells a wait without a title from its check", async () => {
  const files = own("steps: [{ id: a, check: vault.leader }, { id: b, wait: vault.leader, until: result.known }]");
  const [check, wait] = texts((await pageOf(files)).steps);

  expect([check, wait]).toEqual([expect.not.stringContaining("Wait"), expect.stringMatching(/^Wait/u)]);
});

describe("the commands of a line", () => {
  const task = (commands: string) =>
    own(
      `steps: [{ id: kube, summary: Look., check: kubernetes.access }, { id: a, summary: Work., manual: x, commands: ${commands} }]`,
    );
  const BRANCHES = `[{ only: kubernetes, run: '\${deletePodCommand("")}' }, { else: '\${restartCommand("")}' }, "\${program} status \${inputs.cluster}"]`;
  const commandsOf = async (commands: string, known?: Known) =>
    (await pageOf(task(commands), known)).steps[1]?.commands;

  it("are labelled by the kind of cluster", async () => {
    expect(await commandsOf(BRANCHES)).toEqual([
      { label: "On Kubernetes", lines: ["kubectl delete pod POD -n NAMESPACE"] },
      { label: "On hosts", lines: ["systemctl restart vault"] },
      { label: "In any case", lines: ["vault status CLUSTER"] },
    ]);
  });

  it("are those of a known cluster, with its values quoted", async () => {
    const known = {
      setup: { platform: "hosts", product: "openbao" },
      site: { commands: { restart: ["rc-service bao restart"] } },
      inputs: { cluster: "a; b" },
    } as const;
    expect(await commandsOf(BRANCHES, known)).toEqual([{ lines: ["rc-service bao restart", "bao status 'a; b'"] }]);
  });

  it("are left out if one depends on an expression", async () => {
    expect(await commandsOf("[ls, { when: steps.kube.reads, run: rm x }]")).toEqual([]);
  });

  it.each(["byHand: [ls]", 'summary: x, byHand: ["${1 + 1}"]'])("are refused as %s", async (keys) => {
    expect(await findingsOf(own(`steps: [{ id: a, say: x, ${keys} }]`))).toEqual([expect.stringContaining("by-hand")]);
  });
});

it("lists every call with its gate, whatever the summaries say, and the recovery's calls apart", async () => {
  const { changes, onFault } = await pageOf(
    own(`
steps:
  - id: all
    summary: Nothing happens here.
    onFault: { include: recover-cluster }
    steps:
      - { id: down, do: vault.step-down, with: { node: vault-0 }, gate: { approvals: 3 } }
      - { id: save, do: vault.snapshot-save, with: { name: a.snap } }`),
  );

  expect(onFault).toEqual(["recover-cluster"]);
  expect(changes.gates).toEqual([
    { approval: expect.stringContaining("one responder"), actions: [expect.stringContaining("snapshot")] },
    {
      approval: expect.stringContaining("3 approvers other than the starter"),
      actions: [expect.stringContaining("step down")],
    },
  ]);
  expect(changes.inRecovery).toContainEqual(expect.stringContaining("Remove a dead member"));
});
