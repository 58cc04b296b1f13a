import { describe, expect, it } from "@jest/globals";
import { KEYS } from "../../../src/slack/ids.ts";
import { checked, finished, started } from "../timeline.ts";
import { byKey, textOf } from "../fixture.ts";
import { openPublisherFixture } from "./publisher-fixture.ts";

const HOURS = 2 * 3_600_000;

describe("a sender whose clock is set back by two hours", () => {
  it("edits a card within seconds, and does not wait until its clock has caught up", async () => {
    await using press = await openPublisherFixture({ still: true });
    let shiftMs = HOURS;
    press.publisher = press.another({ clock: { now: () => press.time.clock.now() + shiftMs } });
    press.publisher.start();
    press.runs.append("R1", started("R1"));
    await press.idle();

    shiftMs = 0;
    const setBackAt = press.time.clock.now();
    press.runs.append("R1", ...checked(), finished());
    await press.idle();

    expect(textOf(press.slack.messages().find(byKey(KEYS.runCard("R1"))))).toContain("Resolved");
    expect(press.time.clock.now() - setBackAt).toBeLessThan(10_000);
    expect(press.logs.filter((line) => line.includes("the clock was set back"))).toHaveLength(1);
  });
});
