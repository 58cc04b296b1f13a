import { hasConfirmedLeader } from "../observation/leader-status.ts";
import { defineProblem } from "../evaluation/problem.ts";

/** A default installation has no `telemetry` stanza, which leaves many problems unknown. */
export const noTelemetry = defineProblem({
  name: "no-telemetry",
  severity: "warning",
  traits: { doctorRule: "telemetry" },
  says: "Telemetry is off on {node}, so sealwatch cannot check the writes, leases, quotas and audit devices of {cluster}.",
  helps: [
    "Add a `telemetry` stanza with `prometheus_retention_time` (24 hours) and `disable_hostname` to every node's configuration file.",
    { orders: "restart", at: "every-node", text: "Then restart one after the other, the leader last." },
  ],
  alert: "VaultTelemetryOff",
  settlesMs: 0,
  find: ({ facts, leaderStatus }) => {
    const isOff = Object.values(facts).some((fact) => "unknown" in fact && fact.unknown.reason === "disabled");
    return isOff && hasConfirmedLeader(leaderStatus) ? [{ node: leaderStatus.node }] : [];
  },
});
