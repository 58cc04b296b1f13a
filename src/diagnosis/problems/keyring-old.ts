import { DAY_MS } from "../../vocabulary/alert-thresholds.ts";
import { defineProblem, thresholdsOf } from "../evaluation/problem.ts";

export const keyringOld = defineProblem({
  name: "keyring-old",
  severity: "warning",
  traits: { impact: "advisory" },
  says: "The encryption key of {cluster} is due for rotation.",
  helps: "Rotate it. That needs <shamir>no key shares and </shamir>no restart.",
  runbook: "rotate-keyring",
  alert: "VaultKeyringOld",
  hasOwnRule: true,
  settlesMs: 0,
  needs: ["keyringSince"],
  find: (state) => {
    const days = (state.at - state.keyringSince) / DAY_MS;
    return days > thresholdsOf(state).keyringAgeDays ? [{ detail: `${Math.floor(days)} days old` }] : [];
  },
});
