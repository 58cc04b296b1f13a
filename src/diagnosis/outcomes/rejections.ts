/* Failures that no mount counts: requests that reach none, and client errors of those that give out nothing, like KV. */
import { perSecond, surge, type Baseline } from "./baseline.ts";
import type { Growth } from "./counters.ts";
import { updateFlow, NO_FLOW, resumeFlow, type Flow } from "./flow.ts";
import { advanceBaseline, type Period } from "./period.ts";

export type Rejections = {
  /** Requests that ended without reaching a mount. */
  readonly refusals: Baseline;
  /** Their number since sealwatch began to watch. */
  readonly refused: number;
  /** The rate limit quotas that caused the last rise of refusals, the worst first. */
  readonly quotas: readonly string[];
  /** The requests that reach each mount that is in use, against the refusals. */
  readonly flows: Readonly<Record<string, Flow>>;
  /** Responses with 400. */
  readonly invalid: Baseline;
  /** All other responses, against those with 400 or 404. A new client may get many 404s without failing. */
  readonly answered: Flow;
};

/** The failures that are already attributed to mounts that count their successes. */
type AttributedFailures = { readonly unrouted: number; readonly inVain: number };

const SURGE = surge(0.1);
const UNUSED_RATE = 0.01;

/** A refused request ends without reaching a mount: with 403, or with 404 if there is no such mount. */
export function countUnrouted({ mounts, handled, codes }: Growth): number {
  const routed = [...mounts.values()].reduce((sum, { requests }) => sum + requests, 0);
  const most = codes === undefined ? Infinity : (codes.get("403") ?? 0) + (codes.get("404") ?? 0);
  return Math.max(0, Math.min(handled - routed, most));
}

export function updateRejections(before: Partial<Rejections>, counted: AttributedFailures, period: Period): Rejections {
  const { growth, isPast } = period;
  // A request that a quota rejects is not even handled.
  const throttled = [...growth.throttled.values()].reduce((sum, count) => sum + count, 0);
  const refused = counted.unrouted + throttled;
  const routed = growth.handled - counted.unrouted;
  return {
    refusals: advanceBaseline(before.refusals, { ok: routed, failed: refused, rule: SURGE }, period),
    refused: (before.refused ?? 0) + (isPast ? 0 : refused),
    quotas:
      isPast || refused === 0 ? (before.quotas ?? []) : blameQuotas(before.refusals, { ...counted, refused }, period),
    flows: updateFlows(before.flows ?? {}, refused, period),
    ...updateClientErrors(before, { ...counted, routed, refused }, period),
  };
}

/** A quota may always reject some requests. It is the cause only if other refusals do not explain the rise. */
function blameQuotas(
  usually: Baseline | undefined,
  { unrouted, refused }: AttributedFailures & { readonly refused: number },
  { growth, from, to }: Period,
): readonly string[] {
  const { failed = 0, seconds = 0 } = usually?.usual ?? {};
  const rise = Math.max(0, refused - (perSecond(failed, seconds) * (to - from)) / 1000);
  const rejecting = unrouted * 2 > rise ? [] : [...growth.throttled].filter(([, count]) => count > 0);
  return rejecting.toSorted(([, left], [, right]) => right - left).map(([name]) => name);
}

function updateFlows(before: Rejections["flows"], failed: number, period: Period): Rejections["flows"] {
  const { growth, from, to, isPast, gapMs, refusingNodes } = period;
  const known = new Map(Object.entries(before));
  // Each of OpenBao's nodes refuses its own share, but the leader misses every write and login.
  const leastFailed = Math.min(0.4, 0.6 / refusingNodes);
  const flows = [...new Set([...known.keys(), ...growth.mounts.keys()])].map((key) => {
    const last = known.get(key) ?? NO_FLOW;
    const ok = growth.mounts.get(key)?.requests ?? 0;
    return [key, isPast ? resumeFlow(last, gapMs) : updateFlow(last, { ok, failed, from, to }, leastFailed)] as const;
  });
  return Object.fromEntries(flows.filter(([, { rate }]) => rate >= UNUSED_RATE));
}

function updateClientErrors(
  { invalid: lastInvalid, answered = NO_FLOW }: Partial<Rejections>,
  { unrouted, inVain, routed, refused }: AttributedFailures & Readonly<Record<"routed" | "refused", number>>,
  period: Period,
): Pick<Rejections, "invalid" | "answered"> {
  const { growth, from, to, isPast, gapMs } = period;
  const count = (code: string): number => growth.codes?.get(code) ?? 0;
  const invalid = Math.min(routed, Math.max(0, count("400") - inVain));
  const notFound = Math.max(0, count("404") - Math.max(0, unrouted - count("403")));
  const failed = Math.min(routed, Math.max(0, count("400") + notFound - inVain));
  // sealwatch's own reads of `sys/` come in bursts.
  const ok = Math.max(0, routed + refused - failed - (growth.mounts.get("sys")?.requests ?? 0));
  return {
    invalid: advanceBaseline(lastInvalid, { ok: routed - invalid, failed: invalid, rule: SURGE }, period),
    answered: isPast ? resumeFlow(answered, gapMs) : updateFlow(answered, { ok, failed, from, to }, 0.6),
  };
}
