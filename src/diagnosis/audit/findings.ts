import { limitFindings } from "../outcomes/describe.ts";
import type { Finding } from "../problem.ts";
import type { AuditEvidence, ClientFailure } from "./audit-evidence.ts";

/** They reach alerts, so they name no caller. */
const SENTENCES: Readonly<Record<ClientFailure["problem"], string>> = {
  "mount-failing": "Clients keep failing at {mount} ({cluster}), and none succeeds.",
  "mount-degraded": "A client keeps failing at {mount} ({cluster}).",
  "clients-refused": "A client keeps being refused at {mount} ({cluster}).",
  "client-errors": "A client keeps getting 404 at {mount} ({cluster}).",
};

export function isShownByAuditLog(problem: string): boolean {
  return Object.hasOwn(SENTENCES, problem);
}

/**
 * A client problem's findings: one for each mount at which the audit log shows it, then those of the metrics that the
 * log neither explains nor refutes.
 */
export function withAuditFindings(
  problem: string,
  audit: AuditEvidence,
  ofMetrics: readonly Finding[],
): readonly Finding[] {
  const own = audit.failures.filter((failure) => failure.problem === problem);
  const findings = [...Map.groupBy(own, ({ mount }) => mount)].flatMap(
    ([mount, [first, ...others]]): readonly Finding[] => {
      if (first === undefined) return [];
      const detail = others.length > 0 && { detail: `${others.length + 1} separate failures` };
      return [
        {
          ...(mount && { mount }),
          ...detail,
          since: first.since,
          says:
            first.cause === "lease-ended" ? "A client's lease has ended early ({cluster})." : SENTENCES[first.problem],
          helps: first.advice,
          isConfirmed: true,
        },
      ];
    },
  );
  const stands = (finding: Finding): boolean => {
    if (findings.some(({ mount }) => mount === finding.mount)) return false;
    if (finding.isUnaudited === true) return true;
    // The metrics' past may be longer than the log's, so their page stays.
    return (
      audit.failures.every(({ mount }) => mount !== finding.mount) && (!audit.isCurrent || problem === "mount-failing")
    );
  };
  return limitFindings([...findings, ...ofMetrics.filter(stands)]);
}
