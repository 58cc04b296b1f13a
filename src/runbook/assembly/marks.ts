import type { Step } from "../schema.ts";

/** What assembling notes on a step. Runs store these with their runbook, and no file can set them. */
export type Marks = {
  /** The part that the step comes from. */
  readonly part?: string;
  /** The point at which a team added it. */
  readonly addedAt?: string;
  /** The step is the `stop` of a block or loop: it holds for these steps beside it, and for all inside them. */
  readonly stops?: { readonly steps: readonly string[]; readonly every: number };
};

export function marksOf(step: Step & Marks): Marks {
  return step;
}

/** What follows the name of a part in its id, and in the names of its file and its test file. */
export const PART = ".part";
