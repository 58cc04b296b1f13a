/* The shipped runbooks are meant to be read and copied. These tests hold their files and pages to that. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "@jest/globals";
import { parse } from "yaml";
import { declarations } from "../../../src/app/core.ts";
import { loadWithShipped } from "../../../src/app/load-settings.ts";
import { renderProcedure } from "../../../src/cli/runbook/render-procedure.ts";
import { builtinRunbooks } from "../../../src/runbook/catalog/layout.ts";
import { procedureOf, type ProcedureStep } from "../../../src/runs/procedure/procedure.ts";
import { SHIPPED_FILES, shippedFile } from "../../support/shipped-files.ts";

const MAIN = ["sealed-node", "no-leader", "high-latency", "emergency-seal", "upgrade"];

const read = (name: string) => readFileSync(shippedFile(name), "utf8");
const linesOf = (name: string) => read(name).trimEnd().split("\n").length;
const depthOf = ({ steps }) => (steps === undefined ? 0 : 1 + Math.max(...steps.map(depthOf)));
const flat = (steps: readonly ProcedureStep[]) => steps.flatMap((step) => [step, ...flat(step.steps)]);
const summariesOf = (lines) => lines.flatMap((line) => [line.summary, ...summariesOf(line.lines)]);

const { runbooks } = await loadWithShipped({ directory: builtinRunbooks, declarations });

describe.each(MAIN)("the main runbook %s", (id) => {
  it("has at most 200 lines, and three levels of steps", () => {
    expect(linesOf(`${id}.yaml`)).toBeLessThanOrEqual(200);
    expect(depthOf(parse(read(`${id}.yaml`)))).toBeLessThanOrEqual(3);
  });

  it("has a page of at most 700 words, with commands", () => {
    const entry = runbooks.get(id);
    const page = renderProcedure(entry.runbook, procedureOf(entry, declarations), { styled: false }).join("\n");

    expect(page.split(/\s+/u).length).toBeLessThanOrEqual(700);
    expect(page).toContain("$ vault ");
  });
});

it("has no part of more than 250 lines", () => {
  expect(SHIPPED_FILES.filter((name) => name.endsWith(".part.yaml") && linesOf(name) > 250)).toEqual([]);
});

it("has the steps before the names in every file, and reads no stop's result by hand", () => {
  expect(SHIPPED_FILES.filter((name) => /^names:[^]*^steps:/mu.test(read(name)))).toEqual([]);
  expect(SHIPPED_FILES.filter((name) => read(name).includes("stopped.orValue"))).toEqual([]);
});

it("uses every section", () => {
  const sections = SHIPPED_FILES.flatMap((name) => /^([^.]+[.][^.]+)[.]part[.]yaml$/u.exec(name)?.[1] ?? []);
  const texts = [...runbooks.values()].map(({ text }) => text).join("\n");

  expect(sections.length).toBeGreaterThan(10);
  expect(sections.filter((name) => !texts.includes(`# file: ${name}.part.yaml`))).toEqual([]);
});

it.each([...runbooks.keys()])("has only lines that the author wrote on the page of %s, and whole commands", (id) => {
  const entry = runbooks.get(id);
  const steps = flat(procedureOf(entry, declarations).steps);
  const written = summariesOf(entry.outline.lines);

  expect(steps.map(({ text }) => text).filter((text) => !written.includes(text))).toEqual([]);
  expect(
    steps
      .flatMap(({ commands }) => commands.flatMap(({ lines }) => lines))
      .filter((line) => /…|\$\{|<\w+>/u.test(line)),
  ).toEqual([]);
});
