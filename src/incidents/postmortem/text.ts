import type { Timestamp } from "../../lib/clock.ts";
import { formatRunText } from "../../runbook/format-filled.ts";
import { cleanText, type Line } from "../../runbook/formatting.ts";
import { time } from "../../runs/export/markdown.ts";
import { renderLine, renderMarkdown } from "../../runs/export/render-markdown.ts";
import type { AnyRun } from "../../runs/screen/remarks.ts";

/** With the date only if that is not the one of `day`. */
export function clock(at: Timestamp, day: Timestamp): string {
  return time(at).replace(time(day).slice(0, 11), "");
}

/** Untrusted text, of which only the backticks are markup. */
export function spansOf(untrusted: string): Line {
  return cleanText(untrusted)
    .replaceAll(/\s+/gu, " ")
    .split(/`([^`]+)`/u)
    .map((text, index) => ({ kind: index % 2 === 0 ? "text" : "code", text }) as const)
    .filter(({ text }) => text !== "");
}

export function inline(text: string): string {
  return renderLine(spansOf(text));
}

export function quoted(run: AnyRun, text: string): string {
  return renderMarkdown(formatRunText(run, text)).replaceAll(/^/gmu, "> ");
}

export function bulletList(texts: readonly string[]): string {
  const items = texts.map((text) => ({ marker: "-", lines: [spansOf(text)] }));
  return renderMarkdown([{ kind: "list", start: undefined, items }]);
}
