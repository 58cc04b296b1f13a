import { z } from "zod";
import { largestPrefixes, NOTABLE_SHARE, pathOf, type LargePrefix } from "../../diagnosis/leases/lease-tree.ts";
import { LEASE_SEARCH_POLICY, searchLeases, type LeaseSearch } from "../../diagnosis/leases/search.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { FailureError, type Failure } from "../../lib/failure.ts";
import { defineCheck, type ActionContext } from "../action.ts";
import { nodeRead } from "../shared/calls.ts";
import { describeCount, readLeaseTotal } from "../shared/leases.ts";
import { NAMESPACES_HIDDEN } from "../shared/namespaces.ts";

const SHOWN = 5;

/** Limits on the load that one search puts on the active node. */
const LIMITS = { maxRequests: 2000, maxDepth: 10, atOnce: 4 };
const MAX_MS = 5000;
/** After a list this slow, the search stops: storage walks every lease below the prefix. */
const SLOW_LIST_MS = 1000;

/** If Vault's total is unknown and the search unfinished, a prefix with fewer leases is not proposed. */
const LARGE_ANYWHERE = 1000;

/** Runs the lease search as fast as a waiting person needs it. */
export const leaseCulprits = defineCheck({
  name: "vault.lease-culprits",
  summary: "Find the prefixes with the most leases",
  input: z.strictObject({}),
  output: z.object({
    prefix: z.string().describe("The largest prefix, such as `database/creds/readonly/`; empty if no lease was found."),
    leases: z
      .int()
      .describe(
        "How many leases lie directly below it, or in all of its prefixes if it has over 30 small ones. With `more`, 0 means more than Vault can list in 2 s.",
      ),
    more: z
      .boolean()
      .describe("`leases` is a lower bound: the list timed out, or not all prefixes below it were listed."),
    logins: z.boolean().describe("The largest prefix is below an auth method, so its leases are logins."),
    culprits: z
      .array(
        z.object({
          prefix: z.string().describe("The path of the leases, with a trailing slash."),
          leases: z.int().describe("How many leases lie directly below it."),
          more: z.boolean().describe("That number is a lower bound."),
        }),
      )
      .describe("The 5 prefixes with the most leases, the largest first."),
    text: z.string().describe("`culprits` as text, one per line."),
    counted: z.int().describe("How many leases the search counted, below all prefixes together."),
    complete: z
      .boolean()
      .describe(
        "The search was finished, and Vault counts no more than it found; otherwise it may have missed a larger prefix.",
      ),
    ended: z
      .string()
      .describe(
        "Why it is not complete: `lists` (2000), `time` (5 s), `slow` (one list took 1 s), `namespaces` (one was not searched) or `unseen` (Vault counts more); else empty.",
      ),
    lists: z.int().describe("How many lists the search asked Vault for."),
    total_known: z.boolean().describe("The active node's metrics report `total`."),
    total: z.int().describe("Vault's own count, over all namespaces; 0 if unknown."),
    unseen: z.int().describe("How many more leases Vault counts than the search found; 0 if unknown."),
    gap: z.string().describe("What the search has not seen and why, as text; empty if it is complete."),
    significant: z
      .boolean()
      .describe("`prefix` lies below a mount and holds at least a tenth of all leases. If not, do not propose it."),
  }),
  sentence: (result) =>
    `${result.prefix === "" ? "No lease found." : `Most leases: ${result.prefix} (${result.more ? "at least " : ""}${result.leases}).`}${result.complete ? "" : " The search is incomplete."}`,
  policy: LEASE_SEARCH_POLICY,
  read: async (context) => {
    const search = await searchQuickly(context);
    const largest = largestPrefixes(search.mounts).slice(0, SHOWN);
    const [first] = largest;
    const stopReason = stopReasonOf(search);
    const culprits = largest.map(({ level, leases, more }) => ({ prefix: pathOf(level), leases, more }));
    return {
      ...(culprits[0] ?? { prefix: "", leases: 0, more: false }),
      logins: first?.level.prefix.startsWith("auth/") === true,
      culprits,
      text: culprits
        .map(({ prefix, leases: count, more }) => `\`${prefix}\`: ${describeCount({ count, more })}`)
        .join("\n"),
      counted: search.counted,
      complete: stopReason === "",
      ended: stopReason,
      lists: search.requests,
      total_known: search.total !== undefined,
      total: search.total ?? 0,
      unseen: search.unseen ?? 0,
      gap: stopReason === "" ? "" : describeGap(search, stopReason),
      significant: first !== undefined && isSignificant(first, search),
    };
  },
});

type Search = LeaseSearch<"time" | "slow">;
type StopReason = "lists" | "time" | "slow" | "namespaces" | "unseen";

async function searchQuickly(context: ActionContext): Promise<Search> {
  const { clock, cluster, signal } = context;
  const startedAt = clock.now();
  const node = await cluster.activeNode(nodeRead(context));
  let requestedAt: Timestamp | undefined;
  const search: Search = await searchLeases({
    ...LIMITS,
    node,
    clock,
    call: nodeRead(context),
    readTotal: async () => await readLeaseTotal(context, node),
    before: async () => {
      const now = clock.now();
      if (now - (requestedAt ?? now) >= SLOW_LIST_MS) return "slow";
      requestedAt = now;
      return now - startedAt >= MAX_MS ? "time" : undefined;
    },
  });
  const { shortfall, requests } = search;
  // A list that times out is a finding.
  if (typeof shortfall === "object" && (shortfall.reason !== "timeout" || requests === 0 || signal.aborted))
    throw new FailureError(shortfall);
  return search;
}

function stopReasonOf({ shortfall }: Search): StopReason | "" {
  if (typeof shortfall === "object") return "slow";
  return shortfall === "max-requests" || shortfall === "max-depth" ? "lists" : (shortfall ?? "");
}

function isSignificant({ level, leases }: LargePrefix, { total, counted, unseen, shortfall }: Search): boolean {
  if (level.parent === undefined) return false;
  const size = level.hasTimedOut ? (unseen ?? Infinity) : leases;
  if (total === undefined && shortfall !== undefined && size < LARGE_ANYWHERE) return false;
  return size >= Math.max(total ?? 0, counted) * NOTABLE_SHARE;
}

const STOP_REASON_LABELS: Readonly<Partial<Record<StopReason, string>>> = {
  lists: "There are too many prefixes to list.",
  time: `The search stopped after ${MAX_MS / 1000} s.`,
  slow: "The search stopped because Vault lists slowly.",
};

function describeGap({ total, unseen = 0, skipped }: Search, stopReason: StopReason): string {
  const amount =
    unseen === 0 ? "sealwatch may not have seen every lease." : `sealwatch has not seen ${unseen} of ${total} leases.`;
  const closed = [...skipped].flatMap(([namespace, failure]) =>
    failure === undefined ? [] : [describeClosed(namespace, failure)],
  );
  const more = closed.length > SHOWN ? [`${closed.length - SHOWN} more namespaces were not searched.`] : [];
  return [amount, STOP_REASON_LABELS[stopReason] ?? [], closed.slice(0, SHOWN), more].flat().join(" ");
}

function describeClosed(namespace: string, failure: Failure): string {
  if (failure.namespace !== undefined) return `The namespace \`${namespace}\` is ${failure.namespace}.`;
  if (namespace === "" && failure.reason === "denied") return `${NAMESPACES_HIDDEN}.`;
  return `It ${failure.message}.`;
}
