import pMap from "p-map";
import { FailureError, refusal } from "../lib/failure.ts";
import type { PolicyRule } from "../vocabulary/vault-policy.ts";
import { sysAudit } from "../vault/endpoints/audit.ts";
import { ownOrigin, tokenAccessors, tokenByAccessor } from "../vault/endpoints/tokens.ts";
import { HASH_PREFIX } from "./audit-record.ts";
import { CONCURRENCY, hashValue, type HashOptions } from "./hash-values.ts";
import type { Actor } from "./access-tally.ts";

export type ResolveOptions = HashOptions & {
  /** The accessors of the log: hashed by the device, or plain. */
  readonly wanted: readonly string[];
  /** Limits how many live tokens are hashed. */
  readonly mostTokens: number;
  readonly onProgress: (hashed: number, of: number) => void;
};

export type ResolvedAccessors = {
  /** Maps an accessor as the log has it to the live token's real accessor. */
  readonly living: ReadonlyMap<string, string>;
  /** The accessor of the investigator's own token. */
  readonly own: string;
  readonly tokens: number;
};

/**
 * The policy of an investigator's token: list the audit devices, hash values with them, and list and look up all live
 * tokens.
 */
export const INVESTIGATION_POLICY = [
  { path: "auth/token/accessors/", capabilities: ["list", "sudo"] },
  { path: "auth/token/lookup-accessor", capabilities: ["update"] },
  { path: "auth/token/lookup-self", capabilities: ["read"] },
  { path: "sys/audit", capabilities: ["read", "sudo"] },
  { path: "sys/audit-hash/*", capabilities: ["update"] },
] as const satisfies readonly PolicyRule[];

/** Time limit for listing accessors, which is slow with a hundred thousand tokens. */
const LIST_MS = 60_000;

/**
 * Finds the live tokens for accessors from a log. A hash cannot be reversed, so this hashes the accessor of every live
 * token until all are found, at one audited call each. Throws `too-large` if there are more than `mostTokens`.
 */
export async function resolveAccessors(options: ResolveOptions): Promise<ResolvedAccessors> {
  const { node, wanted, mostTokens, signal, onProgress } = options;
  const [accessors, { accessor: own }] = await Promise.all([
    node.read(tokenAccessors, { signal, timeoutMs: LIST_MS }),
    node.read(ownOrigin, { signal }),
  ]);
  const known = new Set(accessors);
  const living = new Map(wanted.filter((accessor) => known.has(accessor)).map((accessor) => [accessor, accessor]));
  const hashed = new Set(wanted.filter((accessor) => accessor.startsWith(HASH_PREFIX)));
  const total = living.size + hashed.size;
  if (hashed.size > 0 && accessors.length > mostTokens) throw tooMany(node.name, accessors.length, mostTokens);
  let done = 0;
  const compare = async (accessor: string): Promise<void> => {
    if (living.size >= total) return;
    const hash = await hashValue(options, accessor);
    if (hashed.has(hash)) living.set(hash, accessor);
    onProgress(++done, accessors.length);
  };
  if (hashed.size > 0) await pMap(accessors, compare, { concurrency: CONCURRENCY });
  return { living, own, tokens: accessors.length };
}

/** With an empty `device`, tries the salt of each audit device until one finds a live token. */
export async function resolveWithAnyDevice(
  options: ResolveOptions,
): Promise<ResolvedAccessors & { readonly device: string }> {
  const { node, signal, wanted } = options;
  const isKnown = options.device !== "" || !wanted.some((accessor) => accessor.startsWith(HASH_PREFIX));
  const devices = isKnown
    ? [options.device]
    : (await node.read(sysAudit, { signal })).map(({ path }) => path.replace(/\/$/u, ""));
  for (const device of devices) {
    const resolved = await resolveAccessors({ ...options, device });
    const isMatch = [...resolved.living.keys()].some((accessor) => accessor.startsWith(HASH_PREFIX));
    if (isMatch || device === devices.at(-1)) return { ...resolved, device: isMatch ? device : options.device };
  }
  throw refusal(
    `cannot match the log with the living tokens of ${node.name}: no audit device is enabled, so the log's salt is gone; revoke by prefix`,
  );
}

function tooMany(node: string, tokens: number, most: number): FailureError {
  return new FailureError({
    reason: "too-large",
    retryable: false,
    message: `cannot match the log with the living tokens of ${node}: there are ${tokens}, and at most ${most} are hashed; allow more with --most-tokens, or revoke by prefix`,
  });
}

/**
 * Finds the live tokens that would be revoked along with a parent from the same search, and returns their accessors as
 * the log has them. The log shows who created a token, but only Vault knows whether it is an orphan. A token that
 * cannot be looked up counts as an orphan.
 */
export async function findChildren(
  { node, signal }: Pick<HashOptions, "node" | "signal">,
  actors: readonly Actor[],
  { living, own }: ResolvedAccessors,
): Promise<ReadonlySet<string>> {
  const isListed = (accessor: string): boolean => (living.get(accessor) ?? own) !== own;
  const made = actors.filter(({ accessor, madeBy }) => madeBy !== undefined && isListed(accessor) && isListed(madeBy));
  const children = new Set<string>();
  let isDenied = false;
  const lookUp = async ({ accessor }: Actor): Promise<void> => {
    if (isDenied) return;
    try {
      const { orphan } = await node.read(tokenByAccessor(living.get(accessor) ?? ""), { signal });
      if (!orphan) children.add(accessor);
    } catch (error) {
      if (signal.aborted || !(error instanceof FailureError)) throw error;
      isDenied ||= error.reason === "denied";
    }
  };
  await pMap(made, lookUp, { concurrency: CONCURRENCY });
  return children;
}
