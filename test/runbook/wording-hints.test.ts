import { readdirSync } from "node:fs";
import { expect, it } from "@jest/globals";
import { stringify } from "yaml";
import { actions, checks } from "../../src/actions/registry.ts";
import { assemble } from "../../src/runbook/assembly/assemble.ts";
import type { ExtensionFile } from "../../src/runbook/assembly/expand.ts";
import type { RunbookFile } from "../../src/runbook/assembly/sections.ts";
import { isExplicit } from "../../src/runbook/assembly/marks.ts";
import { builtinRunbooks } from "../../src/runbook/catalog/layout.ts";
import { lintRunbook } from "../../src/runbook/lint.ts";
import { parseFile } from "../../src/runbook/parse.ts";
import { ownSteps } from "../../src/runbook/steps.ts";
import { wordingHints } from "../../src/runbook/wording-hints.ts";
import { readShipped } from "../support/shipped-runbook.ts";

const TEXTS = { title: "-", meaning: "-", impact: "-", verify: "-", escalate: "-" };
const HEADER = { id: "own", ...TEXTS, inputs: { cluster: { type: "cluster" } } };
const say = "Start the runbook lost-peer.";

function parse(file: string, value: object): RunbookFile & ExtensionFile {
  const parsing = parseFile(file, stringify(value));
  if (!parsing.ok) throw new Error(JSON.stringify(parsing.findings));
  return parsing.parsed as RunbookFile & ExtensionFile;
}

it.each([
  ["offer: lost-peer", { say }, { offer: "lost-peer" }],
  ["offer: self", { say: "Start this runbook again." }, { offer: "self" }],
  ["warning:", { say: "Do not wipe it." }, { say: [{ warning: "Do not wipe it." }] }],
  ["textFirst: true", { manual: "First drain it.", commands: ["ls"] }, { textFirst: true }],
  ["secrets: true", { manual: "Use your token." }, { secrets: true }],
  ["offer: lost-peer", { check: "vault.leader", otherwise: { say } }, { otherwise: { say, offer: "lost-peer" } }],
])("hints at %j until it is declared, in a runbook, a part and an extension", (declaration, step, declared) => {
  const hints = (more: object, header = {}) => {
    const steps = [{ id: "block", steps: [{ id: "a", ...step, ...more }] }];
    return [
      ...wordingHints("own.yaml", stringify({ ...HEADER, ...header, steps })),
      ...wordingHints("own.part.yaml", stringify({ ...header, steps })),
      ...wordingHints("own.yaml", stringify({ ...header, extends: "own", add: { here: steps } })),
    ];
  };
  const hint = { level: "note", message: expect.stringContaining(declaration) };
  expect(hints({})).toMatchObject([hint, hint, hint]);
  expect([hints(declared), hints({}, { explicit: true })]).toEqual([[], []]);
});

it.each([
  ["dead-button", { say: [{ say, offer: ["self", "nowhere"] }] }],
  ["dead-button", { check: "vault.leader", expect: "result.known", otherwise: { say, offer: "nowhere" } }],
  ["expression-type", { say: [{ say, warning: "${nothing}" }] }],
])("reports %s in a declaration", (rule, step) => {
  const parsed = assemble(parse("own.yaml", { ...HEADER, steps: [{ id: "a", ...step }] }));
  expect(lintRunbook(parsed, { checks, actions })).toMatchObject([{ rule }]);
});

it.each(["runbook", "extension", "part"])("applies `explicit` in a %s only to that file's steps", (chosen) => {
  const file = (id: string) => ({ explicit: id === chosen });
  const part = assemble(parse("p.part.yaml", { ...file("part"), steps: [{ id: "part", say }] }));
  const { runbook } = assemble(
    parse("own.yaml", { ...HEADER, ...file("runbook"), steps: [{ id: "runbook", say }, { point: "here" }] }),
    { names: ["p"], get: () => part, section: () => undefined },
    [
      parse("own.yaml", {
        ...file("extension"),
        extends: "own",
        add: { here: [{ id: "extension", say }, { use: "p" }] },
      }),
    ],
  );
  expect(runbook.steps.filter((step) => isExplicit(runbook, step)).map(({ id }) => id)).toEqual([chosen]);
});

it("leaves no step of a shipped runbook to the wording fallback", () => {
  const ids = readdirSync(builtinRunbooks).flatMap((file) => /^[^.]+(?=[.]yaml$)/u.exec(file) ?? []);
  const inferred = ids.flatMap((id) => {
    const { runbook } = readShipped(id);
    return ownSteps(runbook).flatMap(({ step, path }) => (isExplicit(runbook, step) ? [] : [`${id}: ${path}`]));
  });
  expect(ids).toContain("sealed-node");
  expect(inferred).toEqual([]);
});
