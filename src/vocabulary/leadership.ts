import { apiBaseOf } from "../lib/address.ts";
import type { Timestamp } from "../lib/clock.ts";
import type { FailureReason } from "../lib/failure.ts";

/** A node's responses to `sys/leader` and `sys/health`; undefined where it did not respond. */
export type LeaderResponses = {
  readonly node: { readonly name: string; readonly address: string };
  readonly leader:
    | {
        readonly isSelf: boolean;
        readonly activeTime: string | undefined;
        readonly leaderAddress: string;
        readonly forwards?: true;
      }
    | undefined;
  readonly health: { readonly statusCode: number; readonly standby: boolean } | undefined;
  readonly refusals: readonly { readonly path: string; readonly reason: FailureReason }[];
};

/**
 * Whether a node calls itself active. Request limits refuse `sys/leader` but not `sys/health`, so the latter is the
 * fallback. It does not count when `sys/leader` timed out: an OpenBao that hangs in a step-down keeps calling itself
 * active in `sys/health`.
 */
export function claimsLeadership({ leader, health, refusals }: LeaderResponses): boolean {
  const hangs = refusals.some(
    ({ path, reason }) => path === "sys/leader" && (reason === "timeout" || reason === "aborted"),
  );
  return leader?.isSelf ?? (!hangs && health?.statusCode === 200 && !health.standby);
}

/** Since when a node leads, by its own clock; undefined when it does not report it. */
export function leadsSince({ leader }: Pick<LeaderResponses, "leader">): Timestamp | undefined {
  // oxlint-disable-next-line no-restricted-globals -- reads a text, and no clock
  return leader?.activeTime === undefined ? undefined : Date.parse(leader.activeTime);
}

/**
 * The nodes that call themselves active, the most recent first. That one is the real leader: a former leader that was
 * cut off keeps its claim until it notices.
 */
export function rankLeaders<T extends LeaderResponses>(responses: readonly T[]): readonly T[] {
  return responses
    .filter(claimsLeadership)
    .toSorted((left, right) => (leadsSince(right) ?? 0) - (leadsSince(left) ?? 0));
}

/** The leaders, or else the only configured address if it forwards to one. */
export function routesToLeader<T extends LeaderResponses>(responses: readonly T[]): readonly T[] {
  return [...rankLeaders(responses), ...responses.filter(({ leader }) => leader?.forwards === true)];
}

/** The leader that one node names. `name` is undefined when no configured node has that address. */
export type NamedLeader = { readonly name: string | undefined; readonly address: string };

/**
 * The leader that a node names; undefined when it names none. The response may be stale: a standby keeps naming a dead
 * leader for minutes. It is only shown to people. NEVER send a token to an address that came from a response.
 */
export function findLeaderNamedBy(
  { leader, node }: LeaderResponses,
  all: readonly LeaderResponses[],
): NamedLeader | undefined {
  if (leader === undefined) return undefined;
  if (leader.isSelf) return { name: node.name, address: leader.leaderAddress };
  if (leader.leaderAddress === "") return undefined;
  const found = all.find((other) => addressesOf(other).includes(apiBaseOf(leader.leaderAddress)));
  return { name: found?.node.name, address: leader.leaderAddress };
}

/** A leader may announce another address than the configured one, on Kubernetes that of its pod. */
function addressesOf({ node, leader }: LeaderResponses): readonly string[] {
  return [node.address, ...(leader?.isSelf === true ? [leader.leaderAddress] : [])].map(apiBaseOf);
}
