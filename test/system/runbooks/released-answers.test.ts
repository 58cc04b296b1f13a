import { readFileSync } from "node:fs";
import { expect, it } from "@jest/globals";
import { stepAtPath } from "../../../src/runbook/steps.ts";
import { readShipped } from "../../support/shipped-runbook.ts";

/**
 * Every step of release 934bb50c that people answer, with the answers that it accepts. Users' tests and scripts name
 * these, so never edit this fixture.
 */
const RELEASED = JSON.parse(readFileSync(new URL("../../fixtures/released-answers.json", import.meta.url), "utf8"));

function takes(step) {
  if (step === undefined) return "gone";
  if ("ask" in step) return step.answer.options?.join("|") ?? step.answer.type;
  if ("manual" in step) return step.watch === undefined ? "confirm" : "watch";
  return "do" in step ? "do" : "nothing";
}

it.each(Object.keys(RELEASED))("%s keeps the ids and answers of the steps that people answer", (id) => {
  const { runbook } = readShipped(id);
  const now = Object.keys(RELEASED[id]).map((path) => [path, takes(stepAtPath({ runbook, included: {} }, path))]);

  expect(Object.fromEntries(now)).toEqual(RELEASED[id]);
});
