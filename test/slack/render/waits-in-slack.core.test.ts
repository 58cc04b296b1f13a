import { describe, expect, it } from "@jest/globals";
import { ACTIONS } from "../../../src/slack/ids.ts";
import { bob, gateOpened, started, T0 } from "../timeline.ts";
import { byKey, openBotFixture, type BotFixture } from "../fixture.ts";
import { MINUTE } from "./render.ts";

const REMINDER = "run:R1/remind:gate:step_down.1";
const ESCALATION = "run:R1/escalate:gate:step_down.1";

/** A gate is open in Slack; so many minutes pass. */
async function wait(fixture: BotFixture, minutes: number): Promise<void> {
  await fixture.time.pass(minutes * MINUTE);
  await fixture.bot.idle();
}

const count = ({ slack }: BotFixture, key: string): number => slack.messages().filter(byKey(key)).length;

describe("a gate that nobody answers", () => {
  it("gets one reminder after five minutes, and none once it is answered", async () => {
    await using fixture = await openBotFixture({}, { sameTime: true });
    fixture.runs.append("R1", started("R1"), ...gateOpened({ expiresAt: T0 + 60 * MINUTE }));
    await fixture.bot.idle();
    await wait(fixture, 4);
    expect(count(fixture, REMINDER)).toBe(0);
    await wait(fixture, 1.1);
    expect(count(fixture, REMINDER)).toBe(1);
    expect(fixture.slack.messages().find(byKey(REMINDER))?.text).toMatch(/^<@U0BOB> :bell:/u);
    await wait(fixture, 12);
    expect(count(fixture, REMINDER)).toBe(1);
    expect(count(fixture, ESCALATION)).toBe(0);
    fixture.runs.append("R1", {
      type: "GateRejected",
      at: T0 + 20 * MINUTE,
      gate: "step_down.1",
      by: bob,
      reason: "no",
    });
    await fixture.bot.idle();
    expect(JSON.stringify(fixture.slack.messages().find(byKey("run:R1/gate:step_down.1")))).not.toContain(
      ACTIONS.approve,
    );
  });

  it("is escalated once after 15 minutes, also by a replica that takes over", async () => {
    const config = { escalateTo: "U0CAROL" };
    await using fixture = await openBotFixture({}, { sameTime: true });
    await fixture.restart({ config: { ...fixture.options.config, ...config } });
    fixture.runs.append("R1", started("R1"), ...gateOpened({ expiresAt: T0 + 60 * MINUTE }));
    await fixture.bot.idle();
    await wait(fixture, 16);
    expect(count(fixture, ESCALATION)).toBe(1);
    expect(fixture.slack.messages().find(byKey(ESCALATION))?.text).toMatch(/^<@U0CAROL> :mega: \*No answer\*/u);
    await fixture.restart({ config: { ...fixture.options.config, ...config } });
    await wait(fixture, 5);
    expect(count(fixture, ESCALATION)).toBe(1);
  });

  it("counts down in its message", async () => {
    await using fixture = await openBotFixture({}, { sameTime: true });
    fixture.runs.append("R1", started("R1"), ...gateOpened());
    await fixture.bot.idle();
    await wait(fixture, 26);
    const key = "run:R1/gate:step_down.1";
    expect(JSON.stringify(fixture.slack.messages().find(byKey(key)))).toContain("less than 5 min left");
  });
});
