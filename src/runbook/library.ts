import type { Runbook } from "./schema.ts";
import { allIncludes } from "./steps.ts";

/** The runbooks of all folders, which may include each other. */
export type Library = {
  /** All ids, including those of runbooks that do not parse. */
  readonly ids: readonly string[];
  /** Undefined if the runbook is missing or does not parse. */
  readonly get: (id: string) => Runbook | undefined;
  /** True if the runbook has findings of its own. */
  readonly isBroken: (id: string) => boolean;
};

export const EMPTY_LIBRARY: Library = { ids: [], get: () => undefined, isBroken: () => false };

/** All runbooks that this one includes, directly or indirectly, by id. Skips missing ones, and is safe for cycles. */
export function includedIn(runbook: Runbook, library: Library): Readonly<Record<string, Runbook>> {
  const found = new Map<string, Runbook>();
  const add = (book: Runbook): void => {
    for (const { include } of allIncludes(book)) {
      const inner = library.get(include);
      if (inner === undefined || found.has(include)) continue;
      found.set(include, inner);
      add(inner);
    }
  };
  add(runbook);
  const byId = [...found].sort(([left], [right]) => (left < right ? -1 : 1));
  return Object.fromEntries(byId);
}

/**
 * Computes a number, such as a depth or a count of steps, over a runbook and all that it includes. Results are cached,
 * so each runbook is visited once. An include that closes a cycle counts as 0; the rule include-circle refuses it.
 */
export function foldIncludes(
  library: Library,
  own: (runbook: Runbook, inner: (id: string) => number) => number,
): (id: string) => number {
  const known = new Map<string, number>();
  const inner = (id: string): number => {
    const held = known.get(id);
    if (held !== undefined) return held;
    known.set(id, 0);
    const runbook = library.get(id);
    const value = runbook === undefined ? 0 : own(runbook, inner);
    known.set(id, value);
    return value;
  };
  return inner;
}
