import { describe, expect, it } from "@jest/globals";
import { attempted, gateOpened, started, T0 } from "../timeline.ts";
import { byKey, textOf } from "../fixture.ts";
import { mostWithin, openPublisherFixture, type PublisherFixture } from "./publisher-fixture.ts";

/** When the call of `attempted` leaves. */
const SINCE = T0 + 4000;
const keyOf = (runId: string): string => `run:${runId}/card`;

async function calling(...runIds: readonly string[]): Promise<PublisherFixture> {
  const fixture = await openPublisherFixture();
  await fixture.time.pass(SINCE - fixture.time.clock.now());
  for (const runId of runIds) fixture.runs.append(runId, started(runId), ...attempted());
  await fixture.idle();
  return fixture;
}

/** The longest time since the call left in which a run's thread showed nothing new. */
function longestUpdateGap({ slack, calls, time }: PublisherFixture, runId: string): number {
  const ts = slack.messages().find(byKey(keyOf(runId)))?.ts;
  const times = calls.filter(({ about }) => about === keyOf(runId) || about === ts).map(({ at }) => at);
  return Math.max(...[...times, time.clock.now()].map((at, index) => at - (times[index - 1] ?? SINCE)));
}

describe("a call that takes long", () => {
  it("shows its time on the card at least every ten seconds, and stores no event for it", async () => {
    await using fixture = await calling("R1");
    await fixture.time.pass(62_000);
    const [card, ...thread] = fixture.slack.messages();
    expect(thread).toEqual([]);
    expect(textOf(card)).toContain("Running for 56s");
    expect(longestUpdateGap(fixture, "R1")).toBeLessThanOrEqual(10_000);
    expect((await fixture.runs.get("R1"))?.version).toBe(3);
  });

  it("stops counting when the step ends", async () => {
    await using fixture = await calling("R1");
    await fixture.time.pass(20_000);
    const at = fixture.time.clock.now();
    fixture.runs.append("R1", { type: "StepSucceeded", at, step: "step_down", result: {}, text: "", by: undefined });
    await fixture.idle();
    const calls = fixture.calls.length;
    await fixture.time.pass(30_000);
    expect(textOf(fixture.slack.messages().find(byKey(keyOf("R1"))))).not.toContain("Running for");
    expect(fixture.calls).toHaveLength(calls);
  });

  it("gets no message while it is shorter than eight seconds", async () => {
    await using fixture = await calling("R1");
    await fixture.time.pass(7000);
    expect(fixture.slack.messages()).toHaveLength(1);
  });

  it("keeps that interval beside two others", async () => {
    const runIds = ["R1", "R2", "R3"];
    await using fixture = await calling(...runIds);
    await fixture.time.pass(130_000);
    expect(Math.max(...runIds.map((runId) => longestUpdateGap(fixture, runId)))).toBeLessThanOrEqual(10_000);
  });

  it("stays within Slack's edits among many, and leaves room for a gate", async () => {
    await using fixture = await calling(...Array.from({ length: 10 }, (_, index) => `R${index}`));
    fixture.runs.append("G", started("G"), ...gateOpened());
    await fixture.time.pass(90_000);
    fixture.runs.append("G", { type: "GateExpired", at: fixture.time.clock.now(), gate: "step_down.1" });
    await fixture.time.pass(1000);
    expect(fixture.slack.messages().find(byKey("run:G/gate:step_down.1"))?.text).toMatch(/expired/iu);
    expect(mostWithin(fixture.calls, "update", 60_000)).toBeLessThanOrEqual(40);
  });
});
