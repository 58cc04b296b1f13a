import type { Timestamp } from "../../lib/clock.ts";
import type { Failure } from "../../lib/failure.ts";
import { rootPaths, stateOf, type SecretTree } from "./secret-tree.ts";

/** The secrets of one prefix, in a size that does not grow with them. */
export type PrefixSummary = {
  readonly prefix: string;
  readonly maxAgeMs: number;
  readonly at: Timestamp;
  readonly overdue: number;
  readonly current: number;
  /** Secrets, folders and the mount. A folder may hold any number of secrets. */
  readonly unknown: number;
  /** When the oldest overdue secret was written. */
  readonly oldestAt?: Timestamp | undefined;
  /** Why "none is overdue" cannot be said of the others. `pending` ends by itself. */
  readonly gap?: { readonly kind: "pending" | "empty" | "denied" | "failed"; readonly why: string } | undefined;
  /** The gap lasts until someone corrects the prefix or the policy. */
  readonly isMisconfigured?: true;
};

export function summarizeTree(tree: SecretTree, at: Timestamp): PrefixSummary {
  const counts = { overdue: 0, current: 0, unknown: Number(stateOf(tree.mount, at) === "unknown") };
  let oldestAt: Timestamp | undefined;
  for (const entry of tree.entries.values()) {
    const state = stateOf(entry, at);
    if (state === "unknown" || entry.createdAt !== undefined) counts[state] += 1;
    if (state === "overdue") oldestAt = Math.min(oldestAt ?? at, entry.createdAt ?? at);
  }
  const { name: prefix, maxAgeMs } = tree.prefix;
  const failure = firstFailure(tree);
  const gap = findGap(tree, failure, counts.unknown);
  const isMisconfigured = failure === undefined ? gap?.kind === "empty" : isLasting(failure, tree);
  return { prefix, maxAgeMs, at, ...counts, oldestAt, gap, ...(isMisconfigured && { isMisconfigured }) };
}

function firstFailure({ mount, entries }: SecretTree): Failure | undefined {
  return mount.failure ?? entries.values().find((each) => each.failure !== undefined)?.failure;
}

/** A refusal counts only at the limit of entries, because a DR secondary refuses a correct prefix too. */
function isLasting({ reason }: Failure, { all, maxEntries }: SecretTree): boolean {
  const isFull = all.reduce((sum, { entries }) => sum + entries.size, 0) >= maxEntries;
  return reason === "denied" || reason === "not-found" || (reason === "refused" && isFull);
}

function findGap({ prefix, entries }: SecretTree, failure: Failure | undefined, unknown: number): PrefixSummary["gap"] {
  if (failure !== undefined) return { kind: failure.reason === "denied" ? "denied" : "failed", why: failure.message };
  if (unknown > 0) return { kind: "pending", why: "some secrets are not read yet; `sealwatch expiry` reads all" };
  const isEmpty = rootPaths(prefix).every((path) => entries.get(path)?.isMissing === true);
  return isEmpty ? { kind: "empty", why: "it has no secrets; check its spelling in clients.secrets" } : undefined;
}
