import { formatRunText } from "../../runbook/format-filled.ts";
import { renderLines, formatWritten, type FormattedText, type Line, type Span } from "../../runbook/formatting.ts";
import type { RunbookWithIncludes } from "../../runbook/steps.ts";
import { code, codeBlock, entities, link, oneLine, withoutFences } from "./mrkdwn.ts";

/** Writes a run's text as mrkdwn. `step` is the path of the step that produced it, if that is known. */
export function runText(book: RunbookWithIncludes, text: string, step?: string): string {
  return renderText(formatRunText(book, text, step));
}

/** Like `runText`, as one line of at most `max` characters. */
export function runLine(book: RunbookWithIncludes, text: string, max: number, step?: string): string {
  return oneLine(renderText(formatRunText(book, text, step), code), max);
}

/** For the texts in a runbook's header, which have no values filled in. */
export function headerText(text: string): string {
  return renderText(formatWritten(text));
}

/** Like `headerText`, as one line of at most `max` characters. */
export function headerLine(text: string, max: number): string {
  return oneLine(renderText(formatWritten(text), code), max);
}

/** Slack has no markup for lists, so their markers stay as typed. */
export function renderText(text: FormattedText, renderBlock: (text: string) => string = codeBlock): string {
  return text
    .flatMap((part) => (part.kind === "block" ? renderBlock(part.text) : renderLines(part, renderLine)))
    .join("\n");
}

/** The backticks of neighbouring spans could add up to three. */
function renderLine(line: Line): string {
  return withoutFences(line.map((span) => renderSpan(span)).join(""));
}

function renderSpan(span: Span): string {
  if (span.kind === "bold") return `*${renderLine(span.spans)}*`;
  if (span.kind !== "link") return span.kind === "code" ? `\`${entities(span.text)}\`` : entities(span.text);
  return (span.label === undefined ? undefined : link(span.address, span.label)) ?? `<${entities(span.address)}>`;
}
