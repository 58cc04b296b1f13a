import { describe, expect, it } from "@jest/globals";
import { viewRun } from "../../../src/runs/engine/view.ts";
import { settled } from "./manual-time.ts";
import {
  alice,
  approved,
  expectAccepted,
  createRunnerFixture,
  eventTypes,
  openRun,
  phaseOrResult,
  started,
} from "./runner-fixture.ts";

/** A run whose call has begun, and goes on until the test ends it or its signal aborts. */
async function calling({ isInterruptible = false } = {}) {
  const fixture = createRunnerFixture();
  const response = Promise.withResolvers<Record<string, never>>();
  const call = { report: (_text: string): void => undefined, isAborted: false, end: () => response.resolve({}) };
  fixture.outside.isInterruptible = isInterruptible;
  fixture.outside.perform = async (signal, progress) => {
    call.report = (text) => progress?.(text);
    signal.addEventListener("abort", () => {
      call.isAborted = true;
      response.reject(new Error("broken off"));
    });
    return await response.promise;
  };
  const instance = await fixture.begun();
  const runId = await started(instance);
  await approved(instance, runId);
  const shown = async () => viewRun(await openRun(instance, runId)).progress;
  const recorded = async () => (await eventTypes(fixture, runId)).filter((type) => type === "Polled").length;
  return { fixture, instance, runId, call, shown, recorded };
}

describe("the progress of a long call", () => {
  it("is shown after a second, as the latest text", async () => {
    const { fixture, call, shown } = await calling();
    call.report("1 MiB saved");
    call.report("2 MiB saved");
    expect(await shown()).toBeUndefined();

    await fixture.time.advance(1000);

    expect(await shown()).toBe("2 MiB saved");
  });

  it("is recorded every ten seconds while only its numbers change", async () => {
    const { fixture, call, shown, recorded } = await calling();

    for (let second = 1; second <= 21; second += 1) {
      call.report(`${second} ${second < 5 ? "MiB" : "GiB"} saved`);
      await fixture.time.advance(1000);
    }

    expect(await recorded()).toBe(3);
    expect(await shown()).toBe("21 GiB saved");
  });

  it("does not delay a new text behind changing numbers", async () => {
    const { fixture, call, shown } = await calling();
    call.report("1 MiB fetched");
    await fixture.time.advance(1000);
    call.report("2 MiB fetched");
    call.report("waiting for key shares");

    await fixture.time.advance(1000);

    expect(await shown()).toBe("waiting for key shares");
  });

  it("leaves nothing in the journal if the call is quick, or reports after its response", async () => {
    const { fixture, call, recorded } = await calling();
    call.report("1 MiB saved");
    call.end();
    await settled();
    call.report("late");

    await fixture.time.advance(2000);

    expect(await recorded()).toBe(0);
  });
});

describe("a call that may be broken off", () => {
  it("ends when its run is aborted", async () => {
    const { fixture, instance, runId, call } = await calling({ isInterruptible: true });

    await expectAccepted(instance, { type: "abort", runId, by: alice, reason: "not today" });
    expect(call.isAborted).toBe(true);
    await fixture.time.advance(10_000);

    expect(await phaseOrResult(instance, runId)).toBe("aborted");
  });

  it("does not hold up a stop, and the next instance probes for its effect", async () => {
    const { fixture, instance, runId, call } = await calling({ isInterruptible: true });

    await instance.service.stop();

    expect(call.isAborted).toBe(true);
    expect(await phaseOrResult(await fixture.begun(2), runId)).toBe("probing");
  });

  it("is the exception: any other call goes on when its run is aborted", async () => {
    const { instance, runId, call } = await calling();

    await expectAccepted(instance, { type: "abort", runId, by: alice, reason: "not today" });

    expect(call.isAborted).toBe(false);
  });
});
