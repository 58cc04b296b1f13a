import { registryFor } from "../actions/registry.ts";
import type { Config } from "../config/schema.ts";
import { shortList } from "../lib/short-list.ts";
import { possibleStarters } from "../people/access/team.ts";
import type { RunbookWithIncludes } from "../runbook/steps.ts";
import { shortagesIn } from "../runs/engine/approver-shortage.ts";

const SHOWN = 3;

/** One sentence for each kind of gate that the configured people cannot pass, with the first starter for whom it is so. */
export function impassableGates({ access, calls }: Config, books: Iterable<RunbookWithIncludes>): readonly string[] {
  const { actions } = registryFor(calls);
  const found = [...books].flatMap((book) => {
    const all = possibleStarters(access).flatMap((starter) => shortagesIn(book, actions, access, starter));
    const firsts = all.filter(({ action }, index) => all.findIndex((each) => each.action === action) === index);
    return firsts.map(({ why }) => ({ id: book.runbook.id, why }));
  });
  return [...Map.groupBy(found, ({ why }) => why)].map(([why, gates]) => {
    const ids = [...new Set(gates.map(({ id }) => id))];
    return `a gate of ${shortList(ids, SHOWN)} ${why}`;
  });
}
