import { readInputText } from "../input-value.ts";
import type { Input } from "../schema.ts";
import { isAbout, type Findable } from "./search.ts";
import { findTarget, takes, type KnownCluster, type Target } from "./targets.ts";

export type Mistake =
  | {
      readonly kind: "input" | Target["kind"];
      readonly word: string;
      readonly known: readonly string[];
      readonly within?: string | undefined;
    }
  | { readonly kind: "value"; readonly input: string; readonly why: string }
  | { readonly kind: "extra"; readonly word: string };

export type ReadInputs = {
  /** Only valid values, without defaults. */
  readonly inputs: Readonly<Record<string, string>>;
  /** A value was corrected, or put where it seemed to fit. */
  readonly hasGuess: boolean;
  /** The words that are no input. */
  readonly rest: readonly string[];
  readonly mistakes: readonly Mistake[];
};

export const ASSIGNMENT = /^([A-Za-z]\w*)=(.*)$/su;

type Reading = {
  readonly runbook: Findable;
  readonly clusters: readonly KnownCluster[];
  readonly values: Map<string, string>;
  readonly mistakes: Mistake[];
  /** Every node that was named, even if the runbook takes none. */
  readonly nodes: string[];
  hasGuess: boolean;
};

/** Reads `input=value`, clusters, nodes, and values that fit only one input, in any order. */
export function readInputs(runbook: Findable, words: readonly string[], clusters: readonly KnownCluster[]): ReadInputs {
  const reading: Reading = { runbook, clusters, values: new Map(), mistakes: [], nodes: [], hasGuess: false };
  const rest = words
    .filter((word) => !consumeAssignment(reading, word))
    .filter((word) => !consumeTarget(reading, word, false))
    .filter((word) => isAbout(runbook, word) || !consumeTarget(reading, word, true))
    .filter((word) => !consumeValue(reading, word));
  inferCluster(reading);
  const stray = rest.filter((word) => !isAbout(runbook, word)).map((word) => strayWord(reading, word));
  dropInvalid(reading);
  const { values, hasGuess, mistakes } = reading;
  return { inputs: Object.fromEntries(values), hasGuess, rest, mistakes: [...mistakes, ...stray] };
}

function free({ runbook, values }: Reading, fits: (input: Input) => boolean): readonly string[] {
  return Object.entries(runbook.inputs).flatMap(([name, input]) => (!values.has(name) && fits(input) ? [name] : []));
}

function put(reading: Reading, input: string | undefined, { kind, name, isGuess }: Target): void {
  if (input !== undefined) reading.values.set(input, name);
  if (kind === "node") reading.nodes.push(name);
  reading.hasGuess ||= isGuess || input === undefined;
}

function consumeAssignment(reading: Reading, word: string): boolean {
  const [, typed, value = ""] = ASSIGNMENT.exec(word) ?? [];
  if (typed === undefined) return false;
  const { inputs } = reading.runbook;
  const name = typed.toLowerCase();
  const type = Object.hasOwn(inputs, name) ? inputs[name]?.type : undefined;
  const target = type === "cluster" || type === "node" ? findTarget(value, reading.clusters, type) : undefined;
  if (type === undefined) reading.mistakes.push({ kind: "input", word: name, known: Object.keys(inputs) });
  else if (target === undefined) reading.values.set(name, value);
  else put(reading, name, target);
  return true;
}

function consumeTarget(reading: Reading, word: string, mayGuess: boolean): boolean {
  const only = free(reading, (input) => takes(input, "cluster")).length === 0 ? "node" : undefined;
  const target = findTarget(word, reading.clusters, only);
  if (target === undefined || (target.isGuess && !mayGuess)) return false;
  const [input] = [
    ...free(reading, ({ type }) => type === target.kind),
    ...free(reading, (each) => takes(each, target.kind)),
  ];
  if (input === undefined && Object.values(reading.runbook.inputs).some((each) => takes(each, "node"))) return false;
  put(reading, input, target);
  return true;
}

/** Any word may be a node of a cluster whose nodes are not discovered yet. */
function consumeValue(reading: Reading, word: string): boolean {
  const isOwn = isAbout(reading.runbook, word);
  const [node] = isOwn || namesOf(reading, "node").length > 0 ? [] : free(reading, ({ type }) => type === "node");
  const fits = (input: Input): boolean =>
    (input.type === "enum" || (!isOwn && hasForm(input))) && readInputText(input, word).ok;
  const required = free(reading, (input) => input.default === undefined && fits(input));
  const [name = node, rival] = required.length > 0 ? required : free(reading, fits);
  if (name === undefined || rival !== undefined) return false;
  reading.values.set(name, word);
  reading.hasGuess ||= name !== node;
  return true;
}

function hasForm(input: Input): boolean {
  return input.type === "string" ? input.pattern !== undefined : input.type === "int" || input.type === "duration";
}

function inferCluster(reading: Reading): void {
  const { clusters, nodes } = reading;
  const [input] = free(reading, ({ type }) => type === "cluster");
  const [owner, rival] = clusters.filter((cluster) => cluster.nodes.some(({ name }) => nodes.includes(name)));
  if (input === undefined || owner === undefined || rival !== undefined || chosen(reading).length > 0) return;
  // A cluster whose nodes are unknown may have one of the same name.
  put(reading, input, { kind: "cluster", name: owner.name, isGuess: clusters.some((each) => each.nodes.length === 0) });
}

function chosen({ runbook, clusters, values }: Reading): readonly KnownCluster[] {
  const names = [...values].flatMap(([name, value]) => (runbook.inputs[name]?.type === "cluster" ? [value] : []));
  return clusters.filter(({ name }) => names.includes(name));
}

function namesOf(reading: Reading, kind: Target["kind"]): readonly string[] {
  const among = chosen(reading).length > 0 ? chosen(reading) : reading.clusters;
  return (kind === "cluster" ? reading.clusters : among.flatMap(({ nodes }) => nodes)).map(({ name }) => name);
}

function unknownTarget(reading: Reading, kind: Target["kind"], word: string): Mistake {
  return { kind, word, known: namesOf(reading, kind), within: kind === "node" ? chosen(reading)[0]?.name : undefined };
}

function strayWord(reading: Reading, word: string): Mistake {
  const kinds = /\d/u.test(word) ? (["node", "cluster"] as const) : (["cluster", "node"] as const);
  const kind = kinds.find((each) => free(reading, ({ type }) => type === each).length > 0);
  return kind === undefined ? { kind: "extra", word } : unknownTarget(reading, kind, word);
}

function dropInvalid(reading: Reading): void {
  const { runbook, values, mistakes } = reading;
  for (const [name, input] of Object.entries(runbook.inputs)) {
    const value = values.get(name);
    if (value === undefined) continue;
    const read = readInputText(input, value);
    const mistake: Mistake | undefined = read.ok
      ? wrongTarget(reading, input, value)
      : { kind: "value", input: name, why: read.why };
    if (mistake !== undefined) {
      mistakes.push(mistake);
      values.delete(name);
    } else if (read.ok && typeof read.value === "string") values.set(name, read.value);
  }
}

function wrongTarget(reading: Reading, { type }: Input, value: string): Mistake | undefined {
  if (type !== "cluster" && type !== "node") return undefined;
  const known = namesOf(reading, type);
  return known.length === 0 || known.includes(value) ? undefined : unknownTarget(reading, type, value);
}
