import { explainUnknownDates, findExpiring } from "../clients/expiring.ts";
import { EXPIRY_HELP } from "../clients/expiry.ts";
import { defineProblem } from "../evaluation/problem.ts";

/** For the tokens of `clusters[].clients.tokens`. */
export const tokenExpires = defineProblem({
  name: "token-expires",
  severity: "warning",
  traits: { impact: "advisory" },
  says: "The token {node} ({cluster}) expires soon or is no longer valid.",
  helps: EXPIRY_HELP.token,
  alert: "VaultTokenExpiresSoon",
  settlesMs: 0,
  needs: ["dependencies"],
  doubt: (state) => explainUnknownDates(state, ["token"]),
  find: (state) => findExpiring(state, ["token"], "soon"),
});
