import { readFileSync } from "node:fs";
import { expect, it } from "@jest/globals";
import { differences, findingsOf, load, own } from "./folder.ts";

const MAIN = own(`
steps:
  - { id: leader, check: vault.leader }
  - use: own.work
  - { id: later, say: "Later: \${twice}" }
names: { active: steps.leader.node }`);

const SECTION = `
steps:
  - { id: work, say: "Work on \${active} of \${inputs.cluster}." }
goal:
  - { check: vault.leader, expect: result.node == active, shows: { yes: Still active., no: it changed. } }
names: { twice: active + active }`;

const withSection = (text: string) => ({ ...MAIN, "own.work.part": text });

it("reads its runbook's inputs, steps and names, and adds its own names and goal", async () => {
  const says = ["Work on vault-0 of prod.", "Later: vault-0vault-0", "Still active."];
  expect(await differences(withSection(SECTION), { expect: { outcome: "resolved", says } })).toEqual([]);
});

it("is loaded through its runbook, and changes that runbook's digest", async () => {
  const [before, after] = [
    await load(withSection(SECTION), ["own.work.part"]),
    await load(withSection(`${SECTION}\n# x`)),
  ];

  expect([[...before.runbooks.keys()], before.parts]).toEqual([["own"], undefined]);
  expect(after.runbooks.get("own")?.digest).not.toBe(before.runbooks.get("own")?.digest);
});

it.each([
  ["a step", "inputs.cluster", "inputs.nope", "own.work.part.yaml:2 expression-type"],
  ["the goal", "result.node", "result.nope", "own.work.part.yaml:4 expression-type"],
  ["an unused name", "{ twice", "{ idle: today, twice", "own.work.part.yaml:5 unused-name"],
  ["a name that is taken", "{ twice", "{ active: today, twice", "own.work.part.yaml:5 name-hides"],
  ["a key", "goal:", "inputs:", "own.work.part.yaml:3 unknown-key"],
  ["its use of itself", "goal:", "  - use: own.work\ngoal:", "own.work.part.yaml:3 broken-part"],
])("has a mistake in %s reported once, in its own file", async (_what, from, to, finding) => {
  expect(await findingsOf(withSection(SECTION.replace(from, to)))).toEqual([expect.stringContaining(finding)]);
});

it("refuses inputs for a section, and a section without a runbook", async () => {
  const given = own("steps: [{ use: own.work, with: { a: 1 } }]");

  expect(await findingsOf({ ...given, "own.work.part": "steps: [{ id: a, say: x }]" })).toEqual([
    expect.stringContaining("own.yaml:1 part-inputs"),
  ]);
  expect(await findingsOf({ "lost.work.part": "steps: [{ id: a, say: x }]" })).toEqual([
    expect.stringContaining("lost.work.part.yaml:1 unknown-runbook"),
  ]);
});

it("lets a team replace one section of a shipped runbook", async () => {
  const { runbooks, findings } = await load(
    {
      "high-latency.verify.part":
        "steps: [{ id: stays_well, check: vault.latency }, { id: still_well, title: Ours, check: vault.latency }]",
    },
    ["high-latency"],
  );

  expect(findings.filter(({ rule }) => rule !== "unused-name")).toEqual([]);
  expect(runbooks.get("high-latency")?.runbook.steps).toContainEqual(expect.objectContaining({ title: "Ours" }));
});

it("plays a team's test of a shipped runbook with the team's section", async () => {
  const shipped = readFileSync("runbooks/parts/emergency-seal.seal.part.yaml", "utf8");
  const section = shipped.replace("do: vault.seal-cluster", "$&\n    gate: { groups: [security] }");
  const test = {
    inputs: { reason: "a token has leaked" },
    people: [
      { at: "measure", answer: "seal everything" },
      { at: "seal_all", by: "approver", approve: "prod", refused: "group" },
      { at: "seal_all", abort: "nobody of security is there" },
    ],
    expect: { outcome: "aborted", gates: [{ step: "seal_all", outcome: "voided" }] },
  };
  const play = async (files) => await differences(files, test, { id: "emergency-seal" });

  expect(await play({ "emergency-seal.seal.part": section })).toEqual([]);
  expect(await play({})).toEqual([expect.stringContaining("was not refused")]);
});
