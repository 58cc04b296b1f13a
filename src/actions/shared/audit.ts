import { readAudited, updateDeviceCounters, idleDevices } from "../../diagnosis/facts/audit.ts";
import type { NativeSample } from "../../diagnosis/observation/reads.ts";
import { stopwatch } from "../../lib/clock.ts";
import { FailureError, type FailureReason } from "../../lib/failure.ts";
import { mergePolicy, type PolicyRule } from "../../vocabulary/vault-policy.ts";
import { sysAudit, type AuditDevice } from "../../vault/endpoints/audit.ts";
import type { VaultNode } from "../../vault/node.ts";
import type { Action, ActionContext } from "../action.ts";
import { AUDITED_CALL_MS, auditedCall, nodeRead, pause, unlessFailed } from "./calls.ts";
import { readCounters } from "./metrics.ts";
import { readNodeState } from "./nodes.ts";

export const RESPONSE_TIME_POLICY = [{ path: "auth/token/lookup-self", capabilities: ["read"] }] as const;

/**
 * The outcome of a small authenticated read. `refused` shows that auditing works, because Vault logs a request before
 * it refuses it. `hung`: no response within 2 s. `failed`: a server error. `sealed` and `silent` nodes were not
 * queried, or are standbys that rejected the read.
 */
export type ReadOutcome = "answered" | "refused" | "hung" | "failed" | "sealed" | "silent";

/** The times are 0 for requests that were not made. */
export type TimedNode = {
  readonly node: string;
  readonly active: boolean;
  /**
   * The node forwards reads to the leader, as HashiCorp's standbys do, so its response says nothing about its own audit
   * devices.
   */
  readonly forwards?: boolean;
  readonly health_ms: number;
  readonly outcome: ReadOutcome;
  /** The slowest read; if one hung, how long we waited. */
  readonly answer_ms: number;
};

const OUTCOMES: Partial<Record<FailureReason, ReadOutcome>> = {
  "invalid-answer": "failed",
  sealed: "sealed",
  unreachable: "silent",
  denied: "refused",
  "not-found": "refused",
  refused: "refused",
};

/**
 * Times `sys/health`, which is not audited, then up to `reads` audited reads of `auth/token/lookup-self`, stopping at
 * the first that does not succeed. A node that hangs or refuses is a result, not a failure. Throws on abort, and if the
 * active node rejects the read for a reason that says nothing about auditing, such as overload or a rate limit.
 */
export async function measureResponseTimes(context: ActionContext, node: VaultNode, reads: number): Promise<TimedNode> {
  const { clock } = context;
  const elapsed = stopwatch(clock);
  const { state, health } = await readNodeState(context, node);
  const seen = { node: node.name, active: health?.standby === false && state === "unsealed" };
  if (health === undefined) return { ...seen, health_ms: 0, outcome: "silent", answer_ms: 0 };
  const forwards = health.hasVaultOnlyKeys && health.standby && health.performanceStandby !== true;
  const timed = { ...seen, forwards, health_ms: elapsed() };
  if (state !== "unsealed") return { ...timed, outcome: "sealed", answer_ms: 0 };
  let slowest = 0;
  for (let read = 0; read < reads; read++) {
    const { outcome, tookMs, rejected } = await timeRead(context, node);
    if (rejected !== undefined && seen.active) throw rejected;
    slowest = Math.max(slowest, tookMs);
    if (outcome !== "answered") return { ...timed, outcome, answer_ms: slowest };
  }
  return { ...timed, outcome: "answered", answer_ms: slowest };
}

type TimedRead = { readonly outcome: ReadOutcome; readonly tookMs: number; readonly rejected?: FailureError };

async function timeRead(context: ActionContext, node: VaultNode): Promise<TimedRead> {
  const { failure, sign, ms: tookMs } = await readAudited(node, context.clock, nodeRead(context));
  if (failure === undefined) return { outcome: "answered", tookMs };
  if (context.signal.aborted) throw new FailureError(failure);
  if (sign !== undefined) return { outcome: sign === "never" ? "hung" : "failed", tookMs };
  const outcome = OUTCOMES[failure.reason];
  return outcome === undefined
    ? { outcome: "silent", tookMs, rejected: new FailureError(failure) }
    : { outcome, tookMs };
}

/** Enough for twelve requests of 20 s in a row. */
const ALL_CALLS_MS = 4 * AUDITED_CALL_MS;

