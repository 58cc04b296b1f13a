import { describe, expect, it } from "@jest/globals";
import { systemIds, systemTimers } from "../../../src/app/system.ts";
import { pruneNotes } from "../../../src/incidents/notes.ts";
import { createNoteWriter } from "../../../src/incidents/read-incidents.ts";
import { DAY, DOWN, HEALTHY, MINUTE, SEALED, watchCluster } from "./watched-cluster.ts";

const bob = { id: "bob", name: "bob" };

function notebook(prod) {
  const clock = { now: () => prod.state.now };
  const add = createNoteWriter({ store: prod.shared, clock, timers: systemTimers, ids: systemIds });
  return {
    write: async (id, text) => await add(id, { at: clock.now(), by: bob, text }),
    /** Returns the notes of each incident, oldest incident first. */
    read: async () =>
      await Array.fromAsync(await prod.list(), async ({ id }) =>
        (await prod.incidents.get(id, { withLogs: false })).notes.map(({ text }) => text),
      ),
  };
}

describe("a note on an incident", () => {
  it("stays with its own incident when it is written during a later one", async () => {
    using prod = watchCluster();
    const { write, read } = notebook(prod);
    await prod.stay(DOWN, MINUTE);
    await prod.stay(HEALTHY, 6 * MINUTE);
    await prod.stay(SEALED, MINUTE);
    const [first, second] = await prod.list();
    await write(first.id, "late");
    await write(second.id, "current");

    expect(await read()).toEqual([["late"], ["current"]]);
  });

  it("survives when two incidents merge and the id shifts", async () => {
    using prod = watchCluster();
    const { write, read } = notebook(prod);
    const earlier = await prod.stay(HEALTHY, 10 * MINUTE);
    for (const text of ["first", "second"]) {
      await prod.stay(SEALED, MINUTE);
      await write((await prod.list()).at(-1).id, text);
      await prod.stay(HEALTHY, 6 * MINUTE);
    }
    const before = await prod.list();
    // Alertmanager reports, with a delay, an alert that has been firing the whole time.
    const { now } = prod.state;
    prod.state.now = earlier;
    await prod.fire("OursIsDown");
    prod.state.now = now;
    const after = await prod.list();

    expect([before.length, after.length]).toEqual([2, 1]);
    expect(before.map(({ id }) => id)).not.toContain(after[0].id);
    expect(await write(before[1].id, "by the old id")).toBe(after[0].id);
    expect(await read()).toEqual([["first", "second", "by the old id"]]);
  });

  it("is kept beside others of the same millisecond, and beside a corrupt one", async () => {
    using prod = watchCluster();
    const { write, read } = notebook(prod);
    await prod.stay(DOWN, MINUTE);
    const [{ id }] = await prod.list();
    await prod.store.records.put("incident-note:prod:1:x", "{");
    await Promise.all(["a", "b", "c"].map(async (text) => await write(id, text)));

    expect((await read())[0].toSorted()).toEqual(["a", "b", "c"]);
  });

  it("is deleted when it is old enough, but not in a dry run", async () => {
    using prod = watchCluster();
    const { write, read } = notebook(prod);
    await prod.stay(DOWN, MINUTE);
    const [{ id }] = await prod.list();
    await write(id, "old");
    prod.state.now += DAY;
    await write(id, "new");

    expect(await pruneNotes(prod.store, prod.state.now, { dryRun: true })).toBe(1);
    expect(await read()).toEqual([["old", "new"]]);
    await pruneNotes(prod.store, prod.state.now);
    expect(await read()).toEqual([["new"]]);
  });
});
