/** A summary without its template. Of a choice among problems it keeps the fallback text; of another, all branches. */
export function stripTemplate(summary: string): string {
  return summary
    .replace(/^\{\{\/\* says \*\/\}\}.*\{\{ else -\}\}\s*/u, "")
    .replaceAll(/\{\{ (?:or )?\$labels\.(?:vault_)?(\w+) [^}]*\}\}/gu, "*$1*")
    .replaceAll(/\{\{ \$value[^}]*\}\}/gu, "…")
    .replaceAll(/\s*\{\{-? else[^}]*\}\}/gu, " / ")
    .replaceAll(/\{\{[^}]*\}\}/gu, "");
}
