import type { Clock, Timestamp } from "../../lib/clock.ts";
import { toFailure, type Failure } from "../../lib/failure.ts";
import type { PolicyRule } from "../../vocabulary/vault-policy.ts";
import type { CallOptions } from "../../vault/call.ts";
import { MOUNTS_POLICY, readMounts, type Mount } from "../../vault/endpoints/mounts.ts";
import { listNamespaces, NAMESPACES_POLICY, supportsNamespaces } from "../../vault/endpoints/namespaces.ts";
import type { VaultNode } from "../../vault/node.ts";
import { addList, createLevel, mountOf, pathOf, type LeaseLevel } from "./lease-tree.ts";
import { LIST_LEASES_POLICY, listLeases, type LeaseLocation } from "./list-leases.ts";

export const LEASE_SEARCH_POLICY: readonly PolicyRule[] = [
  ...MOUNTS_POLICY,
  ...LIST_LEASES_POLICY,
  ...NAMESPACES_POLICY,
  // Without this, the `default` policy's exact rule for sys/leases/lookup decides about the top level.
  { path: "sys/leases/lookup/", capabilities: ["list", "sudo"], isOptional: true },
  { path: "sys/metrics", capabilities: ["read"], isOptional: true },
];

/** `Stop` names the caller's own reasons to end a search. */
export type SearchOptions<Stop extends string> = {
  /** The active node. */
  readonly node: VaultNode;
  readonly clock: Clock;
  readonly call: CallOptions;
  readonly maxRequests: number;
  readonly maxDepth: number;
  /** How many lists may run at once while many are waiting; default: 1. */
  readonly atOnce?: number;
  /** Vault's own count of the leases in all namespaces. */
  readonly readTotal: () => Promise<number | undefined>;
  /** A mount's previous lease count. The largest comes last, so that the others are counted if it ends the search. */
  readonly sizeOf?: (mount: string) => number;
  /** Called before each round of requests, and may wait. */
  readonly before: () => Promise<Stop | undefined>;
  /** Called after each round. A mount is counted to its end only if this then finds no reason to stop. */
  readonly after?: (hasFinishedMount: boolean) => Promise<Stop | undefined>;
};

/** `namespaces`: some could not be searched. `unseen`: Vault counts more leases than all lists showed. */
export type SearchLimit = "max-requests" | "max-depth" | "namespaces" | "unseen";

export type LeaseSearch<Stop extends string> = {
  readonly mounts: readonly LeaseLevel[];
  /** When each mount was counted to its end. */
  readonly finishedAt: ReadonlyMap<LeaseLevel, Timestamp>;
  /** Namespaces that were not searched, or not for their children. Without a failure, the search ended first. */
  readonly skipped: ReadonlyMap<string, Failure | undefined>;
  readonly requests: number;
  readonly counted: number;
  readonly total: number | undefined;
  /** How many more leases Vault counts; undefined if it does not say. */
  readonly unseen: number | undefined;
  /** Undefined if the search saw everything. */
  readonly shortfall: SearchLimit | Stop | Failure | undefined;
};

/** With more mounts than this, two lists find those that have leases. Storage walks all leases for them. */
const MANY_MOUNTS = 20;
/** The prefixes of a wider level wait until all else is counted, because Vault's total may make them needless. */
const WIDE = 100;
/** Limits the lists below a level that is too wide to finish. */
const SAMPLE = 500;
const RARELY_LEASING = /^(?:ns_)?(?:kv|generic|transit|totp|cubbyhole|identity|system)$/u;
/** Leases come and go during a search, so this share may be missing. */
const CHURN = 0.02;

/** Counts leases by prefix, depth first, in the cluster's namespace and all below it. Never throws. */
export async function searchLeases<Stop extends string>(options: SearchOptions<Stop>): Promise<LeaseSearch<Stop>> {
  return await new Search(options).run();
}

/** One request, or the three that open a namespace. Gives the level that it listed. */
type Task = () => Promise<LeaseLevel | undefined>;

