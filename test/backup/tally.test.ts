import { describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import type { BackupListing, BackupObject, NameKind } from "../../src/backup/listing.ts";
import { createTally } from "../../src/backup/tally.ts";

type Entry = { readonly kind: NameKind; readonly object: BackupObject };

/** Few times, sizes and contents, so that ties and second names are frequent; names are unique, as in every destination. */
const entries: fc.Arbitrary<readonly Entry[]> = fc.uniqueArray(
  fc.record({
    kind: fc.constantFrom<NameKind>("backup", "backup", "backup", "pointer", "partial", "other"),
    object: fc
      .record({
        name: fc.stringMatching(/^[a-z]{1,3}$/u),
        modifiedMs: fc.integer({ min: 1, max: 5 }),
        content: fc.constantFrom(undefined, "a", "b", "c"),
      })
      // One content has one size.
      .map((object) => ({
        ...object,
        sizeBytes: object.content === undefined ? 7000 : 100 * (object.content.codePointAt(0) ?? 0),
      })),
  }),
  { selector: ({ object }) => object.name, maxLength: 12 },
);

function tallied(list: readonly Entry[]): BackupListing {
  const tally = createTally(".snap");
  for (const { kind, object } of list) tally.add(kind, object);
  return tally.listing();
}

/** The reference implementation: sort by time and name, then leave out what has the newest's content. */
function expected(list: readonly Entry[]): Pick<BackupListing, "objects" | "newest" | "previous"> {
  const of = (kind: NameKind): BackupObject[] =>
    list.filter((entry) => entry.kind === kind).map(({ object }) => object);
  const backups = of("backup").length > 0 ? of("backup") : of("pointer");
  const sorted = backups.sort((a, b) => b.modifiedMs - a.modifiedMs || (b.name > a.name ? 1 : -1));
  const [newest] = sorted;
  const previous = sorted.find(
    (object) => object !== newest && (object.content === undefined || object.content !== newest?.content),
  );
  return { objects: backups.length, newest, previous };
}

describe("createTally", () => {
  it("finds the newest and the one before it of whatever lies there", async () => {
    await fc.assert(
      fc.property(entries, (list) => {
        expect(tallied(list)).toMatchObject(expected(list));
      }),
      { numRuns: 2000 },
    );
  });

  it("gives the same listing in whatever order a destination lists its objects", async () => {
    await fc.assert(
      fc.property(
        entries.chain((list) =>
          fc.tuple(fc.constant(list), fc.shuffledSubarray([...list], { minLength: list.length })),
        ),
        ([list, shuffled]) => {
          expect(tallied(shuffled)).toEqual(tallied(list));
        },
      ),
      { numRuns: 2000 },
    );
  });

  it.each([
    { name: "the same content", copy: { content: "2", modifiedMs: 9, sizeBytes: 2000 }, current: true },
    { name: "the same content, written before", copy: { content: "2", modifiedMs: 1, sizeBytes: 2000 }, current: true },
    { name: "the same size, written later", copy: { content: "x-3", modifiedMs: 9, sizeBytes: 2000 }, current: true },
    { name: "the same size, written before", copy: { content: "x-3", modifiedMs: 1, sizeBytes: 2000 }, current: false },
    { name: "another size, written later", copy: { content: "x-3", modifiedMs: 9, sizeBytes: 2001 }, current: false },
  ])("reports whether a copy called latest is the newest: $name", ({ copy, current }) => {
    const newest = { name: "2.snap", modifiedMs: 2, sizeBytes: 2000, content: "2" };

    const { pointerCurrent } = tallied([
      { kind: "backup", object: newest },
      { kind: "pointer", object: { name: "latest.snap", ...copy } },
    ]);

    expect(pointerCurrent).toBe(current);
  });

  it.each([
    ["vault-2025-12-31-2030.snap", "vault-2026-01-01-2020.snap", "vault-2026-01-02-2010.snap"],
    ["vault-31-12-2025.snap", "vault-02-01-2026.snap", "vault-01-02-2026.snap"],
    ["30.11.2026_23.00.snap", "1.12.2026_9.00.snap", "1.12.2026_10.00.snap"],
    ["vault-12-31-2025.snap", "vault-01-02-2026.snap", "vault-02-01-2026.snap"],
    ["30-Nov-2026.snap", "01-Dec-2026.snap", "01-Jan-2027.snap"],
    ["November 30 2026.snap", "December 1 2026.snap", "January 1 2027.snap"],
    ["vault-9.snap", "vault-10.snap", "vault-100.snap"],
  ])("orders what was copied within one second by the dates in the names: %s, %s, %s", (...names) => {
    const entries = names.map((name): Entry => ({ kind: "backup", object: { name, modifiedMs: 1, sizeBytes: 2000 } }));

    for (const { recent, oldest } of [tallied(entries), tallied(entries.toReversed())]) {
      expect(recent.map(({ name }) => name)).toEqual(names.toReversed());
      expect(oldest?.name).toBe(names[0]);
    }
  });

  it("says of a link that leads nowhere that it is not current, even when there is no backup", () => {
    const tally = createTally(".snap");
    tally.addLink(undefined);

    expect(tally.listing()).toMatchObject({ objects: 0, pointerCurrent: false });
  });
});
