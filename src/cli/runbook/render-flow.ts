import { stripVTControlCharacters } from "node:util";
import { cleanText, formatLine, formatWritten } from "../../runbook/formatting.ts";
import { defaultText } from "../../runbook/input-value.ts";
import type { Runbook } from "../../runbook/schema.ts";
import type { Input } from "../../runbook/input-schema.ts";
import { flatten, isFolded, type Flow, type FlowStep, type FlowText } from "../../runs/engine/flow-model.ts";
import { renderLine, renderTerminalText } from "../run/render-text.ts";

/** `full` adds every text, and the steps of long includes. `styled` allows ANSI codes. */
export type RenderOptions = { readonly full: boolean; readonly styled: boolean };

/** Renders a runbook's flow as lines for the terminal. */
export function renderFlow(runbook: Runbook, flow: Flow, options: RenderOptions): readonly string[] {
  const { id, title, alerts, inputs } = runbook;
  const section = (heading: string, lines: readonly string[]): readonly string[] =>
    lines.length === 0 ? [] : ["", bold(heading, options), ...lines];
  const sentences = (lines: readonly string[]): readonly string[] =>
    lines.flatMap((line) => prose(line, "  ", options));
  const header = (heading: string, text: string | undefined): readonly string[] =>
    section(heading, options.full && text !== undefined ? prose(text, "  ", options) : []);
  return [
    `${bold(title, options)} (${id})`,
    ...(alerts.length === 0 ? [] : prose(`Answers ${alerts.join(", ")}.`, "", options)),
    ...prose(flow.summary.join(" "), "", options),
    ...header("What it means", runbook.meaning),
    ...header("Impact", runbook.impact),
    ...section("Inputs", sentences(Object.entries(inputs).map(([name, input]) => describeInput(name, input)))),
    ...section("Steps", renderSteps(flow.steps, "  ", options)),
    ...section("Names in the conditions", sentences(flow.names.map(({ name, means }) => `- \`${name}\`: ${means}`))),
    ...section("How it ends", sentences(flow.ends)),
    ...section("If a person aborts", [
      ...sentences([flow.onAbort.says]),
      ...renderSteps(flow.onAbort.steps, "  ", options),
    ]),
    ...header("Done when", runbook.verify),
    ...header("Escalate", runbook.escalate),
    ...header("How to go back", runbook.rollback),
    ...header("Where this departs from the usual advice", runbook.departs),
  ];
}

function describeInput(name: string, input: Input): string {
  const fallback = defaultText(input);
  const type = input.type === "enum" ? `one of ${input.options.join(", ")}` : input.type;
  const about = [...(type === name ? [] : [type]), ...(fallback === undefined ? [] : [`default: ${fallback || '""'}`])];
  return `\`${name}\`${about.length === 0 ? "" : ` (${about.join("; ")})`}${input.description === undefined ? "" : `: ${input.description}`}`;
}

function renderSteps(steps: readonly FlowStep[], indent: string, options: RenderOptions): readonly string[] {
  const width = Math.max(0, ...steps.map(({ number }) => number.length)) + 2;
  const inside = indent + " ".repeat(width);
  return steps.flatMap((step, index) => {
    const { number, path, title, texts, meanings } = step;
    const folded = !options.full && isFolded(step);
    // A gate is never folded away.
    const inner = folded ? flatten(step.steps).filter(({ gate }) => gate !== undefined) : step.steps;
    const sentences = [...sentencesAbout(step, options), ...(folded ? [describeFolded(step, inner)] : [])];
    return [
      ...(index > 0 && options.full ? [""] : []),
      `${indent}${number.padEnd(width)}${bold(title, options)}${options.full ? ` (${path})` : ""}`,
      ...sentences.flatMap((sentence) => wrap(renderLine(formatLine(sentence), options.styled), inside, `${inside}  `)),
      ...(options.full ? prose(meanings.join("\n"), inside, options) : []),
      ...(options.full ? texts.flatMap((text) => renderFlowText(text, inside, options)) : []),
      ...renderSteps(inner, inside, options),
    ];
  });
}

function sentencesAbout({ kind, onlyIf, does, call, gate, end }: FlowStep, { full }: RenderOptions): readonly string[] {
  return [
    ...(onlyIf === undefined ? [] : [`Only if ${onlyIf}.`]),
    ...does,
    ...(call !== undefined && (full || kind === "do") ? [`Uses ${call}.`] : []),
    ...(gate === undefined ? [] : [`*Gate, ${gate.danger}:* ${gate.says}`]),
    ...(end === undefined ? [] : [`→ ${end.says}`]),
  ];
}

function describeFolded({ steps }: FlowStep, shown: readonly FlowStep[]): string {
  const others = shown.length === 0 ? "None has a gate." : "These have a gate:";
  return `Its steps are ${steps[0]?.number} to ${steps.at(-1)?.number}; --full shows them. ${others}`;
}

function renderFlowText(
  { label, isCommand, parts }: FlowText,
  indent: string,
  options: RenderOptions,
): readonly string[] {
  const lines = parts.flatMap(({ when, text }) => {
    const bar = `${indent}│ ${when === undefined ? "" : "  "}`;
    return [
      ...(when === undefined ? [] : prose(`${when}:`, `${indent}│ `, options)),
      ...(isCommand
        ? cleanText(text)
            .split("\n")
            .map((line, index) => `${bar}${index === 0 ? "$" : ">"} ${line}`)
        : prose(text, bar, options)),
    ];
  });
  return [...prose(`${label}:`, indent, options), ...lines];
}

function prose(text: string, indent: string, { styled }: RenderOptions): readonly string[] {
  return formatWritten(text).flatMap((part) => {
    const lines = renderTerminalText([part], { indent: "", styled });
    if (part.kind === "block") return lines.map((line) => indent + line);
    return lines.flatMap((line) => wrap(line, indent, part.kind === "list" ? `${indent}  ` : indent));
  });
}

function bold(text: string, { styled }: RenderOptions): string {
  const spans = formatLine(text);
  return renderLine(styled ? [{ kind: "bold", spans }] : spans, styled);
}

const WIDTH = 100;

/** A terminal would break a line within a word, and at the left edge. */
function wrap(text: string, first: string, rest: string): readonly string[] {
  const [word = "", ...words] = text.split(" ");
  const lines = [first + word];
  for (const next of words) {
    const longer = `${lines.at(-1)} ${next}`;
    if (stripVTControlCharacters(longer).length > WIDTH) lines.push(rest + next);
    else lines[lines.length - 1] = longer;
  }
  return lines.map((line) => line.trimEnd());
}
