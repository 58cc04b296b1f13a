import { defineProblem } from "../evaluation/problem.ts";
import { compareClocks } from "../observation/clocks.ts";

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
    const { skews, oddNames } = compareClocks(nodes);
    const listed = skews.map(({ name, seconds }) => `${name} ${signed(seconds)} s`).join(", ");
    return oddNames.length === 0 ? [] : [{ detail: `against the clock of sealwatch: ${listed}` }];
  },
});

function signed(seconds: number): string {
  return seconds > 0 ? `+${seconds}` : String(seconds);
}
