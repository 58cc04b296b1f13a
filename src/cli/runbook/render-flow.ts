import { cleanText } from "../../runbook/formatting.ts";
import type { Runbook } from "../../runbook/schema.ts";
import type { Flow, FlowStep, FlowText } from "../../runs/engine/flow-model.ts";
import { bold, describeInputs, prose, wrapped, type Style } from "./render-prose.ts";

/** Renders every step of a runbook, with its conditions and texts, as lines for the terminal. */
export function renderFlow(runbook: Runbook, flow: Flow, style: Style): readonly string[] {
  const { id, title, alerts } = runbook;
  const section = (heading: string, lines: readonly string[]): readonly string[] =>
    lines.length === 0 ? [] : ["", bold(heading, style), ...lines];
  const sentences = (lines: readonly string[]): readonly string[] => lines.flatMap((line) => prose(line, "  ", style));
  const header = (heading: string, text: string | undefined): readonly string[] =>
    section(heading, text === undefined ? [] : prose(text, "  ", style));
  return [
    `${bold(title, style)} (${id})`,
    ...(alerts.length === 0 ? [] : prose(`Answers ${alerts.join(", ")}.`, "", style)),
    ...prose(flow.summary.join(" "), "", style),
    ...header("Meaning", runbook.meaning),
    ...header("Impact", runbook.impact),
    ...section("Inputs", sentences(describeInputs(runbook))),
    ...section("Steps", renderSteps(flow.steps, "  ", style)),
    ...section("Names in the conditions", sentences(flow.names.map(({ name, means }) => `- \`${name}\`: ${means}`))),
    ...section("How it ends", sentences(flow.ends)),
    ...section("If a person aborts", [
      ...sentences([flow.onAbort.says]),
      ...renderSteps(flow.onAbort.steps, "  ", style),
    ]),
    ...header("Done when", runbook.verify),
    ...header("Rollback", runbook.rollback),
    ...header("Escalation", runbook.escalate),
    ...header("Why not the usual way", runbook.departs),
  ];
}

function renderSteps(steps: readonly FlowStep[], indent: string, style: Style): readonly string[] {
  const width = Math.max(0, ...steps.map(({ number }) => number.length)) + 2;
  const inside = indent + " ".repeat(width);
  return steps.flatMap((step, index) => {
    const { number, path, title, texts, meanings } = step;
    return [
      ...(index > 0 ? [""] : []),
      `${indent}${number.padEnd(width)}${bold(title, style)} (${path})`,
      ...sentencesAbout(step).flatMap((sentence) => wrapped(sentence, inside, `${inside}  `, style)),
      ...prose(meanings.join("\n"), inside, style),
      ...texts.flatMap((text) => renderFlowText(text, inside, style)),
      ...renderSteps(step.steps, inside, style),
    ];
  });
}

function sentencesAbout({ onlyIf, does, call, gate, end }: FlowStep): readonly string[] {
  return [
    ...(onlyIf === undefined ? [] : [`Only if ${onlyIf}.`]),
    ...does,
    ...(call === undefined ? [] : [`Uses ${call}.`]),
    ...(gate === undefined ? [] : [`*Gate, ${gate.danger}:* ${gate.says}`]),
    ...(end === undefined ? [] : [`→ ${end.says}`]),
  ];
}

function renderFlowText({ label, isCommand, parts }: FlowText, indent: string, style: Style): readonly string[] {
  const lines = parts.flatMap(({ when, text }) => {
    const bar = `${indent}│ ${when === undefined ? "" : "  "}`;
    return [
      ...(when === undefined ? [] : prose(`${when}:`, `${indent}│ `, style)),
      ...(isCommand
        ? cleanText(text)
            .split("\n")
            .map((line, index) => `${bar}${index === 0 ? "$" : ">"} ${line}`)
        : prose(text, bar, style)),
    ];
  });
  return [...prose(`${label}:`, indent, style), ...lines];
}