/**
 * Lets an action get through while an audit device blocks, which an intruder can cause. HashiCorp Vault then takes 20 s
 * per request. OpenBao serves none at all, so it keeps the usual limits and fails fast.
 */
export function tolerateSlowAudit<A extends Action>(action: A): A {
  return {
    ...action,
    policy: mergePolicy([...action.policy, ...RESPONSE_TIME_POLICY]),
    preconditions: async (context, input) => await action.preconditions(await detectSlowAudit(context), input),
    perform: async (context, input) => await action.perform(await detectSlowAudit(context), input),
    probe: async (context, input, attempt) => await action.probe(await detectSlowAudit(context), input, attempt),
    readWithinMs: ALL_CALLS_MS,
    performWithinMs: ALL_CALLS_MS,
    probeTimeoutMs: ALL_CALLS_MS,
  };
}

/** Ignores failures other than a hanging read: the action will run into them itself, and report them better. */
async function detectSlowAudit(context: ActionContext): Promise<ActionContext> {
  const { cluster, signal } = context;
  if (signal.aborted) return context;
  const isSlow = await unlessFailed(context, async () => {
    if ((await cluster.product(nodeRead(context))) !== "vault") return false;
    return (await timeRead(context, await cluster.activeNode(nodeRead(context)))).outcome === "hung";
  });
  return isSlow === true ? { ...context, isAuditSlow: true } : context;
}

/** Which of the leader's audit devices are writing. A device in neither list has no usable counter. */
export type AuditWrites = {
  readonly devices: readonly AuditDevice[];
  /** Paths of the devices whose counter grew. */
  readonly writing: readonly string[];
  /** Paths of the devices whose counter stood still. */
  readonly idle: readonly string[];
  /** An audited read got no response in 2 s. */
  readonly isBlocked: boolean;
  /**
   * An audit device failed to write a record. Its counter grows anyway, and Vault does not report which device failed.
   */
  readonly isOneFailing?: boolean;
};

export const AUDIT_WRITES_POLICY = [
  { path: "sys/audit", capabilities: ["read", "sudo"] },
  { path: "sys/metrics", capabilities: ["read"] },
  ...RESPONSE_TIME_POLICY,
] as const satisfies readonly PolicyRule[];

/** Time limit for finding the leader and `readAuditWrites`. */
export const AUDIT_WRITES_MS = AUDITED_CALL_MS + 15_000;

/**
 * The time between the two counter readings. It is longer than a hanging read, so that a new read starts in between.
 */
const SAMPLE_INTERVAL_MS = 4000;

/**
 * While a device blocks, Vault reads its counters 10 s after the request. This many reads of 2 s outlast both readings.
 */
const HANGING_READS = 8;

/**
 * Reads each device's counter twice, with requests in between. While a device blocks, this takes 24 s on HashiCorp
 * Vault.
 */
export async function readAuditWrites(context: ActionContext, active: VaultNode): Promise<AuditWrites> {
  const call = await auditedCall(context);
  const countAfter = async (milliseconds: number): Promise<readonly NativeSample[] | undefined> => {
    await pause(context, milliseconds);
    return await unlessFailed(context, async () => await readCounters(active, call));
  };
  const [devices, first, second, isBlocked] = await Promise.all([
    active.read(sysAudit, call),
    countAfter(0),
    countAfter(SAMPLE_INTERVAL_MS),
    generateAuditTraffic(context, active),
  ]);
  if (first === undefined || second === undefined) return { devices, writing: [], idle: [], isBlocked };
  const observation = { leader: active.name, listed: devices, at: context.clock.now() };
  const before = updateDeviceCounters({ ...observation, samples: first });
  const after = updateDeviceCounters({ ...observation, samples: second }, before);
  const grown = after.devices.filter(({ written = 0 }, index) => written > (before.devices[index]?.written ?? 0));
  return {
    devices,
    writing: grown.map(({ path }) => path),
    idle: idleDevices(after, 1),
    isBlocked,
    isOneFailing: after.lost !== undefined,
  };
}

/** Gives the devices of an idle cluster something to write. True if a read hung. */
async function generateAuditTraffic(context: ActionContext, active: VaultNode): Promise<boolean> {
  let hung = 0;
  while (hung < HANGING_READS && (await measureResponseTimes(context, active, 1)).outcome === "hung") hung++;
  return hung > 0;
}
