import { renderLines, type FormattedText, type Line, type Part, type Span } from "../../runbook/formatting.ts";

/** Writes a text as GitHub's Markdown. */
export function renderMarkdown(text: FormattedText): string {
  return text.flatMap((part) => renderPart(part)).join("\n\n");
}

function renderPart(part: Part): readonly string[] {
  if (part.kind === "gap") return [];
  if (part.kind === "block") return [fenced(part.text, part.language || "text")];
  if (part.kind === "paragraph") return [paragraph(part.lines, "")];
  const items = part.items.map(({ lines }, index) => {
    const marker = part.start === undefined ? "- " : `${part.start + index}. `;
    return marker + paragraph(lines, " ".repeat(marker.length));
  });
  return [items.join("\n")];
}

/** A line must not begin like a heading, a rule, a table or a list. */
function paragraph(lines: readonly Line[], indent: string): string {
  return lines
    .map((line) =>
      renderLine(line)
        .trim()
        .replace(/^(?:(?=[#+=|:-])|\d+(?=[.)](?:\s|$)))/u, "$&\\"),
    )
    .join(`<br>\n${indent}`);
}

/** Writes a text for a cell of a table, which has only one line of Markdown. */
export function renderCell(text: FormattedText): string {
  const lines = text.flatMap((part) =>
    part.kind === "block"
      ? `<pre>${part.text.split("\n").map(codeSpan).join("<br>")}</pre>`
      : renderLines(part, renderLine).map((line) => line.trim().replace(/^\* /u, "- ")),
  );
  // Some parsers end the cell at a bar behind an even number of backslashes, even in code.
  return lines.join("<br>").replaceAll(/\\+\|?|\|/gu, (found) => {
    if (!found.endsWith("|")) return found;
    return found.length % 2 === 1 ? `\\${found}` : `\\\\${found}`;
  });
}

export function renderLine(line: Line): string {
  const rendered = line.map((span) => renderSpan(span));
  // Two spans of code that touch would be read as one.
  return rendered
    .map((each, at) => (each.startsWith("`") && rendered[at - 1]?.endsWith("`") ? ` ${each}` : each))
    .join("");
}

function renderSpan(span: Span): string {
  switch (span.kind) {
    case "bold":
      return `**${renderLine(span.spans)}**`;
    case "code":
      return codeSpan(span.text);
    case "link":
      if (span.label === undefined) return `<${span.address}>`;
      return `[${literal(span.label)}](${span.address.replaceAll(/[()\\`|]/gu, percentEncoded)})`;
    default:
      // An exclamation mark would turn the link behind it into an image.
      return literal(span.text).replace(/!$/u, "&#33;");
  }
}

function percentEncoded(character: string): string {
  return `%${character.charCodeAt(0).toString(16).toUpperCase()}`;
}

/** GitHub makes links and mentions of these words however they are escaped, but not in code. */
const LINKED = /:\/\/|www\.|@./iu;

const ENTITIES: Readonly<Record<string, string>> = { "&": "&amp;", "<": "&lt;", ">": "&gt;", "`": "&#96;" };

function literal(text: string): string {
  return text.replaceAll(/\S+/gu, (word) => (LINKED.test(word) ? codeSpan(word) : escaped(word)));
}

/** An underscore inside a word is no markup, and names are full of them. */
function escaped(word: string): string {
  return word.replaceAll(/[&<>`\\[\]*~]|(?<![a-z\d])_|_(?![a-z\d])/giu, (sign) => ENTITIES[sign] ?? `\\${sign}`);
}

function codeSpan(text: string): string {
  if (text === "") return "";
  const ticks = "`".repeat(mostBackticks(text) + 1);
  // Markdown takes one space away from each end.
  const space = text.includes("`") || (text.startsWith(" ") && text.endsWith(" ")) ? " " : "";
  return `${ticks}${space}${text}${space}${ticks}`;
}

/** Uses a fence that is longer than any run of backticks in the text. */
export function fenced(text: string, language = "text"): string {
  const fence = "`".repeat(Math.max(2, mostBackticks(text)) + 1);
  return `${fence}${language}\n${text.trimEnd()}\n${fence}`;
}

function mostBackticks(text: string): number {
  return (text.match(/`+/gu) ?? []).reduce((most, ticks) => Math.max(most, ticks.length), 0);
}
