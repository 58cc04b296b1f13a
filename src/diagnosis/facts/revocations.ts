import { defineFact } from "../fact.ts";
import type { NativeSample } from "../reads.ts";
import { followSurge, type Surge } from "../surge.ts";

/** Revocations is how many tokens end only because the token ends that made them. */
export type Revocations = {
  readonly leader: string;
  /** Since the leader's process began. */
  readonly children: number;
  /** Those that ended in one go, until a while ago. */
  readonly lately: Surge | undefined;
  /** How many leases there are now, those of tokens included; undefined when the leader does not tell. */
  readonly leases: number | undefined;
  /** There was nothing to compare with. */
  readonly isFirst?: boolean;
};

/** A job's token takes some dozens with it. */
export const MANY_TOKENS = 1000;

/** Every token that ended; then those by their own time or by a call, each with its children, and those by a call without them. */
const ENDED = "expire_revoke_by_token_count";
const ALONE = ["token_revoke_tree_count", "token_revoke_count"];
const LEASES = "expire_num_leases";

/** Applications meet the consequences for a while after it has ended. */
const SAME_MS = 600_000;

/** How many tokens end with the token that made them, by the leader's own counters. */
export const revocations = defineFact<Revocations>({
  policy: [{ path: "sys/metrics", capabilities: ["read"] }],
  native: [ENDED, ...ALONE, LEASES],
  read: async ({ active, native, look }, before) => {
    const [{ name: leader }, samples] = await Promise.all([active(), native()]);
    const { children, leases } = countRevocations(samples);
    const last = before?.value.leader === leader ? before.value : undefined;
    const more = last === undefined ? 0 : children - last.children;
    const lately = followSurge(last?.lately, more, { at: look.at, gapMs: SAME_MS });
    return { leader, children, lately, leases, ...(last === undefined ? { isFirst: true } : {}) };
  },
  isFirst: ({ isFirst = false, children }) => isFirst && children >= MANY_TOKENS,
});

/** Reads the children that have ended, and the leases that are left, from the leader's metrics. */
export function countRevocations(samples: readonly NativeSample[]): Pick<Revocations, "children" | "leases"> {
  const leases = samples.find(({ name }) => name === LEASES)?.value;
  return { children: sumOf(samples, [ENDED]) - sumOf(samples, ALONE), leases };
}

/** A counter that is missing was never moved. */
function sumOf(samples: readonly NativeSample[], names: readonly string[]): number {
  return samples.filter(({ name }) => names.includes(name)).reduce((sum, { value }) => sum + value, 0);
}
