/*
 * The stanzas of a large policy that concern one path. A poll explains many denials, several times each, so that work
 * must not grow with the size of a policy.
 */
import { MAX_SEGMENTS } from "./near-path.ts";
import type { Stanza } from "./parse-policy.ts";
import { literalsOf } from "./templates.ts";

/** A policy of at most this weight, or about 50 stanzas, is evaluated whole. */
const SMALL_WEIGHT = 2500;

/** The limit for the stanzas of one policy that may match a path. */
const MAX_WEIGHT = 20_000;

/** The stanzas that cannot match are only needed to name the nearest one. */
const MAX_NEAR = { count: 20, weight: 1000 } as const;
const MAX_CACHED_PATHS = 200;

type Entry = {
  readonly stanza: Stanza;
  /** In lower case. A path that the stanza matches has all of them. */
  readonly literals: readonly string[];
  readonly segments: readonly string[];
  readonly weight: number;
};

type Selection = readonly Stanza[] | undefined;
type Index = { readonly entries: readonly Entry[]; readonly selections: Map<string, Selection> };

const INDEXES = new WeakMap<readonly Stanza[], Index | "small">();

/** Has every stanza that may match the path in any spelling, and the nearest others. Undefined if too many may match. */
export function selectStanzas(stanzas: readonly Stanza[], path: string): Selection {
  const index = INDEXES.getOrInsertComputed(stanzas, toIndex);
  if (index === "small") return stanzas;
  if (index.selections.size >= MAX_CACHED_PATHS) index.selections.clear();
  return index.selections.getOrInsertComputed(path, () => select(index.entries, path));
}

function toIndex(stanzas: readonly Stanza[]): Index | "small" {
  if (stanzas.reduce((sum, stanza) => sum + weightOf(stanza), 0) <= SMALL_WEIGHT) return "small";
  const entries = stanzas.map((stanza) => ({
    stanza,
    literals: literalsOf(stanza.path.toLowerCase()).filter(Boolean),
    segments: stanza.path.split("/", MAX_SEGMENTS),
    weight: weightOf(stanza),
  }));
  return { entries, selections: new Map() };
}

/** Roughly what it costs to evaluate the stanza. */
function weightOf({
  path,
  capabilities,
  allowedParameters,
  deniedParameters,
  requiredParameters,
  limits,
}: Stanza): number {
  const names = allowedParameters.size + deniedParameters.size + requiredParameters.length;
  return 20 + path.length + capabilities.length + limits.length + names;
}

function select(entries: readonly Entry[], path: string): Selection {
  const spelling = `${path.toLowerCase()}/`;
  const chosen = new Set(entries.filter(({ literals }) => literals.every((literal) => spelling.includes(literal))));
  if (chosen.values().reduce((sum, { weight }) => sum + weight, 0) > MAX_WEIGHT) return undefined;
  const given = new Set([...path.split("/"), "+", "*"]);
  const byScore = Map.groupBy(
    entries.filter((entry) => entry.weight <= MAX_NEAR.weight && !chosen.has(entry)),
    ({ segments }) => segments.reduce((score, segment) => score + (given.has(segment) ? 1 : -1), 0),
  );
  const near = [...byScore]
    .toSorted(([left], [right]) => right - left)
    .flatMap(([, alike]) => alike.slice(0, MAX_NEAR.count))
    .slice(0, MAX_NEAR.count);
  return [...chosen, ...near].map(({ stanza }) => stanza);
}
