import { explainUnknownDates, findExpiring } from "../clients/expiring.ts";
import { EXPIRY_HELP } from "../clients/expiry.ts";
import { defineProblem } from "../evaluation/problem.ts";

/** The outage begins at the issuer's expiry minus the role's TTL. */
export const issuerExpires = defineProblem({
  name: "issuer-expires",
  severity: "warning",
  traits: { impact: "advisory" },
  says: "An issuer of the PKI mount {mount} ({cluster}) is too close to its expiry for the certificates that it signs.",
  helps: EXPIRY_HELP.issuer,
  alert: "VaultIssuerExpiresSoon",
  settlesMs: 0,
  needs: ["dependencies"],
  doubt: (state) => explainUnknownDates(state, ["pki"]),
  find: (state) => findExpiring(state, ["issuer", "role"], "soon"),
});
