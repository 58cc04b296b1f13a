import { Document, parse, visit, type Scalar } from "yaml";
import type { RuleFile } from "./rule-files.ts";

/** A longer text is folded, so that no line has more than 200 characters. */
export const LINE_WIDTH = 165;

export function groupsOf(files: readonly RuleFile[]): readonly unknown[] {
  return files.flatMap(({ text }) => (parse(text) as { groups: readonly unknown[] }).groups);
}

/** Joins the files, without their comments. A link that several alerts have is written once, as a YAML anchor. */
export function asOneFile(files: readonly RuleFile[]): string {
  const document = new Document({ groups: groupsOf(files) });
  const links = new Map<string, Scalar>();
  visit(document, {
    Pair: (_key, pair) => {
      const [key, value] = [String(pair.key), pair.value];
      if (key === "labels") Object.assign(value as object, { flow: true });
      if (key !== "runbook_url") return;
      const first = links.getOrInsert(String(value), value as Scalar);
      if (first !== value) pair.value = document.createAlias(first, anchorOf(String(value)));
    },
  });
  return document.toString({ lineWidth: LINE_WIDTH, indentSeq: false });
}

/** The runbook and its inputs besides the cluster, such as `lost-peer-node`. */
function anchorOf(link: string): string {
  return link.match(/(?<=\/runbooks\/|&)[\w-]+/gu)?.join("-") ?? "overview";
}
