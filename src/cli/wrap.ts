import { stripVTControlCharacters } from "node:util";
import { redact } from "../lib/secret.ts";
import { COMMAND_NAMES } from "./help/overview.ts";
import type { Io } from "./io.ts";

/** Breaks what goes to a terminal between words. What is piped stays as it is. */
export function wrapping(io: Io): Pick<Io, "out" | "err"> {
  const printer = (stream: "out" | "err"): Io["out"] => {
    let isInBlock = false;
    const wrap = (line: string, width: number): readonly string[] => {
      if (line.trimStart().startsWith("```")) isInBlock = !isInBlock;
      return isInBlock ? [line] : wrapLine(line, width);
    };
    return (text) => {
      // A command may have several lines.
      const width = /^ *\$ /u.test(text) ? 0 : (io.columns?.(stream) ?? 0);
      // Before wrapping, which could part a secret from the words by which it is recognised.
      io[stream](
        width > 0
          ? redact(text)
              .split("\n")
              .flatMap((line) => wrap(line, width))
              .join("\n")
          : text,
      );
    };
  };
  return { out: printer("out"), err: printer("err") };
}

const ESCAPE = "\u001B";
/** A word with the spaces before it. Code, between backticks or in cyan, is one word. */
const WORD = new RegExp(`( *)((?:\`[^\`]*\`|${ESCAPE}\\[36m.*?${ESCAPE}\\[39m|[^ ])+)`, "gu");

const PROGRAM =
  /(?<=^ *|: +| {2})(?:\$ |(?:vault|bao|kubectl|helm|systemctl) [a-z-]|sealwatch (?<verb>[a-z-]+)(?![a-z -]*:))/gu;

/** Where a command begins that runs to the end of the line. "sealwatch lacks …" and "sealwatch run: …" are prose. */
function commandAt(line: string): number {
  const isCommand = (verb: string | undefined): boolean => verb === undefined || COMMAND_NAMES.has(verb);
  return [...line.matchAll(PROGRAM)].find(({ groups }) => isCommand(groups?.["verb"]))?.index ?? line.length;
}

/** A command is never broken, even if it is too long: the terminal's own wrapping survives copying. */
export function wrapLine(line: string, width: number): readonly string[] {
  if (lengthOf(line) <= width || /^ *│ +[$>] /u.test(line)) return [line];
  const at = commandAt(line);
  const prose = line.slice(0, at).trimEnd();
  if (prose === "") return [line];
  const words = [...prose.matchAll(WORD)].map(([, gap = "", word = ""]) => ({ gap, word }));
  if (at < line.length) words.push({ gap: line.slice(prose.length, at), word: line.slice(at) });
  const indent = " ".repeat(hangingIndentOf(stripVTControlCharacters(line), width));
  const lines: string[] = [];
  let current = "";
  for (const { gap, word } of words) {
    if (current === "" || lengthOf(current + gap + word) <= width) current += gap + word;
    else {
      lines.push(current);
      current = lengthOf(indent + word) <= width ? indent + word : word;
    }
  }
  return [...lines, current];
}

/** Further lines begin below the last column or after the bullet, if that leaves them half of the width. */
function hangingIndentOf(line: string, width: number): number {
  return /^(?:.* {2}(?=\S))?(?:[-→•✔✘!│] )?/u.exec(line.slice(0, width / 2))?.[0].length ?? 0;
}

function lengthOf(text: string): number {
  return stripVTControlCharacters(text).length;
}
