import { hash } from "node:crypto";
import { z } from "zod";
import type { Timestamp } from "../../lib/clock.ts";
import { BoundedMap, worthOfUse } from "./bounded-map.ts";
import type { Grants } from "./credentials.ts";
import { differingFields, type FieldDigests } from "./digest.ts";
import { pathPattern } from "./names.ts";
import type { FailedRequest, ParsedRequest } from "./parse-request.ts";
import { KeyLoss, mergeLosses, updateLoss, type SecretRead } from "./secret-shape.ts";
import {
  addOutcome,
  between,
  Bucket,
  endOf,
  extend,
  lastOf,
  Sample,
  startOf,
  total,
  type Difference,
} from "./series.ts";

/** The requests of one caller with one operation and path pattern. */
export const Flow = z.object({
  caller: z.string(),
  /** `login`, `read`, `list`, `update` or `delete`. */
  operation: z.string(),
  namespace: z.string(),
  path: z.string(),
  /** The last mount that had the path. */
  mount: z.string(),
  mountType: z.string(),
  isLeased: z.boolean(),
  series: z.array(Bucket).min(1),
  /** `series` without the failures of anonymous requests; missing until such a request has failed. */
  verified: z.array(Bucket).optional(),
  /** The addresses that failed most recently, each with the time. */
  addresses: z.array(z.tuple([z.string(), z.number()])),
  /** The address of the last success. */
  lastAddress: z.string().optional(),
  /** When the flow was last refused by a lockout; 0 if never. */
  lockedOutAt: z.number(),
  /** The latest failure, and how many failures in a row were like it. The error may change during an outage. */
  latest: z.object({ sample: Sample, isAnonymous: z.boolean(), count: z.number(), at: z.number() }).optional(),
  loss: KeyLoss.optional(),
});
export type Flow = z.infer<typeof Flow>;

/** What the good requests had in common. */
type Usual = {
  fields: FieldDigests;
  policies: readonly string[];
  grants: Grants | undefined;
  varying: readonly string[];
  addresses: string[];
};
type OwnFlow = Flow & { usual: Usual | undefined; lastRead: SecretRead | undefined };

const MAX_FLOWS = 6000;
const MAX_STORED = 300;
export const MAX_ADDRESSES = 10;

/**
 * A client's first write to a path is a `create`, which counts as `update`. Vault's internal operations and help
 * requests are left out.
 */
const OPERATIONS: ReadonlyMap<string, string> = new Map(
  Object.entries({ read: "read", list: "list", create: "update", update: "update", patch: "update", delete: "delete" }),
);

/** The paths under `sys/` that clients use. Monitors and operators use the rest. */
const CLIENT_SYSTEM_PATH = /^sys\/(?:leases\/renew|renew|wrapping\/|internal\/ui\/mounts\/|tools\/)/u;

const MONITORING_PATH = /^sys\/(?:metrics|storage\/raft\/autopilot\/state)$/u;

/** Only a flow on a client path can raise an alert. Other flows count their successes only once they have failed. */
export function isClientPath(path: string): boolean {
  return !path.startsWith("sys/") || CLIENT_SYSTEM_PATH.test(path);
}

/** True if the flow's caller monitors the cluster, as sealwatch does. */
export function isMonitoring({ path }: Pick<Flow, "path">): boolean {
  return MONITORING_PATH.test(path);
}

/** A flow's id, which is the same in every process and names nobody. */
export function idOf(flow: Flow): string {
  return toId(keyOf(flow));
}

export function toId(key: string): string {
  return hash("sha256", key).slice(0, 12);
}

/** The outcomes that are certain to be the caller's own. */
export function verifiedOf({ series, verified }: Flow): readonly Bucket[] {
  return verified ?? series;
}

function keyOf({ caller, operation, namespace, path }: Flow): string {
  return `${caller}\n${operation}\n${namespace}${path}`;
}

/** Each flow's outcomes over time: those that this process reads, and those that others have stored. */
export class Flows {
  readonly #own = new BoundedMap<string, OwnFlow>(MAX_FLOWS, worthOf);
  #stored: readonly Flow[] = [];

  add(request: ParsedRequest): void {
    const { outcome, failure, mount, isAnonymous } = request;
    // An empty list is no failure.
    const isSuccess =
      outcome === "success" || (outcome === "not-found" && request.operation === "list" && mount !== "");
    // Anonymous successes are ignored, because anyone can build up a history of successes at an endpoint that needs no
    // token.
    const flow = (isSuccess ? !isAnonymous : failure !== undefined) ? this.#open(request) : undefined;
    if (flow === undefined) return;
    if (mount !== "" && mount !== flow.mount) [flow.mount, flow.mountType] = [mount, request.mountType];
    if (isSuccess || failure === undefined) addSuccess(flow, request);
    else addFailure(flow, request, failure);
  }

