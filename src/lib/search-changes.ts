type Searched = { readonly says: string; readonly path: string; readonly isPinned: boolean };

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

/** At most `limit`, in their order: the pinned ones, and then the first. */
export function limitChanges<C extends Searched>(changes: readonly C[], limit: number): readonly C[] {
  const kept = new Set(
    changes.toSorted((left, right) => Number(right.isPinned) - Number(left.isPinned)).slice(0, limit),
  );
  return changes.filter((change) => kept.has(change));
}
