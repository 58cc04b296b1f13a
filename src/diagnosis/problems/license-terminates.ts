import { DAY_MS } from "../../vocabulary/alert-thresholds.ts";
import { formatMinute } from "../../lib/iso-time.ts";
import { defineProblem, thresholdsOf } from "../evaluation/problem.ts";

export const licenseTerminates = defineProblem({
  name: "license-terminates",
  severity: "critical",
  says: "The licence of {cluster} terminates soon or has terminated: from then on no node starts or unseals.",
  helps: "Install a new licence on every node, and run `vault write -f sys/config/reload/license` at each.",
  runbook: "diagnose",
  alert: "VaultLicenseTerminates",
  hasOwnRule: true,
  settlesMs: 0,
  needs: ["license"],
  explains: ["license-expires"],
  doubt: ({ last }) => last.license?.value.unread,
  find: (state) => {
    const { terminatesAt = Infinity, isTerminated = false } = state.license;
    if (isTerminated || terminatesAt <= state.at)
      return [{ detail: "it has terminated", forbids: { restart: "no node starts with a terminated licence" } }];
    return terminatesAt - state.at < thresholdsOf(state).licenseCriticalDays * DAY_MS
      ? [{ detail: `on ${formatMinute(terminatesAt)} UTC` }]
      : [];
  },
});
