import type { Timestamp } from "../../lib/clock.ts";
import type { ClusterStatusView } from "./status-view.ts";

/** The status of a cluster that could not be read. */
export function unreadView({ name }: { readonly name: string }, at: Timestamp, why: string): ClusterStatusView {
  return {
    cluster: name,
    at,
    condition: "Unknown",
    state: "Unknown",
    serves: false,
    problems: [],
    doNot: [],
    prohibitions: [],
    nodes: [],
    gaps: `Not checked: ${why}.`,
    unknown: ["If this lasts, run `sealwatch doctor`."],
  };
}
