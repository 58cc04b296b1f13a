import type { ExpiryList } from "../../diagnosis/reports/expiry-list.ts";
import type { Clock } from "../../lib/clock.ts";
import { formatDuration } from "../../lib/duration.ts";
import { toFailure } from "../../lib/failure.ts";
import type { SecretPrefix } from "./secret-prefix.ts";
import type { VaultCluster } from "../../vault/cluster.ts";
import type { VaultNode } from "../../vault/node.ts";
import type { Expiry } from "../../diagnosis/clients/expiry.ts";
import { createSecretTrees, readableEntries, readEntry, type SecretTree } from "./secret-tree.ts";
import { summarizeTree, type PrefixSummary } from "./summary.ts";

/** `expiries` has every overdue secret, and those that are due next. */
export type PrefixListing = PrefixSummary & { readonly expiries: readonly Expiry[] };

const CALL = { timeoutMs: 10_000 };
const MAX_ENTRIES = 500_000;
const MAX_UPCOMING = 5;

/** A token that may list but not read must not fill the audit log with refusals. */
const MAX_FAILURES = 20;

/** Reads all of these prefixes now, one request at a time. Never throws. */
export async function listSecrets(
  cluster: Pick<VaultCluster, "activeNode">,
  prefixes: readonly SecretPrefix[],
  clock: Clock,
): Promise<readonly PrefixListing[]> {
  const listings: PrefixListing[] = [];
  let active: Promise<VaultNode> | undefined;
  for (const tree of createSecretTrees(prefixes, MAX_ENTRIES)) {
    const at = clock.now();
    try {
      await readTree(tree, await (active ??= cluster.activeNode(CALL)), clock);
    } catch (error) {
      tree.mount.failure = toFailure(error);
    }
    const summary = summarizeTree(tree, at);
    listings.push({ ...summary, expiries: dueDates(tree).slice(0, summary.overdue + MAX_UPCOMING) });
  }
  return listings;
}

async function readTree(tree: SecretTree, node: VaultNode, clock: Clock): Promise<void> {
  let failures = 0;
  for (const entry of readableEntries(tree)) {
    await readEntry(tree, entry, { node, call: CALL, at: clock.now() });
    if (entry.failure === undefined) continue;
    failures += 1;
    if (entry.failure.retryable || failures >= MAX_FAILURES) return;
  }
}

function dueDates({ prefix: { namespace, mount, maxAgeMs }, entries }: SecretTree): readonly Expiry[] {
  const note = `maximum age ${formatDuration(maxAgeMs)}`;
  return [...entries.values()]
    .filter(({ createdAt }) => createdAt !== undefined)
    .map(({ path: name, clearUntil: at }): Expiry => ({ kind: "secret", subject: namespace + mount, name, at, note }))
    .toSorted((left, right) => left.at - right.at);
}

export function toExpiryList(listings: readonly PrefixListing[]): Omit<ExpiryList, "cluster"> {
  return {
    expiries: listings.flatMap(({ expiries }) => expiries),
    gaps: listings.flatMap(({ prefix, gap }) => (gap ? [`the secrets in ${prefix} are not checked: ${gap.why}`] : [])),
    isComplete: listings.every(({ gap }) => gap === undefined || gap.kind === "denied"),
  };
}
