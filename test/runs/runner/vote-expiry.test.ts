import { describe, expect, it } from "@jest/globals";
import { viewRun } from "../../../src/runs/engine/view.ts";
import { expectAccepted, bob, createWorld, openRun, standOf, started } from "./runner-world.ts";

const MINUTE = 60_000;

describe("an instance whose run waits for a second approval", () => {
  it("drops the first one after ten minutes, and still closes the gate after fifteen", async () => {
    const world = createWorld();
    const instance = await world.begun();
    const runId = await started(instance);
    const approvedBy = async () => viewRun(await openRun(instance, runId)).gate?.approvedBy;
    await expectAccepted(instance, { type: "approve", runId, gateId: "remove.1", by: bob, phrase: "prod" });

    await world.time.advance(10 * MINUTE - 1);
    expect(await approvedBy()).toEqual(["bob"]);
    await world.time.advance(1);
    expect(await approvedBy()).toEqual([]);
    await world.time.advance(5 * MINUTE);
    expect(await standOf(instance, runId)).toBe("stuck");
  });
});
