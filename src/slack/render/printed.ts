import { LAST_LINES, viewPrinted } from "../../runs/engine/printed.ts";
import type { Printed } from "../../runs/engine/run.ts";
import { section, type Block } from "./content.ts";
import { MAX } from "./limits.ts";
import { codeBlock } from "./mrkdwn.ts";

/** The last lines that a program wrote, as a block of code; empty if it wrote nothing. */
export function printedBlocks(printed: Printed | undefined): readonly Block[] {
  if (printed === undefined) return [];
  const { caption, text } = viewPrinted(printed, roomFor(printed));
  return [section(`${caption}\n${codeBlock(text)}`)];
}

/** Whether a message shows all of the stored output. */
export function fitsMessage(printed: Printed): boolean {
  return !viewPrinted(printed, roomFor(printed)).isShortened;
}

/** Escaping makes a text up to five times as long, and a section that is cut would lose the end of its block. */
function roomFor(printed: Printed): typeof LAST_LINES {
  const isDense = codeBlock(viewPrinted(printed, LAST_LINES).text).length > MAX.section - CAPTION;
  return isDense ? { ...LAST_LINES, characters: (MAX.section - CAPTION) / 5 } : LAST_LINES;
}

/** Room for the caption and the backticks. */
const CAPTION = 150;