  all(): readonly Flow[] {
    const flows = new Map<string, Flow>(this.#own);
    for (const stored of this.#stored) flows.set(keyOf(stored), combine(this.#own.get(keyOf(stored)), stored));
    return [...flows.values()];
  }

  /** Merges what another process has stored, and returns what to store. */
  merge(stored: readonly Flow[], keptFrom: Timestamp): Flow[] {
    this.#stored = stored;
    for (const flow of stored) {
      const own = this.#own.get(keyOf(flow));
      if (own !== undefined) own.loss = mergeLosses(own.loss, flow.loss, own.lastRead);
    }
    for (const [key, { series }] of this.#own) if (endOf(series.at(-1) ?? {}) < keptFrom) this.#own.delete(key);
    return this.all()
      .flatMap((flow) => {
        const sum = total(flow.series);
        // The name of a user who never logged in may be a password in the wrong field.
        const isKnown = verifiedOf(flow).length > 0 || (sum.failed?.count ?? 0) > 2;
        const isKept = sum.ok !== undefined || (!flow.path.endsWith("/login/*") && isKnown);
        return isKept && endOf(sum) >= keptFrom ? { flow, worth: worthOf(flow) } : [];
      })
      .toSorted((left, right) => right.worth - left.worth)
      .slice(0, MAX_STORED)
      .map(({ flow }) => Flow.parse(flow));
  }

  #open(request: ParsedRequest): OwnFlow | undefined {
    const { namespace, mount, mountType, isLogin } = request;
    const caller = request.caller || request.claimedName;
    const known = OPERATIONS.get(request.operation);
    if (known === undefined) return undefined;
    const operation = isLogin ? "login" : known;
    const path = isLogin ? request.path.replace(/\/login\/.+/u, "/login/*") : pathPattern(request.path);
    const key = `${caller}\n${operation}\n${namespace}${path}`;
    const found = this.#own.get(key);
    if (found !== undefined) return found;
    if (request.failure === undefined && !isClientPath(path) && !isMonitoring(request)) return undefined;
    const flow: OwnFlow = {
      caller,
      operation,
      namespace,
      path,
      mount,
      mountType,
      isLeased: false,
      series: [],
      verified: undefined,
      addresses: [],
      lastAddress: undefined,
      lockedOutAt: 0,
      latest: undefined,
      loss: undefined,
      usual: undefined,
      lastRead: undefined,
    };
    this.#own.set(key, flow);
    return flow;
  }
}

/**
 * Ranks the flows to keep. A flow that has both failed and succeeded, or whose secret has lost keys, ranks above any
 * flow that is only busy. A known caller that has only failed ranks above a flood of single successes, but below
 * clients with a history.
 */
function worthOf(flow: Flow): number {
  const { series, loss } = flow;
  const failedAt = Math.max(lastOf(series, "failed"), loss?.at ?? 0);
  const bonusMs = lastOf(series, "ok") > 0 ? 2 * 3_600_000 : verifiedOf(flow).length > 0 ? 5 * 60_000 : 0;
  const asFailure = failedAt > 0 ? failedAt + bonusMs : 0;
  return Math.max(asFailure, worthOfUse(startOf(series[0] ?? {}), endOf(series.at(-1) ?? {})));
}

function addFailure(flow: OwnFlow, request: ParsedRequest, failure: FailedRequest): void {
  const { at, address, isAnonymous } = request;
  const sample = (): Sample => ({ ...failure, difference: flow.usual && differenceOf(flow.usual, request) });
  if (isAnonymous) flow.verified ??= structuredClone(flow.series);
  else if (flow.verified !== undefined) addOutcome(flow.verified, at, sample);
  addOutcome(flow.series, at, sample);
  if (failure.stage === "lockout") flow.lockedOutAt = Math.max(flow.lockedOutAt, at);
  // While the caller itself fails, the address of an anonymous request is not listed among the caller's addresses.
  if (isAnonymous && lastOf(verifiedOf(flow), "failed") > lastOf(flow.series, "ok")) return;
  flow.addresses = [...flow.addresses.filter(([each]) => each !== address).slice(1 - MAX_ADDRESSES), [address, at]];
  const { latest } = flow;
  if (latest !== undefined && at < latest.at) return;
  if (latest?.isAnonymous === isAnonymous && latest && failsAlike(latest.sample, failure))
    [latest.count, latest.at] = [latest.count + 1, at];
  else flow.latest = { sample: sample(), isAnonymous: isAnonymous === true, count: 1, at };
}

export function failsAlike(left: FailedRequest, right: FailedRequest): boolean {
  return (
    left.stage === right.stage &&
    left.error === right.error &&
    left.hashedError === right.hashedError &&
    (left.policies === right.policies || left.policies.join() === right.policies.join())
  );
}

function addSuccess(flow: OwnFlow, request: ParsedRequest): void {
  const { at, fields, policies, address, isLeased, shape, path } = request;
  // A request with a parameter may ask for an old version.
  if (shape !== undefined && fields.size === 0 && at >= (flow.lastRead?.at ?? 0)) {
    const read = { keys: shape.keys, version: shape.version, path, at };
    flow.loss = updateLoss(flow.loss, flow.lastRead, read);
    flow.lastRead = read;
  }
  addOutcome(flow.series, at);
  if (flow.verified !== undefined) addOutcome(flow.verified, at);
  flow.isLeased ||= isLeased;
  const usual = (flow.usual ??= { fields, policies, grants: undefined, varying: [], addresses: [address] });
  const varying =
    usual.fields === fields
      ? []
      : differingFields(usual.fields, fields).map((name) => variationOf(name, usual.fields, fields));
  if (varying.some((name) => !usual.varying.includes(name)))
    usual.varying = [...new Set([...usual.varying, ...varying])].slice(0, 40);
  if (usual.addresses.length < MAX_ADDRESSES && !usual.addresses.includes(address)) usual.addresses.push(address);
  usual.fields = fields;
  usual.policies = policies;
  usual.grants = request.grants;
  flow.lastAddress = address;
}

/**
 * A varying value and a varying presence are recorded separately, because a field whose value always varies may never
 * have been missing.
 */
function variationOf(name: string, left: FieldDigests, right: FieldDigests): string {
  return left.has(name) && right.has(name) ? name : `${name}\n`;
}

function differenceOf(usual: Usual, { fields, policies, address }: ParsedRequest): Difference {
  const isOfIdentity = usual.grants?.identityPolicies.some((policy) => !policies.includes(policy)) === true;
  return {
    ...(isOfIdentity && { formerEntity: usual.grants?.entity }),
    fields: differingFields(usual.fields, fields).filter(
      (name) => !usual.varying.includes(variationOf(name, usual.fields, fields)),
    ),
    lostPolicies: usual.policies.filter((policy) => !policies.includes(policy)),
    gainedPolicies: policies.filter((policy) => !usual.policies.includes(policy)),
    address: usual.addresses.length >= MAX_ADDRESSES || usual.addresses.includes(address) ? "" : address,
  };
}

/**
 * Prefers whichever reader has seen more. A replica may get the logs of only some nodes, and a terminal that is short
 * of time skips a part of them.
 */
function combine(own: OwnFlow | undefined, stored: Flow): Flow {
  if (own === undefined) return stored;
  const isStoredBetter =
    lastOf(stored.series, "ok") > lastOf(own.series, "ok") || hasSeenMore(stored.series, own.series);
  const [best, other] = isStoredBetter ? [stored, own] : [own, stored];
  return {
    ...best,
    series: combineSeries(best.series, other.series),
    verified: (own.verified ?? stored.verified) && combineSeries(verifiedOf(best), verifiedOf(other)),
    addresses: [...new Map([...stored.addresses, ...own.addresses])].slice(-MAX_ADDRESSES),
    lockedOutAt: Math.max(own.lockedOutAt, stored.lockedOutAt),
    latest: (stored.latest?.at ?? 0) > (own.latest?.at ?? 0) ? stored.latest : own.latest,
    loss: mergeLosses(own.loss, stored.loss, own.lastRead),
  };
}

/**
 * Whether the first series has clearly more requests in the time that both cover. The counts at the ends of that time
 * are estimates.
 */
function hasSeenMore(one: readonly Bucket[], other: readonly Bucket[]): boolean {
  const from = Math.max(startOf(one[0] ?? {}), startOf(other[0] ?? {}));
  const to = Math.min(endOf(one.at(-1) ?? {}), endOf(other.at(-1) ?? {}));
  const [left, right] = [total(between(one, from, to)), total(between(other, from, to))];
  const count = ({ ok, failed }: Bucket): number => (ok?.count ?? 0) + (failed?.count ?? 0);
  return count(left) > 1.1 * count(right) + 2 && (left.ok?.count ?? 0) >= (right.ok?.count ?? 0);
}

function combineSeries(best: readonly Bucket[], other: readonly Bucket[]): Bucket[] {
  if (best.length === 0) return [...other];
  return extend(
    best.map((bucket) => withBetterSample(bucket, other)),
    other,
  );
}

/** Only a process that has seen a credential being issued knows who issued it, and why it ended. */
function withBetterSample(bucket: Bucket, other: readonly Bucket[]): Bucket {
  const same = bucket.failed && other.find(({ failed }) => failed?.from === bucket.failed?.from);
  const known = ({ first }: Bucket): number =>
    [first?.expiry, first?.credential?.issuedBy, first?.difference].filter((each) => each !== undefined).length;
  return same !== undefined && known(same) > known(bucket) ? { ...bucket, first: same.first } : bucket;
}
