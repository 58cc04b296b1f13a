import { assemble, type AssembledRunbook } from "../../src/runbook/assembly/assemble.ts";
import { WrittenRunbook } from "../../src/runbook/assembly/written.ts";
import { parseAs, type ParseResult } from "../../src/runbook/parse.ts";

/** Reads a runbook that stands alone. Reports all schema errors at once, and never throws. */
export function parseRunbook(file: string, text: string): ParseResult<AssembledRunbook> {
  return parseAs({ file, text }, WrittenRunbook, (written, source) => assemble({ ...source, written }));
}
