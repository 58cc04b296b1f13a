import { z } from "zod";
import { SETUP_TRAITS } from "../vocabulary/cluster-setup.ts";

const StepId = z.string().regex(/^[a-z][a-z0-9_]*$/u, "the id of a step");

const Answers = z.record(StepId, z.union([z.string(), z.boolean()], "an answer"));

const Requirement = z.union(
  [StepId, z.array(StepId).min(1).max(10), Answers],
  "the id of a step, a list of ids, or a question with its answer, like { how: disable }",
);

/** The most frequent conditions, as keys. Loading turns them into `when`, so no run sees them. */
export const plainConditionKeys = {
  only: z.enum(SETUP_TRAITS).optional().describe("Applies only to this platform, product or kind of seal."),
  needs: Requirement.optional().describe(
    "Applies only if these earlier steps were done. `{ ID: ANSWER }` asks for that answer too.",
  ),
  unless: Requirement.optional().describe("Applies only if none of these steps was done, or got that answer."),
};

export type Requirement = z.infer<typeof Requirement>;

export type PlainConditions = {
  readonly [key in keyof typeof plainConditionKeys]?: z.infer<(typeof plainConditionKeys)[key]>;
};
