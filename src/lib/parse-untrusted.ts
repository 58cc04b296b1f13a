type Schema<Result> = { readonly safeParse: (value: unknown, options: object) => Result };

/**
 * Like Zod's `safeParse`, but stops at the first invalid item. The errors for all items of a long list would take a
 * thousand times the list's size in memory.
 */
export function parseUntrusted<Result>(schema: Schema<Result>, value: unknown): Result {
  // Zod does not document this option. test/system/acceptance/limits.core.test.ts fails without it.
  return schema.safeParse(value, { abortEarly: true });
}
