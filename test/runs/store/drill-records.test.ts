import { describe, expect, it } from "@jest/globals";
import { createDrillRecords } from "../../../src/runs/store/drill-records.ts";
import { createMemoryStore } from "../../../src/runs/store/sqlite/open.ts";

const DRILL = { startedAt: 1000, durationMs: 9000, passed: true, snapshot: "a.snap", summary: "It was restored." };

describe("the records of restore drills", () => {
  it("are stored for each destination of each cluster", async () => {
    const records = createDrillRecords(createMemoryStore().records);

    await records.put("prod", "nightly", DRILL);

    expect(await records.get("prod", "nightly")).toEqual({ ...DRILL, lastPassedAt: 1000 });
    expect(await records.get("prod", "offsite")).toBeUndefined();
    expect(await records.get("staging", "nightly")).toBeUndefined();
  });

  it("remember the last drill that passed behind any number that failed", async () => {
    const records = createDrillRecords(createMemoryStore().records);
    await records.put("prod", "nightly", DRILL);

    for (const startedAt of [2000, 3000]) await records.put("prod", "nightly", { ...DRILL, startedAt, passed: false });

    expect(await records.get("prod", "nightly")).toMatchObject({ startedAt: 3000, passed: false, lastPassedAt: 1000 });
  });
});
