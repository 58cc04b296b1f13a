import { plain } from "../lib/plain-text.ts";
import { redact } from "../lib/secret.ts";

/** A text as Slack, the terminal, the web pages and the export render it. It has no secrets or control characters. */
export type FormattedText = readonly Part[];

/** A numbered list has a `start`. A `gap` is an empty line. */
export type Part =
  | { readonly kind: "paragraph"; readonly lines: readonly Line[] }
  | { readonly kind: "list"; readonly start: number | undefined; readonly items: readonly Item[] }
  | Block
  | { readonly kind: "gap" };

type Block = { readonly kind: "block"; readonly language: string; readonly text: string };

/** `marker` is what was typed before the item's text, such as `- ` or `2. `. Indented lines continue an item. */
type Item = { readonly marker: string; readonly lines: readonly Line[] };

export type Line = readonly Span[];

export type Span =
  { readonly kind: "text" | "code"; readonly text: string } | { readonly kind: "bold"; readonly spans: Line } | Link;

/** Without a label, the address itself is shown. */
type Link = { readonly kind: "link"; readonly address: string; readonly label: string | undefined };

/** The runbook author's text, with `SLOT` in place of each value that was filled in. */
export type AuthoredText = { readonly written: string; readonly values: readonly string[] };

/** `plain` removes these three characters, so they cannot occur in a text. */
export const SLOT = "\uFFF9";
const LINK = "\uFFFA";
const BLOCK = "\uFFFB";

/** Markup that only the author can write. Code is matched so that an address in it stays code. */
export const MARKUP = new RegExp(
  [
    /(?<indent>^[ \t]+)?```(?:(?<language>[\w-]*)[ \t]*\n)?(?<block>[^]+?)\n?[ \t]*```/u,
    /`[^`\n]+`/u,
    // A label hides its address, so the host must come from the author and not from a value.
    /\[(?<label>[^[\]\n]+)\]\((?<target>https?:\/\/[^\s/\\?#()\uFFF9]+(?:[/?#](?:[^\s()]|\([^\s()]*\))*)?)\)/u,
    /(?<bare>https?:\/\/[^\s<>|`"']*[^\s<>|`"'.,:;!?()[\]{}*_~])/u,
  ]
    .map(({ source }) => source)
    .join("|"),
  "gmu",
);

/** For a text that is the author's from end to end, such as those in a runbook's header. */
export function formatWritten(text: string): FormattedText {
  return formatPieces([{ written: cleanText(text), values: [] }]);
}

/** For a text from anyone else. It can have paragraphs, lists, bold and code, but no link and no block of code. */
export function formatUntrusted(text: string): FormattedText {
  return formatPieces([cleanText(text)]);
}

/** Like `formatUntrusted`, for a title or a name: bold and code only. */
export function formatLine(text: string): Line {
  return spansOf(cleanText(text), []);
}

export function cleanText(text: string): string {
  return redact(plain(text));
}

/** The links and blocks that were taken out of a text, in order. `LINK` and `BLOCK` are their placeholders. */
type ExtractedMarkup = { readonly links: Link[]; readonly blocks: Block[] };

/** A piece that is a string is untrusted. Every piece must have passed `cleanText`. */
export function formatPieces(pieces: readonly (AuthoredText | string)[]): FormattedText {
  const taken: ExtractedMarkup = { links: [], blocks: [] };
  const text = pieces.map((piece) => (typeof piece === "string" ? piece : extractMarkup(piece, taken))).join("");
  return partsOf(linesOf(text), taken);
}

/** Looks for markup only in what the author wrote, and fills in the values afterwards, from left to right. */
function extractMarkup({ written, values }: AuthoredText, { links, blocks }: ExtractedMarkup): string {
  const rest = [...values];
  const filled = (part: string): string => part.replaceAll(SLOT, () => rest.shift() ?? "");
  let text = "";
  let at = 0;
  for (const { 0: whole, index, groups = {} } of written.matchAll(MARKUP)) {
    const { indent = "", language = "", block, label, target = "", bare } = groups;
    text += filled(written.slice(at, index));
    at = index + whole.length;
    if (block !== undefined) {
      blocks.push({ kind: "block", language, text: filled(outdented(block, indent)) });
      text += BLOCK;
    } else if (label !== undefined) text += takeLabelled(filled(label), filled(target), links);
    else text += bare === undefined ? filled(whole) : takeBare(filled(bare), links);
  }
  return text + filled(written.slice(at));
}

