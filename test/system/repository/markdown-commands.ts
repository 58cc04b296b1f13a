import { allFiles, readText } from "./files.ts";

/** A command, and the Markdown file in which it stands. */
export type Written = { readonly file: string; readonly line: string };

const FENCE = /^ *```(?<language>\w*)\n(?<block>.*?)^ *```/gmsu;

const files = (await allFiles()).filter((path) => path.endsWith(".md")).sort();
const documents = await Promise.all(files.map(async (file) => ({ file, text: (await readText(file)) ?? "" })));

/** Every fenced block of every Markdown file. */
export const blocks = documents.flatMap(({ file, text }) =>
  [...text.matchAll(FENCE)].map(({ groups }) => ({
    file,
    language: groups?.["language"] ?? "",
    block: groups?.["block"] ?? "",
  })),
);

/** Each line of an `sh` block, and each line behind `$ ` of a `console` block, in their order and without comments. */
export const shellLines: readonly Written[] = blocks.flatMap(({ file, language, block }) => {
  const all = block.replaceAll(/ *\\\n */gu, " ").split("\n");
  const prompted = language === "console" ? all.flatMap((line) => /(?<=^ *\$ ).*/u.exec(line)?.[0] ?? []) : [];
  return (language === "sh" ? all : prompted)
    .map((line) => ({ file, line: line.replace(/(?:^|\s)#.*/u, "").trim() }))
    .filter(({ line }) => line !== "");
});

/** What stands between backticks in prose and tables. The changelog may name what is gone. */
export const codeSpans: readonly Written[] = documents
  .filter(({ file }) => file !== "CHANGELOG.md")
  .flatMap(({ file, text }) =>
    [
      ...text.replaceAll(FENCE, "").matchAll(/(?<!`)(?<ticks>`+)(?!`)(?<code>(?:.|\n(?!\n))+?)(?<!`)\k<ticks>(?!`)/gu),
    ].map(({ groups }) => ({
      file,
      line: (groups?.["code"] ?? "").replaceAll(/\s+/gu, " ").replaceAll("\\|", "|").trim(),
    })),
  );
