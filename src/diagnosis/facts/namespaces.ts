import { cacheAge, stopwatch, type Timestamp } from "../../lib/clock.ts";
import { FailureError } from "../../lib/failure.ts";
import {
  isUnsealedNamespace,
  listNamespaces,
  namespacePath,
  NAMESPACES_POLICY,
} from "../../vault/endpoints/namespaces.ts";
import { callBudget } from "../observation/call-budget.ts";
import { defineFact, type FactReads } from "./fact.ts";
import { leaderOf, viewOf } from "../observation/leader-status.ts";
import { product } from "./server.ts";

/**
 * `path` starts at the root namespace. `askedAt` is absent until the current leader has been asked about the namespace.
 */
type Namespace = {
  readonly path: string;
  readonly isSealed?: boolean;
  readonly askedAt?: Timestamp;
  readonly listedAt?: Timestamp | undefined;
};

export type Namespaces = {
  /** Identifies the leader and the start of its lead, because a restart seals every namespace that has its own seal. */
  readonly tenure: string;
  /** The leader's counts of the namespaces that it has sealed and unsealed; undefined without its metrics. */
  readonly seals?: string | undefined;
  /** The cluster's own namespace comes first. Namespaces below a sealed namespace cannot be seen. */
  readonly all: readonly Namespace[];
};

const DEADLINE_SHARE = 0.25;
/** Limits the requests of one poll, for namespaces that are new, that were sealed, and that were unsealed. */
const MAX_PER_POLL = { new: 200, sealed: 20, unsealed: 5 };
/** Lists are audited, so only one known namespace is listed per interval, round robin, to find new ones. */
const LIST_EVERY_MS = 60_000;
const SEALS = ["namespace_seal_namespace_count", "namespace_unseal_namespace_count"];

/**
 * Which namespaces are sealed. Only OpenBao can seal a namespace. Listing a namespace's children also shows its seal.
 */
export const namespaces = defineFact<Namespaces>({
  policy: NAMESPACES_POLICY,
  native: SEALS,
  read: async (reads, before) => {
    if ((await product.read(reads, undefined)) === "vault") return { tenure: "", all: [] };
    if (before !== undefined && stillHasNoNamespaces(before.value, reads)) return before.value;
    const { name } = await reads.active();
    const tenure = `${name} ${viewOf(reads.observation.nodes, name)?.status?.leader?.activeTime ?? ""}`;
    const last = before?.value;
    const seals = (await countSeals(reads)) ?? last?.seals;
    const known = knownNamespaces(last, { tenure, seals }, namespacePath(reads.cluster.namespace));
    return { tenure, seals, all: await refresh(reads, known) };
  },
  isFirst: ({ all }) =>
    !all.some(({ isSealed }) => isSealed === true) && all.some(({ askedAt }) => askedAt === undefined),
  isOptional: (before) => before === undefined || hasNone(before),
});

function hasNone({ all }: Namespaces): boolean {
  return all.every(({ path }) => path === "");
}

function stillHasNoNamespaces(before: Namespaces, { observation }: FactReads): boolean {
  const age = cacheAge(before.all[0]?.askedAt ?? 0, observation.at);
  return hasNone(before) && (age < LIST_EVERY_MS || leaderOf(observation.leaderStatus) === undefined);
}

async function countSeals({ native }: FactReads): Promise<string | undefined> {
  const samples = await native().catch(() => undefined);
  return samples && SEALS.map((wanted) => samples.find(({ name }) => name === wanted)?.value).join(" ");
}

function knownNamespaces(
  before: Namespaces | undefined,
  { tenure, seals }: Omit<Namespaces, "all">,
  own: string,
): readonly Namespace[] {
  if (before?.all[0]?.path !== own) return [{ path: own }];
  return before.tenure === tenure && before.seals === seals
    ? before.all
    : before.all.map(({ askedAt: _askedAt, ...rest }) => rest);
}

async function refresh(reads: FactReads, before: readonly Namespace[]): Promise<readonly Namespace[]> {
  const { clock, observation } = reads;
  const known = new Map(before.map((each) => [each.path, each]));
  const toList = nextToList(before, observation.at);
  const due = [...new Set([...toList, ...selectDue(before)])];
  const { timeoutMs } = callBudget(reads, DEADLINE_SHARE);
  const elapsed = stopwatch(clock);
  for (let requests = 0; requests < MAX_PER_POLL.new && elapsed() <= timeoutMs; requests++) {
    const path = due.shift();
    if (path === undefined) break;
    const last = known.get(path);
    if (last === undefined) continue;
    if (!toList.includes(path) && (await isStillUnsealed(reads, last))) {
      known.set(path, { ...last, askedAt: observation.at });
      continue;
    }
    const { isSealed, children } = await probeNamespace(reads, path);
    known.set(path, { path, isSealed, askedAt: observation.at, listedAt: observation.at });
    forgetOthers(known, path, new Set(children));
    for (const child of children.filter((each) => !known.has(each))) {
      known.set(child, { path: child });
      due.push(child);
    }
  }
  return [...known.values()];
}

/** The namespace that was listed longest ago, or none if it is too soon for another list. */
function nextToList(all: readonly Namespace[], at: Timestamp): readonly string[] {
  if (all.some(({ listedAt = 0 }) => cacheAge(listedAt, at) < LIST_EVERY_MS)) return [];
  const oldestFirst = all.toSorted((left, right) => (left.listedAt ?? 0) - (right.listedAt ?? 0));
  return oldestFirst.slice(0, 1).map(({ path }) => path);
}

/** Costs no audited request. Also returns false if only listing the namespace can tell. */
async function isStillUnsealed(reads: FactReads, { path, isSealed, askedAt }: Namespace): Promise<boolean> {
  if (askedAt === undefined || isSealed === true) return false;
  return path === "" || (await isUnsealedNamespace(await reads.active(), path, callBudget(reads, DEADLINE_SHARE)));
}

/** Known namespaces are checked round robin, so a thousand of them cost no more per poll than five. */
function selectDue(all: readonly Namespace[]): string[] {
  const oldestFirst = all.toSorted((left, right) => (left.askedAt ?? 0) - (right.askedAt ?? 0));
  const groups = Object.groupBy(oldestFirst, ({ askedAt, isSealed }) => {
    if (askedAt === undefined) return "new";
    return isSealed === true ? "sealed" : "unsealed";
  });
  return (["new", "sealed", "unsealed"] as const).flatMap((kind) =>
    (groups[kind] ?? []).slice(0, MAX_PER_POLL[kind]).map(({ path }) => path),
  );
}

function forgetOthers(known: Map<string, Namespace>, parent: string, children: ReadonlySet<string>): void {
  for (const path of known.keys()) {
    const child = path.slice(0, path.indexOf("/", parent.length) + 1);
    if (path !== parent && path.startsWith(parent) && !children.has(child)) known.delete(path);
  }
}

async function probeNamespace(
  reads: FactReads,
  path: string,
): Promise<{ isSealed: boolean; children: readonly string[] }> {
  const own = namespacePath(reads.cluster.namespace);
  try {
    const children = await listNamespaces(
      await reads.active(),
      path.slice(own.length),
      callBudget(reads, DEADLINE_SHARE),
    );
    return { isSealed: false, children: children.map((child) => own + child) };
  } catch (error) {
    if (!(error instanceof FailureError)) throw error;
    if (error.namespace === "sealed") return { isSealed: true, children: [] };
    // The namespace is not sealed, or the server would have reported that instead.
    if (error.namespace === "locked" || (error.reason === "denied" && path !== own))
      return { isSealed: false, children: [] };
    throw error;
  }
}
