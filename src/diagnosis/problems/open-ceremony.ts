import type { CeremonyName } from "../facts/ceremonies.ts";
import { defineProblem } from "../evaluation/problem.ts";

const CEREMONY_LABELS: Readonly<Record<CeremonyName, string>> = {
  "root-token": "a root token",
  rekey: "new key shares",
  "recovery-rekey": "new recovery keys",
};

/**
 * Before Vault 2.0, any client that reaches the port can start a ceremony, which blocks all others from starting one.
 */
export const openCeremony = defineProblem({
  name: "open-ceremony",
  severity: "warning",
  says: "Somebody has started to generate a root token or to rekey {cluster}.",
  helps:
    "Ask the key holders whether it is theirs, and do not enter a share for an attempt that you did not see start. If it is nobody's, cancel it: `vault operator generate-root -cancel`, or `vault operator rekey -cancel -nonce=…` with the nonce that `-status` shows<auto-unseal> (for recovery keys, both with `-target=recovery`)</auto-unseal>.",
  alert: "VaultCeremonyOpen",
  settlesMs: 0,
  needs: ["ceremonies"],
  find: ({ ceremonies }) => {
    const details = ceremonies.map(
      ({ name, progress, required }) => `${CEREMONY_LABELS[name]}: ${progress} of ${required} shares`,
    );
    return details.length === 0 ? [] : [{ detail: details.join(", ") }];
  },
});
