import { explainUnknownDates, findExpiring } from "../clients/expiring.ts";
import { defineProblem } from "../evaluation/problem.ts";

export const pkiExpiryImminent = defineProblem({
  name: "pki-expiry-imminent",
  severity: "critical",
  traits: { clientRank: 4, affectsRequests: false },
  says: "Clients of {mount} ({cluster}) fail now or within a day: an issuer or its CRL expires.",
  helps: "Replace the issuer, or rebuild the CRL. `sealwatch status {cluster}` says which, with the command.",
  runbook: "clients-failing",
  alert: "VaultPkiExpiryImminent",
  settlesMs: 0,
  needs: ["dependencies"],
  doubt: (state) => explainUnknownDates(state, ["pki"]),
  find: (state) => findExpiring(state, ["issuer", "role", "crl"], "imminent"),
});
