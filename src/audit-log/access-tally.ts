import type { Timestamp } from "../lib/clock.ts";
import type { AuditRecord, NamedToken } from "./audit-record.ts";
import type { Match } from "./record-filter.ts";
import { showDisplayName, showLocation, showName, ShownPaths } from "./shown-names.ts";

/** One token (or one name, if there is no accessor) and what it accessed. */
export type Actor = NamedToken & {
  readonly first: Timestamp;
  readonly last: Timestamp;
  readonly requests: number;
  /** How many of the requests were refused or failed. */
  readonly errors: number;
  readonly mounts: Readonly<Record<string, number>>;
  readonly operations: Readonly<Record<string, number>>;
  /** Empty unless paths were requested. */
  readonly paths: Readonly<Record<string, number>>;
  /** Only in a search for failures: requests by address, and by error or status code. */
  readonly failures?: Readonly<Record<"addresses" | "errors", Readonly<Record<string, number>>>>;
  /** Where and when the token was created, if the log shows that. */
  readonly issued: { readonly at: Timestamp; readonly path: string; readonly by: string } | undefined;
  /**
   * The accessor of the token that created this token at `auth/token/create`. That is its parent, unless this token is
   * an orphan.
   */
  readonly madeBy?: string;
  /** The outermost namespace in which the token was seen; empty for the root namespace. */
  readonly namespace: string;
  /**
   * The token matches the search, or was created by a token that does. False if its records only mention a wanted
   * value.
   */
  readonly wanted: boolean;
};

/** `actors` lists the wanted actors first, then those with the most requests. */
export type AccessSummary = {
  readonly actors: readonly Actor[];
  readonly requests: number;
  readonly errors: number;
  /** Requests of actors beyond the limit; 0 if all actors are listed. */
  readonly more: number;
  /** Requests whose path, mount or operation is not listed, because there were too many different ones. */
  readonly unlisted: number;
};

/** Limits on what is kept in memory, however large the log is. */
export type TallyLimits = {
  readonly actors: number;
  /** Different mounts, operations and paths of all actors together. */
  readonly names: number;
  /** Requests whose response may still come. */
  readonly underWay: number;
};

/** These limits fit into a few hundred megabytes. */
export const TALLY_LIMITS: TallyLimits = { actors: 20_000, names: 200_000, underWay: 50_000 };

/** Counts requests. A request's record and its response's record count as one. */
type AccessTally = {
  /** Takes every record, matching or not. */
  readonly learn: (record: AuditRecord) => void;
  readonly add: (record: AuditRecord, match: Match) => void;
  readonly result: () => AccessSummary;
};

type TrackedActor = {
  displayName: string;
  entityId: string;
  namespace: string;
  first: Timestamp;
  last: Timestamp;
  requests: number;
  errors: number;
  readonly accessor: string;
  readonly mounts: Map<string, number>;
  readonly operations: Map<string, number>;
  readonly paths: Map<string, number>;
  failures?: Readonly<Record<"addresses" | "errors", Map<string, number>>>;
  issued: Actor["issued"];
  madeBy?: string;
  wanted: boolean;
};

type TallyOptions = { readonly paths: boolean; readonly failures: boolean; readonly limits: TallyLimits };

export function createAccessTally({ paths, failures, limits }: TallyOptions): AccessTally {
  const actors = createActors(limits.actors);
  const names = createNameCounter(limits.names);
  const seen = createRecentRequests(limits.underWay);
  const shownPaths = new ShownPaths();
  const totals = { requests: 0, errors: 0, more: 0, unlisted: 0 };

  const countRequest = (held: TrackedActor, record: AuditRecord): void => {
    const { operation, failure } = record;
    held.requests++;
    const location = showLocation(record);
    const listed = [
      names(held.mounts, location.mount),
      names(held.operations, operation),
      !paths || names(held.paths, shownPaths.keyOf(record, location)),
    ];
    if (failures && failure !== undefined) {
      const { addresses, errors } = (held.failures ??= { addresses: new Map(), errors: new Map() });
      listed.push(
        failure.address === "" || names(addresses, failure.address),
        names(errors, failure.quoteError(location.path)),
      );
    }
    if (listed.includes(false)) totals.unlisted++;
  };
  const countError = (held: TrackedActor | undefined): void => {
    totals.errors++;
    if (held !== undefined) held.errors++;
  };
  const count = (record: AuditRecord, match: Match): void => {
    const { requestId, failed, actor } = record;
    // Without an id, a response belongs to the actor's last request for that path.
    const key = requestId === "" ? `${actor.accessor} ${record.path}` : requestId;
    const before = requestId === "" && record.type === "request" ? undefined : seen.get(key);
    const held = actors.meet(actor, record);
    if (before === undefined) {
      totals.requests++;
      if (held === undefined) totals.more++;
      else countRequest(held, record);
    }
    if (failed && before !== "failed") countError(held);
    seen.set(key, failed || before === "failed" ? "failed" : "well");
    if (held !== undefined && match === "actor") held.wanted = true;
  };
  return {
    learn: (record) => shownPaths.learn(record),
    add: (record, match) => {
      const { actor, issued } = record;
      if (match !== "issued") count(record, match);
      if (issued === undefined || issued.accessor === actor.accessor) return;
      const child = actors.meet(issued, record);
      if (child !== undefined) noteOrigin(child, record, match);
    },
    result: () => ({
      actors: actors
        .all()
        .map((held) => shown(held, shownPaths))
        .sort(wantedFirst),
      ...totals,
    }),
  };
}

