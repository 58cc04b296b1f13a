import type { Runbook, Step } from "../schema.ts";

/** Metadata that assembling adds to a step. Runs store these with their runbook, and no file can set them. */
export type Marks = {
  /** The part that the step comes from. */
  readonly part?: string;
  /** The point at which a team added it. */
  readonly addedAt?: string;
  /** That part or extension has `explicit: true`. */
  readonly explicit?: true;
  /** The step is the `stop` of a block or loop: it holds for these steps beside it, and for all inside them. */
  readonly stops?: { readonly steps: readonly string[]; readonly every: number };
};

export function marksOf(step: Step & Marks): Marks {
  return step;
}

/** Whether the file that a step was written in has `explicit: true`. */
export function isExplicit(runbook: Runbook, { part, addedAt, explicit }: Step & Marks): boolean {
  return (part === undefined && addedAt === undefined ? runbook.explicit : explicit) === true;
}

/** The suffix after a part's name in its id, and in the names of its file and its test file. */
export const PART_SUFFIX = ".part";
