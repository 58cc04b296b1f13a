import { Document, isMap, isScalar, visit } from "yaml";

/** Comments by the path of their key, such as `clusters.0.auth`. They MUST NOT hold untrusted text. */
export type Comments = Readonly<Record<string, string | undefined>>;

/** Small maps and lists stand on one line. Helm reads YAML 1.1, so names such as `no` and `010` are quoted. */
export function commentedYaml(head: string, value: object, comments: Comments): string {
  const document = new Document(value, { compat: "yaml-1.1", aliasDuplicateObjects: false });
  visit(document, {
    // Go's parser ends an unquoted text at a question mark, inside braces.
    Scalar: (_key, node) => {
      if (String(node.value).includes("?")) node.type = "QUOTE_DOUBLE";
    },
    Collection: (_key, node, ancestors) => {
      const text = JSON.stringify(node.toJSON());
      if (ancestors.length > 1 && text.length <= 100 && !text.includes("[{")) node.flow = true;
    },
  });
  addComments(document, comments);
  document.commentBefore = asComment(head);
  return document.toString({ lineWidth: 0 });
}

function addComments(document: Document, comments: Comments): void {
  for (const [path, comment] of Object.entries(comments)) {
    const keys = path.split(".");
    const parent = document.getIn(keys.slice(0, -1), true);
    if (!isMap(parent) || comment === undefined) continue;
    const key = parent.items.map((pair) => pair.key).find((each) => isScalar(each) && each.value === keys.at(-1));
    if (!isScalar(key)) continue;
    key.commentBefore = asComment(comment);
    parent.flow = false;
  }
}

function asComment(text: string): string {
  return text.replaceAll(/^/gmu, " ");
}
