import type { ClusterStatusView } from "../views/status-view.ts";
import { isClearError } from "./log-quote.ts";

/** The status for readers who may not see the nodes' logs (P18). */
export function withoutLogs({ logQuotes: _all, audit: _audit, ...view }: ClusterStatusView): ClusterStatusView {
  if (view.next === undefined) return view;
  const { logQuotes = [], ...next } = view.next;
  // The advice relies on the quote, and so does not mention the log. Without the quote it must point there.
  const node = logQuotes.find(isClearError)?.node ?? "";
  const pointer = node === "" ? "" : `The log of ${node} has the error.`;
  return { ...view, next: { ...next, advice: `${pointer} ${next.advice}`.trim() } };
}
