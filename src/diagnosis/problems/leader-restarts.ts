import { defineProblem } from "../evaluation/problem.ts";

/** A rolling restart shows at most two restarts, even if each node is restarted while it leads. */
const MIN_RESTARTS = 3;

const OVER_MS = 600_000;

/** The fault follows the leadership, so every node looks healthy in between. */
export const leaderRestarts = defineProblem({
  name: "leader-restarts",
  severity: "warning",
  says: "Each active node of {cluster} keeps restarting, and requests fail each time.",
  helps:
    "Find out why its process exits: <kubernetes>`kubectl describe pod` or </kubernetes>`journalctl -k` shows `OOMKilled` or `Out of memory`, and its log a panic. If it is memory, raise the limit, then look for large responses or many leases.",
  runbook: "diagnose",
  alert: "VaultLeaderRestarts",
  settlesMs: 0,
  needs: ["processes"],
  find: ({ processes: { restarts }, at }) => {
    if (restarts.length < MIN_RESTARTS || restarts.every((restart) => at - restart.at >= OVER_MS)) return [];
    const nodes = [...new Set(restarts.map(({ node }) => node))].toSorted().join(", ");
    const sizes = restarts.slice(-MIN_RESTARTS).flatMap(({ residentBytes }) => residentBytes ?? []);
    const memory =
      sizes.length === 0 ? "" : `; last seen with ${sizes.map((bytes) => Math.round(bytes / 1e6)).join(", ")} MB`;
    return [{ since: restarts[0]?.at, detail: `${restarts.length} restarts of ${nodes}${memory}` }];
  },
});
