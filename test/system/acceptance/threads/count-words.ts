import type { StandInMessage } from "../../../../src/demo/slack/workspace.ts";

/** What a person sees of a message: its texts and buttons, without the dialogs behind them. */
export function visibleText({ blocks }: Pick<StandInMessage, "blocks">): string {
  return textsIn(blocks)
    .join("\n")
    .replaceAll(/<[^<>|]*\|([^<>]*)>/gu, "$1")
    .replaceAll(/(?<!\w):[a-z_]+:/gu, "");
}

function textsIn(part: unknown): readonly string[] {
  if (typeof part !== "object" || part === null) return [];
  return Object.entries(part).flatMap(([key, value]) => {
    if (key === "confirm") return [];
    return key === "text" && typeof value === "string" ? [value] : textsIn(value);
  });
}

export function countWords(text: string): number {
  return text.split(/\s+/u).filter((word) => /[\p{L}\d]/u.test(word)).length;
}
