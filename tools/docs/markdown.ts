/** Writes a Markdown table; bars and line breaks in cells are made harmless. */
export function markdownTable(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string => `| ${cells.map(cell).join(" | ")} |`;
  return [line(header), `| ${header.map(() => "---").join(" | ")} |`, ...rows.map(line)].join("\n");
}

export function generatedNote(source: string): string {
  return `<!-- Generated from ${source} by \`npm run generate\`; a test says whether it is current. -->`;
}

function cell(text: string): string {
  return text.replaceAll("|", "\\|").replaceAll("\n", " ");
}

/** Tables, headings, comments and code fences cannot be wrapped. */
const UNBREAKABLE = /^\s*(?:\||#|<!--|```)/u;

/** A space between words and outside of `code`, unless the next word would begin a list, a heading or a quotation on a new line. */
const BREAK = /(?<!^ *-?) (?![-+*>#|]+ |\d+[.)] )(?=(?:[^`]*`[^`]*`)*[^`]*$)/u;

/** Wraps the prose of a page at 120 columns, like the hand-written pages, so that a diff shows the words that changed. */
export function wrapProse(page: string): string {
  let inCode = false;
  const lines = page.split("\n").flatMap((line) => {
    if (line.trimStart().startsWith("```")) inCode = !inCode;
    return inCode || UNBREAKABLE.test(line) ? [line] : wrapLine(line);
  });
  return lines.join("\n");
}

function wrapLine(line: string): readonly string[] {
  const indent = " ".repeat(/^ *(?:- |\d+[.] )?/u.exec(line)?.[0].length ?? 0);
  const [first = "", ...words] = line.split(BREAK);
  const lines = [first];
  for (const word of words) {
    const longer = `${lines.at(-1)} ${word}`;
    if (longer.length > 120) lines.push(indent + word);
    else lines[lines.length - 1] = longer;
  }
  return lines;
}

export function inCode(items: readonly string[]): string {
  return items.map((item) => `\`${item}\``).join(", ");
}
