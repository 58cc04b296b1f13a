import { MAX_CLOCK_SKEW_SECONDS } from "../evaluation/limits.ts";
import { defineProblem } from "../evaluation/problem.ts";

/** Each node validates tokens, leases and certificates by its own clock. */
export const clocksApart = defineProblem({
  name: "clocks-apart",
  severity: "warning",
  traits: { doctorRule: "clock" },
  says: "The nodes of {cluster} have clock skew: tokens and certificates may expire too early or too late.",
  helps: "Check that every node is synchronised by NTP: `chronyc tracking`, or `timedatectl`.",
  alert: "VaultClocksApart",
  settlesMs: 300_000,
  find: ({ nodes }) => {
    const reported = nodes.flatMap(({ name, clockSkewSeconds: skew }) => (skew === undefined ? [] : [{ name, skew }]));
    const skews = reported.map(({ skew }) => skew);
    if (Math.max(...skews) - Math.min(...skews) <= MAX_CLOCK_SKEW_SECONDS) return [];
    return [
      {
        detail: `against the clock of sealwatch: ${reported.map(({ name, skew }) => `${name} ${signed(skew)} s`).join(", ")}`,
      },
    ];
  },
});

function signed(seconds: number): string {
  return seconds > 0 ? `+${seconds}` : String(seconds);
}
