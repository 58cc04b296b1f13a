import { z } from "zod";
import { plainConditionKeys } from "./plain-conditions.ts";
import { MAX_COMMANDS, Template } from "./text.ts";

const ByHandCommand = z.union(
  [Template, z.strictObject({ only: plainConditionKeys.only, run: Template.describe("The command.") })],
  'a command, or a map with "only" and "run"',
);

/** What the runbook's page says about a step. Loading takes these keys out of the step, so no run stores them. */
export const summaryKeys = {
  summary: z
    .string()
    .min(1)
    .max(400)
    .optional()
    .describe("Its line on the runbook's page, with its condition in words. The line also covers the steps after it."),
  byHand: z
    .array(ByHandCommand)
    .min(1)
    .max(MAX_COMMANDS)
    .optional()
    .describe("The commands below its `summary`, each a template or `{ only, run }`; default: those of its own task."),
};

export type Summarized = { readonly [key in keyof typeof summaryKeys]?: z.infer<(typeof summaryKeys)[key]> };
