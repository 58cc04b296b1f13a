/**
 * Keeps one item for each entry of a changing list, such as the configured clusters. `items` is changed in place, so a
 * caller that keeps the array always sees the current items.
 */
export type LiveList<Entry, Item> = {
  readonly items: readonly Item[];
  /** Replaces the entries. An entry whose key is unchanged keeps its item, and so the item's state. */
  readonly follow: (entries: readonly Entry[]) => Changes<Item>;
};

export type Changes<Item> = { readonly came: readonly Item[]; readonly went: readonly Item[] };

/** `keyOf` must give a new key whenever an entry needs a new item. */
export function createLiveList<Entry, Item>(
  make: (entry: Entry) => Item,
  keyOf: (entry: Entry) => string = JSON.stringify,
): LiveList<Entry, Item> {
  const items: Item[] = [];
  let byKey: ReadonlyMap<string, Item> = new Map();
  return {
    items,
    follow: (entries) => {
      const before = byKey;
      byKey = new Map(
        entries.map((entry) => {
          const key = keyOf(entry);
          return [key, before.get(key) ?? make(entry)] as const;
        }),
      );
      items.splice(0, items.length, ...byKey.values());
      return { came: missingIn(before, byKey), went: missingIn(byKey, before) };
    },
  };
}

function missingIn<Item>(held: ReadonlyMap<string, Item>, others: ReadonlyMap<string, Item>): readonly Item[] {
  return [...others].flatMap(([key, item]) => (held.has(key) ? [] : [item]));
}
