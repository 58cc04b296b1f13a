import { followDevices, idleDevices } from "../diagnosis/facts/audit-devices.ts";
import type { NativeSample } from "../diagnosis/reads.ts";
import type { PolicyRule } from "../lib/vault-policy.ts";
import type { VaultNode } from "../vault/cluster.ts";
import { sysAudit, type AuditDevice } from "../vault/endpoints/sys-audit.ts";
import type { ActionContext } from "./action.ts";
import { readCounters } from "./metric-totals.ts";
import { auditedCall, AUDITED_CALL_MS } from "./node-read.ts";
import { pause } from "./pause.ts";
import { ANSWER_TIME_POLICY, timeAnswers } from "./time-answers.ts";
import { unlessFailed } from "./unless-failed.ts";

/** AuditWrites is which of the leader's audit devices write now. A device that is in neither list has no counter that tells. */
export type AuditWrites = {
  readonly devices: readonly AuditDevice[];
  /** Paths of those whose counter grew. */
  readonly writing: readonly string[];
  /** Paths of those whose counter stood still meanwhile. */
  readonly idle: readonly string[];
  /** An audited read got no answer in 2 s. */
  readonly isBlocked: boolean;
  /** A device could not write a record meanwhile. Its counter grows all the same, and Vault does not tell which it is. */
  readonly isOneFailing?: boolean;
};

/** What the token for reading must permit to tell it. */
export const AUDIT_WRITES_POLICY = [
  { path: "sys/audit", capabilities: ["read", "sudo"] },
  { path: "sys/metrics", capabilities: ["read"] },
  ...ANSWER_TIME_POLICY,
] as const satisfies readonly PolicyRule[];

/** How long telling it may take, with finding the leader before. */
export const AUDIT_WRITES_MS = AUDITED_CALL_MS + 15_000;

/** Between the two readings of the counters: longer than a read that hangs, so that one begins in between. */
const APART_MS = 4000;

/** Beside a blocked device Vault reads its counters 10 s after it was asked; so many reads of 2 s outlast both readings. */
const HANGING_READS = 8;

/** Reads each device's counter twice, with requests in between. Beside a device that blocks, that takes 24 s on HashiCorp's Vault. */
export async function readAuditWrites(context: ActionContext, active: VaultNode): Promise<AuditWrites> {
  const call = await auditedCall(context);
  const countAfter = async (milliseconds: number): Promise<readonly NativeSample[] | undefined> => {
    await pause(context, milliseconds);
    return await unlessFailed(context, async () => await readCounters(active, call));
  };
  const [devices, first, second, isBlocked] = await Promise.all([
    active.read(sysAudit, call),
    countAfter(0),
    countAfter(APART_MS),
    askWhileBlocked(context, active),
  ]);
  if (first === undefined || second === undefined) return { devices, writing: [], idle: [], isBlocked };
  const look = { leader: active.name, listed: devices, at: context.clock.now() };
  const before = followDevices({ ...look, samples: first });
  const after = followDevices({ ...look, samples: second }, before);
  const grown = after.devices.filter(({ written = 0 }, index) => written > (before.devices[index]?.written ?? 0));
  return {
    devices,
    writing: grown.map(({ path }) => path),
    idle: idleDevices(after, 1),
    isBlocked,
    isOneFailing: after.lost !== undefined,
  };
}

/** Gives the devices of an idle cluster something to write, and says whether a read hung. */
async function askWhileBlocked(context: ActionContext, active: VaultNode): Promise<boolean> {
  let hung = 0;
  while (hung < HANGING_READS && (await timeAnswers(context, active, 1)).outcome === "hung") hung++;
  return hung > 0;
}
