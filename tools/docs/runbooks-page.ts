import type { Rule } from "../../src/alerting/rule-files.ts";
import type { CatalogEntry } from "../../src/runbook/catalog/load.ts";
import type { Summaries } from "../../src/runs/engine/flow-text.ts";
import { procedureOf, type ProcedureStep } from "../../src/runs/procedure/procedure.ts";
import { markerOf, sectionsOf, type LinkedText, type ProcedureSection } from "../../src/runs/procedure/sections.ts";
import { generatedNote, inCode, markdownTable } from "./markdown.ts";

/** The list of the shipped runbooks, and the page of each, by their paths below the repository. */
export function runbookPages(
  entries: readonly CatalogEntry[],
  rules: readonly Rule[],
  summaries: Summaries,
): readonly (readonly [string, string])[] {
  return [
    ["docs/reference/runbooks.md", listPage(entries, rules)],
    ...entries.map((entry) => [`docs/reference/runbooks/${entry.runbook.id}.md`, page(entry, summaries)] as const),
  ];
}

function listPage(entries: readonly CatalogEntry[], rules: readonly Rule[]): string {
  const rows = entries.map(({ runbook: { id, title, alerts } }) => {
    const opening = rules.filter(({ labels }) => labels.runbook === id).map(({ alert }) => alert);
    return [`${link(id, "runbooks/")}: ${title}`, inCode([...new Set([...alerts, ...opening])]) || "-"];
  });
  return `${generatedNote("runbooks/")}

# Runbooks

Each runbook has a page that you can follow by hand while sealwatch is down. Its tests take every branch on a simulated cluster, and [the test results](../development/test-results.md) say which runbooks ran on real servers at one commit. You can [adapt them](../adapting-runbooks.md), or [write your own](../writing-runbooks.md).

${markdownTable(["runbook", "answers"], rows)}
`;
}

function page(entry: CatalogEntry, summaries: Summaries): string {
  const { id, title } = entry.runbook;
  const sections = sectionsOf(entry.runbook, procedureOf(entry, summaries));
  return `${generatedNote(`runbooks/${id}.yaml`)}

# ${title}

This is the runbook [\`${id}\`](../../../runbooks/${id}.yaml). Its commands need \`VAULT_ADDR\` and a login, and you replace the words in capitals. On OpenBao, type \`bao\` for \`vault\`.

${sections.map((section) => `## ${section.heading}\n\n${body(section)}`).join("\n\n")}
`;
}

function body(section: ProcedureSection): string {
  if ("text" in section) return markdown(section.text);
  const notes = section.notes.map((note) => (typeof note === "string" ? note : linked(note)));
  const parts =
    "steps" in section
      ? stepParagraphs(section.steps, "")
      : section.changes.flatMap(({ approval, actions }) => [
          `${approval}:`,
          actions.map((each) => `- ${each}`).join("\n"),
        ]);
  return [...parts, ...notes].join("\n\n");
}

/** Markdown has no letters for a nested list, so every level is numbered. */
function stepParagraphs(steps: readonly ProcedureStep[], indent: string): readonly string[] {
  return steps.flatMap(({ text, who, runbooks, commands, steps: inner }, index) => {
    const marker = `${markerOf(index, 0)}. `;
    const inside = indent + " ".repeat(marker.length);
    const links = runbooks.map((id) => ` ${linked(["More in ", id, "."])}`).join("");
    return [
      `${indent}${marker}${markdown(text)}${links}${who && ` *By ${who}.*`}`,
      ...commands.flatMap(({ label, lines }) => [
        ...(label === undefined ? [] : [`${inside}${label}:`]),
        ["```shell", ...lines, "```"].map((line) => inside + line).join("\n"),
      ]),
      ...stepParagraphs(inner, inside),
    ];
  });
}

/**
 * Converts runbook text to Markdown: `*bold*` becomes `**bold**`, and `<` is escaped so that it is not read as HTML.
 * Code is unchanged.
 */
function markdown(text: string): string {
  return text.replaceAll(/`[^`]*`|\*([^*`]+)\*|</gu, (found, bold?: string) =>
    bold === undefined ? found.replace(/^</u, String.raw`\<`) : `**${bold}**`,
  );
}

function linked([before, id, after]: LinkedText): string {
  return `${before}${link(id, "")}${after}`;
}

function link(id: string, folder: string): string {
  return `[\`${id}\`](${folder}${id}.md)`;
}
