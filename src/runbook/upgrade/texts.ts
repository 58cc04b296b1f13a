import { isMap, isScalar, isSeq, LineCounter, parseDocument, type Scalar, type YAMLMap, type YAMLSeq } from "yaml";
import { positionAt, type DocumentPath, type SourcePosition } from "../../lib/document/positions.ts";
import type { Finding } from "../../lib/finding.ts";
import { splitTemplate } from "../expression/split-template.ts";
import { parseTree, visitTree } from "../expression/syntax-tree.ts";
import type { ParsedRunbook } from "../parse.ts";
import type { StepScope } from "./pieces.ts";

/** A string of a runbook that people read, with `? :` in it. */
export type WrittenText = SourcePosition & {
  /** `text` may become a list of sentences, and `command` several commands. A `sentence` is in such a list already. */
  readonly kind: "text" | "command" | "title" | "sentence";
  readonly conditions: number;
  readonly path: DocumentPath;
  readonly scalar: Scalar<string>;
  /** A value has a key, and an item has a list. */
  readonly key?: Scalar;
  readonly list?: YAMLSeq;
  /** Whether it stands between `{ }` or `[ ]`. */
  readonly inFlow: boolean;
  /** The step's `expect`, if this is its single `shows`. */
  readonly expect: string | undefined;
  readonly around: StepScope;
};

/** Finds the texts, titles and commands that have `? :` in them. `source` is the text of a runbook that parses. */
export function textsWithConditions(source: string): readonly WrittenText[] {
  const lines = new LineCounter();
  const root = parseDocument(source, { lineCounter: lines }).contents;
  if (!isMap(root)) return [];
  const steps = [
    ...stepsIn(root.get("steps"), ["steps"]),
    ...stepsIn(root.getIn(["onCancel", "steps"]), ["onCancel", "steps"]),
  ];
  const names = root.get("names");
  const ownNames = [
    ...(isMap(names) ? names.items.map(({ key }) => String(key)) : []),
    ...steps.flatMap(({ step }) => textAt(step, "as") ?? []),
  ];
  const products = [
    ...(ownNames.includes("product") ? [] : ["product"]),
    ...steps.filter(({ step }) => reportsProduct(step)).map(({ step }) => `steps.${textAt(step, "id")}.product`),
  ];
  return steps.flatMap(({ step, at }) => {
    const around = { ownNames, products: reportsProduct(step) ? [...products, "result.product"] : products };
    return stringsIn(step, { path: [], inFlow: false }).flatMap(({ path, scalar, ...found }) => {
      const kind = kindOf(path);
      const conditions = kind === undefined ? 0 : countConditions(scalar.value);
      if (kind === undefined || conditions === 0) return [];
      const expect = path.join(".") === "shows" ? expectOf(step) : undefined;
      const position = positionAt(lines, (found.key ?? scalar).range?.[0] ?? 0);
      return [{ ...found, ...position, kind, conditions, path: [...at, ...path], scalar, expect, around }];
    });
  });
}

/** The number of `? :` in the expressions of a template. */
export function countConditions(template: string): number {
  if (!template.includes("?")) return 0;
  return splitTemplate(template)
    .flatMap((part) => (part.kind === "expression" ? (parseTree(part.text) ?? []) : []))
    .flatMap((tree) => visitTree(tree))
    .filter(({ node }) => node.op === "?:").length;
}

export const conditionsInText = {
  name: "conditions-in-text",
  summary: "A text has more than one `? :`, so nobody sees at a glance what it will say.",
} as const;

/** Advice about a valid runbook. Unlike the findings of lint's rules, it keeps nothing from loading. */
export function hintsFor({
  file,
  text,
  runbook,
}: Pick<ParsedRunbook, "file" | "text" | "runbook">): readonly Finding[] {
  return (mayNeedHint(runbook) ? textsWithConditions(text) : [])
    .filter(({ conditions }) => conditions > 1)
    .map(({ line, column, conditions }) => ({
      file,
      line,
      column,
      rule: conditionsInText.name,
      level: "note",
      message: `this text has ${conditions} conditions (? :); sentences with "when" are easier to read, and "sealwatch runbook upgrade" writes them`,
    }));
}

/** A quick check, which spares most files from being parsed a second time. */
function mayNeedHint(value: unknown): boolean {
  if (typeof value === "string") return value.includes("${") && value.indexOf("?") !== value.lastIndexOf("?");
  return typeof value === "object" && value !== null && Object.values(value).some(mayNeedHint);
}

type PositionedStep = { readonly step: YAMLMap; readonly at: DocumentPath };

function stepsIn(list: unknown, at: DocumentPath): readonly PositionedStep[] {
  if (!isSeq(list)) return [];
  return list.items.flatMap((step, index) =>
    isMap(step) ? [{ step, at: [...at, index] }, ...stepsIn(step.get("steps"), [...at, index, "steps"])] : [],
  );
}

function textAt(step: YAMLMap, key: string): string | undefined {
  const value = step.get(key);
  return typeof value === "string" ? value : undefined;
}

/** An alias is not followed. It counts as an expectation that no text branches on. */
function expectOf(step: YAMLMap): string | undefined {
  return step.has("expect") ? (textAt(step, "expect") ?? "") : undefined;
}

function reportsProduct(step: YAMLMap): boolean {
  return [step.get("check"), step.get("wait"), step.getIn(["watch", "check"])].includes("vault.cluster-nodes");
}

type Position = Pick<WrittenText, "path" | "key" | "list" | "inFlow">;

/** The steps inside a loop are left out. */
function stringsIn(node: unknown, at: Position): readonly (Position & Pick<WrittenText, "scalar">)[] {
  if (isScalar(node)) return typeof node.value === "string" ? [{ ...at, scalar: node as Scalar<string> }] : [];
  if ((!isSeq(node) && !isMap(node)) || at.path[0] === "steps") return [];
  const inFlow = node.flow === true;
  if (isSeq(node))
    return node.items.flatMap((item, index) => stringsIn(item, { path: [...at.path, index], list: node, inFlow }));
  return node.items.flatMap(({ key, value }) =>
    isScalar(key) ? stringsIn(value, { path: [...at.path, String(key.value)], key, inFlow }) : [],
  );
}

const TEXT = String.raw`say|manual|ask|none|progress|shows(?:\.(?:yes|no|both))?|otherwise\.say|watch\.progress`;

/** By the path inside the step. */
const KINDS = [
  ["title", /^title$/u],
  ["text", new RegExp(`^(?:${TEXT})$`, "u")],
  ["command", /^commands\.\d+$/u],
  ["sentence", new RegExp(String.raw`^(?:${TEXT}|commands|causes\..+)\.\d+(?:\.(?:say|run|cause|else))?$`, "u")],
] as const;

function kindOf(path: DocumentPath): WrittenText["kind"] | undefined {
  return KINDS.find(([, pattern]) => pattern.test(path.join(".")))?.[0];
}
