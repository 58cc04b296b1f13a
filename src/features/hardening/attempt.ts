import { toFailure } from "../../lib/failure.ts";

/** A value, or why it could not be read. */
export type ReadResult<T> = { readonly value: T } | { readonly why: string };

export async function attempt<T>(pending: Promise<T>): Promise<ReadResult<T>> {
  try {
    return { value: await pending };
  } catch (error) {
    return { why: toFailure(error).message };
  }
}
