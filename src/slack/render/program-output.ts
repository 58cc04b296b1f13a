import { LAST_LINES, viewProgramOutput } from "../../runs/engine/program-output.ts";
import type { ProgramOutput } from "../../runs/engine/run.ts";
import { section, type Block } from "./content.ts";
import { MAX } from "./limits.ts";
import { codeBlock } from "./mrkdwn.ts";

/** The last lines that a program wrote, as a block of code; empty if it wrote nothing. */
export function programOutputBlocks(printed: ProgramOutput | undefined): readonly Block[] {
  if (printed === undefined) return [];
  const { caption, text } = viewProgramOutput(printed, roomFor(printed));
  return [section(`${caption}\n${codeBlock(text)}`)];
}

/** Whether a message shows all of the stored output. */
export function fitsMessage(printed: ProgramOutput): boolean {
  return !viewProgramOutput(printed, roomFor(printed)).isShortened;
}

/** Escaping makes a text up to five times as long, and a section that is cut would lose the end of its block. */
function roomFor(printed: ProgramOutput): typeof LAST_LINES {
  const isDense = codeBlock(viewProgramOutput(printed, LAST_LINES).text).length > MAX.section - CAPTION;
  return isDense ? { ...LAST_LINES, characters: (MAX.section - CAPTION) / 5 } : LAST_LINES;
}

/** Room for the caption and the backticks. */
const CAPTION = 150;