/** A block under a list item is indented like its backticks, and that is no part of what people copy. */
function outdented(block: string, indent: string): string {
  return block
    .split("\n")
    .map((line) => (line.startsWith(indent) ? line.slice(indent.length) : line))
    .join("\n");
}

function takeLabelled(label: string, address: string, links: Link[]): string {
  if (!isWebAddress(address)) return `[${label}](${address})`;
  const { href } = new URL(address);
  links.push({ kind: "link", address: href, label: label.replaceAll(/\s+/gu, " ").trim() || href });
  return LINK;
}

function takeBare(address: string, links: Link[]): string {
  if (!isWebAddress(address) || /[\s<>|`]/u.test(address)) return address;
  links.push({ kind: "link", address, label: undefined });
  return LINK;
}

const MAX_ADDRESS_LENGTH = 1000;

/** True if the address is http or https, has no user name or password, and is not too long. */
export function isWebAddress(address: string): boolean {
  if (!URL.canParse(address)) return false;
  const { protocol, username, password, href } = new URL(address);
  const isWeb = protocol === "http:" || protocol === "https:";
  return isWeb && username === "" && password === "" && href.length <= MAX_ADDRESS_LENGTH;
}

/** A block gets a line of its own, even if it was typed in the middle of one. */
function linesOf(text: string): readonly string[] {
  return text
    .trim()
    .split("\n")
    .flatMap((line) =>
      line.includes(BLOCK)
        ? line.split(/(\uFFFB)/u).flatMap((piece) => (piece.trim() === "" ? [] : [piece.trim()]))
        : [line],
    );
}

const MARKER = /^\s*(?:[-*]|\d{1,9}[.)])\s+(?=\S)/u;

type OpenPart =
  | Exclude<Part, { kind: "paragraph" | "list" }>
  | { kind: "paragraph"; lines: Line[] }
  | { kind: "list"; start: number | undefined; items: { marker: string; lines: Line[] }[] };

function partsOf(lines: readonly string[], { links, blocks }: ExtractedMarkup): FormattedText {
  const parts: OpenPart[] = [];
  for (const line of lines) {
    if (line === BLOCK) parts.push(...blocks.splice(0, 1));
    else if (line.trim() !== "") addLine(parts, line, links);
    else if (parts.length > 0) parts.push({ kind: "gap" });
  }
  return parts;
}

function addLine(parts: OpenPart[], line: string, links: Link[]): void {
  const last = parts.at(-1);
  const marker = MARKER.exec(line)?.[0] ?? "";
  const spans = spansOf(line.slice(marker.length), links);
  if (marker !== "") addItem(parts, marker, spans);
  else if (last?.kind === "list" && /^\s/u.test(line)) last.items.at(-1)?.lines.push(spans);
  else if (last?.kind === "paragraph") last.lines.push(spans);
  else parts.push({ kind: "paragraph", lines: [spans] });
}

function addItem(parts: OpenPart[], marker: string, spans: Line): void {
  const last = parts.at(-1);
  const item = { marker, lines: [spans] };
  const start = /\d/u.test(marker) ? Number.parseInt(marker, 10) : undefined;
  if (last?.kind === "list" && typeof last.start === typeof start) last.items.push(item);
  else parts.push({ kind: "list", start, items: [item] });
}

/** Stars count only around whole words, as in Slack, so that the stars of a policy's paths stay. */
const SPAN = /(`[^`\n\uFFFA]+`|\uFFFA|(?<![^\s(["'])\*(?!\s)(?:`[^`\n\uFFFA]+`|[^*`\n])+(?<!\s)\*(?![\p{L}\p{N}*]))/u;

function spansOf(line: string, links: Link[]): Line {
  return line.split(SPAN).flatMap((piece, index): Span[] => {
    if (index % 2 === 0) return piece === "" ? [] : [{ kind: "text", text: piece }];
    if (piece === LINK) return links.splice(0, 1);
    const inside = piece.slice(1, -1);
    return [piece.startsWith("`") ? { kind: "code", text: inside } : { kind: "bold", spans: spansOf(inside, links) }];
  });
}

/** The lines of a paragraph or a list, each item behind its marker, for the renderers that write plain lines. */
export function renderLines(part: Exclude<Part, Block>, render: (line: Line) => string): readonly string[] {
  if (part.kind === "gap") return [""];
  if (part.kind === "paragraph") return part.lines.map((line) => render(line));
  return part.items.flatMap(({ marker, lines }) =>
    lines.map((line, index) => (index === 0 ? marker : "") + render(line)),
  );
}
