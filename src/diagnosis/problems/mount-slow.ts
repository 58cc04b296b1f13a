import { formatDuration } from "../../lib/duration.ts";
import { shortList } from "../../lib/short-list.ts";
import { pathOf, type Outcomes } from "../facts/outcomes.ts";
import { namedCause } from "../latency/advice.ts";
import { keyOf } from "../outcomes/counters.ts";
import { MIN_WAITING, HANGS_MS, meanMs } from "../outcomes/waits.ts";
import { limitFindings } from "../outcomes/describe.ts";
import { defineProblem, type Finding, type ClusterState } from "../evaluation/problem.ts";

const MIN_MS = 40_000;

/** A leader steps down only when its requests have ended, and makes new requests wait until then. */
const WHILE_HANGING = { "step-down": "every request would hang until those to {mount} have ended" };

/**
 * A login writes to storage about five times. A request that takes far longer than that also waits for its own backend.
 */
const WAITS_PER_REQUEST = 10;

const NO_NAMESPACE = "the server does not report their namespace";

export const mountSlow = defineProblem({
  name: "mount-slow",
  severity: "warning",
  traits: { clientRank: 2 },
  says: "Requests to {mount} of {cluster} hang, or take far longer than usual.",
  helps:
    "Check that the leader reaches the backend of {mount}, such as its database or directory, and that it answers.",
  forbids: WHILE_HANGING,
  runbook: "clients-failing",
  alert: "VaultMountSlow",
  settlesMs: 60_000,
  metrics: ["route.read", "route.update", "core.in_flight_requests"],
  needs: ["outcomes"],
  find: (state) => {
    const hangs = hanging(state.outcomes, state);
    const keys = new Set(hangs.map(({ mount = "" }) => keyOf(mount)));
    return limitFindings([
      ...hangs,
      ...slow(state.outcomes, state).filter(({ mount = "" }) => !keys.has(keyOf(mount))),
    ]);
  },
});

/** `sys/in-flight-req` omits a namespace that was sent as a header, so a path may belong to any of several mounts. */
function hanging(outcomes: Outcomes, { last, nodes }: ClusterState): readonly Finding[] {
  const namespaces = (last.namespaces?.value.all ?? []).map(({ path }) => path).filter((path) => path !== "");
  // Vault Enterprise's namespaces are never listed, and OpenBao's only if the token has the permission.
  const mayHaveUnlisted =
    last.namespaces === undefined || nodes.some(({ status }) => status?.version.includes("+ent") === true);
  const used = Object.keys(outcomes.times);
  const hangs = Object.entries(outcomes.waits.hanging).map(([key, { requests, oldestMs }]) => {
    const path = pathOf(outcomes, key);
    const others = mayHaveUnlisted
      ? used
          .map((each) => pathOf(outcomes, each))
          .filter((each) => each !== `auth/${path}` && (each.endsWith(`/${path}`) || each.endsWith(`_${key}/`)))
      : namespaces.map((namespace) => namespace + path).filter((each) => used.includes(keyOf(each)));
    const mounts = mayHaveUnlisted || used.includes(key) || others.length === 0 ? [path, ...others] : others;
    const waiting = `${requests} are waiting, the oldest for ${formatDuration(Math.round(oldestMs / 1000) * 1000)}`;
    return { mounts, waiting, isCertain: namespaces.length + others.length === 0 };
  });
  const named = new Map<string, string>();
  const unnamed: string[] = [];
  for (const { mounts, waiting, isCertain } of hangs) {
    if (mounts.length > 1) unnamed.push(`at one of ${shortList(mounts)}: ${waiting}`);
    else named.set(mounts.join(""), isCertain ? waiting : `${waiting}; ${NO_NAMESPACE}`);
  }
  return [
    ...[...named].map(([mount, detail]) => ({ mount, detail })),
    ...(unnamed.length === 0 ? [] : [{ detail: [...unnamed, NO_NAMESPACE].join("; ") }]),
  ];
}

function slow(outcomes: Outcomes, state: ClusterState): readonly Finding[] {
  const shared = namedCause(state);
  return Object.entries(outcomes.times).flatMap(([key, { usual, slow: spent }]) => {
    if (spent === undefined) return [];
    if (spent.requests < MIN_WAITING || spent.until - spent.since < MIN_MS) return [];
    const mean = meanMs(spent);
    const detail = `${(mean / 1000).toFixed(1)} s on average, usually ${Math.ceil(meanMs(usual))} ms`;
    const hangsNow = mean >= HANGS_MS && spent.until === outcomes.readAt;
    const cause = shared !== undefined && mean <= WAITS_PER_REQUEST * shared.waitMs ? shared.advice : {};
    return [{ mount: pathOf(outcomes, key), detail, ...cause, ...(!hangsNow && { forbids: {} }) }];
  });
}