function noteOrigin(child: TrackedActor, { at, namespace, path, actor }: AuditRecord, match: Match): void {
  child.issued ??= { at, path: showName(namespace + path), by: showDisplayName(actor) };
  if (path.startsWith("auth/token/create")) child.madeBy = actor.accessor;
  if (match !== "mention") child.wanted = true;
}

type Actors = {
  /** Finds or adds an actor; undefined if the limit is reached. */
  readonly meet: (token: NamedToken, record: AuditRecord) => TrackedActor | undefined;
  readonly all: () => readonly TrackedActor[];
};

function createActors(most: number): Actors {
  const actors = new Map<string, TrackedActor>();
  return {
    meet: (token, { at, namespace }) => {
      const { accessor, displayName, entityId } = token;
      const key = accessor === "" ? ` ${displayName} ${entityId}` : accessor;
      const known = actors.get(key);
      if (known === undefined && actors.size >= most) return undefined;
      const held = known ?? newActor(token, at, namespace);
      if (known === undefined) actors.set(key, held);
      held.first = Math.min(held.first, at);
      held.last = Math.max(held.last, at);
      if (namespace.length < held.namespace.length) held.namespace = namespace;
      if (held.displayName === "") held.displayName = displayName;
      if (held.entityId === "") held.entityId = entityId;
      return held;
    },
    all: () => [...actors.values()],
  };
}

function createNameCounter(most: number): (counts: Map<string, number>, name: string) => boolean {
  let different = 0;
  return (counts, name) => {
    const known = counts.get(name);
    if (known === undefined && different >= most) return false;
    if (known === undefined) different++;
    counts.set(name, (known ?? 0) + 1);
    return true;
  };
}

function newActor(token: NamedToken, at: Timestamp, namespace: string): TrackedActor {
  const counts = { requests: 0, errors: 0, mounts: new Map(), operations: new Map(), paths: new Map() };
  return { ...token, ...counts, namespace, first: at, last: at, issued: undefined, wanted: false };
}

function shown({ mounts, operations, paths, failures, ...held }: TrackedActor, shownPaths: ShownPaths): Actor {
  return {
    ...held,
    displayName: showDisplayName(held),
    entityId: showName(held.entityId),
    namespace: showName(held.namespace),
    mounts: byCount(mounts),
    operations: byCount(operations, showName),
    paths: byCount(paths, (key) => shownPaths.resolve(key)),
    ...(failures && { failures: { addresses: byCount(failures.addresses), errors: byCount(failures.errors) } }),
  };
}

function byCount(counts: ReadonlyMap<string, number>, show = (name: string) => name): Readonly<Record<string, number>> {
  const sums = new Map<string, number>();
  for (const [name, count] of counts) {
    const key = show(name);
    sums.set(key, (sums.get(key) ?? 0) + count);
  }
  return Object.fromEntries([...sums].sort(([, left], [, right]) => right - left));
}

function wantedFirst(left: Actor, right: Actor): number {
  return Number(right.wanted) - Number(left.wanted) || right.requests - left.requests || left.first - right.first;
}

/**
 * Remembers recent request ids and drops the older half when it is full, so that a huge log needs no more memory than a
 * small one.
 */
type RecentRequests = {
  readonly get: (id: string) => "well" | "failed" | undefined;
  readonly set: (id: string, value: "well" | "failed") => void;
};

function createRecentRequests(size: number): RecentRequests {
  let young = new Map<string, "well" | "failed">();
  let old = new Map<string, "well" | "failed">();
  return {
    get: (id) => young.get(id) ?? old.get(id),
    set: (id, value) => {
      if (young.size >= size / 2) {
        old = young;
        young = new Map();
      }
      young.set(id, value);
    },
  };
}
