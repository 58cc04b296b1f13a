import type { DrillResult } from "./result.ts";
import { formatDuration } from "../../lib/duration.ts";
import { formatIsoTime } from "../../lib/iso-time.ts";
import type { FormattedText } from "../../runbook/formatting.ts";
import { renderCell, renderMarkdown } from "../../runs/export/render-markdown.ts";

/** A restore drill in Markdown, for the team's records or an auditor. */
export function drillReport(result: DrillResult): string {
  const { cluster, destination, passed, summary, snapshot, startedAt, durationMs, waitedMs, notRecorded } = result;
  const facts = [
    ["Destination", destination],
    ["Snapshot", snapshot === "" ? "none" : snapshot],
    ["Started", formatIsoTime(startedAt)],
    ["Duration", formatDuration(durationMs)],
    ...(waitedMs === 0 ? [] : [["Waiting for key shares, besides", formatDuration(waitedMs)]]),
    ["Recorded", notRecorded === undefined ? "yes" : `no: ${notRecorded}`],
  ];
  const stages = result.stages.map((stage) => [
    stage.name,
    stage.ok ? "ok" : "failed",
    formatDuration(stage.durationMs),
    stage.text,
  ]);
  const comparisons = result.comparisons.map(({ subject, verdict, text }) => [subject, verdict, text]);
  const parts = [
    `# Restore drill of ${cluster}: ${passed ? "passed" : "failed"}`,
    renderMarkdown(escapeMarkup(summary)),
    table(["Fact", "Value"], facts),
    "## Stages",
    table(["Stage", "Result", "Time", "Seen"], stages),
    "## The copy against the source",
    comparisons.length === 0 ? "Nothing was compared." : table(["Subject", "Verdict", "Seen"], comparisons),
  ];
  return `${parts.join("\n\n")}\n`;
}

function table(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const lines = [
    header,
    header.map(() => "---"),
    ...rows.map((row) => row.map((cell) => renderCell(escapeMarkup(cell)))),
  ];
  return lines.map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}

/** Names of files, mounts and policies must not become markup. */
function escapeMarkup(text: string): FormattedText {
  return [{ kind: "paragraph", lines: [[{ kind: "text", text: text.replaceAll(/\s+/gu, " ") }]] }];
}
