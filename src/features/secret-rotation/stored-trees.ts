import { z } from "zod";
import { cacheAge, type Timestamp } from "../../lib/clock.ts";
import { parseJson } from "../../lib/json.ts";
import { findSecret } from "../../lib/secret.ts";
import type { Records } from "../../diagnosis/observation/reads.ts";
import { kindOf, type SecretTree, type TreeEntry } from "./secret-tree.ts";

/* The first walk takes hours or days, so after a restart or a reload it continues from the stored progress. */

/** `clearSince` is `clearUntil` without the maximum age, which the configuration may change. */
const StoredEntry = z.object({
  path: z.string(),
  triedAt: z.number().optional(),
  clearSince: z.number().optional(),
  createdAt: z.number().optional(),
  restMs: z.number().optional(),
  isMissing: z.boolean().optional(),
});
type StoredEntry = z.infer<typeof StoredEntry>;

const StoredTrees = z.object({
  clusterId: z.string(),
  trees: z.array(z.object({ scope: z.string(), mountTriedAt: z.number(), entries: z.array(StoredEntry) })),
});
type StoredTree = z.infer<typeof StoredTrees>["trees"][number];

type SyncContext = { readonly records: Records; readonly clusterId: string; readonly at: Timestamp };

/** A larger record is written less often. For 2000 secrets, that is every seven minutes. */
const SAVE_PAUSE_MS = { min: 60_000, perEntry: 200 };

/** Returns the function that loads the trees once, and after that stores their changes. It never throws. */
export function createTreeSync(cluster: string, trees: readonly SecretTree[]): (context: SyncContext) => Promise<void> {
  const key = `secret-ages:${cluster}`;
  let saved: { readonly at: Timestamp; readonly readAt: Timestamp } | undefined;
  let isBusy = false;

  const load = async ({ records, clusterId, at }: SyncContext): Promise<void> => {
    const stored = StoredTrees.safeParse(parseJson((await records.get(key)) ?? "")).data;
    for (const tree of stored?.clusterId === clusterId ? trees : []) {
      const same = stored?.trees.find(({ scope }) => scope === scopeOf(tree));
      if (same !== undefined) restoreTree(tree, same);
    }
    saved = { at, readAt: 0 };
  };
  const save = async ({ records, clusterId, at }: SyncContext, last: NonNullable<typeof saved>): Promise<void> => {
    const size = trees.reduce((sum, { entries }) => sum + entries.size, 0);
    if (cacheAge(last.at, at) < Math.max(SAVE_PAUSE_MS.min, size * SAVE_PAUSE_MS.perEntry)) return;
    const readAt = Math.max(...trees.map(lastReadAt));
    if (readAt !== last.readAt) await records.put(key, JSON.stringify({ clusterId, trees: trees.flatMap(toStored) }));
    saved = { at, readAt };
  };
  return async (context) => {
    if (isBusy) return;
    isBusy = true;
    // The store reports its own failures, and the next poll tries again.
    await (saved === undefined ? load(context) : save(context, saved)).catch(() => {});
    isBusy = false;
  };
}

function lastReadAt({ mount, entries }: SecretTree): Timestamp {
  return entries.values().reduce((last, { triedAt }) => Math.max(last, triedAt), mount.triedAt);
}

/** The paths that a tree covers: its prefix, without the longer prefixes below it. */
function scopeOf({ prefix: own, all }: SecretTree): string {
  const [path, ...paths] = [own, ...all.map(({ prefix }) => prefix)].map(({ namespace, mount, folder }) =>
    [namespace, mount, folder].join("|"),
  );
  return JSON.stringify(paths.filter((each) => each.startsWith(path ?? "")).toSorted());
}

/** A name that looks like a key or a token is left out, and its folder is stored as unread. */
function toStored(tree: SecretTree): readonly StoredTree[] {
  const { prefix, mount, entries } = tree;
  if (mount.clearUntil === 0 || mount.failure !== undefined) return [];
  const hidden = new Set(entries.keys().filter((path) => findSecret(path) !== undefined));
  const unread = new Set(hidden.values().map((path) => path.slice(0, path.lastIndexOf("/", path.length - 2) + 1)));
  const stored = entries
    .values()
    .filter(({ path }) => !hidden.has(path))
    .map(({ path, triedAt, clearUntil, createdAt, restMs, isMissing, failure }): StoredEntry => {
      if (clearUntil === 0 || unread.has(path)) return { path };
      const clearSince = clearUntil - prefix.maxAgeMs;
      // A failed try says nothing of the secret's age.
      return { path, triedAt: failure === undefined ? triedAt : 0, clearSince, createdAt, restMs, isMissing };
    });
  return [{ scope: scopeOf(tree), mountTriedAt: mount.triedAt, entries: [...stored] }];
}

/** Entries that this process has already read are kept. */
function restoreTree({ prefix, mount, entries }: SecretTree, stored: StoredTree): void {
  if (mount.triedAt === 0) Object.assign(mount, { clearUntil: Infinity, triedAt: stored.mountTriedAt });
  if (mount.failure !== undefined) return;
  for (const entry of stored.entries)
    if ((entries.get(entry.path)?.triedAt ?? 0) === 0) entries.set(entry.path, toEntry(entry, prefix.maxAgeMs));
}

function toEntry(
  { path, triedAt = 0, clearSince, createdAt, restMs = 0, isMissing }: StoredEntry,
  maxAgeMs: number,
): TreeEntry {
  const clearUntil = clearSince === undefined ? 0 : clearSince + maxAgeMs;
  const isOverdue = createdAt !== undefined && triedAt >= clearUntil;
  return { kind: kindOf(path), path, clearUntil, triedAt, createdAt, restMs, isOverdue, isMissing: isMissing === true };
}
