import { rateLimitQuotas } from "../../vault/endpoints/sys-quotas.ts";
import { callBudget } from "../call-budget.ts";
import { defineFact } from "../fact.ts";
import { followSurge, type Surge } from "../surge.ts";

/** Limits is what there is of rate limits, and how many requests each refused on this leader, by its name. */
export type Limits = {
  readonly leader: string;
  readonly names: readonly string[];
  readonly refused: Readonly<Record<string, number>>;
  /** The limits that refuse somebody now. */
  readonly lately: Readonly<Record<string, Surge>>;
};

const SHARE = 0.25;
const VIOLATIONS = "quota_rate_limit_violation";

/** A limit may refuse an address for minutes after it was reached, and we are told only when it lets us ask again. */
const SAME_MS = 600_000;

/** Which rate limits refuse requests, by the leader's own counters. */
export const limits = defineFact<Limits>({
  policy: [
    { path: "sys/quotas/rate-limit/", capabilities: ["list"] },
    { path: "sys/metrics", capabilities: ["read"] },
  ],
  native: [VIOLATIONS],
  read: async (reads, before) => {
    const { at } = reads.look;
    const { name: leader, read } = await reads.active();
    const [names, samples] = await Promise.all([read(rateLimitQuotas, callBudget(reads, SHARE)), reads.native()]);
    const last = before?.value.leader === leader ? before.value : undefined;
    const refused: Record<string, number> = {};
    for (const { name, labels, value } of samples)
      if (name === VIOLATIONS) refused[labels["name"] ?? ""] = (refused[labels["name"] ?? ""] ?? 0) + value;
    const lately = Object.entries(refused).flatMap(([name, count]) => {
      const more = last === undefined ? 0 : count - (last.refused[name] ?? 0);
      const surge = followSurge(last?.lately[name], more, { at, gapMs: SAME_MS });
      return surge === undefined ? [] : [[name, surge] as const];
    });
    return { leader, names, refused, lately: Object.fromEntries(lately) };
  },
});
