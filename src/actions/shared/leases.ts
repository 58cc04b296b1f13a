import { z } from "zod";
import type { LeaseLocation } from "../../diagnosis/leases/list-leases.ts";
import { FailureError, toFailure } from "../../lib/failure.ts";
import { parseJson } from "../../lib/json.ts";
import { parseUntrusted } from "../../lib/parse-untrusted.ts";
import { trimTrailingSlashes } from "../../lib/slashes.ts";
import { withChildNamespaces } from "../../vocabulary/vault-policy.ts";
import { leaseById, leasesLookup, type Lease } from "../../vault/endpoints/leases.ts";
import { MOUNTS_POLICY, readMounts } from "../../vault/endpoints/mounts.ts";
import { inNamespace, NAMESPACES_POLICY } from "../../vault/endpoints/namespaces.ts";
import { sysMetrics } from "../../vault/endpoints/server.ts";
import type { VaultNode } from "../../vault/node.ts";
import type { ActionContext } from "../action.ts";
import { ifFound, nodeRead, unlessFailed } from "./calls.ts";
import { readMetricSamples } from "./metrics.ts";
import { enterNamespace, NAMESPACES_HIDDEN } from "./namespaces.ts";

export const SCOPE_POLICY = [...MOUNTS_POLICY, ...NAMESPACES_POLICY];

/** The namespace and mount that a lease prefix belongs to, or why the prefix may not be revoked. */
export type PrefixScope = { readonly location: LeaseLocation } & (
  | { readonly mount: string; readonly accessor: string; readonly logsOut: boolean; readonly why: undefined }
  | { readonly mount: undefined; readonly why: string }
);

/** Anything that could make a prefix mean something other than what the approver reads. */
const AMBIGUOUS_PREFIX = /^\/|\/\/|(?:^|\/)\.{1,2}(?:\/|$)|[\s*+?#%\\\p{Cc}]/u;

/** Adds exactly one trailing slash, as in Vault's lists of leases. */
export function canonicalPrefix(prefix: string): string {
  return `${trimTrailingSlashes(prefix)}/`;
}

/**
 * Finds the mount of a prefix. Refuses a prefix that covers a whole mount or several (disable a mount by hand instead),
 * or that matches none. A prefix below an auth method is allowed, although revoking it logs users out.
 */
export async function readPrefixScope(context: ActionContext, active: VaultNode, prefix: string): Promise<PrefixScope> {
  const location = { namespace: "", prefix: canonicalPrefix(prefix) };
  if (AMBIGUOUS_PREFIX.test(prefix))
    return refused(location, "it has an empty or relative part, a wildcard or a space in it");
  return await readScopeAt(context, active, location);
}

/** A namespace and a mount never have the same path, so a prefix that fits no mount may begin with a namespace. */
async function readScopeAt(context: ActionContext, active: VaultNode, location: LeaseLocation): Promise<PrefixScope> {
  const { namespace, prefix } = location;
  if (prefix === "") return refused(location, "it is a whole namespace: name a role in it");
  const mounts = await readMounts(active, namespace, nodeRead(context));
  const covered = mounts
    .filter(({ path }) => canonicalPrefix(path).startsWith(prefix))
    .map(({ path }) => namespace + path);
  if (prefix === "/" || prefix === "auth/") return refused(location, "it is everything, or every auth method");
  if (covered.length > 0)
    return refused(location, `it covers the whole of ${covered.sort().join(", ")}: name a role below it`);
  const [mount] = mounts
    .filter(({ path }) => prefix.startsWith(canonicalPrefix(path)))
    .sort((left, right) => right.path.length - left.path.length);
  if (mount !== undefined)
    return {
      location,
      mount: namespace + mount.path,
      accessor: mount.accessor,
      logsOut: prefix.startsWith("auth/"),
      why: undefined,
    };
  const inner = await enterNamespace(context, active, location);
  if (typeof inner === "object") return await readScopeAt(context, active, inner);
  return refused(
    location,
    `no secrets engine and no auth method is mounted there${inner === "hidden" ? `, and ${NAMESPACES_HIDDEN}` : ""}`,
  );
}

function refused(location: LeaseLocation, why: string): PrefixScope {
  return { location, mount: undefined, why };
}

/** Vault's own count, over all namespaces. With telemetry off, the node returns 400. */
export async function readLeaseTotal(context: ActionContext, active: VaultNode): Promise<number | undefined> {
  try {
    const { body } = await active.stream(sysMetrics, nodeRead(context));
    const [total] = await readMetricSamples(body, { name: "vault_expire_num_leases", labels: {} }, active.name);
    return total === undefined || !Number.isFinite(total) ? undefined : Math.round(total);
  } catch (error) {
    const { reason, namespace } = toFailure(error);
    if (reason === "disabled" || reason === "refused" || namespace === "root-only") return undefined;
    throw error;
  }
}

export const LEASE_LOOKUP_POLICY = withChildNamespaces([{ path: "sys/leases/lookup", capabilities: ["update"] }]);

/** Undefined if the lease no longer exists. */
export async function readLease(
  context: ActionContext,
  active: VaultNode,
  namespace: string,
  id: string,
): Promise<Lease | undefined> {
  return await ifFound(active.read(inNamespace(namespace, leaseById(id)), nodeRead(context)));
}

/**
 * Limits the lists per count, because each one makes storage walk every lease below its prefix. A role has only one or
 * two levels.
 */
const MAX_LISTS = 20;
const SAMPLES = 3;

/**
 * Characters shown of an id's last segment: enough to find the lease, but not the whole value, which can stand for a
 * token.
 */
const SHOWN_CHARACTERS = 8;

export type LeasesBelow = {
  readonly count: number;
  /** A limit was reached, so `count` is a lower bound. */
  readonly more: boolean;
  /** Up to three shortened ids, for display. */
  readonly samples: readonly string[];
  /** Full ids, as many as requested (three by default). For lookups only: NEVER SHOW THEM. */
  readonly sampleIds: readonly string[];
  /** It has more prefixes directly below it than leases, such as one for each user. */
  readonly isNested: boolean;
};

type Bounds = LeaseLocation & { readonly atMost: number; readonly samples?: number };

/** Counts the leases below a prefix, level by level, until it has seen `atMost` or read 20 lists. */
export async function readLeasesBelow(
  context: ActionContext,
  active: VaultNode,
  { namespace, prefix, atMost, samples = SAMPLES }: Bounds,
): Promise<LeasesBelow> {
  const open = [prefix];
  const sampleIds: string[] = [];
  let count = 0;
  let cut = false;
  let isNested = false;
  for (let lists = 0; open.length > 0 && lists < MAX_LISTS && count < atMost; lists++) {
    const at = open.shift() ?? prefix;
    // A list that times out has too many leases, which is the very reason to revoke them. So it must not block the
    // revocation.
    const { names, more } = (await readLeaseLevel(context, active, { namespace, prefix: at })) ?? {
      names: [],
      more: true,
    };
    const ids = names.filter((name) => !name.endsWith("/"));
    count += ids.length;
    cut ||= more;
    if (lists === 0) isNested = names.length > 2 * ids.length;
    sampleIds.push(...ids.slice(0, samples - sampleIds.length).map((id) => at + id));
    open.push(...names.filter((name) => name.endsWith("/")).map((name) => at + name));
  }
  const more = cut || open.length > 0 || count >= atMost;
  const shown = sampleIds.slice(0, SAMPLES).map((id) => namespace + shortened(id));
  // Vault has no empty prefixes, so each that was not listed holds a lease.
  return { count: count + open.length, more, samples: shown, sampleIds, isNested };
}

export function describeCount({ count, more }: Pick<LeasesBelow, "count" | "more">): string {
  if (count === 0 && more) return "more leases than can be listed in 2 s";
  return `${more ? "at least " : ""}${count} lease${count === 1 ? "" : "s"}`;
}

export function shortened(id: string): string {
  const at = id.lastIndexOf("/") + 1;
  return id.length - at <= SHOWN_CHARACTERS ? id : `${id.slice(0, at + SHOWN_CHARACTERS)}…`;
}

/** Like `listLeases`, but undefined on a timeout, which means that the prefix has too many leases. */
async function readLeaseLevel(
  context: ActionContext,
  active: VaultNode,
  location: LeaseLocation,
): Promise<LeaseList | undefined> {
  return await unlessFailed(context, async () => await listLeases(context, active, location), ["timeout"]);
}

/** Lists one level of leases. Vault returns 404 instead of an empty list. */
export async function listLeases(
  context: ActionContext,
  active: VaultNode,
  { namespace, prefix }: LeaseLocation,
): Promise<LeaseList> {
  const stream = await ifFound(active.stream(inNamespace(namespace, leasesLookup(prefix)), nodeRead(context)));
  return stream === undefined ? { names: [], more: false } : await readLeaseList(stream.body, active.name);
}

/** At most this much of a list is read: about fifty thousand leases. */
export const LEASE_LIST_BYTES = 5 * 1024 * 1024;

export type LeaseList = {
  /** Leases and prefixes, in Vault's order. Prefixes end in a slash. */
  readonly names: readonly string[];
  /** The response was truncated, so `names` is incomplete. */
  readonly more: boolean;
};

const LeaseListResponse = z.object({ data: z.object({ keys: z.array(z.string()) }) });
const KEY = /(?<!\\)"(?:[^"\\]|\\.)*"(?=\s*[,\]])/gu;

