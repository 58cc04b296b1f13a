import type { Example } from "../example.ts";

export const examples: readonly Example[] = [
  {
    alert: "SealwatchMisconfigured",
    well: {
      sealwatch_config_last_reload_successful: 1,
    },
    ill: {
      'sealwatch_misconfigured{part="runbook own"}': 1,
    },
  },
];
