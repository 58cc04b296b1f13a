import { describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import { createLiveList } from "../../src/lib/live-list.ts";

type Entry = { readonly name: string; readonly port: number };

const make = ({ name, port }: Entry) => ({ text: `${name}:${port}` });

describe("createLiveList", () => {
  it("keeps the item of an entry that stays the same, and says what came and went", () => {
    const list = createLiveList(make);
    list.follow([
      { name: "prod", port: 1 },
      { name: "stage", port: 2 },
    ]);
    const [prod, stage] = list.items;

    const { came, went } = list.follow([
      { name: "test", port: 3 },
      { name: "prod", port: 1 },
    ]);

    expect(list.items.map(({ text }) => text)).toEqual(["test:3", "prod:1"]);
    expect(list.items[1]).toBe(prod);
    expect(came).toEqual([{ text: "test:3" }]);
    expect(went).toEqual([stage]);
  });

  it("makes an item again when the key that is given changes, and not for anything else", () => {
    const list = createLiveList(make, ({ name }) => name);
    list.follow([{ name: "prod", port: 1 }]);
    const [first] = list.items;

    expect(list.follow([{ name: "prod", port: 2 }])).toEqual({ came: [], went: [] });
    expect(list.items).toEqual([first]);
  });

  it("has after any changes what the last entries say, in their order, in the array that was there at first", async () => {
    const entry = fc.record({ name: fc.constantFrom("a", "b", "c", "d"), port: fc.nat(2) });
    const entries = fc.uniqueArray(entry, { selector: ({ name }) => name });
    await fc.assert(
      fc.property(fc.array(entries, { minLength: 1 }), (changes) => {
        const list = createLiveList(make);
        const { items } = list;
        for (const change of changes) {
          const before = [...items];
          const { came, went } = list.follow(change);
          expect(new Set(items)).toEqual(new Set([...before.filter((item) => !went.includes(item)), ...came]));
        }
        expect(items).toEqual(changes.at(-1)?.map(make));
      }),
      { seed: 34, numRuns: 200 },
    );
  });
});