class Search<Stop extends string> {
  readonly #options: SearchOptions<Stop>;
  readonly #mounts: LeaseLevel[] = [];
  readonly #finishedAt = new Map<LeaseLevel, Timestamp>();
  readonly #skipped = new Map<string, Failure | undefined>();
  /** Stacks, in the order in which they are emptied. */
  readonly #tasks: Record<"likely" | "namespaces" | "unlikely", Task[]> = { likely: [], namespaces: [], unlikely: [] };
  readonly #wide: LeaseLevel[] = [];
  /** Namespaces whose children the token may not list. They may have none. */
  readonly #opaque = new Map<string, Failure>();
  #requests = 0;
  #total: number | undefined;
  #isTooDeep = false;

  constructor(options: SearchOptions<Stop>) {
    this.#options = options;
  }

  async run(): Promise<LeaseSearch<Stop>> {
    const shortfall = await this.#search().catch(toFailure);
    const [counted, total] = [this.#counted(), this.#total];
    return {
      mounts: this.#mounts,
      finishedAt: this.#finishedAt,
      skipped: new Map([...this.#skipped, ...(shortfall === undefined ? [] : this.#opaque)]),
      requests: this.#requests,
      counted,
      total,
      unseen: total === undefined ? undefined : Math.max(0, total - counted),
      shortfall,
    };
  }

  async #search(): Promise<SearchLimit | Stop | undefined> {
    const { node, call } = this.#options;
    const [hasNamespaces, total] = await Promise.all([supportsNamespaces(node, call), this.#readTotal()]);
    this.#total = total;
    await this.#open("", hasNamespaces);
    do {
      const stop = await this.#drain();
      if (stop !== undefined) return stop;
    } while (await this.#enterWideLevel());
    return await this.#evaluate();
  }

  async #drain(): Promise<"max-requests" | Stop | undefined> {
    const { before, after, clock, atOnce = 1 } = this.#options;
    for (;;) {
      const stack = Object.values(this.#tasks).find((each) => each.length > 0);
      if (stack === undefined) return undefined;
      const early = this.#left() <= 0 ? "max-requests" : await before();
      if (early !== undefined) return early;
      const round = stack.splice(-Math.min(stack.length > MANY_MOUNTS ? atOnce : 1, this.#left()));
      this.#requests += round.length;
      const finished = (await runAll(round)).map(mountOf).filter(({ unlisted }) => unlisted === 0);
      const late = await after?.(finished.length > 0);
      if (late !== undefined) return late;
      for (const mount of finished) this.#finishedAt.set(mount, clock.now());
    }
  }

  async #open(namespace: string, mayHaveChildren = true): Promise<undefined> {
    const { node, call } = this.#options;
    const [mounts, children] = await Promise.all([
      readMounts(node, namespace, call),
      mayHaveChildren ? this.#childrenOf(namespace) : [],
    ]);
    this.#skipped.delete(namespace);
    for (const child of children.toReversed()) {
      this.#skipped.set(child, undefined);
      this.#tasks.namespaces.push(this.#within(child, async () => await this.#open(child)));
    }
    const entries = mounts.map((mount) => ({ ...mount, level: createLevel({ namespace, prefix: mount.path }) }));
    for (const { level } of entries) this.#mounts.push(level);
    if (namespace === "" && mounts.length <= MANY_MOUNTS) this.#queueMounts(entries);
    else this.#tasks.likely.push(async () => await this.#sift({ namespace, prefix: "" }, entries));
  }

  async #childrenOf(namespace: string): Promise<readonly string[]> {
    const { node, call } = this.#options;
    return await listNamespaces(node, namespace, call).catch((error: unknown) => {
      this.#opaque.set(namespace, toFailure(error));
      return [];
    });
  }

  /** Lists a level above these mounts: those that it does not name have no lease. If it fails, each is listed. */
  async #sift(location: LeaseLocation, entries: readonly Entry[]): Promise<undefined> {
    const { node, call, clock } = this.#options;
    const list = await listLeases(node, location, { ...call, maxPrefixes: Infinity }).catch(() => undefined);
    const names = list && new Set(list.prefixes);
    const {
      empty = [],
      methods = [],
      rest = [],
    } = Object.groupBy(entries, ({ path }) => {
      const name = path.slice(location.prefix.length, path.indexOf("/", location.prefix.length) + 1);
      if (names?.has(name) === false) return "empty";
      return location.prefix + name === "auth/" ? "methods" : "rest";
    });
    for (const { level } of empty) {
      addList(level, { leases: 0, prefixes: [], prefixCount: 0 });
      this.#finishedAt.set(level, clock.now());
    }
    this.#queueMounts(rest);
    if (methods.length <= MANY_MOUNTS) this.#queueMounts(methods);
    else this.#tasks.likely.push(async () => await this.#sift({ ...location, prefix: "auth/" }, methods));
  }

  #queueMounts(entries: readonly Entry[]): void {
    const size = ({ level }: Entry): number => this.#options.sizeOf?.(pathOf(level)) ?? 0;
    for (const { level, type = "" } of entries.toSorted((left, right) => size(left) - size(right)).toReversed())
      this.#queue([level], RARELY_LEASING.test(type) ? "unlikely" : "likely");
  }

  #queue(levels: readonly LeaseLevel[], stack: "likely" | "unlikely" = "likely"): void {
    for (const level of levels)
      this.#tasks[stack].push(this.#within(level.namespace, async () => await this.#list(level)));
  }

  /** A namespace that is closed to us does not affect the others. Any other failure ends the search. */
  #within(namespace: string, task: Task): Task {
    return async () =>
      await task().catch((error: unknown) => {
        const failure = toFailure(error);
        const isClosed = failure.namespace !== undefined || ["denied", "not-found"].includes(failure.reason);
        if (namespace === "" || !isClosed) throw error;
        this.#skipped.set(namespace, failure);
        return undefined;
      });
  }

  async #list(level: LeaseLevel): Promise<LeaseLevel> {
    const { node, call, maxDepth } = this.#options;
    try {
      addList(level, await listLeases(node, level, { ...call, maxPrefixes: this.#left() }));
    } catch (error) {
      level.hasTimedOut = toFailure(error).reason === "timeout";
      throw error;
    }
    if (level.depth >= maxDepth) this.#isTooDeep ||= level.width > 0;
    else if (level.width > WIDE) this.#wide.push(level);
    else this.#queue(level.children);
    return level;
  }

  /** False if none is left, or if Vault's total shows that each of their prefixes holds just one lease. */
  async #enterWideLevel(): Promise<boolean> {
    const level = this.#wide.sort((left, right) => right.width - left.width).pop();
    if (level === undefined) return false;
    const unlisted = this.#mounts.reduce((sum, mount) => sum + mount.unlisted, 0);
    if (await this.#matchesTotal(unlisted * CHURN)) {
      for (const mount of this.#mounts.filter((each) => each.unlisted > 0 && each.leases > 0))
        this.#finishedAt.set(mount, this.#options.clock.now());
      return false;
    }
    this.#queue(level.width > this.#left() ? level.children.slice(0, SAMPLE) : level.children);
    return true;
  }

  async #evaluate(): Promise<SearchLimit | undefined> {
    if (this.#skipped.size > 0) return "namespaces";
    if (this.#finishedAt.size < this.#mounts.length) return this.#isTooDeep ? "max-depth" : "max-requests";
    const total = this.#total;
    if (total === undefined) return this.#opaque.size > 0 ? "namespaces" : undefined;
    const slack = total * CHURN + Math.min(5, total / 10);
    return this.#counted() >= total || (await this.#matchesTotal(slack)) ? undefined : "unseen";
  }

  /** Compares with the total at the start and then with the present one. A count between the two matches. */
  async #matchesTotal(slack: number): Promise<boolean> {
    const [first, counted] = [this.#total, this.#counted()];
    if (first === undefined) return false;
    if (Math.abs(first - counted) <= slack) return true;
    const now = (await this.#readTotal()) ?? first;
    this.#total = Math.min(first, now);
    return counted >= this.#total - slack && counted <= Math.max(first, now) + slack;
  }

  async #readTotal(): Promise<number | undefined> {
    return await this.#options.readTotal().catch(() => undefined);
  }

  #counted(): number {
    return this.#mounts.reduce((sum, { leases }) => sum + leases, 0);
  }

  #left(): number {
    return this.#options.maxRequests - this.#requests;
  }
}

type Entry = Mount & { readonly level: LeaseLevel };

/** Waits for all, so that none changes the counts after a failure has ended the search. */
async function runAll(tasks: readonly Task[]): Promise<readonly LeaseLevel[]> {
  const running = tasks.map(async (task) => await task());
  await Promise.allSettled(running);
  return (await Promise.all(running)).filter((level) => level !== undefined);
}
