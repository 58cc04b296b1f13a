import { describe, expect, it } from "@jest/globals";
import { viewRun } from "../../../src/runs/engine/view.ts";
import { expectAccepted, bob, createRunnerFixture, openRun, phaseOrResult, started } from "./runner-fixture.ts";

const MINUTE = 60_000;

describe("an instance whose run waits for a second approval", () => {
  it("drops the first one after ten minutes, and still closes the gate after fifteen", async () => {
    const fixture = createRunnerFixture();
    const instance = await fixture.begun();
    const runId = await started(instance);
    const approvedBy = async () => viewRun(await openRun(instance, runId)).gate?.approvedBy;
    await expectAccepted(instance, { type: "approve", runId, gateId: "remove.1", by: bob, phrase: "prod" });

    await fixture.time.advance(10 * MINUTE - 1);
    expect(await approvedBy()).toEqual(["bob"]);
    await fixture.time.advance(1);
    expect(await approvedBy()).toEqual([]);
    await fixture.time.advance(5 * MINUTE);
    expect(await phaseOrResult(instance, runId)).toBe("stuck");
  });
});
