import { defineProblem, thresholdsOf } from "../evaluation/problem.ts";

export const manyLeases = defineProblem({
  name: "many-leases",
  severity: "warning",
  says: "{cluster} holds very many leases: each takes memory, and a new active node must load them all.",
  helps: "Find the mount and role that hold the most. Stop their source before you revoke any.",
  runbook: "lease-explosion",
  alert: "VaultLeasesMany",
  hasOwnRule: true,
  settlesMs: 0,
  needs: ["leaseCount"],
  find: (state) => (state.leaseCount > thresholdsOf(state).leases ? [{ detail: `${state.leaseCount} leases` }] : []),
});
