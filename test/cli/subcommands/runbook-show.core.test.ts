import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import { actions, checks } from "../../../src/actions/registry.ts";
import { renderFlow } from "../../../src/cli/runbook/render-flow.ts";
import { marksOf } from "../../../src/runbook/assembly/marks.ts";
import { builtinRunbooks } from "../../../src/runbook/catalog/layout.ts";
import { constantOf } from "../../../src/runbook/expression/describe-expression.ts";
import { loadWithShipped } from "../../../src/app/load-settings.ts";
import { allSteps } from "../../../src/runbook/steps.ts";
import { flowOf } from "../../../src/runs/engine/flow.ts";
import { flatten } from "../../../src/runs/engine/flow-model.ts";
import { call } from "../captured-io.ts";

const text = (id: string, steps: string): string => `id: ${id}
title: "Hand \\e[31mover"
meaning: The leader is slow.
impact: i
verify: v
escalate: e
rollback: r
inputs:
  cluster: { type: cluster }
steps:${steps}
`;

const HAND_OVER = `
  - { id: leader, title: Who leads?, check: vault.leader, expect: result.known, otherwise: { finish: stopped, say: Nobody. } }
  - { id: down, title: Step down, do: vault.step-down, with: { node: "\${steps.leader.node}" }, gate: { approvals: 2 } }
  - id: look
    when: has(steps.down)
    manual: [Look at it., { when: steps.leader.answered > 2, say: All answered. }, { else: Some did not. }]
    commands: ["\${program} status"]`;

describe("sealwatch runbook show", () => {
  let directory: string;
  const file = (id: string): string => join(directory, "own", `${id}.yaml`);
  const show = async (...args: string[]) => await call(["runbook", "show", ...args]);

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), "sealwatch-show-"));
    await mkdir(join(directory, "own"));
    await writeFile(file("hand-over"), text("hand-over", HAND_OVER));
    const includes = "\n  - { id: first, include: first-look }\n  - { id: then, include: hand-over }";
    await writeFile(file("long"), text("long", includes));
    await writeFile(file("outer"), text("outer", "\n  - { id: all, include: long }"));
    await writeFile(file("tidy"), text("tidy", "\n  - { id: a, do: clean }"));
    await writeFile(file("broken"), text("broken", "\n  - { id: a, check: vault.leeder }"));
    await writeFile(
      join(directory, "sealwatch.yaml"),
      `runbooks: { directories: [own] }
clusters: [{ name: prod, nodes: [{ name: vault-0, address: "https://127.0.0.1:8200" }] }]
calls:
  - { name: clean, description: Deletes old logs., danger: disruptive, program: { argv: [/nowhere/clean] } }
`,
    );
  });

  afterAll(async () => {
    await rm(directory, { recursive: true });
  });

  it("shows a file as a procedure, with its commands and gates, and no control character", async () => {
    const { code, out } = await show(file("hand-over"));

    expect(code).toBe(0);
    expect(out).not.toContain("\u001B");
    expect(out).toMatch(
      /The leader is slow[^]*1\. Who leads\?[^]*2\. Step down[^]*3\. .*Look at it\.[^]*\$ vault status/u,
    );
    expect(out).toMatch(/2 approvers other than the starter.*\n +- Make the active node step down/u);
    expect(out).not.toMatch(/steps\.|is (?:true|false)/u);
  });

  it("adds every text with its alternatives with --full", async () => {
    const { out } = await show(file("hand-over"), "--full");
    expect(out).toContain("Meaning\n  The leader is slow.");
    expect(out).toContain(`
     The work:
     │ Look at it.
     │ if \`answered\` of step 1 is more than 2:
     │   All answered.
     │ otherwise:
     │   Some did not.
     Commands:
     │ $ <program> status`);
  });

  it("shows an include as one line with a link, but never hides its gates", async () => {
    const { out } = await show(file("outer"));
    expect(out).toMatch(/runbook show long[^]*Make the active node step down/u);
    expect(out).not.toContain("Who leads?");
    expect((await show(file("outer"), "--full")).out).toContain("1.2.1  Who leads?");
  });

  it("prints the same flow as JSON", async () => {
    expect(JSON.parse((await show(file("hand-over"), "--json")).out)).toMatchObject({
      id: "hand-over",
      file: file("hand-over"),
      steps: [{ end: { outcome: "stopped" } }, { gate: { danger: "disruptive", approvals: 2 } }, { kind: "manual" }],
      procedure: { steps: [{ text: "Who leads?" }, { text: "Step down." }, { who: "you" }] },
    });
  });

  it("finds a shipped runbook without a configuration, and a team's own with one", async () => {
    expect((await show("first-look")).out).toContain("sealwatch only reads");
    expect((await show("hand-over")).code).toBe(2);
    expect((await show("hand-over", "-c", join(directory, "sealwatch.yaml"))).out).toContain("2. Step down");
  });

  it("shows a custom call with its description and danger, though its program is not on this machine", async () => {
    for (const name of ["tidy", file("tidy")]) {
      const config = ["-c", join(directory, "sealwatch.yaml")];
      expect((await show(name, ...config)).out).toMatch(/other than the starter.*\n +- Deletes old logs\./u);
      const { out } = await show(name, ...config, "--full");
      expect(out).toMatch(/Action: Deletes old logs\.\s+Uses `clean`\.\s+\*Gate, disruptive:/u);
    }
  });

  it.each([
    { name: "a mistyped id", args: () => ["first-lok"], says: 'did you mean "first-look"' },
    { name: "a file with a mistake", args: () => [file("broken")], says: "broken.yaml:11:" },
    { name: "its id", args: () => ["broken", "-c", join(directory, "sealwatch.yaml")], says: "broken.yaml:11:" },
    { name: "a missing file", args: () => [file("none")], says: "none.yaml" },
    { name: "a directory", args: () => [directory], says: "it is not a runbook" },
    { name: "a missing configuration", args: () => ["first-look", "-c", file("none")], says: "none.yaml" },
  ])("shows nothing and says why for $name", async ({ args, says }) => {
    expect(await show(...args())).toEqual({ code: 2, out: "", err: expect.stringContaining(says) });
  });

  it("describes every step of every shipped runbook, with nothing left unfilled and no constant condition", async () => {
    const { runbooks } = await loadWithShipped({ directory: builtinRunbooks, declarations: { checks, actions } });
    expect(runbooks.size).toBeGreaterThan(12);
    for (const entry of runbooks.values()) {
      const flow = flowOf(entry, { checks, actions });
      const described = flatten([...flow.steps, ...flow.onAbort.steps]).map(({ path }) => path);
      const never = allSteps(entry).flatMap(({ path, step }) => (constantOf(step.when) === false ? `${path}.` : []));
      expect(described).toEqual(
        allSteps(entry)
          .filter(
            ({ path, step }) =>
              marksOf(step).repeat === undefined && !never.some((each) => `${path}.`.startsWith(each)),
          )
          .map(({ path }) => path),
      );
      expect(renderFlow(entry.runbook, flow, { styled: false }).join("\n").replaceAll(/\s+/gu, " ")).not.toMatch(
        /undefined|\[object|\b(?:true|false)`? is (?:true|false)|"[\w-]*" is (?:not )?"|[(` ](?:true|false) (?:&&|\|\||\?)/u,
      );
    }
  });
});
