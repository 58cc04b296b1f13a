import { defineProblem } from "../evaluation/problem.ts";
import { isNodeUnsealed } from "../facts/operations.ts";
import { hasOldVersion, keepLeader, leastVersion, recordOf, withHistory } from "../guards/outdated-nodes.ts";

const TAKES_OVER = "{node} could take over with its older version";

/** Neither product supports a failover to an older version, which may misread what the newer one has written. */
export const outdatedVersion = defineProblem({
  name: "outdated-version",
  severity: "warning",
  traits: { recovery: "last", doctorRule: "version", failsDoctor: true },
  says: "{node} of {cluster} needs an upgrade: a newer version has been active, and an older one may misread its data.",
  helps: [
    { orders: "restart", text: "Install the newer version on {node} first, and only then start or restart it." },
    "To go back to the older version instead, start the runbook rollback-upgrade.",
  ],
  forbids: { unseal: "{node} needs the newer version first", "step-down": TAKES_OVER },
  explains: ["mixed-versions"],
  runbook: "recover-cluster",
  alert: "VaultNodeOutdated",
  // Time for the last node of an upgrade by hand.
  settlesMs: 60_000,
  find: (state) => {
    const cluster = withHistory(state);
    const least = leastVersion(cluster);
    const outdated = state.nodes.filter((view) => hasOldVersion(cluster, view));
    const hasOldLeader = outdated.some(({ status }) => status?.state === "active");
    // An open upgrade gives each node its turn, but unseals none with the old version.
    const isPlanned = cluster.operations?.upgrade !== undefined;
    return outdated
      .filter(({ status }) => !isPlanned || status?.state === "sealed")
      .map((view) => {
        const { version, isUncertain = false } = recordOf(cluster, view) ?? {};
        const has = isUncertain
          ? "a rollback may have changed its version"
          : `it ${view.status === undefined ? "last ran" : "runs"} ${version}`;
        const found = { node: view.name, detail: `${has}, and ${least} has been active` };
        if (!isNodeUnsealed(view)) return { ...found, forbids: { unseal: `{node} needs version ${least} first` } };
        return { ...found, ...(hasOldLeader ? { forbids: {} } : keepLeader(cluster, TAKES_OVER)) };
      });
  },
});
