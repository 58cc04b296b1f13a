import type { Runbook, Step } from "../schema.ts";
import type { Repeat } from "./written.ts";

/** Metadata that assembling adds to a step. Runs store these with their runbook, and no file can set them. */
export type Marks = {
  /** The part that the step comes from. */
  readonly part?: string;
  /** The extension point at which a team added the step. */
  readonly addedAt?: string;
  /** That part or extension has `explicit: true`. */
  readonly explicit?: true;
  /** The step is the `stop` of a block or loop. It covers these sibling steps, and all steps inside them. */
  readonly stops?: { readonly steps: readonly string[]; readonly every: number; readonly endsBlock?: true };
  /** The step is the marker before the steps of a `repeat`. Its result has the round and these values. */
  readonly remembers?: readonly string[];
  /** The step is the marker after the steps of a `repeat`. `block` is the id of the marker before them. */
  readonly repeat?: Repeat & { readonly block: string };
  /** The step is a marker of a `repeat`, or lies between its markers. */
  readonly repeated?: true;
  /** The step is a `stop` with `ends: fault`. The enclosing block with `onFault` removes this mark. */
  readonly reportsFault?: true;
  /** The step is a placeholder for an extension point of a part, until a runbook uses the part. */
  readonly placeholderFor?: string;
};

export function marksOf(step: (Step & Marks) | undefined): Marks {
  return step ?? {};
}

export function isRepeatMarker(step: Step | undefined): boolean {
  const { remembers, repeat } = marksOf(step);
  return remembers !== undefined || repeat !== undefined;
}

/** The id or path of the marker that ends each round of a block. */
export function untilId(block: string): string {
  return `${block}_until`;
}

/** Whether the file that a step was written in has `explicit: true`. */
export function isExplicit(runbook: Runbook, { part, addedAt, explicit }: Step & Marks): boolean {
  return (part === undefined && addedAt === undefined ? runbook.explicit : explicit) === true;
}

/** The suffix after a part's name in its id, and in the names of its file and its test file. */
export const PART_SUFFIX = ".part";

/** For a section, such as `upgrade.backup`, the runbook or part that it belongs to. Undefined for any other part. */
export function ownerOf(part: string): string | undefined {
  return /^([^.]+)[.][^.]+$/u.exec(part)?.[1];
}

/** The runbook that recovers a cluster, and the part that has its steps. */
export const RECOVERY = { runbook: "recover-cluster", part: "recovery-loop" } as const;
