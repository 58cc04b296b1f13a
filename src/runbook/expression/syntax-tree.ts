import type { ASTNode } from "@marcbachmann/cel-js";
import { BUILT_IN_FUNCTIONS } from "./built-ins.ts";
import { createEnvironment, type Extent } from "./environment.ts";

/** The allowed functions. Each reads its arguments once and builds nothing large. */
export const FUNCTIONS = ["size", "string", "int", "double", "bool", "has", ...Object.keys(BUILT_IN_FUNCTIONS)];

/** The allowed methods. `matches` is left out on purpose: a regular expression can take exponential time. */
export const METHODS = [
  "all",
  "contains",
  "endsWith",
  "exists",
  "exists_one",
  "filter",
  "hasValue",
  "join",
  "lowerAscii",
  "map",
  "or",
  "orValue",
  "size",
  "split",
  "startsWith",
  "trim",
  "upperAscii",
  "value",
] as const;

/** Methods that evaluate their last arguments once for every element. */
const LOOPS: ReadonlySet<string> = new Set(["all", "exists", "exists_one", "map", "filter"]);

/** `depth` is the number of loops around the node, and `bound` has their variables. */
export type Visit = { readonly node: ASTNode; readonly depth: number; readonly bound: ReadonlySet<string> };

/** Lists each node before its children. The declarations of loop variables are skipped. */
export function visitTree(tree: ASTNode): readonly Visit[] {
  const visits: Visit[] = [];
  // Not a recursive generator, which would pass each value up through all levels.
  const walk = (node: ASTNode, depth: number, bound: ReadonlySet<string>): void => {
    visits.push({ node, depth, bound });
    if (node.op === "rcall" && LOOPS.has(node.args[0])) {
      const [, receiver, [variable, ...body]] = node.args;
      walk(receiver, depth, bound);
      const inside = variable?.op === "id" ? new Set([...bound, variable.args]) : bound;
      for (const child of body) walk(child, depth + 1, inside);
    } else for (const child of children(node)) walk(child, depth, bound);
  };
  walk(tree, 0, new Set());
  return visits;
}

function children(node: ASTNode): readonly ASTNode[] {
  switch (node.op) {
    case "value":
    case "id":
      return [];
    case ".":
    case ".?":
      return [node.args[0]];
    case "call":
      return node.args[1];
    case "rcall":
      return [node.args[1], ...node.args[2]];
    case "map":
      return node.args.flat();
    case "!_":
    case "-_":
      return [node.args];
    default:
      return node.args;
  }
}

/** Reads a chain of names such as `steps.seal.type`; gives undefined for anything that is not a plain chain. */
export function readChain(node: ASTNode): readonly string[] | undefined {
  if (node.op === "id") return [node.args];
  const key = readKey(node);
  if (key === undefined || !isAccess(node)) return undefined;
  const left = readChain(node.args[0]);
  return left === undefined ? undefined : [...left, key];
}

function readKey(node: ASTNode): string | undefined {
  if (node.op === "." || node.op === ".?") return node.args[1];
  if (node.op !== "[]" && node.op !== "[?]") return undefined;
  const index = node.args[1];
  return index.op === "value" && typeof index.args === "string" ? index.args : undefined;
}

type AccessNode = Extract<ASTNode, { op: "." | ".?" | "[]" | "[?]" }>;

export function isAccess(node: ASTNode): node is AccessNode {
  return node.op === "." || node.op === ".?" || node.op === "[]" || node.op === "[?]";
}

/** A chain of names such as `steps.seal`, with its 0-based position in the text. */
type Reference = { readonly path: readonly string[]; readonly offset: number };

/** Parsing needs no declarations. */
const PARSER = createEnvironment({});

/** Undefined if the text does not parse. */
export function parseTree(text: string): ASTNode | undefined {
  try {
    return PARSER.environment.parse(text).ast;
  } catch {
    return undefined;
  }
}

/** Lists the full chains of names that an expression reads, declared or not. Empty if it does not parse. */
export function references(text: string): readonly Reference[] {
  const found: Reference[] = [];
  try {
    const inner = new Set<unknown>();
    for (const { node, bound } of visitTree(PARSER.environment.parse(text).ast)) {
      const path = readChain(node);
      if (path === undefined) continue;
      if (node.op !== "id" && Array.isArray(node.args)) inner.add(node.args[0]);
      if (!inner.has(node) && !bound.has(path[0] ?? "")) found.push({ path, offset: node.start });
    }
  } catch {
    return [];
  }
  return found;
}

const STRING = /"""[^]*?"""|'''[^]*?'''|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'/gu;
const STRING_OR_GAP = new RegExp(String.raw`(${STRING.source})|(?:\s|//.*)+`, "gu");

/** A part of an expression as its author wrote it, on one line. */
export function sourceOf({ input, start, end }: ASTNode): string {
  const text = input.slice(start, end).replaceAll(STRING_OR_GAP, (_gap, string?: string) => string ?? " ");
  // The parser's range leaves out the outer brackets of the first and last operand: `a || b) && (c`.
  let [unopened, unclosed] = [0, 0];
  for (const character of text.replaceAll(STRING, "")) {
    if (character === "(") unclosed += 1;
    else if (character === ")" && unclosed > 0) unclosed -= 1;
    else if (character === ")") unopened += 1;
  }
  return `${"(".repeat(unopened)}${text}${")".repeat(unclosed)}`;
}

/** A read of `steps.<step>`, with its 0-based position in the text, and the name through which it is read. */
export type StepReference = { readonly step: string; readonly offset: number; readonly name?: string };

export function stepReferences(text: string): readonly StepReference[] {
  return references(text).flatMap(({ path: [root, step], offset }) =>
    root === "steps" && step !== undefined ? [{ step, offset }] : [],
  );
}

/** By loop depth: the number of nodes, and of those that scan a whole text or list. */
export type CostProfile = {
  readonly nodes: readonly number[];
  readonly scans: readonly number[];
  /** The number of `+`, which is the only way for a list to grow. */
  readonly additions: number;
  readonly longestLiteral: number;
};

/** Limit for one evaluation, in node visits. It was measured to take well under a second. */
export const MAX_COST = 10_000_000;

/** Limit for all text in the values of one evaluation, in characters. */
export const MAX_TEXT = 200_000;

const SCANS: ReadonlySet<string> = new Set(["+", "==", "!=", "<", "<=", ">", ">=", "in", "call", "rcall"]);

export function profileCost(tree: ASTNode): CostProfile {
  const visits = visitTree(tree);
  const depths = Math.max(...visits.map(({ depth }) => depth)) + 1;
  const nodes = Array.from({ length: depths }, () => 0);
  const scans = [...nodes];
  for (const { node, depth } of visits) {
    nodes[depth] = (nodes[depth] ?? 0) + 1;
    if (SCANS.has(node.op)) scans[depth] = (scans[depth] ?? 0) + 1;
  }
  const lengths = visits.map(({ node }) => (node.op === "list" || node.op === "map" ? node.args.length : 0));
  const additions = visits.filter(({ node }) => node.op === "+").length;
  return { nodes, scans, additions, longestLiteral: Math.max(...lengths) };
}

/** An upper bound on the cost of one evaluation. */
export function estimateCost(profile: CostProfile, { longestList, textLength }: Extent): number {
  const longest = Math.max(longestList, profile.longestLiteral, 1) * (1 + profile.additions);
  const perScan = longest + textLength / 100;
  return profile.nodes.reduce(
    (sum, count, depth) => sum + (count + (profile.scans[depth] ?? 0) * perScan) * longest ** depth,
    0,
  );
}
