import { shortList } from "../../lib/short-list.ts";
import type { Wait } from "../facts/latency.ts";
import { pathOf } from "../facts/outcomes.ts";
import { namedCause, recentLatency } from "../latency/advice.ts";
import { formatNumber } from "../latency/causes.ts";
import { isSlow, withAge, type Timing } from "../latency/slowdown.ts";
import { defineProblem, type ClusterState } from "../evaluation/problem.ts";

const WAIT_NAMES: Readonly<Record<Wait, string>> = {
  write: "a storage write",
  read: "a storage read",
  audit: "auditing a request",
};

/** The alerts for this problem wait ten minutes before they notify anybody. */
export const highLatency = defineProblem({
  name: "high-latency",
  severity: "warning",
  traits: { affectsRequests: true, narrowerAlerts: ["VaultRaftCommitsSlow", "VaultAuditSlow"] },
  says: "Requests to {cluster} take far longer than usual.",
  helps: "Measure where the time goes, with the runbook high-latency.",
  runbook: "high-latency",
  alert: "VaultRequestsSlow",
  hasOwnRule: true,
  settlesMs: 25_000,
  metrics: ["route.read", "route.update"],
  doubt: ({ facts: { latency } }) => ("unknown" in latency ? latency.unknown : undefined),
  find: (state) => {
    const { waits = {}, routes = {} } = recentLatency(state) ?? {};
    const slow = [
      ...Object.entries<Timing>(waits).map(([wait, timing]) => ({ timing, name: WAIT_NAMES[wait as Wait] })),
      ...Object.entries(routes)
        .filter(([route, timing]) => isSlow(timing) && !isMountSlow(state, route))
        .map(([route, timing]) => ({ timing, name: describeRoute(state, route) })),
    ].filter(({ timing }) => isSlow(timing));
    if (slow.length === 0) return hasSlowLogin(state) ? [{ detail: "sealwatch's own login takes seconds" }] : [];
    const since = Math.min(...slow.map(({ timing }) => timing.slowdown?.since ?? state.at));
    const cause = namedCause(state);
    if (cause !== undefined) return [{ since, says: cause.says, detail: cause.detail, ...cause.advice }];
    const detail = shortList(slow.map(({ name, timing }) => `${name} takes ${describeTiming(timing)}`));
    const timings = slow.map(({ timing }) => timing);
    return [{ since, detail: withAge(detail, timings, state.at) }];
  },
});

/** A terminal has no token while its login is slow, so the slow login is all that it can see. */
function hasSlowLogin({ facts: { auditing } }: ClusterState): boolean {
  return "value" in auditing && auditing.value.slowLogin !== undefined && auditing.value.answer === "answered";
}

/** A slow mount is left to the problem `mount-slow`, which says more about it. */
function isMountSlow({ last: { outcomes } }: ClusterState, route: string): boolean {
  return outcomes?.value.times[mountOf(route)]?.slow !== undefined;
}

function describeRoute({ last: { outcomes } }: ClusterState, route: string): string {
  const path = pathOf(outcomes?.value ?? { mounts: {}, paths: {} }, mountOf(route));
  return `a ${/^(?:read|list)_/u.test(route) ? "read" : "write"} at ${path}`;
}

function mountOf(route: string): string {
  return route.slice(route.indexOf("_") + 1);
}

function describeTiming({ recent, usualMs }: Timing): string {
  return `${formatNumber(recent?.ms ?? 0)} ms instead of ${formatNumber(usualMs)}`;
}
