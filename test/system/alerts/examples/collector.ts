import type { Example } from "../example.ts";

export const examples: readonly Example[] = [
  {
    alert: "SealwatchCollectorFailing",
    well: {
      'sealwatch_collector_success{vault_cluster="prod",collector="raft"}': 1,
    },
    ill: {
      'sealwatch_collector_success{vault_cluster="prod",collector="raft"}': 0,
    },
  },
];
