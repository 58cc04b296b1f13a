import { readInputText } from "../input-value.ts";
import type { Input } from "../input-schema.ts";
import { isAbout, type SearchableRunbook } from "./search.ts";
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

export type ParsedInputs = {
  /** Only valid values, without defaults. */
  readonly inputs: Readonly<Record<string, string>>;
  /** A value was corrected, or put where it seemed to fit. */
  readonly hasGuess: boolean;
  /** The words that are not inputs. */
  readonly rest: readonly string[];
  readonly mistakes: readonly Mistake[];
};

export const ASSIGNMENT = /^([A-Za-z]\w*)=(.*)$/su;

type ParseState = {
  readonly runbook: SearchableRunbook;
  readonly clusters: readonly KnownCluster[];
  readonly values: Map<string, string>;
  readonly mistakes: Mistake[];
  /** Every node that was named, even if the runbook takes none. */
  readonly nodes: string[];
  hasGuess: boolean;
};

/** Reads `input=value`, clusters, nodes, and values that fit only one input, in any order. */
export function readInputs(
  runbook: SearchableRunbook,
  words: readonly string[],
  clusters: readonly KnownCluster[],
): ParsedInputs {
  const state: ParseState = { runbook, clusters, values: new Map(), mistakes: [], nodes: [], hasGuess: false };
  const rest = words
    .filter((word) => !consumeAssignment(state, word))
    .filter((word) => !consumeTarget(state, word, false))
    .filter((word) => isAbout(runbook, word) || !consumeTarget(state, word, true))
    .filter((word) => !consumeValue(state, word));
  inferCluster(state);
  const stray = rest.filter((word) => !isAbout(runbook, word)).map((word) => unmatchedWord(state, word));
  dropInvalid(state);
  const { values, hasGuess, mistakes } = state;
  return { inputs: Object.fromEntries(values), hasGuess, rest, mistakes: [...mistakes, ...stray] };
}

function unsetInputs({ runbook, values }: ParseState, fits: (input: Input) => boolean): readonly string[] {
  return Object.entries(runbook.inputs).flatMap(([name, input]) => (!values.has(name) && fits(input) ? [name] : []));
}

function put(state: ParseState, input: string | undefined, { kind, name, isGuess }: Target): void {
  if (input !== undefined) state.values.set(input, name);
  if (kind === "node") state.nodes.push(name);
  state.hasGuess ||= isGuess || input === undefined;
}

function consumeAssignment(state: ParseState, word: string): boolean {
  const [, typed, value = ""] = ASSIGNMENT.exec(word) ?? [];
  if (typed === undefined) return false;
  const { inputs } = state.runbook;
  const name = typed.toLowerCase();
  const type = Object.hasOwn(inputs, name) ? inputs[name]?.type : undefined;
  const target = type === "cluster" || type === "node" ? findTarget(value, state.clusters, type) : undefined;
  if (type === undefined) state.mistakes.push({ kind: "input", word: name, known: Object.keys(inputs) });
  else if (target === undefined) state.values.set(name, value);
  else put(state, name, target);
  return true;
}

function consumeTarget(state: ParseState, word: string, mayGuess: boolean): boolean {
  const only = unsetInputs(state, (input) => takes(input, "cluster")).length === 0 ? "node" : undefined;
  const target = findTarget(word, state.clusters, only);
  if (target === undefined || (target.isGuess && !mayGuess)) return false;
  const [input] = [
    ...unsetInputs(state, ({ type }) => type === target.kind),
    ...unsetInputs(state, (each) => takes(each, target.kind)),
  ];
  if (input === undefined && Object.values(state.runbook.inputs).some((each) => takes(each, "node"))) return false;
  put(state, input, target);
  return true;
}

/** Any word may be a node of a cluster whose nodes are not discovered yet. */
function consumeValue(state: ParseState, word: string): boolean {
  const isOwn = isAbout(state.runbook, word);
  const [node] = isOwn || namesOf(state, "node").length > 0 ? [] : unsetInputs(state, ({ type }) => type === "node");
  const fits = (input: Input): boolean =>
    (input.type === "enum" || (!isOwn && hasForm(input))) && readInputText(input, word).ok;
  const required = unsetInputs(state, (input) => input.default === undefined && fits(input));
  const [name = node, rival] = required.length > 0 ? required : unsetInputs(state, fits);
  if (name === undefined || rival !== undefined) return false;
  state.values.set(name, word);
  state.hasGuess ||= name !== node;
  return true;
}

function hasForm(input: Input): boolean {
  return input.type === "string" ? input.pattern !== undefined : input.type === "int" || input.type === "duration";
}

function inferCluster(state: ParseState): void {
  const { clusters, nodes } = state;
  const [input] = unsetInputs(state, ({ type }) => type === "cluster");
  const [owner, rival] = clusters.filter((cluster) => cluster.nodes.some(({ name }) => nodes.includes(name)));
  if (input === undefined || owner === undefined || rival !== undefined || chosen(state).length > 0) return;
  // A cluster whose nodes are unknown may have one of the same name.
  put(state, input, { kind: "cluster", name: owner.name, isGuess: clusters.some((each) => each.nodes.length === 0) });
}

function chosen({ runbook, clusters, values }: ParseState): readonly KnownCluster[] {
  const names = [...values].flatMap(([name, value]) => (runbook.inputs[name]?.type === "cluster" ? [value] : []));
  return clusters.filter(({ name }) => names.includes(name));
}

function namesOf(state: ParseState, kind: Target["kind"]): readonly string[] {
  const among = chosen(state).length > 0 ? chosen(state) : state.clusters;
  return (kind === "cluster" ? state.clusters : among.flatMap(({ nodes }) => nodes)).map(({ name }) => name);
}

function unknownTarget(state: ParseState, kind: Target["kind"], word: string): Mistake {
  return { kind, word, known: namesOf(state, kind), within: kind === "node" ? chosen(state)[0]?.name : undefined };
}

function unmatchedWord(state: ParseState, word: string): Mistake {
  const kinds = /\d/u.test(word) ? (["node", "cluster"] as const) : (["cluster", "node"] as const);
  const kind = kinds.find((each) => unsetInputs(state, ({ type }) => type === each).length > 0);
  return kind === undefined ? { kind: "extra", word } : unknownTarget(state, kind, word);
}

function dropInvalid(state: ParseState): void {
  const { runbook, values, mistakes } = state;
  for (const [name, input] of Object.entries(runbook.inputs)) {
    const value = values.get(name);
    if (value === undefined) continue;
    const read = readInputText(input, value);
    const mistake: Mistake | undefined = read.ok
      ? wrongTarget(state, input, value)
      : { kind: "value", input: name, why: read.why };
    if (mistake !== undefined) {
      mistakes.push(mistake);
      values.delete(name);
    } else if (read.ok && typeof read.value === "string") values.set(name, read.value);
  }
}

function wrongTarget(state: ParseState, { type }: Input, value: string): Mistake | undefined {
  if (type !== "cluster" && type !== "node") return undefined;
  const known = namesOf(state, type);
  return known.length === 0 || known.includes(value) ? undefined : unknownTarget(state, type, value);
}
