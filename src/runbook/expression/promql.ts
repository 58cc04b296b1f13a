import { FailureError } from "../../lib/failure.ts";
import type { ExpressionValues } from "./evaluate.ts";
import { renderTemplate, type Template } from "./template.ts";

/**
 * Renders a query so that a value cannot end the string or the comment that it stands in. Anywhere else the author
 * asked for PromQL, such as a range or a metric's name. Throws like `renderTemplate`.
 */
export function renderPromql(template: Template, values: ExpressionValues): string {
  return template.parts.reduce<string>((query, part) => {
    if (typeof part === "string") return query + part;
    const escaped = escapeIn(openAtEnd(query), renderTemplate({ ...template, parts: [part] }, values));
    if (escaped !== undefined) return query + escaped;
    throw new FailureError({
      reason: "invalid-answer",
      message: `cannot write the query with the value of "${part.source}": it cannot be escaped between backticks or after a backslash; put it in double quotes`,
      retryable: false,
    });
  }, "");
}

/** The quote, `#` or backslash that is still open at the end of a query; empty if there is none. */
function openAtEnd(query: string): string {
  let [open, isEscaped] = ["", false];
  for (const character of query) {
    if (isEscaped) isEscaped = false;
    else if (open === "") open = "\"'`#".includes(character) ? character : "";
    else if ((open === "#" ? "\r\n" : open).includes(character)) open = "";
    else isEscaped = character === "\\" && "\"'".includes(open);
  }
  return isEscaped ? "\\" : open;
}

function escapeIn(open: string, value: string): string | undefined {
  if (open === "") return value;
  if (open === "#") return value.replaceAll(/[\r\n]/gu, " ");
  if (open === "`") return value.includes("`") ? undefined : value;
  if (open === "\\") return undefined;
  return value.replaceAll("\\", "\\\\").replaceAll(open, `\\${open}`).replaceAll("\n", "\\n").replaceAll("\r", "\\r");
}
