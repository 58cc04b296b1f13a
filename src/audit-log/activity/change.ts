import { z } from "zod";

/** An administrative write that succeeded. It has no value. */
export const Change = z.object({
  at: z.number(),
  caller: z.string(),
  address: z.string(),
  operation: z.string(),
  namespace: z.string(),
  /** Within the namespace. */
  path: z.string(),
  mount: z.string(),
  mountType: z.string(),
  /** Those that differ from the previous write to this path if `isCompared`, and otherwise all that were sent. */
  fields: z.array(z.string()),
  isCompared: z.boolean(),
});
export type Change = z.infer<typeof Change>;
