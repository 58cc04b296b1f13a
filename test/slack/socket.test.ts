import { describe, expect, it } from "@jest/globals";
import { ACTIONS } from "../../src/slack/ids.ts";
import { gateOpened, started, T0 } from "./timeline.ts";
import { byKey, openBotFixture, until, type BotFixture } from "./fixture.ts";

/** Waits until the bot has a connection again, by pressing on until a command is taken. */
async function reconnected(fixture: BotFixture): Promise<void> {
  let outcome = "dispatch_failed";
  while (outcome !== "acked") {
    await until(() => fixture.slack.connections() > 0 && fixture.bot.state() === "connected");
    outcome = (await fixture.slack.as("U0DAVE").slash("/vault", "help")).outcome;
  }
}

describe("the connection to slack", () => {
  it.each([
    {
      name: "slack asks it to (disconnect, refresh_requested)",
      end: (fixture: BotFixture): void => fixture.slack.disconnectAll(),
    },
    { name: "the connection breaks without a word", end: (fixture: BotFixture): void => fixture.slack.dropAll() },
  ])("is made again at once when $name, and nothing is lost", async ({ end }) => {
    await using fixture = await openBotFixture();
    fixture.runs.append("R1", started("R1"), ...gateOpened());
    await fixture.bot.idle();
    for (let round = 0; round < 3; round++) {
      end(fixture);
      fixture.runs.append("R1", { type: "Said", at: T0 + round, text: `round ${round}`, by: undefined });
      await reconnected(fixture);
    }
    await fixture.bot.idle();
    expect(
      ["round 0", "round 1", "round 2"].map(
        (text) => fixture.slack.messages().filter((message) => message.text.includes(text)).length,
      ),
    ).toEqual([1, 1, 1]);
    fixture.runs.answer = () => ({ ok: false, why: "heard", code: "role" });
    await fixture.slack.as("U0BOB").click(byKey("run:R1/gate:step_down.1"), ACTIONS.approve);
    await fixture.slack.waitForEphemeral("U0BOB", ({ text }) => text === "heard");
  });

  it("is tried again after attempts that slack never responds to, however many", async () => {
    await using fixture = await openBotFixture({ connectMs: 200 });
    fixture.slack.mute();
    fixture.slack.dropAll();
    const failed = (): number => fixture.logs.filter((line) => line.includes("no connection in time")).length;
    await until(() => failed() >= 3);
    expect(fixture.bot.state()).toBe("connecting");
    fixture.slack.unmute();
    await reconnected(fixture);
    expect(fixture.waits).toEqual(expect.arrayContaining([500, 1000, 2000]));
  });

  it("is not needed to start: what was to be said is said when slack is back", async () => {
    await using fixture = await openBotFixture();
    await fixture.bot.stop();
    fixture.runs.append("R1", started("R1"));
    for (let index = 0; index < 3; index++) {
      fixture.slack.failNext("apps.connections.open", { status: 503 });
      fixture.slack.failNext("chat.postMessage", { status: 503 });
    }
    await fixture.restart();
    await fixture.bot.idle();
    await reconnected(fixture);
    expect(fixture.slack.messages()).toHaveLength(1);
  });

  it("reports to the operator when slack refuses the bot token", async () => {
    await using fixture = await openBotFixture();
    fixture.slack.failNext("auth.test", { error: "invalid_auth" });
    fixture.slack.dropAll();
    await reconnected(fixture);
    await fixture.slack.as("U0DAVE").slash("/vault", "help");
    await fixture.bot.idle();
    expect(fixture.logs.join("\n")).toContain("slack refuses the bot token");
  });

  it("closes when the bot is stopped, and takes nothing any more", async () => {
    await using fixture = await openBotFixture();
    await fixture.bot.stop();
    expect(fixture.bot.state()).toBe("stopped");
    expect(fixture.slack.connections()).toBe(0);
    expect(await fixture.slack.as("U0ALICE").slash("/vault", "help")).toEqual({ outcome: "dispatch_failed" });
  });
});
