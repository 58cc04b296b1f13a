import type { ClusterStatusView } from "../status-view.ts";

/** For readers who may not see the nodes' logs (P18). */
export function withoutLogs({ logQuotes: _all, audit: _audit, ...view }: ClusterStatusView): ClusterStatusView {
  if (view.next === undefined) return view;
  const { logQuotes: _own, ...next } = view.next;
  return { ...view, next };
}
