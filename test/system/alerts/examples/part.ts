import type { Example } from "../example.ts";

export const examples: readonly Example[] = [
  {
    alert: "SealwatchPartDown",
    well: {
      'sealwatch_part_state{part="store",state="failed"}': 0,
    },
    ill: {
      'sealwatch_part_state{part="store",state="failed"}': 1,
    },
  },
];
