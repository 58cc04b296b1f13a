import type { Timestamp } from "../../lib/clock.ts";
import type { ListenerCertificate } from "../../vault/call.ts";
import type { CertificateKind } from "../change.ts";

const DAY_MS = 86_400_000;
const LIFE_MS = 90 * DAY_MS;
const DAYS_LEFT: Partial<Record<CertificateKind, number>> = { "ends-soon": 2, ended: -1, "not-begun": 91 };

/** The certificate that a simulated node shows. Its times count from `since`, so that they stay the same in a run. */
export function simulatedCertificate(node: string, kind: CertificateKind, since: Timestamp): ListenerCertificate {
  const notAfter = since + (DAYS_LEFT[kind] ?? 80) * DAY_MS;
  const own = kind === "other-name" ? "other.example" : `${node}.example`;
  return {
    notBefore: notAfter - LIFE_MS,
    notAfter,
    chainNotAfter: notAfter,
    nameMismatch: kind === "other-name",
    trusted: !["ended", "not-begun", "unknown-authority"].includes(kind),
    names: kind === "fewer-names" ? [own] : [own, "vault.example"],
    issuer: kind === "unknown-authority" ? "Other CA" : "Example CA",
  };
}

/** The error code with which Node fails a handshake over such a certificate. */
export const HANDSHAKE_ERRORS: Partial<Record<CertificateKind, string>> = {
  ended: "CERT_HAS_EXPIRED",
  "not-begun": "CERT_NOT_YET_VALID",
  "other-name": "ERR_TLS_CERT_ALTNAME_INVALID",
  "unknown-authority": "UNABLE_TO_VERIFY_LEAF_SIGNATURE",
};
