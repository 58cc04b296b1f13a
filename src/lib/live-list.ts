/**
 * LiveList makes one thing for each entry of a list that may change, such as the clusters of the configuration. `items` is one array for ever:
 * hold it, copy nothing, and what you read is true at that moment.
 */
export type LiveList<Entry, Item> = {
  readonly items: readonly Item[];
  /** Takes the entries of this moment. An entry that has the same key as before keeps its item, with all that it remembers. */
  readonly follow: (entries: readonly Entry[]) => Changes<Item>;
};

/** What a change of the entries brought and took away. */
export type Changes<Item> = { readonly came: readonly Item[]; readonly went: readonly Item[] };

/** Makes an empty live list. The key of an entry changes when its item must be made anew. */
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
