import { z } from "zod";
import type { FinalNode } from "../vocabulary/final-node.ts";

/** In an `offer`, this value means the runbook that the run was started with. */
export const SELF = "self";

const RunbookId = z.string().min(1);

const Offer = z.union([RunbookId, z.array(RunbookId).max(3)], "a runbook's id, or a list of up to three");

/** What a step or a sentence may declare about its text. */
export const annotationKeys = {
  offer: Offer.optional().describe("Runbooks that get a button where this is shown; `self` starts this one again."),
  warning: z.boolean().optional().describe("Whether all of its text is a warning."),
};

export type Declared = {
  readonly offer?: z.infer<typeof Offer> | undefined;
  readonly warning?: boolean | undefined;
};

/** How a rendered text is shown on screen. Events store the annotations beside the text. */
export type Annotations = {
  readonly offers?: readonly string[];
  /** Replaces the text on the first screen. Details, JSON and runbook tests have the text itself. */
  readonly summary?: string;
  /** The text reports an approved call that failed, and that a person may make instead. */
  readonly fallback?: true;
  /** With `fallback`: nothing failed, because people make every call on this cluster. */
  readonly byHand?: true;
  readonly warning?: true;
  /** The warnings in a task's text. */
  readonly prohibitions?: string;
  readonly textFirst?: true;
  readonly secrets?: true;
  /** The task's commands ask for key shares. */
  readonly keyHolders?: true;
  /** With a run's last message: the nodes as they were then. Empty if they could not be read. */
  readonly nodes?: readonly FinalNode[];
};

export type Annotated = { readonly annotations?: Annotations | undefined };

export function offersOf({ offer = [] }: Declared = {}): readonly string[] {
  return [offer].flat();
}

/** The annotations of texts that are shown together; undefined if they have none. */
export function mergeAnnotations(...parts: readonly (Annotations | undefined)[]): Annotations | undefined {
  const offers = [...new Set(parts.flatMap((part) => part?.offers ?? []))];
  const prohibitions = parts.flatMap((part) => part?.prohibitions || []).join(" ");
  const flags = FLAGS.filter((flag) => parts.some((part) => part?.[flag]));
  const merged: Annotations = {
    ...(offers.length > 0 && { offers }),
    ...(prohibitions !== "" && { prohibitions }),
    ...Object.fromEntries(flags.map((flag) => [flag, true])),
  };
  return Object.keys(merged).length === 0 ? undefined : merged;
}

const FLAGS = ["warning", "textFirst", "secrets", "keyHolders"] as const;
