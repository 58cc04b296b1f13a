import type { Example } from "../example.ts";

export const examples: readonly Example[] = [
  {
    alert: "SealwatchRunWaiting",
    well: {
      sealwatch_runs_readable: 1,
    },
    ill: {
      'sealwatch_runs_open{vault_cluster="prod",runbook="lost-peer",phase="gate"}': 1,
    },
  },
  {
    alert: "SealwatchRunUnknown",
    well: {
      sealwatch_runs_readable: 1,
      'sealwatch_runs_unknown{vault_cluster="prod"}': 0,
    },
    ill: {
      'sealwatch_runs_unknown{vault_cluster="prod"}': 1,
    },
  },
];
