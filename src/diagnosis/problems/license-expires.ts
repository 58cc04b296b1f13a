import { DAY_MS } from "../../vocabulary/alert-thresholds.ts";
import { formatMinute } from "../../lib/iso-time.ts";
import { defineProblem, thresholdsOf } from "../evaluation/problem.ts";

export const licenseExpires = defineProblem({
  name: "license-expires",
  severity: "warning",
  traits: { impact: "advisory" },
  says: "The licence of {cluster} expires soon or has expired.",
  helps: "Install a new licence on every node, and run `vault write -f sys/config/reload/license` at each.",
  runbook: "diagnose",
  alert: "VaultLicenseEndsSoon",
  hasOwnRule: true,
  settlesMs: 0,
  needs: ["license"],
  find: (state) => {
    const { expiresAt = Infinity } = state.license;
    return expiresAt - state.at < thresholdsOf(state).licenseWarningDays * DAY_MS
      ? [{ detail: `on ${formatMinute(expiresAt)} UTC` }]
      : [];
  },
});
