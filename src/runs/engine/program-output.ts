import type { OpenRun, ProgramOutput } from "./run.ts";

/** A program's output as people see it. `text` is UNTRUSTED: render it as a block in which nothing is markup. */
export type ProgramOutputView = {
  readonly caption: string;
  readonly text: string;
  /** More was stored than `text` holds. */
  readonly isShortened: boolean;
};

type SizeLimit = { readonly lines: number; readonly characters: number };

const UNLIMITED: SizeLimit = { lines: Number.POSITIVE_INFINITY, characters: Number.POSITIVE_INFINITY };

/** Enough to decide by, and little enough to read on a phone. */
export const LAST_LINES: SizeLimit = { lines: 12, characters: 1200 };

export const TRUNCATED_NOTE = "the beginning was not kept";

/** The end of the output, as much as there is room for, under a caption that says what is missing. */
export function viewProgramOutput(
  { text: stored, cut }: ProgramOutput,
  limit: SizeLimit = UNLIMITED,
): ProgramOutputView {
  const lines = stored.trimEnd().split("\n");
  const shown = lastThatFit(lines, limit);
  const whole = shown.join("\n");
  const text = whole.length > limit.characters ? `…${whole.slice(-limit.characters)}` : whole;
  const isShortened = shown.length < lines.length || text !== whole;
  const last = shown.length === 1 ? "the last line" : `the last ${shown.length} lines`;
  const remarks = [
    ...(shown.length < lines.length ? [`${last} of ${lines.length}`] : cut ? [last] : []),
    ...(cut ? [TRUNCATED_NOTE] : []),
  ];
  const caption = remarks.length === 0 ? "The program wrote:" : `The program wrote (${remarks.join("; ")}):`;
  return { caption, text, isShortened };
}

/** At least one line. */
function lastThatFit(lines: readonly string[], limit: SizeLimit): readonly string[] {
  let shown = lines.slice(-limit.lines);
  while (shown.length > 1 && shown.join("\n").length > limit.characters) shown = shown.slice(1);
  return shown;
}

/** The output of the current step's program. */
export function currentProgramOutput({ phase, steps }: OpenRun): ProgramOutput | undefined {
  return phase.name === "between" ? undefined : steps.find(({ id }) => id === phase.step)?.printed;
}
