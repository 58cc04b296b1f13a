import type { Timestamp } from "../../lib/clock.ts";
import { formatDuration } from "../../lib/duration.ts";
import { html, type Html } from "../../lib/html.ts";
import { toIso } from "../../lib/iso-time.ts";
import type { Actor } from "../../people/access/person.ts";
import {
  cleanText,
  formatUntrusted,
  formatLine,
  type FormattedText,
  type Line,
  type Part,
  type Span,
} from "../../runbook/formatting.ts";

/** When a page is rendered, and whether its reader may see more than a summary. */
export type Reader = { readonly now: Timestamp; readonly mayRead: boolean; readonly actor?: Actor | undefined };

/** A value from the store, or why it cannot be read. */
export type StoreReadResult<T> =
  { readonly ok: true; readonly value: T } | { readonly ok: false; readonly why: string };

/** Renders a text. A string counts as untrusted: it makes no link and no block of code. */
export function prose(text: FormattedText | string): Html {
  return html`${(typeof text === "string" ? formatUntrusted(text) : text).map((part) => renderPart(part))}`;
}

/** Renders a text within a line. A string has `code` and *bold* only. */
export function inline(text: FormattedText | string): Html {
  if (typeof text === "string") return renderLine(formatLine(text));
  const lines = text.flatMap((part): readonly Line[] => {
    if (part.kind === "block") return [[{ kind: "code", text: part.text }]];
    if (part.kind === "list") return part.items.flatMap((item) => item.lines);
    return part.kind === "paragraph" ? part.lines : [];
  });
  return html`${lines.map((line, index) => html`${index > 0 && " "}${renderLine(line)}`)}`;
}

/** Renders untrusted text in which only backticks are markup. */
export function logText(text: string): Html {
  return html`${cleanText(text)
    .split(/`([^`]+)`/u)
    .map((piece, index) => (index % 2 === 0 ? piece : html`<code>${piece}</code>`))}`;
}

function renderPart(part: Part): Html | undefined {
  if (part.kind === "gap") return undefined;
  if (part.kind === "block") return html`<pre>${part.text}</pre>`;
  if (part.kind === "paragraph") return html`<p>${withBreaks(part.lines)}</p>`;
  const items = part.items.map(({ lines }) => html`<li>${withBreaks(lines)}</li>`);
  return part.start === undefined ? html`<ul>${items}</ul>` : html`<ol start="${part.start}">${items}</ol>`;
}

function withBreaks(lines: readonly Line[]): Html {
  return html`${lines.map((line, index) => html`${index > 0 && html`<br />`}${renderLine(line)}`)}`;
}

function renderLine(line: Line): Html {
  return html`${line.map((span) => renderSpan(span))}`;
}

function renderSpan(span: Span): Html | string {
  if (span.kind === "bold") return html`<b>${renderLine(span.spans)}</b>`;
  if (span.kind === "link") return html`<a href="${span.address}" rel="noreferrer">${span.label ?? span.address}</a>`;
  return span.kind === "code" ? html`<code>${span.text}</code>` : span.text;
}

export type KnownInputs = Readonly<Record<string, string>>;

const INPUT = /^\s*inputs[.](?<name>[a-z][a-z0-9_]*)\s*$/u;

/**
 * Previews a template without evaluating it: `${inputs.x}` becomes its value, or `<x>` if it has none yet. Any other
 * expression becomes `…`.
 */
export function templateText(text: string, inputs: KnownInputs): string {
  let shown = "";
  let position = 0;
  for (let start = text.indexOf("${"); start !== -1; start = text.indexOf("${", position)) {
    const end = endOfExpression(text, start + 2);
    const name = INPUT.exec(text.slice(start + 2, end))?.groups?.["name"];
    shown += `${text.slice(position, start)}${name === undefined ? "…" : valueOf(inputs, name)}`;
    position = end + 1;
  }
  return (shown + text.slice(position)).replaceAll(/…(?:\s*…)+/gu, "…");
}

function valueOf(inputs: KnownInputs, name: string): string {
  return (Object.hasOwn(inputs, name) ? inputs[name] : undefined) ?? `<${name}>`;
}

/** Finds the brace that closes an expression, skipping strings and nested braces. */
function endOfExpression(text: string, from: number): number {
  let depth = 0;
  let quote: string | undefined;
  for (let index = from; index < text.length; index++) {
    const character = text[index];
    if (quote !== undefined) {
      if (character === "\\") index++;
      else if (character === quote) quote = undefined;
    } else if (character === '"' || character === "'") quote = character;
    else if (character === "{") depth++;
    else if (character === "}" && depth-- === 0) return index;
  }
  return text.length;
}

/** `2026-11-22 03:14:05 UTC` */
export function timeTag(at: Timestamp): Html {
  const iso = toIso(at);
  return html`<time datetime="${iso}">${iso.slice(0, 19).replace("T", " ")} UTC</time>`;
}

/** `03:14:05 UTC`, with the date if it is not the same day as `near`. */
export function clockTag(at: Timestamp, near: Timestamp): Html {
  const iso = toIso(at);
  return iso.slice(0, 10) === toIso(near).slice(0, 10)
    ? html`<time datetime="${iso}">${iso.slice(11, 19)} UTC</time>`
    : timeTag(at);
}

/** `22 Nov, 03:14 UTC` */
export function dateTag(at: Timestamp): Html {
  const [, day, month] = new Date(at).toUTCString().split(" ");
  return html`<time datetime="${toIso(at)}">${Number(day)} ${month}, ${toIso(at).slice(11, 16)} UTC</time>`;
}

/** Without milliseconds, and from ten minutes on without seconds. */
export function briefDuration(milliseconds: number): string {
  return formatDuration(
    milliseconds < 600_000 ? Math.max(1000, milliseconds) : Math.round(milliseconds / 60_000) * 60_000,
  );
}

/** `3m ago` or `in 12m 5s` */
export function formatRelativeTime(at: Timestamp, now: Timestamp): string {
  return at <= now ? `${formatDuration(now - at)} ago` : `in ${formatDuration(at - now)}`;
}
