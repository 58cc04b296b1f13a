import { ExplainedError, WRONG_SERVER } from "../../cloud/cloud-failure.ts";
import type { BackupObject } from "../listing.ts";

export type Page = { readonly objects: readonly BackupObject[]; readonly next: string | undefined };

/** Reads all pages of a listing, or throws: a partial listing would pass for a complete one. */
export async function* paginate(
  readPage: (token: string | undefined) => Promise<Page>,
  maxPages: number,
): AsyncGenerator<readonly BackupObject[]> {
  let token: string | undefined;
  for (let count = 1; ; count += 1) {
    const { objects, next } = await readPage(token);
    yield objects;
    if (next === undefined || next === "") return;
    if (next === token)
      throw new ExplainedError("invalid-answer", "the listing names the same page again", WRONG_SERVER);
    if (count === maxPages)
      throw new ExplainedError("too-large", `it has more than ${maxPages} pages of objects`, "narrow the prefix");
    token = next;
  }
}

export type Part = { readonly bytes: Buffer; readonly start: number; readonly isLast: boolean };

/**
 * Cuts content into parts of exactly that size. The last part may be smaller, and comes only after the content has
 * ended without an error. All parts share one buffer, so a part must be sent before the next is requested.
 */
export async function* partsOf(content: AsyncIterable<Uint8Array>, partBytes: number): AsyncGenerator<Part> {
  const bytes = Buffer.alloc(partBytes);
  let start = 0;
  let held = 0;
  for await (const chunk of content) {
    for (let at = 0; at < chunk.length;) {
      if (held === partBytes) {
        yield { bytes, start, isLast: false };
        start += held;
        held = 0;
      }
      const taken = chunk.subarray(at, at + partBytes - held);
      bytes.set(taken, held);
      held += taken.length;
      at += taken.length;
    }
  }
  yield { bytes: bytes.subarray(0, held), start, isLast: true };
}
