import { formatCount } from "../../actions/sentence.ts";
import { HASH_PREFIX } from "../../audit-log/audit-record.ts";
import type { ValuesSeen } from "../../audit-log/hash-values.ts";
import type { FlawKind } from "../../audit-log/read-entries.ts";
import type { Flaw } from "../../audit-log/read-records.ts";
import type { RecordFilter } from "../../audit-log/record-filter.ts";
import type { LogSearchResult, ExcludedRecords } from "../../audit-log/search-log.ts";
import type { Actor } from "../../audit-log/access-tally.ts";
import { toIso } from "../../lib/iso-time.ts";
import { table } from "../io.ts";

/** Characters shown of a plain accessor. NEVER show all of it: an accessor is enough to revoke its token. */
const SHOWN_CHARACTERS = 6;
const SHOWN_HASH = 12;
/** Limits for the text output, to keep it readable; `--json` has everything. */
const MAX_ROWS = 50;
const MAX_PATHS = 20;
const MAX_FAILURES = 5;

export function renderResultText(result: SearchResult): readonly string[] {
  const { found } = result;
  const { actors } = found;
  const rows = actors.slice(0, MAX_ROWS).map(rowOf);
  const head = ["accessor", "display name", "entity", "requests", "errors", "first", "last", "mounts", "operations"];
  return [
    summary(found),
    ...notesOf(result).map(clean),
    ...(rows.length === 0 ? [] : table([head, ...rows])),
    ...actors.slice(0, MAX_ROWS).flatMap(detailOf),
    ...(actors.length > MAX_ROWS ? [`and ${actors.length - MAX_ROWS} more; --json has all`] : []),
  ];
}

/** Plain accessors are shortened here too. */
export function renderResultJson(result: SearchResult): unknown {
  const { found, values } = result;
  const { span } = found;
  return {
    ...found,
    span: span === undefined ? null : { first: toIso(span.first), last: toIso(span.last) },
    values:
      values === undefined
        ? null
        : { count: values.count, missing: values.missing, writtenBy: values.writtenBy ?? null },
    notes: notesOf(result).map((note) => note.trimStart()),
    actors: found.actors.map(({ first, last, issued, ...actor }) => ({
      ...actor,
      accessor: shownAccessor(actor.accessor, Infinity),
      // `madeBy` is left out, because it may be a plain accessor.
      madeBy: undefined,
      first: toIso(first),
      last: toIso(last),
      issued: issued === undefined ? null : { ...issued, at: toIso(issued.at) },
    })),
  };
}

function summary({ actors, requests, errors, lines, sources }: LogSearchResult): string {
  const files = sources.map(({ name, bytes }) => `${name} (${bytes} bytes)`).join(", ");
  return `${formatCount(requests, "request")} by ${formatCount(actors.length, "actor")}, ${errors} of them refused or failed, in ${lines} lines of ${files}`;
}

function rowOf(actor: Actor): readonly string[] {
  const { accessor, displayName, entityId, requests, errors, first, last, mounts, operations } = actor;
  return [
    shownAccessor(accessor, SHOWN_HASH),
    clean(displayName) || "-",
    clean(entityId) || "-",
    String(requests),
    String(errors),
    toIso(first),
    toIso(last),
    counts(mounts),
    counts(operations),
  ];
}

function detailOf({ accessor, issued, paths, failures }: Actor): readonly string[] {
  const name = shownAccessor(accessor, SHOWN_HASH);
  const by = issued?.by === undefined || issued.by === "" ? "" : ` by ${clean(issued.by)}`;
  const made = issued === undefined ? [] : [`${name} was made at ${clean(issued.path)}${by}, ${toIso(issued.at)}`];
  const listed = Object.entries(paths);
  const shown = listed.slice(0, MAX_PATHS).map(([path, count]) => `${name} ${count} × ${clean(path)}`);
  const rest = listed.length > MAX_PATHS ? [`${name} and ${listed.length - MAX_PATHS} more paths; --json has all`] : [];
  return [...made, ...failureLines(failures).map((line) => `${name} ${line}`), ...shown, ...rest];
}

function failureLines(failures: Actor["failures"]): readonly string[] {
  const listed = (label: string, held: Readonly<Record<string, number>> = {}): readonly string[] => {
    // Sort by count again, because JavaScript moves an integer key such as 404 to the front of an object.
    const lines = Object.entries(held)
      .toSorted(([, left], [, right]) => right - left)
      .map(([name, count]) => `${count} × ${label} ${clean(name)}`);
    return lines.length > MAX_FAILURES
      ? [...lines.slice(0, MAX_FAILURES), `and ${lines.length - MAX_FAILURES} more; --json has all`]
      : lines;
  };
  return [...listed("error:", failures?.errors), ...listed("from", failures?.addresses)];
}

function shownAccessor(accessor: string, ofHash: number): string {
  if (accessor === "") return "(none)";
  if (!accessor.startsWith(HASH_PREFIX)) return `${accessor.slice(0, SHOWN_CHARACTERS)}…`;
  return accessor.length <= HASH_PREFIX.length + ofHash
    ? accessor
    : `${accessor.slice(0, HASH_PREFIX.length + ofHash)}…`;
}

function counts(held: Readonly<Record<string, number>>): string {
  const shown = Object.entries(held).map(([name, count]) => `${clean(name)} ${count}`);
  return shown.slice(0, 4).join(", ") + (shown.length > 4 ? ", …" : "") || "-";
}

