type Schema<Result> = { readonly safeParse: (value: unknown, options: object) => Result };

/** Zod's `safeParse`, up to the first wrong item. The errors of a long list take a thousand times its size. */
export function parseUntrusted<Result>(schema: Schema<Result>, value: unknown): Result {
  // Zod does not document this option. test/system/acceptance/limits.core.test.ts fails without it.
  return schema.safeParse(value, { abortEarly: true });
}
