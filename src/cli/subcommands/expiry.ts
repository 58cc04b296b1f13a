import { systemClock } from "../../app/system.ts";
import { expiryTitle, type Expiry } from "../../diagnosis/clients/expiry.ts";
import { formatDuration } from "../../lib/duration.ts";
import { formatIsoTime, formatMinute } from "../../lib/iso-time.ts";
import { table } from "../io.ts";
import type { AnyTerminal } from "../options.ts";
import { withReports } from "../reports/with-reports.ts";

type Row = Expiry & { readonly cluster: string; readonly now: number };

export async function expiry(terminal: AnyTerminal, wanted: string | undefined, json: boolean): Promise<number> {
  const { io } = terminal;
  return await withReports(terminal, { kind: "expiry", cluster: wanted, json }, async (read) => {
    const lists = await read();
    const now = systemClock.now();
    const rows = lists
      .flatMap(({ cluster, expiries }) => expiries.map((each): Row => ({ ...each, cluster, now })))
      .toSorted((left, right) => left.at - right.at);
    const unread = lists.flatMap(({ cluster, gaps }) => gaps.map((why) => ({ cluster, why })));
    if (json) io.out(JSON.stringify({ expiries: rows.map(toReport), unread }, undefined, 2));
    else for (const line of [...render(rows), ...unread.map((each) => `${each.cluster}: ${each.why}`)]) io.out(line);
    return lists.every(({ isComplete }) => isComplete);
  });
}

function toReport({ cluster, kind, subject, name, at, note, isGone }: Row) {
  return {
    cluster,
    dependency: kind,
    subject,
    item: name,
    expires: formatIsoTime(at),
    gone: isGone === true,
    note: note ?? null,
  };
}

function render(rows: readonly Row[]): readonly string[] {
  if (rows.length === 0) return ["No expiry date was found."];
  const cells = rows.map((row) => {
    const { cluster, kind, at, now, note, isGone } = row;
    const past = kind === "secret" ? "overdue" : "expired";
    const left = at > now ? formatDuration(at - now) : past;
    const title = `${expiryTitle(row)}${note === undefined ? "" : ` (${note})`}`;
    return [isGone === true ? "-" : formatMinute(at), isGone === true ? "gone" : left, cluster, title];
  });
  return table([["EXPIRES (UTC)", "LEFT", "CLUSTER", "WHAT"], ...cells]);
}
