import type { Timestamp } from "../../lib/clock.ts";
import { FailureError, refusal, toFailure, type Failure } from "../../lib/failure.ts";
import { nearest } from "../../lib/nearest.ts";
import type { SecretPrefix } from "./secret-prefix.ts";
import type { CallOptions } from "../../vault/call.ts";
import { currentVersion, mountTypes, secretNames } from "../../vault/endpoints/kv.ts";
import type { VaultNode } from "../../vault/node.ts";

/** What one request reads. */
export type TreeEntry = {
  readonly kind: "mount" | "folder" | "secret";
  /** Within the mount. */
  readonly path: string;
  /**
   * Nothing that the entry stands for can be overdue before this time, because a write only makes a secret younger. A
   * folder stands for the secrets that were added since it was listed. 0 until the time is known.
   */
  clearUntil: Timestamp;
  /** 0 if the entry was never tried. */
  triedAt: Timestamp;
  /**
   * The minimum pause before the next read. The audit log gets a copy of each response, so an entry with a large
   * response is read rarely.
   */
  restMs?: number;
  /** When a secret's current version was created; undefined if that version is deleted. */
  createdAt?: Timestamp | undefined;
  isOverdue?: boolean;
  isMissing?: boolean;
  failure?: Failure | undefined;
};

/** What is known of one prefix. Reads change it in place. */
export type SecretTree = {
  readonly prefix: SecretPrefix;
  readonly mount: TreeEntry;
  /** Folders and secrets by their paths. */
  readonly entries: Map<string, TreeEntry>;
  /** The trees of all prefixes of the cluster, including this one. */
  readonly all: readonly SecretTree[];
  /** The limit for all trees together. */
  readonly maxEntries: number;
};

type ReadContext = { readonly node: Pick<VaultNode, "read">; readonly call: CallOptions; readonly at: Timestamp };

const REST_MS = { perMount: 30_000, perName: 4000 };

export function createSecretTrees(prefixes: readonly SecretPrefix[], maxEntries: number): readonly SecretTree[] {
  const all: SecretTree[] = [];
  for (const prefix of prefixes) {
    const mount: TreeEntry = { kind: "mount", path: "", clearUntil: 0, triedAt: 0 };
    all.push({ prefix, mount, entries: new Map(), all, maxEntries });
  }
  return all;
}

/**
 * Includes entries that are added during the iteration. Nothing below a mount is read unless the mount is known to be
 * KV version 2.
 */
export function* readableEntries({ mount, entries }: SecretTree): Generator<TreeEntry> {
  yield mount;
  if (mount.failure === undefined) yield* entries.values();
}

/** Only a read makes a secret overdue, and only another read makes it current again. */
export function stateOf(entry: TreeEntry, at: Timestamp): "overdue" | "unknown" | "current" {
  if (entry.isOverdue === true) return "overdue";
  return entry.failure !== undefined || at >= entry.clearUntil ? "unknown" : "current";
}

/** The folder that the prefix names, and the secret of the same name. */
export function rootPaths({ folder }: SecretPrefix): readonly string[] {
  return folder === "" ? [folder] : [folder, folder.slice(0, -1)];
}

/** Makes one request, and never throws. */
export async function readEntry(tree: SecretTree, entry: TreeEntry, context: ReadContext): Promise<void> {
  try {
    await { mount: readMount, folder: readFolder, secret: readSecret }[entry.kind](tree, entry, context);
    entry.failure = undefined;
  } catch (error) {
    entry.failure = explainFailure(tree.prefix, toFailure(error));
  }
  entry.triedAt = context.at;
}

/** The server's own error would name the secret, and advise a policy rule for that secret alone. */
function explainFailure({ name }: SecretPrefix, failure: Failure): Failure {
  if (failure.reason !== "denied") return failure;
  const message = `the token may not read all metadata of ${name}; write \`sealwatch policy\` to the cluster again, and check the token with \`sealwatch doctor\``;
  return { ...failure, message };
}