/**
 * Reads up to 5 MB of a list of leases; throws `invalid-answer` if it is not a list. Stopping early closes the
 * connection, which also ends Vault's work on the request.
 */
export async function readLeaseList(body: AsyncIterable<Uint8Array>, where: string): Promise<LeaseList> {
  const { text, more } = await readAtMost(body);
  if (more) return { names: namesIn(text, where), more };
  const parsed = parseUntrusted(LeaseListResponse, parseJson(text));
  if (!parsed.success) throw notAList(where);
  return { names: parsed.data.data.keys, more };
}

async function readAtMost(body: AsyncIterable<Uint8Array>): Promise<{ readonly text: string; readonly more: boolean }> {
  const decoder = new TextDecoder();
  const pieces: string[] = [];
  let bytes = 0;
  for await (const piece of body) {
    bytes += piece.length;
    pieces.push(decoder.decode(piece, { stream: true }));
    if (bytes > LEASE_LIST_BYTES) return { text: pieces.join(""), more: true };
  }
  return { text: pieces.join(""), more: false };
}

/** A truncated response is not valid JSON, but up to the cut its list is a plain sequence of strings. */
function namesIn(text: string, where: string): readonly string[] {
  const begin = /"keys"\s*:\s*\[/u.exec(text);
  if (begin === null) throw notAList(where);
  return (text.slice(begin.index + begin[0].length).match(KEY) ?? []).flatMap((key) => {
    const name = parseJson(key);
    return typeof name === "string" ? [name] : [];
  });
}

function notAList(where: string): FailureError {
  return new FailureError({
    reason: "invalid-answer",
    retryable: false,
    message: `cannot read the leases of ${where}: the answer is not a list; check that no proxy answers for Vault`,
  });
}
