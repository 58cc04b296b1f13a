/* Most of a search is spent on parsing. A line that lacks the wanted text cannot match, and its bytes show that. */
import type { Timestamp } from "../lib/clock.ts";
import { nativeTimeOf } from "./native-time.ts";
import { barePath, createdName, type RecordFilter } from "./record-filter.ts";

/** The time of a record that certainly does not match; NaN if the line must be parsed. */
export type ByteFilter = (line: Buffer) => Timestamp;

/** Every line that matches contains at least one of these texts. */
type Needles = readonly Buffer[];

const BACKSLASH = 0x5c;

/** Lines with this text are still parsed, because any record of a login may prove that a name belongs to a user. */
const LOGIN = Buffer.from("/login/");

/** Undefined if the filter has no condition that can be tested on a line's bytes. */
export function createByteFilter(filter: RecordFilter, keepsLogins: boolean): ByteFilter | undefined {
  const { from = -Infinity, to = Infinity } = filter;
  const groups = needlesOf(filter);
  if (groups.length === 0 && from === -Infinity && to === Infinity) return undefined;
  const lacksText = (line: Buffer): boolean => {
    const index = groups.findIndex((needles) => !needles.some((needle) => line.includes(needle)));
    // The group that has ruled out this line is the most likely to rule out the next.
    if (index > 0) groups.unshift(...groups.splice(index, 1));
    // A line with a backslash is not ruled out, because JSON escapes can spell the text in other bytes.
    return index !== -1 && !line.includes(BACKSLASH);
  };
  return (line) => {
    const at = nativeTimeOf(line);
    const isExcluded = !Number.isNaN(at) && (at < from || at >= to || lacksText(line));
    return isExcluded && !(keepsLogins && line.includes(LOGIN)) ? at : Number.NaN;
  };
}

function needlesOf({ path, displayNames, entities, accessors }: RecordFilter): Needles[] {
  // A namespace or `data/` may stand between any two segments.
  const segments = (path === undefined ? "" : barePath(path)).split(/(?<=\/)/u);
  const groups = [
    ...segments.toReversed().map((segment) => [segment]),
    displayNames?.flatMap((name) => (createdName(name).includes(name) ? [name] : [name, createdName(name)])),
    entities?.flatMap((id) => [id, id.toLowerCase()]),
    accessors,
  ];
  return groups
    .filter((texts) => texts !== undefined)
    .filter((texts) => texts.every((text) => text.length > 1 && text.isWellFormed() && !text.includes("\uFFFD")))
    .map((texts) => [...new Set(texts)].map((text) => Buffer.from(text)));
}
