import { describe, expect, it } from "@jest/globals";
import type { ActionServices } from "../../../src/actions/services.ts";
import { finalNodesText } from "../../../src/runs/engine/final-nodes.ts";
import type { FinishedRun } from "../../../src/runs/engine/run.ts";
import { firstScreens } from "../screen/first-screens.ts";
import { settled } from "./manual-time.ts";
import { alice, approved, createRunnerFixture, REMOVE, runbookOf, started } from "./runner-fixture.ts";

const node = (name: string, state: string, version = "1.0.0") => ({ name, state, word: state, version });
const HEALTHY = [node("vault-0", "active"), node("vault-1", "standby")];
const DEGRADED = [node("vault-0", "active"), node("vault-1", "sealed")];

const TASK = { id: "work", manual: "Work." };
const ENDINGS = {
  aborted: { steps: [TASK], request: { type: "abort", reason: "late" } },
  stopped: { steps: [TASK, { id: "end", say: "No.", finish: "stopped" }], request: { type: "confirm-manual" } },
  failed: {
    steps: [TASK, { id: "look", check: "test.peers", expect: "!result.known", onFailure: "stop" }],
    request: { type: "confirm-manual" },
  },
  resolved: { steps: [TASK], request: { type: "confirm-manual" } },
};

async function end(result: keyof typeof ENDINGS, readNodes: ActionServices["readNodes"]) {
  const { steps, request } = ENDINGS[result];
  const fixture = createRunnerFixture(runbookOf(...steps), { readNodes });
  const instance = await fixture.begun();
  const runId = await started(instance);
  const response = instance.service.request({ ...request, step: "work", runId, by: alice });
  await settled();
  await fixture.time.advance(5000);
  await response;
  const events = (await fixture.store.runs.read(runId)).map(({ event }) => event);
  const run = (await instance.service.get(runId))?.run as FinishedRun;
  expect(run.result).toBe(result);
  return { run, events, text: finalNodesText(run) };
}

describe("the end of a run", () => {
  it.each(["aborted", "stopped", "failed", "resolved"] as const)(
    "shows each node's state on every surface when it is %s",
    async (result) => {
      const { events } = await end(result, async () => DEGRADED);

      expect(firstScreens(events)).toEqual(
        Array.from({ length: 3 }, () => expect.stringMatching(/vault-0 \(active\), vault-1 \(sealed\)/u)),
      );
    },
  );

  it("leaves healthy nodes out only when it is resolved", async () => {
    expect((await end("resolved", async () => HEALTHY)).text).toBeUndefined();
    expect((await end("aborted", async () => HEALTHY)).text).toContain("vault-1 (standby)");
  });

  it("gives versions that differ, and does not pass off a stopped node's version as current", async () => {
    const { text } = await end("aborted", async () => [
      node("vault-0", "active", "2.0.0"),
      node("vault-1", "unreachable"),
    ]);

    expect(text).toMatch(/vault-0 \(active, 2\.0\.0\), vault-1 \(unreachable, last seen with 1\.0\.0\)/u);
  });

  it.each([
    ["fails", async () => await Promise.reject(new Error("broken"))],
    ["hangs", async () => await new Promise<never>(() => {})],
  ])("comes although the reading %s, and says that it has none", async (_how, readNodes) => {
    const { run, text } = await end("aborted", readNodes);

    expect(run.annotations?.nodes).toEqual([]);
    expect(text).toBeDefined();
  });

  it("does not wait for a reading if an approved call is about to be made", async () => {
    const fixture = createRunnerFixture(runbookOf(REMOVE), {
      readNodes: async () => await new Promise<never>(() => {}),
    });
    const instance = await fixture.begun();
    const runId = await started(instance);
    fixture.outside.preconditions = async () => await new Promise<never>(() => {});
    await approved(instance, runId);

    expect(await instance.service.request({ type: "abort", runId, by: alice, reason: "late" })).toMatchObject({
      ok: true,
    });
    expect(fixture.asked).not.toContain("perform");
  });
});
