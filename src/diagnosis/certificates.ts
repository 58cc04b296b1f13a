import type { Timestamp } from "../lib/clock.ts";
import { formatMinute } from "../lib/iso-time.ts";
import type { ListenerCertificate } from "../vault/call.ts";
import type { NodeView } from "./observation.ts";

const SOON_MS = 21 * 86_400_000;

/** Short-lived certificates are renewed near their end, so "soon" is at most this share of the lifetime. */
const LAST_PART = 1 / 3;

/** Only the worst flaw of a certificate is reported. */
type Flaw = "not-begun" | "ended" | "other-name" | "unknown-authority" | "ends-soon";

/** Nodes of other clusters are left out. */
export function withFlaw(
  nodes: readonly NodeView[],
  flaw: Flaw,
  at: Timestamp,
): readonly { readonly name: string; readonly certificate: ListenerCertificate }[] {
  return nodes.flatMap(({ name, membership, certificate }) =>
    membership !== "stranger" && certificate !== undefined && flawOf(certificate, at) === flaw
      ? [{ name, certificate }]
      : [],
  );
}

export function flawOf(certificate: ListenerCertificate, at: Timestamp): Flaw | undefined {
  const { notBefore, notAfter, chainNotAfter, nameMismatch, trusted } = certificate;
  if (!trusted && notBefore > at) return "not-begun";
  if (chainNotAfter <= at) return "ended";
  if (nameMismatch) return "other-name";
  if (!trusted) return "unknown-authority";
  return chainNotAfter - at < Math.min(SOON_MS, (notAfter - notBefore) * LAST_PART) ? "ends-soon" : undefined;
}

/** The expiry of the chain as `2026-01-31 12:00`, in UTC. */
export function endOf({ chainNotAfter }: ListenerCertificate): string {
  return formatMinute(chainNotAfter);
}

export function beginOf({ notBefore }: ListenerCertificate): string {
  return formatMinute(notBefore);
}
