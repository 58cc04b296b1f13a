import type { ClusterAudit } from "../../audit-log/cluster-audit.ts";
import { timeoutSignal } from "../../lib/running-time.ts";
import { callBudget } from "../observation/call-budget.ts";
import type { Reads } from "../observation/reads.ts";
import { Lookups, type ReadEndpoint } from "../why/lookups.ts";
import type { AuditEvidence } from "./audit-evidence.ts";
import { findAuditEvidence, type EvidenceContext } from "./find-evidence.ts";

/** The time limit for all reads from Vault that answer one question of a person. */
const ANSWER_MS = 1500;

export type EvidenceReader = (reads: Reads, audit: ClusterAudit, context: EvidenceContext) => Promise<AuditEvidence>;

/** Evaluates the audit log, and reads from Vault what explains its failures. Never throws. */
export function createEvidenceReader(): EvidenceReader {
  const all = new Map<string, Lookups>();
  return async (reads, audit, context) => {
    const { cluster, clock, auditDevice } = reads;
    const lookups = all.getOrInsertComputed(cluster.name, () => new Lookups(clock));
    const open = (timeoutMs: number, ...signals: readonly AbortSignal[]): ReadEndpoint => {
      let signal: AbortSignal | undefined;
      return async (endpoint) => {
        signal ??= AbortSignal.any([...signals, timeoutSignal(timeoutMs)]);
        return await (await reads.active()).read(endpoint, { timeoutMs, signal });
      };
    };
    const known = { ...context, auditDevice, reader: { lookups, open: () => open(ANSWER_MS) } };
    if (context.leader === undefined) return findAuditEvidence(audit, { ...known, lookup: lookups.cached });
    const read = open(callBudget(reads, 0.2).timeoutMs, reads.signal);
    return await lookups.resolve((lookup) => findAuditEvidence(audit, { ...known, lookup }), read, "poll");
  };
}
