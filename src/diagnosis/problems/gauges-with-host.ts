import { defineProblem } from "../evaluation/problem.ts";

/** sealwatch reads such gauges anyway, but other rules and dashboards silently find nothing. */
export const gaugesWithHost = defineProblem({
  name: "gauges-with-host",
  severity: "warning",
  traits: { doctorRule: "telemetry" },
  says: "{node} writes its host's name into the names of its metrics: rules and dashboards that look for `vault_core_active` find nothing.",
  helps: "Set `disable_hostname = true` in the `telemetry` stanza of every node. It takes effect at the next start.",
  settlesMs: 0,
  needs: ["gaugeNames"],
  find: ({ gaugeNames: { leader, host } }) =>
    host === undefined ? [] : [{ node: leader, detail: `vault_${host}_core_active` }],
});
