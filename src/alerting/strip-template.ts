/**
 * Removes the Go template from an alert's summary. Where the template chooses among problems, only the fallback text is
 * kept. For any other condition, all branches are kept.
 */
export function stripTemplate(summary: string): string {
  return summary
    .replace(/^\{\{\/\* says \*\/\}\}.*\{\{ else -\}\}\s*/u, "")
    .replaceAll(/\{\{ (?:or )?\$labels\.(?:vault_)?(\w+) [^}]*\}\}/gu, "*$1*")
    .replaceAll(/\{\{ \$value[^}]*\}\}/gu, "…")
    .replaceAll(/\s*\{\{-? else[^}]*\}\}/gu, " / ")
    .replaceAll(/\{\{[^}]*\}\}/gu, "");
}
