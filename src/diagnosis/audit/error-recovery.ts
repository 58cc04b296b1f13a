import { digestOf } from "../../audit-log/activity/digest.ts";
import type { ClusterAudit } from "../../audit-log/cluster-audit.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { toFailure } from "../../lib/failure.ts";
import { timeoutSignal } from "../../lib/running-time.ts";
import { auditHash } from "../../vault/endpoints/audit.ts";
import { callBudget } from "../call-budget.ts";
import type { Reads } from "../reads.ts";
import type { AuditEvidence } from "./audit-evidence.ts";
import { findAuditEvidence, type EvidenceContext } from "./find-evidence.ts";
import { candidateErrors } from "./known-errors.ts";

/** Each is an audited request. */
const MAX_PER_POLL = 12;

/** A device that is enabled again has a new salt, and a missing right may have been granted. */
const FORGET_MS = 3_600_000;

type Hashes = {
  readonly device: string | undefined;
  readonly at: Timestamp;
  readonly tried: Set<string>;
  readonly errors: Map<string, string>;
  isRefused: boolean;
};

export type EvidenceReader = (reads: Reads, audit: ClusterAudit, context: EvidenceContext) => Promise<AuditEvidence>;

/** Evaluates the audit log, and has Vault hash well-known errors to recover those of its failures. Never throws. */
export function createEvidenceReader(): EvidenceReader {
  const all = new Map<string, Hashes>();
  return async (reads, audit, context) => {
    const { cluster, auditDevice: device } = reads;
    const known = all.get(cluster.name);
    const isValid = known !== undefined && known.device === device && Math.abs(context.at - known.at) < FORGET_MS;
    const hashes: Hashes = isValid
      ? known
      : { device, at: context.at, tried: new Set(), errors: new Map(), isRefused: false };
    all.set(cluster.name, hashes);
    const find = (): AuditEvidence => findAuditEvidence(audit, { ...context, errors: hashes.errors });
    const evidence = find();
    if (device === undefined || context.leader === undefined || hashes.isRefused) return evidence;
    const hidden = evidence.failures.filter(({ hashedError }) => hashedError && !hashes.errors.has(hashedError));
    const untried = [...new Set(hidden.flatMap(candidateErrors))].filter((error) => !hashes.tried.has(error));
    if (untried.length === 0) return evidence;
    await hashErrors(reads, device, untried.slice(0, MAX_PER_POLL), hashes);
    return find();
  };
}

/** One at a time, so that a missing right costs one denied request. */
async function hashErrors(reads: Reads, device: string, errors: readonly string[], hashes: Hashes): Promise<void> {
  const { timeoutMs } = callBudget(reads, 0.2);
  const call = { timeoutMs, signal: AbortSignal.any([reads.signal, timeoutSignal(timeoutMs)]) };
  try {
    const node = await reads.active();
    for (const error of errors) {
      hashes.errors.set(digestOf(await node.read(auditHash(device, error), call)), error);
      hashes.tried.add(error);
    }
  } catch (error) {
    hashes.isRefused = ["denied", "refused"].includes(toFailure(error).reason);
  }
}
