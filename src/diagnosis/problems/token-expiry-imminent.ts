import { explainUnknownDates, findExpiring } from "../clients/expiring.ts";
import { EXPIRY_HELP } from "../clients/expiry.ts";
import { defineProblem } from "../evaluation/problem.ts";

export const tokenExpiryImminent = defineProblem({
  name: "token-expiry-imminent",
  severity: "critical",
  traits: { clientRank: 5, affectsRequests: false },
  says: "The token {node} ({cluster}) expires within a day or has just become invalid: its application loses Vault.",
  helps: EXPIRY_HELP.token,
  runbook: "clients-failing",
  alert: "VaultTokenExpiryImminent",
  settlesMs: 0,
  needs: ["dependencies"],
  doubt: (state) => explainUnknownDates(state, ["token"]),
  find: (state) => findExpiring(state, ["token"], "imminent"),
});
