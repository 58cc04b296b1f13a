import { describe, expect, it } from "@jest/globals";
import type { DrillRecord } from "../../src/backup/drill-record.ts";
import { createDrillWatch } from "../../src/backup/last-drill.ts";
import { createManualTime, settled } from "../runs/runner/manual-time.ts";
import { PASSED_DRILL } from "./fake-watch.ts";

function watchOf() {
  const time = createManualTime();
  const reads: PromiseWithResolvers<DrillRecord | undefined>[] = [];
  const watch = createDrillWatch(async () => {
    const read = Promise.withResolvers<DrillRecord | undefined>();
    reads.push(read);
    return await read.promise;
  }, time.timers);
  watch.start();
  return { watch, time, reads };
}

describe("the watch of the last restore drill", () => {
  it("knows nothing until the store responds, then that there never was one, then the record", async () => {
    const { watch, time, reads } = watchOf();
    reads[0]?.reject(new Error("the store is not open"));
    await settled();
    const unknown = watch.last();
    await time.advance(2000);
    reads[1]?.resolve(undefined);
    await settled();
    const never = watch.last();
    await time.advance(15_000);
    reads[2]?.resolve(PASSED_DRILL);
    await settled();

    expect([unknown, never, watch.last()]).toEqual([undefined, "never", PASSED_DRILL]);
  });

  it("repeats nothing old while the store hangs, adds no second read, and stops on request", async () => {
    const { watch, time, reads } = watchOf();
    reads[0]?.resolve(PASSED_DRILL);
    await settled();

    await time.advance(60_000);
    const hanging = watch.last();
    watch.stop();
    reads[1]?.resolve(PASSED_DRILL);
    await settled();

    expect(hanging).toBeUndefined();
    expect(reads).toHaveLength(2);
    expect(time.pending()).toBe(0);
  });
});
