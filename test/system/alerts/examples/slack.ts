import type { Example } from "../example.ts";

export const examples: readonly Example[] = [
  {
    alert: "SealwatchSlackBehind",
    well: {
      sealwatch_slack_outbox_oldest_timestamp_seconds: { fromNow: -1 },
    },
    ill: {
      sealwatch_slack_outbox_oldest_timestamp_seconds: { fromNow: -300 },
    },
  },
  {
    alert: "SealwatchSlackDisconnected",
    well: {
      sealwatch_slack_connected: 1,
    },
    ill: {
      sealwatch_slack_connected: 0,
    },
  },
];
