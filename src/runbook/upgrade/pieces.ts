import type { ASTNode } from "@marcbachmann/cel-js";
import { splitTemplate } from "../expression/split-template.ts";
import { parseTree, sourceOf } from "../expression/syntax-tree.ts";
import { follows, type Claim } from "./conditions.ts";

/** A piece of a text: a literal, the value of an expression, or a `? :` that chooses between more pieces. */
export type Piece = string | { readonly value: string } | Choice;

export type Choice = { readonly condition: ASTNode; readonly yes: readonly Piece[]; readonly no: readonly Piece[] };

export function isChoice(piece: Piece | undefined): piece is Choice {
  return typeof piece === "object" && "condition" in piece;
}

/** The names visible to the expressions of one step. */
export type StepScope = {
  /** The expressions that give the cluster's product, such as `steps.situation.product`. */
  readonly products: readonly string[];
  /** The names that the runbook declares itself. They hide built-in ones. */
  readonly ownNames: readonly string[];
};

/** Undefined if an expression of the text does not parse. */
export function readText(template: string, scope: StepScope): readonly Piece[] | undefined {
  return readParts(template, (tree) => piecesOf(tree, scope));
}

/** Each value of a command is quoted as one argument, so only its choices are taken apart, never its `+`. */
export function readCommand(template: string, scope: StepScope): readonly Piece[] | undefined {
  const argumentOf = (node: ASTNode): readonly Piece[] => {
    if (node.op === "?:") return choiceOf(node.args, scope, argumentOf);
    const literal = literalOf(node);
    return [literal !== undefined && NEEDS_NO_QUOTES.test(literal) ? literal : { value: sourceOf(node) }];
  };
  return readParts(template, argumentOf);
}

const NEEDS_NO_QUOTES = /^[\w%+,./:=@][\w%+,./:=@-]*$/u;

function readParts(template: string, read: (tree: ASTNode) => readonly Piece[]): readonly Piece[] | undefined {
  const pieces: Piece[] = [];
  for (const part of splitTemplate(template)) {
    const tree = part.kind === "expression" ? parseTree(part.text) : undefined;
    if (part.kind === "text") pieces.push(part.text);
    else if (tree === undefined) return undefined;
    else pieces.push(...read(tree));
  }
  return joinLiterals(pieces);
}

function piecesOf(node: ASTNode, scope: StepScope, isText = isStringTyped(node)): readonly Piece[] {
  const literal = literalOf(node);
  if (literal !== undefined) return [literal];
  if (node.op === "?:") return choiceOf(node.args, scope, (branch) => piecesOf(branch, scope, isText));
  if (node.op === "+" && isText) return node.args.flatMap((side) => piecesOf(side, scope, true));
  const converted = convertedBy(node);
  return converted === undefined ? [{ value: sourceOf(node) }] : piecesOf(converted, scope);
}

/** Distinguishes the `+` of texts from that of numbers and lists. CEL adds a text only to a text, so one side is enough. */
function isStringTyped(node: ASTNode): boolean {
  if (node.op === "+") return node.args.some(isStringTyped);
  if (node.op === "?:") return node.args.slice(1).some(isStringTyped);
  if (node.op === "call" || node.op === "rcall") return node.args[0] === "string" || node.args[0] === "join";
  return literalOf(node) !== undefined;
}

/** The `x` of `string(x)` and of `x.join(", ")`: `${x}` writes it in the same way. */
function convertedBy(node: ASTNode): ASTNode | undefined {
  if (node.op === "call" && node.args[0] === "string") return node.args[1][0];
  if (node.op !== "rcall" || node.args[0] !== "join") return undefined;
  const [separator] = node.args[2];
  return separator !== undefined && literalOf(separator) === ", " ? node.args[1] : undefined;
}

function choiceOf(
  [condition, yes, no]: readonly [ASTNode, ASTNode, ASTNode],
  scope: StepScope,
  read: (branch: ASTNode) => readonly Piece[],
): readonly Piece[] {
  const choice = { condition, yes: joinLiterals(read(yes)), no: joinLiterals(read(no)) };
  const name = builtInName(choice, scope);
  return [name === undefined ? choice : { value: name }];
}

/** The built-in names by their value on OpenBao. On Vault, each is `vault`. */
const ON_OPENBAO = new Map([
  ["bao", "program"],
  ["openbao", "service"],
]);

