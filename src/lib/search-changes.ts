type Searched = {
  readonly says: string;
  readonly path: string;
  readonly events: readonly string[];
  readonly isPinned: boolean;
};

/** Keeps the changes that have every word. A secret's path may be written as for `kv get`. */
export function searchChanges<C extends Searched>(changes: readonly C[], words: readonly string[]): readonly C[] {
  return changes.filter(({ says, path }) => {
    const text = [says, ...pathSpellings(path)].join(" ").toLowerCase();
    return words.every((word) => text.includes(word.toLowerCase()));
  });
}

export function pathSpellings(path: string): readonly string[] {
  return [path, path.replace(/\/(?:data|metadata|delete|undelete|destroy)\//u, "/")];
}

/** At most `limit`, in their order: the pinned ones, then the first. Denials must not push out their cause. */
export function limitChanges<C extends Searched>(changes: readonly C[], limit: number): readonly C[] {
  const rank = ({ isPinned, events }: C): number => (isPinned ? 0 : 1 + Number(events.includes("denials")));
  const kept = new Set(changes.toSorted((left, right) => rank(left) - rank(right)).slice(0, limit));
  return changes.filter((change) => kept.has(change));
}
