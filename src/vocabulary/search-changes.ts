type Write = { readonly caller: string; readonly operation: string; readonly path: string };

type Searched = Write & {
  readonly says: string;
  readonly events: readonly string[];
  readonly isPinned: boolean;
};

/**
 * Keeps the changes that contain every search word. Without search words, it folds routine writes instead. A secret's
 * path may be written as for `kv get`.
 */
export function searchChanges<C extends Searched>(changes: readonly C[], words: readonly string[]): readonly C[] {
  if (words.every((word) => word === "")) return foldChanges(changes);
  return changes.filter(({ says, path }) => {
    const text = [says, ...pathSpellings(path)].join(" ").toLowerCase();
    return words.every((word) => text.includes(word.toLowerCase()));
  });
}

export function pathSpellings(path: string): readonly string[] {
  return [path, path.replace(/\/(?:data|metadata|delete|undelete|destroy)\//u, "/")];
}

/**
 * Keeps at most `limit` changes, in their original order. Pinned changes are chosen first, then the rarest. Denials are
 * chosen last, so that they do not push out the change that caused them.
 */
export function limitChanges<C extends Searched>(changes: readonly C[], limit: number): readonly C[] {
  const rank = ({ isPinned, events }: C): number => (isPinned ? 0 : 1 + Number(events.includes("denials")));
  const kept = new Set(
    rarestFirst(changes)
      .toSorted((left, right) => rank(left) - rank(right))
      .slice(0, limit),
  );
  return changes.filter((change) => kept.has(change));
}

/** This many similar writes by one caller count as a routine. */
const MIN_ROUTINE = 3;

/**
 * Keeps only the newest write of each routine, and adds the number of earlier writes to its text. `changes` must be
 * sorted newest first.
 */
export function foldChanges<C extends Searched>(changes: readonly C[]): readonly C[] {
  const routines = Map.groupBy(
    changes.filter(({ events }) => events.length === 0),
    routineOf,
  );
  return changes.flatMap((change) => {
    const alike = change.events.length === 0 ? (routines.get(routineOf(change)) ?? []) : [];
    if (alike.length < MIN_ROUTINE) return change;
    return change === alike[0]
      ? { ...change, says: `${change.says} · and ${alike.length - 1} earlier writes like it` }
      : [];
  });
}

/** Interleaves the writes by caller. Within one caller's writes, the newest write of every routine comes first. */
export function rarestFirst<W extends Write>(newestFirst: readonly W[]): readonly W[] {
  return inTurns(inTurns(newestFirst, routineOf), ({ caller }) => caller);
}

function inTurns<T>(items: readonly T[], keyOf: (item: T) => string): readonly T[] {
  const counts = new Map<string, number>();
  const turns = items.map((item) => {
    const key = keyOf(item);
    const turn = counts.get(key) ?? 0;
    counts.set(key, turn + 1);
    return { item, turn };
  });
  return turns.sort((left, right) => left.turn - right.turn).map(({ item }) => item);
}

/** Paths that differ only in numbers and ids are alike. */
function routineOf({ caller, operation, path }: Write): string {
  return `${caller}\n${operation === "delete"}\n${path.replaceAll(/(?<![\da-f-])[a-f-]*\d[\da-f-]*/gu, "#")}`;
}
