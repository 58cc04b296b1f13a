import { cleanText } from "../../runbook/formatting.ts";
import type { Runbook } from "../../runbook/schema.ts";
import type { Procedure, ProcedureStep } from "../../runs/procedure/procedure.ts";
import { markerOf, sectionsOf, type LinkedText, type ProcedureSection } from "../../runs/procedure/sections.ts";
import { bold, describeInputs, prose, wrapped, type Style } from "./render-prose.ts";

/** Renders a runbook's page as lines for the terminal. */
export function renderProcedure(runbook: Runbook, procedure: Procedure, style: Style): readonly string[] {
  const { id, title, alerts } = runbook;
  const section = (heading: string, lines: readonly string[]): readonly string[] => [
    "",
    bold(heading, style),
    ...lines,
  ];
  return [
    `${bold(title, style)} (${id})`,
    ...(alerts.length === 0 ? [] : prose(`Answers ${alerts.join(", ")}.`, "", style)),
    ...sectionsOf(runbook, procedure).flatMap((each) => section(each.heading, renderSection(each, style))),
    ...section(
      "Inputs",
      describeInputs(runbook).flatMap((line) => prose(line, "  ", style)),
    ),
  ];
}

function renderSection(section: ProcedureSection, style: Style): readonly string[] {
  if ("text" in section) return prose(section.text, "  ", style);
  const notes = section.notes.flatMap((note) => prose(typeof note === "string" ? note : linked(note), "  ", style));
  if ("steps" in section)
    return [...renderSteps(section.steps, "  ", 0, style), ...(notes.length > 0 ? ["", ...notes] : [])];
  const gates = section.changes.flatMap(({ approval, actions }) => [
    ...prose(`${approval}:`, "  ", style),
    ...prose(actions.map((action) => `- ${action}`).join("\n"), "  ", style),
  ]);
  return [...gates, ...notes];
}

function linked([before, runbook, after]: LinkedText): string {
  return `${before}\`${runbook}\`${after}`;
}

/** A command is never wrapped, so that it can be copied. */
function renderSteps(steps: readonly ProcedureStep[], indent: string, depth: number, style: Style): readonly string[] {
  const width = markerOf(steps.length - 1, depth).length + 2;
  const inside = indent + " ".repeat(width);
  return steps.flatMap(({ text, who, runbooks, commands, steps: inner }, index) => [
    ...wrapped(text, indent + `${markerOf(index, depth)}.`.padEnd(width), inside, style),
    ...(who === "" ? [] : [`${inside}(by ${who})`]),
    ...commands.flatMap(({ label, lines }) => [
      ...(label === undefined ? [] : [`${inside}${label}:`]),
      ...lines.map((line) => `${inside}  $ ${cleanText(line)}`),
    ]),
    ...runbooks.map((id) => `${inside}More: sealwatch runbook show ${id}`),
    ...renderSteps(inner, inside, depth + 1, style),
  ]);
}
