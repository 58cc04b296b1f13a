import { describe, expect, it } from "@jest/globals";
import { wrapProse } from "../../../../tools/docs/markdown.ts";

/** 119 characters. */
const FULL = Array.from({ length: 24 }, () => "word").join(" ");

describe("wrapping a generated page", () => {
  it.each([
    ["a paragraph at a space", `${FULL} next`, `${FULL}\nnext`],
    ["an item of a list below its text", `- ${FULL}`, `- ${FULL.slice(0, -5)}\n  word`],
    ["before code and not inside it", `${FULL.slice(5)} \`a b c d\``, `${FULL.slice(5)}\n\`a b c d\``],
    ["so that a dash begins no list", `${FULL} - next`, `${FULL.slice(0, -5)}\nword - next`],
  ])("breaks %s", (_name, page, wrapped) => {
    expect(wrapProse(page)).toBe(wrapped);
  });

  it.each([
    ["one long piece of code in a list", `- \`${FULL}\`\n  \`${FULL}\``],
    ["tables", `| ${FULL} |`],
    ["blocks of code", `\`\`\`hcl\n${FULL} next\n\`\`\``],
  ])("leaves %s alone", (_name, page) => {
    expect(wrapProse(page)).toBe(page);
  });
});
