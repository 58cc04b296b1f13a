import { describe, expect, it } from "@jest/globals";
import { actions, checks } from "../../../src/actions/registry.ts";
import { compileSteps } from "../../../src/runbook/compile-step.ts";
import { createOutputsCompiler } from "../../../src/runbook/outputs.ts";
import { writeCauses } from "../../../src/runbook/render-text.ts";
import type { Runbook } from "../../../src/runbook/schema.ts";
import { readShipped } from "../../support/shipped-runbook.ts";

const runbook = (id: string): Runbook => readShipped(id).runbook;

/** The table of causes when `vault.host` names no shortage, and `vault-1` in the list `unknown`. */
function tableWith(unknown: string): string {
  const { typesOf } = createOutputsCompiler({ checks, actions }, runbook);
  const steps = compileSteps(runbook("no-leader"), { checks, actions }, typesOf);
  const table = steps.find(({ step }) => step.id === "numbers")?.compiled;
  if (table?.kind !== "causes") throw new Error("no-leader has no table of causes with the id numbers");
  const lists = ["full", "waiting", "busy", "memory", "disk_unknown", "cpu_unknown", "memory_unknown"];
  const nobody = Object.fromEntries(lists.map((list) => [`${list}_names`, []]));
  const host = { ...nobody, words: ["vault-1: …"], [unknown]: ["vault-1"] };
  return writeCauses(table, { inputs: {}, steps: { host } }).text;
}

describe("the runbook no-leader", () => {
  it.each([
    { unknown: "memory_unknown_names", says: "CPU and memory: not fully known. Memory use is unknown on vault-1." },
    { unknown: "cpu_unknown_names", says: "CPU and memory: not fully known. CPU use is unknown on vault-1." },
    { unknown: "disk_unknown_names", says: "Disk: unknown on vault-1." },
  ])("calls a node in $unknown unknown, not good", ({ unknown, says }) => {
    expect(tableWith(unknown)).toContain(says);
  });
});
