import { renderLines, type FormattedText, type Line, type Span } from "../../runbook/formatting.ts";

/** With `styled`, bold and code are rendered with ANSI codes. Without it, they keep their stars and backticks. */
type TextStyle = { readonly indent: string; readonly styled: boolean };

/** A block of code is never indented, so that people can copy it as it is. */
export function renderTerminalText(text: FormattedText, { indent, styled }: TextStyle): readonly string[] {
  return text.flatMap((part) => {
    if (part.kind !== "block")
      return renderLines(part, (line) => renderLine(line, styled)).map((line) => indent + line);
    const lines = part.text.split("\n");
    return styled
      ? ["", ...lines.map((line) => cyan(line)), ""]
      : [`${indent}\`\`\`${part.language}`, ...lines, `${indent}\`\`\``];
  });
}

export function renderLine(line: Line, styled: boolean): string {
  return line.map((span) => renderSpan(span, styled)).join("");
}

/** A link always shows its address, which most terminals open with a click. */
function renderSpan(span: Span, styled: boolean): string {
  switch (span.kind) {
    case "bold":
      return styled ? bold(renderLine(span.spans, styled)) : `*${renderLine(span.spans, styled)}*`;
    case "code":
      return styled ? cyan(span.text) : `\`${span.text}\``;
    case "link":
      if (span.label === undefined) return span.address;
      return styled ? `${span.label} (${span.address})` : `[${span.label}](${span.address})`;
    default:
      return span.text;
  }
}

function bold(text: string): string {
  return `\u001B[1m${text}\u001B[22m`;
}

function cyan(text: string): string {
  return `\u001B[36m${text}\u001B[39m`;
}
