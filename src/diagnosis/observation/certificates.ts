import type { Timestamp } from "../../lib/clock.ts";
import { formatMinute } from "../../lib/iso-time.ts";
import type { ListenerCertificate } from "../../vault/call.ts";
import type { NodeView } from "./observation.ts";

const SOON_MS = 21 * 86_400_000;

/** Short-lived certificates are renewed close to their expiry, so "soon" is at most this share of the lifetime. */
const MAX_LIFETIME_SHARE = 1 / 3;

/** Only the worst flaw of a certificate is reported. */
type CertificateFlaw = "not-begun" | "ended" | "other-name" | "unknown-authority" | "ends-soon";

/** Nodes of other clusters are left out. */
export function findCertificatesWithFlaw(
  nodes: readonly NodeView[],
  flaw: CertificateFlaw,
  at: Timestamp,
): readonly { readonly name: string; readonly certificate: ListenerCertificate }[] {
  return nodes.flatMap(({ name, membership, certificate }) =>
    membership !== "stranger" && certificate !== undefined && flawOf(certificate, at) === flaw
      ? [{ name, certificate }]
      : [],
  );
}

export function flawOf(certificate: ListenerCertificate, at: Timestamp): CertificateFlaw | undefined {
  const { notBefore, notAfter, chainNotAfter, nameMismatch, trusted } = certificate;
  if (!trusted && notBefore > at) return "not-begun";
  if (chainNotAfter <= at) return "ended";
  if (nameMismatch) return "other-name";
  if (!trusted) return "unknown-authority";
  return chainNotAfter - at < Math.min(SOON_MS, (notAfter - notBefore) * MAX_LIFETIME_SHARE) ? "ends-soon" : undefined;
}

/** The expiry of the chain as `2026-01-31 12:00`, in UTC. */
export function formatNotAfter({ chainNotAfter }: ListenerCertificate): string {
  return formatMinute(chainNotAfter);
}

export function formatNotBefore({ notBefore }: ListenerCertificate): string {
  return formatMinute(notBefore);
}
