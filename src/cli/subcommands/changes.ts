import { systemClock } from "../../app/system.ts";
import { barePath } from "../../audit-log/record-filter.ts";
import type { ListedChange } from "../../diagnosis/reports/recent-changes.ts";
import type { Reports } from "../../diagnosis/reports/reporter.ts";
import { AUDIT_EVENT_KINDS } from "../../vocabulary/audit-events.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { toIso } from "../../lib/iso-time.ts";
import { foldChanges, limitChanges, pathSpellings } from "../../vocabulary/search-changes.ts";
import { parseWindow } from "../audit-log/parse-search.ts";
import { clean } from "../audit-log/render-result.ts";
import { EXIT } from "../io.ts";
import type { AnyTerminal } from "../options.ts";
import { withReports } from "../reports/with-reports.ts";

export type ChangesFlags = Readonly<Partial<Record<"from" | "to" | "path" | "caller" | "event" | "limit", string>>>;

type ChangesOptions = ChangesFlags & { readonly cluster: string | undefined; readonly json: boolean };
type ClusterChanges = Reports["changes"] & { readonly more: number };

const DEFAULT_LIMIT = 50;

export async function changes(terminal: AnyTerminal, options: ChangesOptions): Promise<number> {
  const { io } = terminal;
  const { cluster, json, limit } = options;
  const filter = parseFilter(options, systemClock.now());
  if (typeof filter === "string") {
    io.err(`sealwatch changes: ${filter}`);
    return EXIT.badInput;
  }
  return await withReports(terminal, { kind: "changes", cluster, json }, async (read) => {
    const lists = (await read()).map((recent): ClusterChanges => {
      const matching = recent.changes.filter(filter);
      const isPlain = !json && limit === undefined && options.path === undefined && options.caller === undefined;
      const found = isPlain ? foldChanges(matching) : matching;
      const shown =
        limit === undefined ? limitChanges(found, json ? Infinity : DEFAULT_LIMIT) : found.slice(0, Number(limit));
      return { ...recent, changes: shown, more: found.length - shown.length };
    });
    for (const line of json ? [JSON.stringify(lists.map(toReport), undefined, 2)] : lists.flatMap(render)) io.out(line);
    return lists.every(({ isComplete }) => isComplete);
  });
}

/** Returns the filter that the flags describe, or an error message if they are invalid. */
export function parseFilter(flags: ChangesFlags, now: Timestamp): string | ((change: ListedChange) => boolean) {
  const { path = "", caller = "", event, limit = "1" } = flags;
  const window = parseWindow(flags, now);
  const kind = AUDIT_EVENT_KINDS.find((each) => each === event);
  if (typeof window === "string") return window;
  if (kind !== event) return `--event takes one of ${AUDIT_EVENT_KINDS.join(", ")}, not "${event}"`;
  if (!/^[1-9]\d*$/u.test(limit)) return `--limit takes a number from 1, not "${limit}"`;
  const { from = -Infinity, to = Infinity } = window;
  const [prefix, who] = [barePath(path.trim()), caller.trim().toLowerCase()];
  return (change) =>
    change.at >= from &&
    change.at < to &&
    pathSpellings(change.path).some((each) => each.startsWith(prefix)) &&
    (change.caller.toLowerCase().includes(who) || change.address === who) &&
    (kind === undefined || change.events.includes(kind));
}

/** The output of `--json`. Scripts read it, so keys may be added, but never renamed or removed. */
function toReport({ cluster, since, isComplete, coverage, more, changes: shown }: ClusterChanges): object {
  const rows = shown.map(({ at, isPinned: _pinned, ...change }) => ({ at: toIso(at), ...change }));
  return {
    cluster,
    since: since === undefined ? null : toIso(since),
    complete: isComplete,
    coverage,
    changes: rows,
    more,
  };
}

function render({ cluster, since, coverage, more, changes: shown }: ClusterChanges): readonly string[] {
  return [
    `${cluster}: ${coverage}`,
    ...shown.map(({ at, says }) => `  ${toIso(at).slice(0, 19).replace("T", " ")}  ${clean(says)}`),
    ...(shown.length === 0 && since !== undefined ? ["  No change was found."] : []),
    ...(more > 0 ? [`  and ${more} more: use a filter or --limit`] : []),
  ];
}
