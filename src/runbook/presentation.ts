import { z } from "zod";
import { annotationKeys } from "./annotations.ts";
import { Text } from "./text.ts";

/* Keys that change how a run is shown, never what it does. None has a default, so stored runbooks stay as they are. */

/** Slack truncates a button's text after 75 characters. */
export const Label = z.string().min(1).max(75);

const Flag = z.union([z.boolean(), z.string().min(1)], "true, false or a condition");

const ifSkipped = Text.optional().describe("What follows if it is skipped; shown before a person confirms that.");

export const stepDisplayKeys = {
  phase: z.string().min(1).max(30).optional().describe("Name of the phase on the card that begins with this step."),
  fold: z
    .boolean()
    .optional()
    .describe("Whether its result is only under Details. Default: passing checks and waits are."),
  help: Text.optional().describe('Troubleshooting behind "Not working?", while the run waits at this step.'),
  ...annotationKeys,
};

export const manualDisplayKeys = {
  textFirst: Flag.optional().describe("True or a condition: the text must be read before the commands."),
  secrets: Flag.optional().describe(
    "True or a condition: people handle secrets, and are warned once not to paste them. Default: if a command asks for key shares.",
  ),
  rollback: Text.optional().describe("How to undo this step; shown in its help instead of the runbook's `rollback`."),
  ifSkipped,
  labels: z
    .strictObject({
      done: Label.optional().describe('Replaces "Done".'),
      skip: Label.optional().describe('Replaces "Skip", and is recorded as the reason.'),
    })
    .optional()
    .describe("Texts of its buttons."),
  decision: z
    .boolean()
    .optional()
    .describe(
      "Its two `labels` are the answers to a question. The skip comes first, neither is highlighted, and a typed `done` does not answer it.",
    ),
};

export const askDisplayKeys = {
  labels: z
    .record(z.string(), Label)
    .optional()
    .describe("Texts of its buttons, by option, or by `yes` and `no`. `skip` adds a button that declines to answer."),
};

export const doDisplayKeys = {
  meanwhile: Text.optional().describe("What to do while the gate waits for approval; shown below its buttons."),
  ifSkipped,
};

export const runbookDisplayKeys = {
  explicit: z
    .boolean()
    .optional()
    .describe("Every step that acts on nodes declares its `remedy`, so none is guessed from titles and commands."),
  foldChecks: z
    .boolean()
    .optional()
    .describe("Folds the `shows` of checks without `expect` too, also in included runbooks."),
};
