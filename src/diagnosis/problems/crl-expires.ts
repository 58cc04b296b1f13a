import { explainUnknownDates, findExpiring } from "../clients/expiring.ts";
import { EXPIRY_HELP } from "../clients/expiry.ts";
import { defineProblem } from "../evaluation/problem.ts";

export const crlExpires = defineProblem({
  name: "crl-expires",
  severity: "warning",
  traits: { impact: "advisory" },
  says: "A CRL of {mount} ({cluster}) expires soon or has expired. Clients that check it then reject every certificate.",
  helps: EXPIRY_HELP.crl,
  alert: "VaultCrlExpiresSoon",
  settlesMs: 0,
  needs: ["dependencies"],
  doubt: (state) => explainUnknownDates(state, ["pki"]),
  find: (state) => findExpiring(state, ["crl"], "soon"),
});
