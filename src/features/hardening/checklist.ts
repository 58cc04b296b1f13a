import type { Backup } from "../../config/sections/backup/backup.ts";
import { plain } from "../../lib/plain-text.ts";
import type { Assessment, Destination, Evidence, HardeningPoint } from "./point.ts";
import { auditDevices } from "./points/audit-devices.ts";
import { auditLogRaw } from "./points/audit-log-raw.ts";
import { autoUnseal } from "./points/auto-unseal.ts";
import { failureDomains } from "./points/failure-domains.ts";
import { mlock } from "./points/mlock.ts";
import { networkPolicy } from "./points/network-policy.ts";
import { rootTokens } from "./points/root-tokens.ts";
import { snapshotsElsewhere } from "./points/snapshots-elsewhere.ts";
import { testedRestores } from "./points/tested-restores.ts";
import { tls } from "./points/tls.ts";
import { wildcardPolicies } from "./points/wildcard-policies.ts";

/** In the order in which to fix them: the root token goes last, because the other steps may need it. */
export const POINTS: readonly HardeningPoint[] = [
  tls,
  auditDevices,
  auditLogRaw,
  wildcardPolicies,
  networkPolicy,
  mlock,
  autoUnseal,
  failureDomains,
  snapshotsElsewhere,
  testedRestores,
  rootTokens,
];

export type EvaluatedPoint = Assessment & { readonly point: string };

/** The one evaluation behind `sealwatch doctor --hardening` and the collector `hardening`. */
export function evaluateHardening(evidence: Evidence): readonly EvaluatedPoint[] {
  return POINTS.map(({ name, evaluate }) => {
    const { state, seen, mend } = evaluate(evidence);
    return { point: name, state, seen: plain(seen).replaceAll(/\s+/gu, " "), mend };
  });
}

export function kindOfDestination({ directory, s3, gcs, azure }: Backup): Destination["kind"] {
  if (directory !== undefined) return "directory";
  return (s3 ?? gcs ?? azure) === undefined ? "report" : "bucket";
}
