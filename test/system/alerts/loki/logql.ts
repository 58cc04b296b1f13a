import { readFile } from "node:fs/promises";
import { parser } from "@grafana/lezer-logql";
import { parse } from "yaml";
import { ALERTS, type AlertRule } from "../read-alerts.ts";

const file = parse(await readFile(`${ALERTS}loki/audit-log.yaml`, "utf8")) as { groups: { rules: AlertRule[] }[] };

export const LOKI_RULES: readonly AlertRule[] = file.groups.flatMap(({ rules }) => rules);

/** A part of a query, named as in Grafana's grammar. */
export type Part = { readonly name: string; readonly text: string; readonly children: readonly Part[] };

/** Throws unless the whole text is LogQL. */
export function parseQuery(query: string): Part {
  const { topNode } = parser.configure({ strict: true }).parse(query);
  const partOf = (node: typeof topNode): Part => {
    const children: Part[] = [];
    for (let child = node.firstChild; child !== null; child = child.nextSibling) children.push(partOf(child));
    return { name: node.name, text: query.slice(node.from, node.to), children };
  };
  return partOf(topNode);
}

/** The outermost parts of this name, in the order of the text. */
export function findAll(part: Part, name: string): readonly Part[] {
  return part.name === name ? [part] : part.children.flatMap((child) => findAll(child, name));
}

/**
 * Counts the lines that pass a query's pipeline. This is not Loki: it knows `|=`, `json` with expressions and label
 * filters as Loki's manual describes them, and throws on any other stage.
 */
export function countLines(query: string, lines: readonly string[]): number {
  const stages = findAll(parseQuery(query), "PipelineStage");
  return lines.filter((line) => {
    const labels = new Map<string, string>([["__error__", ""]]);
    return stages.every((stage) => passes(stage.children.at(-1) ?? stage, line, labels));
  }).length;
}

function passes(part: Part, line: string, labels: Map<string, string>): boolean {
  const [left = part, operator, right = part] = part.children;
  if (part.name === "LineFilters" && part.children.length === 1 && part.text.startsWith("|="))
    return line.includes(stringIn(part));
  if (part.name === "JsonExpressionParser") return extract(part, line, labels);
  if (part.name === "Matcher") return matches(part, labels);
  if (part.name === "LabelFilter" && operator === undefined) return passes(left, line, labels);
  if (operator?.name === "And") return passes(left, line, labels) && passes(right, line, labels);
  if (operator?.name === "Or") return passes(left, line, labels) || passes(right, line, labels);
  throw new Error(`cannot evaluate ${part.text}: the tests do not know this use of ${part.name}`);
}

function extract(part: Part, line: string, labels: Map<string, string>): true {
  const record: unknown = JSON.parse(line);
  for (const expression of findAll(part, "LabelExtractionExpression")) {
    const keys = stringIn(expression).match(/[^.[\]]+/gu) ?? [];
    const value = keys.reduce((held, key) => (held as Record<string, unknown> | undefined)?.[key], record) ?? "";
    if (typeof value !== "string") throw new Error(`cannot evaluate ${expression.text}: the field is no string`);
    labels.set(expression.children[0]?.text ?? "", value);
  }
  return true;
}

function matches(matcher: Part, labels: ReadonlyMap<string, string>): boolean {
  const [label, operator] = matcher.children.map(({ text }) => text);
  const value = labels.get(label ?? "");
  if (value === undefined) throw new Error(`cannot evaluate ${matcher.text}: no stage has extracted this label`);
  const wanted = stringIn(matcher);
  const isMatch = operator?.endsWith("~") === true ? new RegExp(`^(?:${wanted})$`, "u").test(value) : value === wanted;
  return isMatch !== operator?.startsWith("!");
}

function stringIn(part: Part): string {
  const [string, ...more] = findAll(part, "String");
  if (string === undefined || more.length > 0) throw new Error(`cannot evaluate ${part.text}: it has not one string`);
  return string.text.startsWith("`") ? string.text.slice(1, -1) : String(JSON.parse(string.text));
}
