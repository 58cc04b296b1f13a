import { describe, expect, it } from "@jest/globals";
import type { RestoreDrills } from "../../../src/actions/services.ts";
import { FailureError } from "../../../src/lib/failure.ts";
import { guardServices } from "../../../src/runs/runner/check-before-call.ts";
import { bindAction } from "../../actions/bind-action.ts";
import { createFakeCluster } from "../../actions/fake-cluster.ts";

const RECORD = { startedAt: 1000, durationMs: 9000, passed: true, snapshot: "a.snap", summary: "It was restored." };
const DRILLS: RestoreDrills = {
  locationOf: () => "in a Pod of namespace drills",
  lacks: async () => [],
  last: async () => RECORD,
  run: async () => ({ passed: true, stages: [], comparisons: [] }),
};

const well = () => createFakeCluster(["active", "standby", "standby"]);
const drilling = (drills: Partial<RestoreDrills> = {}) =>
  bindAction("backup.restore-drill", { destination: "nightly" }, { restoreDrills: { ...DRILLS, ...drills } });

describe("backup.restore-drill", () => {
  it("asks for no approval where the scratch server could not be isolated", async () => {
    const fact = await drilling({ lacks: async () => ["bwrap is missing"] }).fact(well(), "scratch-server");

    expect(fact).toMatchObject({ ok: false, text: "bwrap is missing" });
  });

  it("binds the approval to the location of the copy", async () => {
    const fact = await drilling().fact(well(), "scratch-server");

    expect(fact).toMatchObject({ ok: true, value: "in a Pod of namespace drills" });
  });

  it("gives a drill that failed as a result, with the stage that failed", async () => {
    const run: RestoreDrills["run"] = async () => ({
      passed: false,
      stages: [
        { name: "fetch", ok: true, durationMs: 2000, text: "a.snap is whole" },
        { name: "canary", ok: false, durationMs: 30, text: "it is not in the copy" },
      ],
      comparisons: [{ subject: "mounts", verdict: "unknown", text: "the cluster is sealed" }],
    });

    expect(await drilling({ run }).perform(well())).toEqual({
      passed: false,
      report: [
        "fetch (2s): a.snap is whole",
        "canary FAILED (30ms): it is not in the copy",
        "mounts (unknown): the cluster is sealed",
      ],
    });
  });

  it("does not take the record of an earlier drill for its own", async () => {
    expect(await drilling().probe(well(), { at: 1000 })).toMatchObject({ verdict: "done" });
    expect(await drilling().probe(well(), { at: 1001 })).toMatchObject({ verdict: "not-done" });
  });

  it("does not know what happened while the store is unavailable", async () => {
    const last = async () => {
      throw new FailureError({ reason: "unreachable", retryable: true, message: "cannot read the store" });
    };

    expect(await drilling({ last }).probe(well())).toMatchObject({ verdict: "unknown" });
  });

  it("starts no server when the run no longer wants the call", async () => {
    let drills = 0;
    const run: RestoreDrills["run"] = async (...given) => {
      drills += 1;
      return await DRILLS.run(...given);
    };
    const guarded = guardServices({ restoreDrills: { ...DRILLS, run } }, async () => {
      throw new Error("the run was aborted");
    });

    const performing = bindAction("backup.restore-drill", { destination: "nightly" }, guarded).perform(well());

    await expect(performing).rejects.toThrow("the run was aborted");
    expect(drills).toBe(0);
  });
});
