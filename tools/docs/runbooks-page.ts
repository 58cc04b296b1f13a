import type { Runbook } from "../../src/runbook/schema.ts";
import { generatedNote, inCode, markdownTable } from "./markdown.ts";

/** Writes `docs/runbooks.md`: every runbook that is shipped. */
export function runbooksPage(runbooks: readonly Runbook[]): string {
  const rows = runbooks.map(({ id, title, alerts }) => [`[\`${id}\`](#${id}): ${title}`, inCode(alerts) || "-"]);
  return `${generatedNote("runbooks/")}

# Runbooks

Each runbook's tests take every branch on a simulated cluster. [test-results.md](test-results.md) says when it last ran on real servers. To write your own, see [writing-runbooks.md](writing-runbooks.md).

${markdownTable(["runbook", "answers"], rows)}

${runbooks.map(section).join("\n\n")}
`;
}

function section({ id, title, meaning, departs }: Runbook): string {
  const departure = departs === undefined ? "" : `\n\nWhere it departs from the usual advice: ${departs.trim()}`;
  return `## ${id}

**${title}.** ${meaning.trim()}${departure}`;
}