function builtInName(choice: Choice, { products, ownNames }: StepScope): string | undefined {
  const test = equalityOf(choice);
  if (test === undefined || !products.includes(test.left)) return undefined;
  const product = literalOf(test.right);
  if (product !== "openbao" && product !== "vault") return undefined;
  const [onOpenBao, onVault] = product === "openbao" ? [test.same, test.other] : [test.other, test.same];
  const name = onVault === "vault" ? ON_OPENBAO.get(onOpenBao) : undefined;
  return name === undefined || ownNames.includes(name) ? undefined : name;
}

type Equality = { readonly left: string; readonly right: ASTNode; readonly same: string; readonly other: string };

/** Reads `left == right ? "same" : "other"`, also when it is written with `!=`. */
function equalityOf({ condition, yes, no }: Choice): Equality | undefined {
  if (condition.op !== "==" && condition.op !== "!=") return undefined;
  const [same, other] = (condition.op === "==" ? [yes, no] : [no, yes]).map(onlyLiteral);
  if (same === undefined || other === undefined) return undefined;
  return { left: sourceOf(condition.args[0]), right: condition.args[1], same, other };
}

function onlyLiteral(pieces: readonly Piece[]): string | undefined {
  return pieces.every((piece) => typeof piece === "string") ? pieces.join("") : undefined;
}

/** Turns `${n} lease${n == 1 ? "" : "s"}` and `${n} ${n == 1 ? "lease" : "leases"}` into `${count(n, "lease")}`. */
export function withCounts(pieces: readonly Piece[]): readonly Piece[] {
  const result: Piece[] = [];
  for (const piece of pieces) {
    const counted = isChoice(piece) ? countOf(result.at(-2), result.at(-1), piece) : undefined;
    if (counted !== undefined) result.splice(-2, 2, { value: counted });
    else result.push(isChoice(piece) ? { ...piece, yes: withCounts(piece.yes), no: withCounts(piece.no) } : piece);
  }
  return result;
}

const NOUN = /^ \p{L}+(?:[ -]\p{L}+){0,3}$/u;

function countOf(number: Piece | undefined, stem: Piece | undefined, choice: Choice): string | undefined {
  const test = equalityOf(choice);
  if (test === undefined || sourceOf(test.right) !== "1" || typeof stem !== "string") return undefined;
  if (typeof number !== "object" || isChoice(number) || number.value !== test.left) return undefined;
  const [one, many] = [stem + test.same, stem + test.other];
  if (!NOUN.test(one) || !NOUN.test(many)) return undefined;
  const forms = many === `${one}s` ? [one] : [one, many];
  return `count(${test.left}, ${forms.map((form) => `"${form.trimStart()}"`).join(", ")})`;
}

/** Takes the branch of every choice that the claim settles. */
export function assume(pieces: readonly Piece[], claim: Claim): readonly Piece[] {
  const assumed = pieces.flatMap((piece) => {
    if (!isChoice(piece)) return [piece];
    const holds = follows(piece.condition, claim);
    if (holds !== undefined) return assume(holds ? piece.yes : piece.no, claim);
    return [{ ...piece, yes: assume(piece.yes, claim), no: assume(piece.no, claim) }];
  });
  return joinLiterals(assumed);
}

export function countChoices(pieces: readonly Piece[]): number {
  return pieces.filter(isChoice).reduce((sum, { yes, no }) => sum + 1 + countChoices(yes) + countChoices(no), 0);
}

function joinLiterals(pieces: readonly Piece[]): readonly Piece[] {
  const joined: Piece[] = [];
  for (const piece of pieces) {
    const last = joined.at(-1);
    if (typeof piece === "string" && typeof last === "string") joined[joined.length - 1] = last + piece;
    else if (piece !== "") joined.push(piece);
  }
  return joined;
}

/** Writes pieces that hold no choice as a template. */
export function writeTemplate(pieces: readonly Piece[]): string {
  const written = joinLiterals(pieces).map((piece, index, all) => {
    if (isChoice(piece)) throw new Error("a choice cannot be written as a template");
    if (typeof piece !== "string") return `\${${piece.value}}`;
    const escaped = piece.replaceAll("${", () => "$${");
    // A dollar sign before `${` would turn the expression into literal text.
    return index === all.length - 1 ? escaped : escaped.replace(/\$+$/u, (signs) => `\${"${signs}"}`);
  });
  return written.join("");
}

/** Undefined for anything but a text in quotes. */
function literalOf(node: ASTNode): string | undefined {
  return node.op === "value" && typeof node.args === "string" ? node.args : undefined;
}
