import { stripVTControlCharacters } from "node:util";
import { formatLine, formatWritten } from "../../runbook/formatting.ts";
import type { Input } from "../../runbook/input-schema.ts";
import { defaultText } from "../../runbook/input-value.ts";
import type { Runbook } from "../../runbook/schema.ts";
import { renderLine, renderTerminalText } from "../run/render-text.ts";

/** `styled` allows ANSI codes. */
export type Style = { readonly styled: boolean };

export function describeInputs({ inputs }: Runbook): readonly string[] {
  return Object.entries(inputs).map(([name, input]) => describeInput(name, input));
}

function describeInput(name: string, input: Input): string {
  const fallback = defaultText(input);
  const type = input.type === "enum" ? `one of ${input.options.join(", ")}` : input.type;
  const about = [...(type === name ? [] : [type]), ...(fallback === undefined ? [] : [`default: ${fallback || '""'}`])];
  return `\`${name}\`${about.length === 0 ? "" : ` (${about.join("; ")})`}${input.description === undefined ? "" : `: ${input.description}`}`;
}

export function prose(text: string, indent: string, { styled }: Style): readonly string[] {
  return formatWritten(text).flatMap((part) => {
    const lines = renderTerminalText([part], { indent: "", styled });
    if (part.kind === "block") return lines.map((line) => indent + line);
    return lines.flatMap((line) => wrap(line, indent, part.kind === "list" ? `${indent}  ` : indent));
  });
}

export function bold(text: string, { styled }: Style): string {
  const spans = formatLine(text);
  return renderLine(styled ? [{ kind: "bold", spans }] : spans, styled);
}

/** Wraps one line of text. `first` is the prefix of the first output line, and `rest` that of each further line. */
export function wrapped(text: string, first: string, rest: string, { styled }: Style): readonly string[] {
  return wrap(renderLine(formatLine(text), styled), first, rest);
}

const WIDTH = 100;

/** Wraps between words. A terminal's own wrapping would split words and lose the indentation. */
function wrap(text: string, first: string, rest: string): readonly string[] {
  const [word = "", ...words] = text.split(" ");
  const lines = [first + word];
  for (const next of words) {
    const longer = `${lines.at(-1)} ${next}`;
    if (stripVTControlCharacters(longer).length > WIDTH) lines.push(rest + next);
    else lines[lines.length - 1] = longer;
  }
  return lines.map((line) => line.trimEnd());
}
