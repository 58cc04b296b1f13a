import type { Timestamp } from "../lib/clock.ts";

/** Surge is how much a counter grew in one go: from when it began to move until it stood still for a while. */
export type Surge = {
  readonly count: number;
  readonly since: Timestamp;
  /** When it was last seen growing. */
  readonly until: Timestamp;
};

/** Adds what came since the last look. Undefined when nothing came for `gapMs`. */
export function followSurge(
  before: Surge | undefined,
  more: number,
  { at, gapMs }: { readonly at: Timestamp; readonly gapMs: number },
): Surge | undefined {
  const last = before === undefined || at - before.until > gapMs ? undefined : before;
  if (more <= 0) return last;
  return { count: more + (last?.count ?? 0), since: last?.since ?? at, until: at };
}
