import type { Example } from "../example.ts";

export const examples: readonly Example[] = [
  {
    alert: "SealwatchScheduleSkipped",
    well: {
      'sealwatch_schedule_last_start_timestamp_seconds{schedule="weekly"}': { fromNow: -600 },
    },
    ill: {
      'sealwatch_schedule_last_skip_timestamp_seconds{schedule="weekly"}': { fromNow: -60 },
    },
  },
];
