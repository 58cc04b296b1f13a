import type { Exporter } from "../../config/sections/exporter.ts";
import { WELL_KNOWN_METRICS } from "../../vault/telemetry/metric-names.ts";
import { copyOf } from "../../vault/telemetry/text-format.ts";

/** Why a sample of a node's metrics page is left out of sealwatch's page. */
export const DROP_REASONS = [
  "boot",
  "duplicate",
  "excluded",
  "invalid",
  "name-conflict",
  "nan",
  "out-of-order",
  "stale",
  "type-conflict",
  "underflow",
] as const;

export type DropReason = (typeof DROP_REASONS)[number];

/** The rules that follow from a family's name alone, on any node. */
export type FamilyRules = {
  /** Why the whole family is dropped; undefined if it is shown. */
  readonly whyNot: DropReason | undefined;
  /** The prefix that the family's name gets on our page. */
  readonly prefix: "" | "vault_";
  readonly isLeaderOnly: boolean;
  /** Whether the family is a difference of unsigned numbers, which wraps around when a follower is ahead. */
  readonly mayUnderflow: boolean;
  /** Whether collectors may want samples of the family. */
  readonly isWanted: boolean;
};

type FamilyRulesOptions = {
  readonly isShown: (name: string) => boolean;
  /** More names of our own, such as those of `--compat-metrics`. */
  readonly reserved: ReadonlySet<string>;
  /** Names, without the prefix, that collectors want. */
  readonly wanted?: readonly string[];
};

/**
 * Names that our own families have, or that `process_*` is renamed to. Prometheus refuses a whole page that has one
 * family in two places.
 */
const OURS = /^(?:sealwatch_|nodejs_|vault_process_)/u;

const mayUnderflow = fitsAny(["*_raft_storage_follower_applied_index_delta"]);

/** Limits a cache of names. Vault has a few hundred families, but a node could add a new one at every scrape. */
const MAX_CACHED = 20_000;

/** Computes the result once for each name, because every scrape finds nearly the same names on a node's page. */
export function cacheByName<T extends object | boolean>(compute: (name: string) => T): (name: string) => T {
  const known = new Map<string, T>();
  return (name) => {
    const remembered = known.get(name);
    if (remembered !== undefined) return remembered;
    if (known.size >= MAX_CACHED) known.clear();
    return known.getOrInsertComputed(copyOf(name), compute);
  };
}

/**
 * Returns the rules for a family by its name. Vault's `process_*` becomes `vault_process_*`, because we have such
 * metrics too.
 */
export function createFamilyRules({
  isShown,
  reserved,
  wanted = [],
}: FamilyRulesOptions): (name: string) => FamilyRules {
  const isWanted = wantedFamilies(wanted);
  return cacheByName((name): FamilyRules => {
    const isProcess = name.startsWith("process_");
    const isOurs = OURS.test(name) || reserved.has(name);
    const isExcluded = !isShown(isProcess ? `vault_${name}` : name);
    return {
      whyNot: isOurs ? "name-conflict" : isExcluded ? "excluded" : undefined,
      prefix: isProcess ? "vault_" : "",
      isLeaderOnly: isLeaderOnly(name),
      mayUnderflow: mayUnderflow(name),
      isWanted: isWanted(name),
    };
  });
}

/**
 * Returns a test for whether a family may have samples with these names, or is a well-known family that reveals the
 * metric prefix. The names have no prefix.
 */
function wantedFamilies(names: readonly string[]): (family: string) => boolean {
  const families = names.flatMap((name) => [name, name.replace(/_(?:sum|count|bucket)$/u, "")]);
  return fitsAny([...new Set([...families, ...WELL_KNOWN_METRICS])].map((name) => `*_${name}`));
}

export type PassthroughConfig = Exporter["passthrough"];

/** Patterns of family names, in which `*` matches any text. */
type FamilyPatterns = { readonly include: readonly string[]; readonly exclude: readonly string[] };

/**
 * This family is shown only if `include` names it explicitly. Its label `expiring` is a time, so some of its 168 series
 * are new every hour. The collector `leases` gives the same information in three series.
 */
const CHURNING = "leases_by_expiration";

/** Applies `include` and `exclude` to the name that a family has on our page. */
export function createFamilyFilter({ include, exclude }: FamilyPatterns): (name: string) => boolean {
  const isIncluded = include.length === 0 ? () => true : fitsAny(include);
  const isSpeltOut = include.some((pattern) => pattern.includes(CHURNING));
  const isExcluded = fitsAny(isSpeltOut ? exclude : [...exclude, `*_${CHURNING}`]);
  return (name) => isIncluded(name) && !isExcluded(name);
}

/** In a pattern, `*` matches any text. */
export function fitsAny(patterns: readonly string[]): (name: string) => boolean {
  const exact = new Set(patterns.filter((pattern) => !pattern.includes("*")));
  const tests = patterns.filter((pattern) => pattern.includes("*")).map(createTest);
  return (name) => exact.has(name) || tests.some((fits) => fits(name));
}

/** Searches for the parts between the stars in order. Unlike a regular expression, this is fast for every pattern. */
function createTest(pattern: string): (name: string) => boolean {
  const [first = "", ...rest] = pattern.split("*");
  const last = rest.pop();
  if (last === undefined) return (name) => name === pattern;
  return (name) => {
    if (!name.endsWith(last) || !name.startsWith(first)) return false;
    let at = first.length;
    for (const part of rest) {
      const found = name.indexOf(part, at);
      if (found === -1) return false;
      at = found + part.length;
    }
    return at <= name.length - last.length;
  };
}

/**
 * Families that only the active node writes. Nothing clears them when it steps down, so it repeats their last values
 * for `prometheus_retention_time`, a day by default. A former leader's other counters and summaries are kept: they
 * stand still, which is correct.
 */
const LEADER_ONLY = [
  "*_autopilot_*",
  "*_barrier_estimated_encryptions",
  "*_core_mount_table_*",
  "*_expire_leases_by_expiration",
  "*_expire_num_irrevocable_leases",
  "*_expire_num_leases",
  "*_identity_entity_alias_count",
  "*_identity_entity_count",
  "*_raft_commitNumLogs",
  "*_raft_leader_*",
  "*_raft_peers",
  "*_raft_storage_follower_*",
  "*_seal_unreachable_time",
  "*_secret_kv_count",
  "*_token_count",
  "*_token_count_by_*",
];

const isLeaderOnly = fitsAny(LEADER_ONLY);
