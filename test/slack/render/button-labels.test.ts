import { readdirSync } from "node:fs";
import { expect, it } from "@jest/globals";
import { builtinRunbooks } from "../../../src/runbook/catalog/layout.ts";
import { optionsOf, readInputText, valueHint } from "../../../src/runbook/input-value.ts";
import { allSteps } from "../../../src/runbook/steps.ts";
import { describeValidAnswers } from "../../../src/runs/engine/view.ts";
import { alertCard } from "../../../src/slack/render/alert-card.ts";
import { offerButtons } from "../../../src/slack/render/run-buttons.ts";
import { readShipped } from "../../support/shipped-runbook.ts";
import { shippedLabel } from "../../support/shipped-wording.ts";
import { buttonLabels, longLabels } from "../button-labels.ts";
import {
  alertGroup,
  asked,
  gateOpened,
  lockedOut,
  manualBegun,
  started,
  stuck,
  unknown,
  waiting,
} from "../timeline.ts";
import { loaded, render } from "./render.ts";

const runbooks = readdirSync(builtinRunbooks)
  .filter((file) => /^[^.]+[.]yaml$/u.test(file))
  .map((file) => readShipped(file.replace(".yaml", "")).runbook);
const steps = runbooks.flatMap((runbook) => allSteps({ runbook, included: {} }).map(({ step }) => step));

it("fits every answer and exit of the shipped runbooks on a button", () => {
  const labels = steps.flatMap((step) => {
    if ("ask" in step) return [...optionsOf(step.answer), "skip"].map((option) => step.labels?.[option] ?? option);
    return "manual" in step ? [...Object.values(step.labels ?? {}), ...Object.values(step.instead ?? {})] : [];
  });
  expect(labels).toContain(shippedLabel("recovery-loop.part", "gone", "done"));
  expect(longLabels(labels)).toEqual([]);
});

it.each([true, false])("fits every shipped runbook on the buttons that start it, with a form: %s", (needsInputs) => {
  const { run } = loaded([started("R1")]);
  const labels = runbooks.flatMap(({ id, title }) => {
    const runbook = { id, title, needsInputs };
    const offer = {
      id,
      title,
      inputs: { cluster: "prod" },
      nodes: ["vault-2.eu-west.example.org"],
      isReady: !needsInputs,
    };
    return [
      ...buttonLabels(
        alertCard({ group: alertGroup(), id: "a", runbook, others: [runbook], runs: [], externalUrl: "" }),
      ),
      ...offerButtons(run, [offer]).map(({ text }) => text),
    ];
  });
  expect(labels.length).toBeGreaterThanOrEqual(3 * runbooks.length);
  expect(longLabels(labels)).toEqual([]);
});

it.each([asked, gateOpened, lockedOut, manualBegun, stuck, unknown, waiting])(
  "neither cuts nor folds a request: %p",
  (events) => {
    const { messages } = render([started("R1"), ...events()]);
    expect(longLabels(buttonLabels(messages))).toEqual([]);
    const sections = messages.flatMap(({ blocks }) => blocks.filter((block) => block.type === "section"));
    expect(new Set(sections.map(({ expand }) => expand))).toEqual(new Set([true]));
  },
);

it("shows no regular expression or filler in the hints and refusals of shipped forms", () => {
  const specs = [
    ...runbooks.flatMap(({ inputs }) => Object.values(inputs)),
    ...steps.flatMap((step) => ("ask" in step ? [step.answer] : [])),
  ].filter((spec) => spec.type === "string");
  const texts = specs.flatMap((spec) => {
    const reading = readInputText(spec, "/ ?");
    return [valueHint(spec) ?? "", describeValidAnswers(spec), reading.ok ? "" : reading.why];
  });
  expect(texts).toContain("24 letters or digits");
  expect(texts.filter((text) => /[[\\{|^]|abc/iu.test(text))).toEqual([]);
});
