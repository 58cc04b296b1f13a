import { describe, expect, it } from "@jest/globals";
import { parse, stringify } from "yaml";
import { registryFor } from "../../../src/actions/registry.ts";
import { formatFinding } from "../../../src/lib/finding.ts";
import { lintRunbook } from "../../../src/runbook/lint.ts";
import { Runbook } from "../../../src/runbook/schema.ts";
import { parseRunbook } from "../../support/parse-runbook.ts";
import { readText } from "./files.ts";

const manual = `${await readText("docs/writing-runbooks.md")}${await readText("docs/reference/runbook-steps.md")}`;
const [first = "", ...others] = [...manual.matchAll(/^```yaml\n(?<yaml>[^]*?)^```$/gmu)].map(([, yaml]) => yaml);
const blocks = others.map((yaml = "") => parse(yaml) as object[] | Record<string, unknown>);
const keys: Record<string, unknown> = Object.assign({}, ...blocks.filter((block) => !Array.isArray(block)));
const firstLook = Runbook.parse(parse((await readText("runbooks/first-look.yaml")) ?? ""));

function findingsIn(text: string): readonly string[] {
  const parsing = parseRunbook("manual", text);
  const library = {
    ids: [firstLook.id, "sealed-node", "no-leader", "recover-cluster"],
    get: () => firstLook,
    isBroken: () => false,
  };
  const declarations = registryFor([]);
  return (parsing.ok ? lintRunbook(parsing.parsed, declarations, { library }) : parsing.findings).map(formatFinding);
}

describe("the manual for runbooks", () => {
  it("begins with a whole runbook that has no finding", () => {
    expect(findingsIn(first)).toEqual([]);
  });

  it("has recipes that have no finding as the steps of one runbook", () => {
    const { names, goal } = keys;
    const steps = blocks.filter((block) => Array.isArray(block)).flat();
    expect(steps.length).toBeGreaterThan(10);
    expect(findingsIn(stringify({ ...(parse(first) as object), names, goal, steps }))).toEqual([]);
  });
});
