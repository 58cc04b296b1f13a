import { defineProblem, thresholdsOf } from "../evaluation/problem.ts";

export const irrevocableLeases = defineProblem({
  name: "irrevocable-leases",
  severity: "warning",
  says: "{cluster} cannot revoke some leases, so their credentials may still work.",
  helps: "Read their errors, repair the backend, and revoke them again.",
  runbook: "irrevocable-leases",
  alert: "VaultLeasesIrrevocable",
  hasOwnRule: true,
  settlesMs: 0,
  needs: ["irrevocable"],
  find: (state) =>
    state.irrevocable.some((count) => count > thresholdsOf(state).irrevocableLeases)
      ? [{ detail: `${state.irrevocable.reduce((sum, count) => sum + count, 0)} irrevocable` }]
      : [],
});