/** Clients choose these names, so control characters are replaced before they reach the terminal. */
export function clean(text: string): string {
  return text.replaceAll(/\p{C}/gu, "�");
}

export type SearchResult = {
  readonly found: LogSearchResult;
  readonly filter: RecordFilter;
  /** Only with `--hash-of`. */
  readonly values: (ValuesSeen & { readonly header: number | undefined }) | undefined;
};

/**
 * Explains what the counts do not cover and why nothing matched, so that "0 requests" is not read as "nothing
 * happened".
 */
function notesOf({ found, filter, values }: SearchResult): readonly string[] {
  const { flaws, more, unlisted, skippedBytes } = found;
  return [
    spanNote(found, filter),
    ...(skippedBytes === undefined
      ? []
      : [
          `${skippedBytes} bytes were skipped and are not counted, because samples of them are older than --from; if a file joins several nodes' logs, requests may be missing: give each log its own --file, or use --json, which reads everything`,
        ]),
    ...flaws.map(flawNote),
    ...leftOutNotes(found),
    ...(values === undefined ? [] : valueNotes(values)),
    ...(more > 0 ? [`${more} requests are by further actors that are not listed: narrow the search`] : []),
    ...(unlisted > 0 ? [`${unlisted} requests have paths, mounts or operations that are not listed: narrow it`] : []),
  ];
}

function spanNote({ records, span }: LogSearchResult, { from, to }: RecordFilter): string {
  if (span === undefined) return "the log is empty: it says nothing about what happened";
  const { first, last } = span;
  const covers = `the log has ${records} records from ${toIso(first)} to ${toIso(last)}`;
  if (from !== undefined && from > last) return `${covers}; it ends before --from ${toIso(from)}: give the newer files`;
  if (to !== undefined && to <= first) return `${covers}; it begins after --to ${toIso(to)}: give the older files`;
  const beyond = [
    ...(from !== undefined && from < first ? ["--from is earlier"] : []),
    ...(to !== undefined && to > last ? ["--to is later"] : []),
  ];
  return beyond.length === 0 ? covers : `${covers}; ${beyond.join(" and ")}: it says nothing about that time`;
}

const FLAWS: Readonly<Record<FlawKind, string>> = {
  broken: "are corrupt or incomplete records and were left out: requests may be missing",
  omitted: "were left out by journalctl: requests may be missing; export them with --all",
  foreign: "are not audit records and were left out",
  partial:
    "are too long or truncated, and were read only up to the response: a token or value in the response is missed",
  "not-utf8":
    "hold bytes that are not UTF-8: they count, but a name or path with such a byte shows � and fits no filter; convert the file with iconv",
};

function flawNote({ kind, file, count, lines }: Flaw): string {
  return `${count} lines ${FLAWS[kind]} (${file}, first at line ${lines.join(", ")})`;
}

function leftOutNotes({ leftOut, records }: LogSearchResult): readonly string[] {
  if (leftOut.length === 0) return [];
  const isTogether = leftOut.every((each) => each.records < records);
  return [
    isTogether ? "no record fits all filters at once, though each fits some:" : "no record fits:",
    ...leftOut.map((each) => `  --${each.filter} leaves out ${each.records} of ${records} records${insteadOf(each)}`),
  ];
}

function insteadOf({ filter, instead }: ExcludedRecords): string {
  const names = Object.entries(instead).map(([name, count]) => `${name} (${count})`);
  if (names.length === 0) return "";
  if (filter !== "accessor") return `; among them are ${names.join(", ")}`;
  return "hashed" in instead
    ? "; their accessors are hashed, each device's in its own way: give a plain accessor in a file with --hash-of and --device"
    : "; their accessors are not hashed";
}

const MAX_LINES = 10;

function valueNotes(values: NonNullable<SearchResult["values"]>): readonly string[] {
  const { header } = values;
  const missing = missingNote(values);
  return [
    ...(header === undefined ? [] : [`line ${header} of the values was taken for their header`]),
    ...(missing === undefined ? [] : [missing]),
  ];
}

function missingNote({ device, count, missing, otherDevices, writtenBy }: ValuesSeen): string | undefined {
  if (writtenBy !== undefined) return `the values are in this log as the device ${writtenBy} hashes them`;
  if (missing.length === 0) return undefined;
  if (missing.length < count) {
    const lines = [...new Set(missing)];
    const shown = lines.slice(0, MAX_LINES).join(", ") + (lines.length > MAX_LINES ? ", …" : "");
    return `${missing.length} of the ${count} values are not used in this log: line ${shown}`;
  }
  return `none of the ${count} values is used in this log as the device ${device} hashes them; ${saltAdvice(otherDevices)}`;
}

export function wrongDevice(device: string, writtenBy: string): string {
  return `the audit device ${writtenBy} wrote this log, and ${device} hashes with another salt; search again with --device ${writtenBy}`;
}

/** Suggests causes when none of a device's hashes occurs in a log. */
export function saltAdvice(otherDevices: readonly string[] | undefined): string {
  const renewed = "check that the log is of this cluster, and that its device has not been re-enabled since";
  if (otherDevices === undefined) return "is it the log of another device? Vault did not name them (sys/audit)";
  return otherDevices.length === 0 ? renewed : `the salt of ${otherDevices.join(", ")} finds none either: ${renewed}`;
}
