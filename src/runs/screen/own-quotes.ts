import type { LogQuote } from "../../diagnosis/logs/log-quote.ts";
import type { ClusterStatusView } from "../../diagnosis/views/status-view.ts";
import type { AnyRun } from "./remarks.ts";

/** The audit log topics that the run's checks have asked for. Topics name no caller, so a run may record them. */
export function logTopicsOf({ results }: Pick<AnyRun, "results">): readonly string[] {
  const topics: unknown = Object.values(results).findLast((result) => "log_topics" in result)?.["log_topics"];
  return Array.isArray(topics) ? topics.map(String) : [];
}

/** The log quotes for a run's screens and record. From the audit log, a run gets only the quotes on its own topics. */
export function quotesFor(
  { next, audit }: Pick<ClusterStatusView, "next" | "audit">,
  topics: readonly string[],
): readonly LogQuote[] {
  const all = audit?.topics ?? [];
  const own =
    all.find(({ ids }) => ids.some((id) => topics.includes(id)))?.quotes ??
    (topics.length === 0 ? [] : (audit?.why.quotesOn(topics) ?? []));
  const ofServers = (next?.logQuotes ?? []).filter((quote) => !all.some(({ quotes }) => quotes.includes(quote)));
  return [...own, ...ofServers];
}
