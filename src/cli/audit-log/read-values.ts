import { createReadStream } from "node:fs";
import { MAX_VALUES, type Value } from "../../audit-log/hash-values.ts";
import { STDIN } from "../../audit-log/open-log.ts";
import { decodeText, EncodingError } from "../../lib/decode-text.ts";
import { FailureError, refusal } from "../../lib/failure.ts";
import { FileTooLargeError } from "../../lib/file-too-large.ts";
import { readBytes } from "../../lib/files/read-text.ts";

/** `header` is the number of the line that was treated as a header. */
type ValueList = { readonly values: readonly Value[]; readonly header: number | undefined };

/** Repeated values count once, so a list may have many more lines than values. */
const MAX_LINES = 200_000;

/** Reads one value per line from a file or stdin. Never from an argument: other processes can read those. */
export async function readValues(file: string, stdin: AsyncIterable<Buffer>): Promise<ValueList> {
  const name = file === STDIN ? "the standard input" : file;
  const text = decode(await readAll(file === STDIN ? stdin : createReadStream(file), name), name);
  const lines = text.split(/\r\n|\r|\n/u, MAX_LINES + 1);
  if (lines.length > MAX_LINES)
    throw refusal(`cannot hash the values of ${name}: it has more than ${MAX_LINES} lines; split it`);
  const list = parseValues(lines);
  const count = list.values.length;
  if (count > 0 && count <= MAX_VALUES) return list;
  const why = count === 0 ? "it is empty" : `it has ${count} values, and at most ${MAX_VALUES} are hashed`;
  throw refusal(`cannot hash the values of ${name}: ${why}; give one value a line`);
}

export async function readPipedToken(stdin: AsyncIterable<Buffer>): Promise<string> {
  const name = "the standard input";
  const token = trimmed(decode(await readAll(stdin, name), name));
  if (/^[!-~]+$/u.test(token)) return token;
  const why = token === "" ? "it is empty" : "it has more than a token";
  throw refusal(
    `cannot read your token from ${name}: ${why}; log in, and pipe \`vault print token\` into this command`,
  );
}

/** Headings of a column that holds values; `vault list` prints `Keys`. */
const COLUMN = /^(?:(?:client[ _-])?token|(?:token[ _-])?accessor|key|value|secret|password)s?$/iu;
/** A line of a table, or of a JSON array, that holds no value. */
const RULE = /^(?:-{3,}|[[\]]|[,;\t ]*)$/u;

function parseValues(written: readonly string[]): ValueList {
  const lines = written.map((raw, index) => ({ raw, line: index + 1 }));
  const rows = lines.filter(({ raw }) => !RULE.test(trimmed(raw)));
  const [first, ...rest] = rows;
  const columns = rest.length === 0 ? undefined : columnsOf(first?.raw ?? "");
  const values = (columns === undefined ? rows : rest).flatMap(({ raw, line }) =>
    (columns?.(raw) ?? [raw]).flatMap(valuesOf).map((forms) => ({ line, forms })),
  );
  const unique = new Map<string, Value>();
  for (const value of values) if (!unique.has(value.forms.join("\n"))) unique.set(value.forms.join("\n"), value);
  return { values: [...unique.values()], header: columns === undefined ? undefined : first?.line };
}

/** Returns a function that picks the value cells from a row; undefined if this line is not a header. */
function columnsOf(header: string): ((row: string) => readonly string[]) | undefined {
  const separator = /[,;\t]/u.exec(header.trim())?.[0];
  const cellsOf = (row: string): readonly string[] => (separator === undefined ? [row] : splitRow(row, separator));
  const holdsValues = cellsOf(header).map((cell) => COLUMN.test(unquoted(trimmed(cell))));
  if (!holdsValues.includes(true) || header.match(CREDENTIAL) !== null) return undefined;
  return (row) => cellsOf(row).filter((_, index) => holdsValues[index]);
}

function splitRow(row: string, separator: string): readonly string[] {
  const cell = new RegExp(`(?<=^|${separator})(?: *"(?:[^"]|"")*" *(?=$|${separator})|[^${separator}]*)`, "gu");
  return row.match(cell) ?? [];
}

/** A token or an accessor (optionally with a namespace id), or a hash from a log. */
const CREDENTIAL =
  /(?<![\w.+/-])(?:hv[sbr]\.[\w-]{20,}|(?:[sbr]\.)?[A-Za-z0-9]{24}|hmac-sha256:[0-9a-f]{64})(?:\.[A-Za-z0-9]{5,6})?(?![\w.+/=-])/gu;

/**
 * Returns the values in a cell, each in all its possible spellings. The unchanged cell is one of them, because spaces
 * and quotes may be part of a secret.
 */
function valuesOf(cell: string): readonly (readonly string[])[] {
  const bare = unquoted(trimmed(cell));
  if (bare === "") return [];
  const [credential = bare, ...more] = bare.match(CREDENTIAL) ?? [];
  return [[...new Set([cell, trimmed(cell), bare, credential])], ...more.map((each) => [each])];
}

/** Also strips the invisible characters that are copied along from web pages. */
function trimmed(text: string): string {
  return text.replaceAll(/^[\s\p{Cf}]+|[\s\p{Cf}]+$/gu, "");
}

function unquoted(text: string): string {
  const inner = /^["'`“‘„](?<inner>.*)["'`”’“][,;]*$/u.exec(text)?.groups?.["inner"];
  return inner === undefined ? text : inner.replaceAll('""', '"');
}

function decode(bytes: Buffer, name: string): string {
  try {
    return decodeText(bytes);
  } catch (error) {
    if (!(error instanceof EncodingError)) throw error;
    throw refusal(`cannot read the values of ${name}: it ${error.message}`);
  }
}

async function readAll(source: AsyncIterable<Buffer>, file: string): Promise<Buffer> {
  try {
    return await readBytes(source);
  } catch (error) {
    if (error instanceof FileTooLargeError) throw refusal(`cannot read the values of ${file}: it ${error.message}`);
    const { code } = Object(error) as { readonly code?: unknown };
    throw new FailureError(
      {
        reason: code === "ENOENT" ? "not-found" : "denied",
        retryable: false,
        message: `cannot read the values of ${file}: ${String(code)}; check that the file is there and may be read`,
      },
      { cause: error },
    );
  }
}
