import { describe, expect, it } from "@jest/globals";
import { gateOpened, started, T0 } from "../timeline.ts";
import { byKey } from "../fixture.ts";
import { openPublisherFixture } from "./publisher-fixture.ts";

const GATE = "run:R1/gate:step_down.1";
const REMINDER = byKey("run:R1/remind:gate:step_down.1");
const ESCALATION = byKey("run:R1/escalate:gate:step_down.1");
const MINUTE = 60_000;
const HERE = { id: "C0OPS", name: "ops" };
const ELSEWHERE = { id: "C0MANAGERS", name: "managers" };
const waits = { remindAfterMs: 5 * MINUTE, escalateAfterMs: 15 * MINUTE, escalateTo: ELSEWHERE.id };

describe("a gate that nobody answers", () => {
  it("gets a reminder from whichever replica is sending, and is escalated once", async () => {
    await using fixture = await openPublisherFixture({
      publisher: { waits, channelOf: () => HERE.id },
      slack: { channels: [HERE, ELSEWHERE] },
    });
    fixture.runs.append("R1", started("R1"), ...gateOpened({ expiresAt: T0 + 60 * MINUTE }));
    await fixture.idle();
    await fixture.time.pass(4.9 * MINUTE);
    expect(fixture.slack.messages().filter(REMINDER)).toEqual([]);
    await fixture.restart();
    await fixture.time.pass(MINUTE / 5);
    await fixture.idle();
    expect(fixture.slack.messages().filter(REMINDER)).toHaveLength(1);
    await fixture.time.pass(11 * MINUTE);
    await fixture.idle();
    await fixture.time.pass(11 * MINUTE);
    await fixture.idle();
    expect(fixture.slack.messages().filter(REMINDER)).toHaveLength(1);
    const [escalation, ...others] = fixture.slack.messages().filter(ESCALATION);
    expect(others).toEqual([]);
    expect(escalation?.channel).toBe(ELSEWHERE.id);
    expect(escalation?.threadTs).toBeUndefined();
    const question = fixture.slack.messages().find(byKey(GATE));
    expect(JSON.stringify(escalation?.blocks)).toContain(`/archives/${HERE.id}/p${question?.ts.replace(".", "")}`);
  });

  it("gets no reminder once it is closed", async () => {
    await using fixture = await openPublisherFixture({ publisher: { waits } });
    fixture.runs.append("R1", started("R1"), ...gateOpened({ expiresAt: T0 + 60 * MINUTE }));
    await fixture.idle();
    fixture.runs.append("R1", { type: "GateExpired", at: T0 + 9000, gate: "step_down.1" });
    await fixture.idle();
    await fixture.time.pass(30 * MINUTE);
    await fixture.idle();
    expect(fixture.slack.messages().filter((message) => REMINDER(message) || ESCALATION(message))).toEqual([]);
  });
});
