import type { Rule } from "../../src/alerting/rule-files.ts";
import type { Runbook } from "../../src/runbook/schema.ts";
import { generatedNote, inCode, markdownTable } from "./markdown.ts";

/** Writes `docs/reference/runbooks.md`: every runbook that is shipped. */
export function runbooksPage(runbooks: readonly Runbook[], rules: readonly Rule[]): string {
  const rows = runbooks.map(({ id, title, alerts }) => {
    const opening = rules.filter(({ labels }) => labels.runbook === id).map(({ alert }) => alert);
    return [`[\`${id}\`](#${id}): ${title}`, inCode([...new Set([...alerts, ...opening])]) || "-"];
  });
  return `${generatedNote("runbooks/")}

# Runbooks

Each runbook's tests take every branch on a simulated cluster. [The test results](../development/test-results.md) say which runbooks ran on real servers at one commit. You can [adapt them](../adapting-runbooks.md), or [write your own](../writing-runbooks.md).

${markdownTable(["runbook", "answers"], rows)}

${runbooks.map(section).join("\n\n")}
`;
}

function section({ id, title, meaning, departs }: Runbook): string {
  const departure = departs === undefined ? "" : `\n\nWhere it departs from the usual advice: ${departs.trim()}`;
  return `## ${id}

**${title}.** ${meaning.trim()}${departure}`;
}
