import type { Example } from "../example.ts";

export const examples: readonly Example[] = [
  {
    alert: "SealwatchDrillOverdue",
    well: {
      'sealwatch_runbook_last_drill_timestamp_seconds{runbook="sealed-node"}': { fromNow: -30 * 86_400 },
      'sealwatch_runbook_drill_interval_seconds{runbook="sealed-node"}': 90 * 86_400,
    },
    ill: {
      'sealwatch_runbook_last_drill_timestamp_seconds{runbook="sealed-node"}': { fromNow: -100 * 86_400 },
    },
  },
];