async function readMount(tree: SecretTree, entry: TreeEntry, { node, call }: ReadContext): Promise<void> {
  const { prefix } = tree;
  const types = await node.read(mountTypes(prefix), call).catch(ignoreNotFound);
  entry.restMs = Object.keys(types ?? {}).length * REST_MS.perMount;
  if (types?.[prefix.mount] !== "kv-v2") {
    tree.entries.clear();
    throw new FailureError({ reason: "not-found", retryable: false, message: explainMount(prefix, types) });
  }
  entry.clearUntil = Infinity;
  for (const path of rootPaths(prefix)) addEntry(tree, path, 0);
}

function explainMount(prefix: SecretPrefix, types: Readonly<Record<string, string>> | undefined): string {
  const { namespace, mount, folder } = prefix;
  if (types === undefined) return `there is no namespace ${namespace}; correct clients.secrets`;
  const type = types[mount];
  if (type === "kv-v1")
    return `${mount} is KV version 1, which keeps no dates; move it to version 2, or remove it from clients.secrets`;
  if (type !== undefined) return `${mount} is a ${type} mount, not KV; remove it from clients.secrets`;
  const actual = Object.keys(types).find((path) => (mount + folder).startsWith(path));
  if (actual !== undefined)
    return `its mount is ${actual}; set that as \`mount\` in clients.secrets, and write \`sealwatch policy\` to the cluster again`;
  const near = nearest(mount, Object.keys(types));
  return `there is no mount ${mount}; ${near === undefined ? "correct clients.secrets, where a namespace goes only into `namespace`" : `did you mean ${near}?`}`;
}

async function readFolder(tree: SecretTree, entry: TreeEntry, { node, call, at }: ReadContext): Promise<void> {
  const { prefix, all, maxEntries } = tree;
  const names = (await node.read(secretNames(prefix, entry.path), call).catch(ignoreNotFound)) ?? [];
  entry.restMs = names.length * REST_MS.perName;
  setMissing(tree, entry, names.length === 0);
  // Of overlapping prefixes, the longest decides.
  const claimed = new Set(
    all.flatMap(({ prefix: other }) =>
      other.namespace === prefix.namespace && other.mount === prefix.mount ? rootPaths(other) : [],
    ),
  );
  const added = names.map((name) => entry.path + name).filter((path) => !claimed.has(path) && !tree.entries.has(path));
  const room = Math.max(0, maxEntries - all.reduce((sum, { entries }) => sum + entries.size, 0));
  for (const path of added.slice(0, room)) addEntry(tree, path, entry.clearUntil);
  if (added.length > room)
    throw refusal(`at most ${maxEntries} secrets and folders of a cluster are watched; list narrower prefixes`);
  entry.clearUntil = at + prefix.maxAgeMs;
}

async function readSecret(tree: SecretTree, entry: TreeEntry, { node, call, at }: ReadContext): Promise<void> {
  const found = await node
    .read(currentVersion(tree.prefix, entry.path), call)
    .then((version) => ({ version }), ignoreNotFound);
  const { createdAt, deletedAt = Infinity } = found?.version ?? {};
  entry.createdAt = deletedAt > at ? createdAt : undefined;
  entry.clearUntil = (entry.createdAt ?? at) + tree.prefix.maxAgeMs;
  entry.isOverdue = at >= entry.clearUntil;
  setMissing(tree, entry, found === undefined);
}

function addEntry({ entries }: SecretTree, path: string, clearUntil: Timestamp): void {
  if (!entries.has(path)) entries.set(path, { kind: kindOf(path), path, clearUntil, triedAt: 0 });
}

export function kindOf(path: string): TreeEntry["kind"] {
  return path === "" || path.endsWith("/") ? "folder" : "secret";
}

/** The root entries stay even if they are missing, because no listing would add them again. */
function setMissing({ prefix, entries }: SecretTree, entry: TreeEntry, isMissing: boolean): void {
  entry.isMissing = isMissing;
  if (isMissing && !rootPaths(prefix).includes(entry.path)) entries.delete(entry.path);
}

function ignoreNotFound(error: unknown): undefined {
  if (toFailure(error).reason !== "not-found") throw error;
}
