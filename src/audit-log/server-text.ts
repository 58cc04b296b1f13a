import { findLineStart, isInBlock, MAX_PREFIX, visibleText } from "./line-start.ts";

/** The line with which hclog opens a value of several lines. */
const OPENER = /(?<![\w.@-])[\w.@-]+=$/u;

const MAX_SHAPES = 64;

/**
 * Recognises the server's own messages among the lines of an audit device. Clients choose parts of these messages, so
 * nothing in them is a record.
 *
 * `vault-0   | {…}` may be a record behind Docker Compose's prefix, or a line of a value behind the prefix `vault-0 `.
 * The line that opens the value tells them apart, because it has the prefix alone.
 */
export function createServerTextFilter(): (text: string, file: string) => boolean {
  const prefixes = new Set<string>();
  const followsPrefix = (before: string, file: string): boolean =>
    prefixes.size > 0 &&
    before.matchAll(/\|/gu).some(({ index }) => prefixes.has(shapeOf(before.slice(0, index), file)));
  return (text, file) => {
    if (text.startsWith('{"')) return false;
    const line = visibleText(text.slice(0, MAX_PREFIX)).trimEnd();
    const start = findLineStart(line);
    const before = line.slice(0, start?.index);
    if (isInBlock(before) || followsPrefix(before, file)) return true;
    // A message that ends in an unquoted record was torn by the device's write. The reader reports that loss.
    if (start !== undefined) return start.kind !== "json" && !text.includes('"request":{');
    const opener = OPENER.exec(line);
    if (opener === null) return false;
    if (prefixes.size >= MAX_SHAPES) prefixes.clear();
    prefixes.add(shapeOf(line.slice(0, opener.index), file));
    return true;
  };
}

/** Times and numbers differ from line to line, so only the punctuation of a prefix is compared. */
function shapeOf(prefix: string, file: string): string {
  return `${file}\n${prefix.replaceAll(/[\p{L}\p{N}]+/gu, "w").replaceAll(/\s/gu, "")}`;
}

/** A line of the server's log in the JSON format. Its fields may have any name, also those of an envelope. */
export function isServerJson(json: object): boolean {
  return "@level" in json && "@message" in json;
}
