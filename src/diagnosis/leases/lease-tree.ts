import type { LeaseList, LeaseLocation } from "./list-leases.ts";

/** A mount or a prefix below it, with what a search has seen of it so far. */
export type LeaseLevel = LeaseLocation & {
  /** Undefined for a mount. */
  readonly parent: LeaseLevel | undefined;
  readonly depth: number;
  children: readonly LeaseLevel[];
  /** How many prefixes lie directly below it. `children` may have fewer. */
  width: number;
  direct: number;
  /** On all levels below it. Vault has no empty prefixes, so one that was not listed counts as one lease. */
  leases: number;
  /** How many lists are missing, its own included. At 0, `leases` is exact. */
  unlisted: number;
  hasTimedOut: boolean;
};

export function createLevel({ namespace, prefix }: LeaseLocation, parent?: LeaseLevel): LeaseLevel {
  const [depth, leases] = parent === undefined ? [1, 0] : [parent.depth + 1, 1];
  return {
    namespace,
    prefix,
    parent,
    depth,
    children: [],
    width: 0,
    direct: 0,
    leases,
    unlisted: 1,
    hasTimedOut: false,
  };
}

export function addList(level: LeaseLevel, { leases, prefixes, prefixCount }: LeaseList): void {
  const { namespace, prefix } = level;
  const gained = leases + prefixCount - level.leases;
  level.direct = leases;
  level.width = prefixCount;
  level.children = prefixes.map((name) => createLevel({ namespace, prefix: prefix + name }, level));
  for (let above: LeaseLevel | undefined = level; above !== undefined; above = above.parent) {
    above.leases += gained;
    above.unlisted += prefixCount - 1;
  }
}

export function mountOf(level: LeaseLevel): LeaseLevel {
  return level.parent === undefined ? level : mountOf(level.parent);
}

/** As people write it: `team/auth/approle/login/`. */
export function pathOf({ namespace, prefix }: LeaseLocation): string {
  return namespace + prefix;
}

/** With `more`, `leases` is a lower bound, and 0 means that the list timed out. */
export type LargePrefix = { readonly level: LeaseLevel; readonly leases: number; readonly more: boolean };

/** A level with more prefixes than this has one for each user or host. */
const MANY_PREFIXES = 30;

/** A smaller share of some leases does not explain them. */
export const NOTABLE_SHARE = 0.1;

/** The prefixes that hold leases, the largest first. One that could not be listed in time is most likely the largest. */
export function largestPrefixes(mounts: readonly LeaseLevel[]): readonly LargePrefix[] {
  const size = ({ level, leases }: LargePrefix): number => (level.hasTimedOut ? Number.MAX_SAFE_INTEGER : leases);
  return mounts.flatMap(prefixesAt).toSorted((left, right) => size(right) - size(left));
}

/** Many small prefixes count as one, unless a single one beside them outweighs them all. */
function prefixesAt(level: LeaseLevel): readonly LargePrefix[] {
  if (level.hasTimedOut) return [{ level, leases: 0, more: true }];
  const own = level.direct === 0 ? [] : [{ level, leases: level.direct, more: false }];
  const each = [...own, ...level.children.flatMap(prefixesAt)];
  if (level.width <= MANY_PREFIXES || level.leases === 0) return each;
  const large = each.filter((one) => one.level.hasTimedOut || one.leases >= level.leases * NOTABLE_SHARE);
  const small = large.reduce((rest, { leases }) => rest - leases, level.leases);
  if (large.some(({ leases }) => leases >= small)) return each;
  return [{ level, leases: level.leases, more: level.unlisted > 0 }, ...large.filter((one) => one.level !== level)];
}
