/** Replaces the labels in an annotation by their names, and its value by an ellipsis. */
export function stripTemplate(annotation: string): string {
  return annotation
    .replaceAll(/\{\{ (?:or )?\$labels\.(?:vault_)?(\w+) [^}]*\}\}/gu, "*$1*")
    .replaceAll(/\{\{ \$value[^}]*\}\}/gu, "…");
}
