import type { z } from "zod";

const FIRST_ERROR: z.core.ParseContextInternal<z.core.$ZodIssue> = { abortEarly: true };

/** `safeParse` that stops at the first wrong item. The errors of a long list take a thousand times its size. */
export function parseUntrusted<S extends z.ZodType>(schema: S, value: unknown): z.ZodSafeParseResult<z.output<S>> {
  return schema.safeParse(value, FIRST_ERROR);
}
