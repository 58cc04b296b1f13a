import type { Timestamp } from "../../lib/clock.ts";
import { limitFindings } from "../outcomes/describe.ts";
import type { Finding } from "../evaluation/problem.ts";
import type { AuditEvidence, ClientFailure } from "./audit-evidence.ts";

/** They reach alerts, so they name no caller. */
const SENTENCES: Readonly<Record<ClientFailure["problem"], string>> = {
  "mount-failing": "Clients keep failing at {mount} ({cluster}), and none succeeds.",
  "mount-degraded": "A client keeps failing at {mount} ({cluster}).",
  "clients-refused": "A client keeps being refused at {mount} ({cluster}).",
  "client-errors": "A client keeps getting 404 at {mount} ({cluster}).",
};

/** Long enough for an outage, and as long a time before it. */
const MIN_PAST_MS = 50_000;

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
  const standing = ofMetrics.flatMap((finding): readonly Finding[] => {
    if (findings.some(({ mount }) => mount === finding.mount)) return [];
    const logged = audit.failures.find(({ mount }) => mount === finding.mount);
    // The log may explain a page, but never takes it back.
    if (problem === "mount-failing") return [{ ...finding, ...(logged && { helps: logged.advice }) }];
    return finding.isUnaudited !== true && (logged !== undefined || isCovered(finding, audit)) ? [] : [finding];
  });
  return limitFindings([...findings, ...standing]);
}

/** The log has most of the failures that the metrics counted, and their past. A young or filtered log has not. */
function isCovered({ since = 0, mount, failedRequests = Infinity }: Finding, audit: AuditEvidence): boolean {
  return audit.isCurrent && (audit.countCompared?.(since, mount) ?? 0) > failedRequests / 2;
}

/** Whether the log alone can rule out a problem. It has no record of what a rate limit quota refuses. */
export function canRuleOut(problem: string, { isCurrent, activity }: AuditEvidence, at: Timestamp): boolean {
  return isCurrent && problem !== "clients-refused" && at - (activity.since ?? at) >= MIN_PAST_MS;
}
