import { z } from "zod";
import { atLeast } from "./duration-schema.ts";

/** A gate may only be stricter than the action's danger requires; the rule weak-gate refuses less. */
export const Gate = z.strictObject({
  approvals: z.int().min(1).max(5).optional().describe("Number of different people who must approve."),
  expires: atLeast(60_000, "1m").optional().describe("How long the gate stays open."),
  votesExpire: atLeast(60_000, "1m")
    .optional()
    .describe("How long one approval stays valid while waiting for the others."),
  groups: z
    .array(z.string().min(1))
    .min(1)
    .optional()
    .describe("Groups of the configuration; every approver must be in one of them."),
});

export type Gate = z.infer<typeof Gate>;
