import { assemble } from "../../src/runbook/assembly/assemble.ts";
import type { Runbook } from "../../src/runbook/schema.ts";
import type { OfferedRunbook } from "../../src/web/sources.ts";

/** A runbook of plain steps as the catalog would offer it. */
export function offered(runbook: Runbook): OfferedRunbook {
  const { outline } = assemble({ file: runbook.id, text: "", positions: undefined, written: runbook });
  return { runbook, included: {}, outline };
}
