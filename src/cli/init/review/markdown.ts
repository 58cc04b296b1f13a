/** Renders text as a code span. Characters that would end the span or a table cell are replaced with "?". */
export function code(text: string): string {
  return `\`${text.replaceAll(/[`|\p{Cc}]/gu, "?")}\``;
}

export function codes(texts: Iterable<string>): string {
  return [...texts].map((text) => code(text)).join(", ");
}

export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [head, head.map(() => "---"), ...rows].map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}

export function bullets(items: readonly string[]): string {
  return items.map((item) => `- ${item}`).join("\n");
}
