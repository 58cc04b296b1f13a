import { confirmed } from "../outcomes/baseline.ts";
import { shares, tooEarly } from "../outcomes/words.ts";
import { defineProblem } from "../problem.ts";

/** No metric says whose requests they are. */
export const clientsRefused = defineProblem({
  name: "clients-refused",
  severity: "warning",
  says: "{cluster} refuses far more requests than usual, before they reach a mount.",
  helps:
    "Look for `permission denied` in the leader's audit log: it has the path and the client's address. Check that client for an expired token, a changed policy or a locked-out user.",
  runbook: "clients-failing",
  alert: "VaultClientsRefused",
  settlesMs: 60_000,
  needs: ["outcomes"],
  doubt: ({ last: { outcomes } }) => outcomes && tooEarly(outcomes.value, [outcomes.value.refusals]),
  find: ({ outcomes: { refusals } }) => {
    const streak = confirmed(refusals);
    return streak === undefined ? [] : [{ since: streak.since, detail: shares(streak, refusals, "requests") }];
  },
});
