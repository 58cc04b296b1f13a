/**
 * Where the server's own text begins in a line that another program may have prefixed.
 * - `leveled`: the time and level of a line in the text format. `json`: a line in the JSON format, or an audit record.
 * - `plain`: the first words of a banner, an exit message, a panic or a stack.
 */
export type LineStart = { readonly index: number; readonly kind: "leveled" | "json" | "plain" };

/** A time as Go and hclog write it. */
export const ISO_TIME = String.raw`\d{4}-\d\d-\d\dT[\d:.]{8,18}(?:Z|[+-]\d\d:?\d\d)`;

export const MAX_PREFIX = 2048;

const START = new RegExp(
  [
    String.raw`(?<leveled>${ISO_TIME} \[(?:TRACE|DEBUG|INFO|WARN|ERROR|FATAL)\] )`,
    String.raw`(?<json>\{\s*")`,
    String.raw`==> \w+ |\b(?:Error[ :]|error [a-z]+ing |fatal error: |panic: |SIG[A-Z]+: |goroutine \d)`,
  ].join("|"),
  "u",
);

const DATE = String.raw`(?:\p{L}{1,4}\.? )?\d{4}[-/]\d\d[-/]\d\d[T _]|[\p{L}\d]{1,6}\.? +\d\d? `;
const TIME = String.raw`(?:${DATE})\d\d:\d\d:\d\d\S*(?: [A-Z]{3,5}(?= [\w.-]+ \S+\]:))?|\d{10}\.\d+|\[ *\d+\.\d+\]`;
const TAG = String.raw`(?:[\w.-]+ )?[\w.@()-]+(?:\[\d+\])?:`;

/**
 * Matches a time with a syslog tag, a pod name as `kubectl` prints it, or a service name as Docker Compose prints it.
 */
const COMMON_PREFIX = new RegExp(
  String.raw`^(?:<\d+>)?(?:(?:(?:${TIME})(?: ${TAG})?|\[pod/\S+\]|\w[\w.-]* +\|)(?: |$)){1,4}`,
  "u",
);

/** Without a terminal's colors, and without the byte order mark of a file or a syslog message. */
export function visibleText(line: string): string {
  return line.replaceAll(/\p{Cc}\[[\d;]*m|\uFEFF/gu, "");
}

/**
 * The length of the prefix that the usual tools write; 0 if there is none. This is a guess, for a line without a
 * recognisable start.
 */
export function commonPrefixLength(line: string): number {
  return COMMON_PREFIX.exec(line.slice(0, MAX_PREFIX))?.[0].length ?? 0;
}

/** hclog writes a value with line breaks as an indented block. A shipper may trim its lines. */
export function isContinuation(line: string): boolean {
  return /^(?: *\|| +[\w.@-]+=|err(?:or)?=$)/u.test(line);
}

/**
 * Clients choose parts of a line, and may imitate a start there. Their text always follows the server's, so only the
 * first start counts, and a start inside a value never does.
 */
export function findLineStart(line: string): LineStart | undefined {
  const found = START.exec(line.slice(0, MAX_PREFIX));
  if (found === null || (found.index > 0 && endsInValue(line.slice(0, found.index)))) return undefined;
  const { leveled, json } = found.groups ?? {};
  return { index: found.index, kind: leveled === undefined ? (json === undefined ? "plain" : "json") : "leveled" };
}

function endsInValue(before: string): boolean {
  const isInQuotes = before.replaceAll(/"(?:[^"\\]|\\.)*"/gu, "").includes('"');
  return isInQuotes || isInBlock(before);
}

/** Docker Compose pads the name of a service. Its output may itself be behind the tag of a syslog or of `grep`. */
const PADDED_NAME = /(?<name>(?:^|: ?)[a-z][\w.-]*) +\|/iu;

/**
 * hclog begins each line of a value with `|`, and Go indents the further lines of a panic with a tab. In a prefix, these
 * characters follow a name.
 */
const BLOCK_MARK = /(?<![^\s\]:|>)}] {0,2})\||(?:^|[\s:])\t/u;

/** Whether the line continues a value of the previous line, behind any prefix. */
export function isInBlock(line: string): boolean {
  const length = commonPrefixLength(line);
  const rest = line.slice(length);
  if (isContinuation(rest) && (length === 0 || rest.startsWith(" "))) return true;
  return BLOCK_MARK.test(line.slice(0, MAX_PREFIX).replace(PADDED_NAME, "$<name>|"));
}
