import { describe, expect, it } from "@jest/globals";
import { attempted, gateOpened, started, T0 } from "../timeline.ts";
import { byKey, textOf } from "../world.ts";
import { mostWithin, openPress, type Press } from "./press.ts";

/** When the call of `attempted` leaves. */
const SINCE = T0 + 4000;
const keyOf = (runId: string): string => `run:${runId}/card`;

async function calling(...runIds: readonly string[]): Promise<Press> {
  const world = await openPress();
  await world.time.pass(SINCE - world.time.clock.now());
  for (const runId of runIds) world.runs.append(runId, started(runId), ...attempted());
  await world.idle();
  return world;
}

/** The longest time since the call left in which a run's thread showed nothing new. */
function longestUpdateGap({ slack, calls, time }: Press, runId: string): number {
  const ts = slack.messages().find(byKey(keyOf(runId)))?.ts;
  const times = calls.filter(({ about }) => about === keyOf(runId) || about === ts).map(({ at }) => at);
  return Math.max(...[...times, time.clock.now()].map((at, index) => at - (times[index - 1] ?? SINCE)));
}

describe("a call that takes long", () => {
  it("shows its time on the card at least every ten seconds, and stores no event for it", async () => {
    await using world = await calling("R1");
    await world.time.pass(62_000);
    const [card, ...thread] = world.slack.messages();
    expect(thread).toEqual([]);
    expect(textOf(card)).toContain("Running for 56s");
    expect(longestUpdateGap(world, "R1")).toBeLessThanOrEqual(10_000);
    expect((await world.runs.get("R1"))?.version).toBe(3);
  });

  it("stops counting when the step ends", async () => {
    await using world = await calling("R1");
    await world.time.pass(20_000);
    const at = world.time.clock.now();
    world.runs.append("R1", { type: "StepSucceeded", at, step: "step_down", result: {}, text: "", by: undefined });
    await world.idle();
    const calls = world.calls.length;
    await world.time.pass(30_000);
    expect(textOf(world.slack.messages().find(byKey(keyOf("R1"))))).not.toContain("Running for");
    expect(world.calls).toHaveLength(calls);
  });

  it("gets no message while it is shorter than eight seconds", async () => {
    await using world = await calling("R1");
    await world.time.pass(7000);
    expect(world.slack.messages()).toHaveLength(1);
  });

  it("keeps that interval beside two others", async () => {
    const runIds = ["R1", "R2", "R3"];
    await using world = await calling(...runIds);
    await world.time.pass(130_000);
    expect(Math.max(...runIds.map((runId) => longestUpdateGap(world, runId)))).toBeLessThanOrEqual(10_000);
  });

  it("stays within Slack's edits among many, and leaves room for a gate", async () => {
    await using world = await calling(...Array.from({ length: 10 }, (_, index) => `R${index}`));
    world.runs.append("G", started("G"), ...gateOpened());
    await world.time.pass(90_000);
    world.runs.append("G", { type: "GateExpired", at: world.time.clock.now(), gate: "step_down.1" });
    await world.time.pass(1000);
    expect(world.slack.messages().find(byKey("run:G/gate:step_down.1"))?.text).toMatch(/expired/iu);
    expect(mostWithin(world.calls, "update", 60_000)).toBeLessThanOrEqual(40);
  });
});
