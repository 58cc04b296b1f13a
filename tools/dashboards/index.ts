import { backups } from "./backups.ts";
import { dashboardJson } from "./dashboard.ts";
import { latency } from "./latency.ts";
import { leases } from "./leases.ts";
import { overview } from "./overview.ts";
import { raft } from "./raft.ts";
import { self } from "./self.ts";

export const DASHBOARDS = [overview, raft, backups, leases, latency, self];

/** The dashboards for Grafana, by their paths below the repository. */
export function dashboardFiles(): readonly (readonly [string, string])[] {
  return DASHBOARDS.map((dashboard) => [
    `alerts/dashboards/${dashboard.name}.json`,
    `${JSON.stringify(dashboardJson(dashboard), undefined, 2)}\n`,
  ]);
}
