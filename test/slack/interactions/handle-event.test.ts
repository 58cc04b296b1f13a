import { describe, expect, it } from "@jest/globals";
import { recordingObserver } from "../transport/serve.ts";
import { CHANNEL, openBotFixture, type BotFixture } from "../fixture.ts";

const home = { type: "app_home_opened", user: "U0ALICE", tab: "home", channel: "D1", event_ts: "1.1" };

async function subjects({ options }: BotFixture): Promise<readonly string[]> {
  return (await options.outbox.due(Number.MAX_SAFE_INTEGER, 100)).map(({ subject }) => subject);
}

describe("events", () => {
  it("of a person who opens their Home make it true", async () => {
    await using fixture = await openBotFixture();
    await fixture.slack.event(home);
    expect(await fixture.slack.waitForHome("U0ALICE", () => true)).toMatchObject({ type: "home" });
  });

  it("of another tab, and those that are not subscribed to, do nothing", async () => {
    await using fixture = await openBotFixture();
    for (const event of [{ ...home, tab: "messages" }, { type: "team_join", user: { id: "U1" } }, { type: "made_up" }])
      await fixture.slack.event(event);
    await fixture.bot.idle();
    expect(await subjects(fixture)).toEqual([]);
    expect(fixture.logs.filter((line) => /^(?:warn|error)/u.test(line))).toEqual([]);
  });

  it.each(["subteam_members_changed", "subteam_updated"])("%s: groups are fetched again", async (type) => {
    let forgotten = 0;
    await using fixture = await openBotFixture({ forgetGroups: () => void (forgotten += 1) });
    await fixture.slack.event({ type, subteam_id: "S1", team_id: "T0STANDIN" });
    await fixture.bot.idle();
    expect(forgotten).toBe(1);
  });

  it("with a secret in them warn its author once, however often and under whatever id they come", async () => {
    const observer = recordingObserver();
    await using fixture = await openBotFixture({ observer });
    const token = `hvs.${"Canary7".repeat(5)}`;
    const message = {
      type: "message",
      channel: CHANNEL,
      user: "U0ALICE",
      text: `use ${token}`,
      ts: "5.5",
      event_ts: "5.5",
    };
    await fixture.slack.event(message, { eventId: "Ev1" });
    await fixture.slack.event(message, { eventId: "Ev1" });
    await fixture.slack.event(message, { eventId: "Ev2" });
    await fixture.bot.idle();
    expect(fixture.slack.ephemerals("U0ALICE")).toHaveLength(1);
    expect(observer.refusals).toEqual(["secret", "replayed", "replayed"]);
    expect(`${fixture.logs.join("\n")}${JSON.stringify(fixture.slack.payloads())}`).not.toContain(token);
  });

  it("of messages that no person wrote take no row in the store", async () => {
    let refreshes = 0;
    await using fixture = await openBotFixture({
      inbox: { first: async () => await Promise.resolve((refreshes += 1) > 0) },
    });
    await fixture.slack.event({ type: "message", channel: CHANNEL, bot_id: "B1", text: "x", ts: "5.6" });
    await fixture.slack.event({
      type: "message",
      channel: CHANNEL,
      subtype: "channel_join",
      user: "U0ALICE",
      ts: "5.7",
    });
    await fixture.bot.idle();
    expect(refreshes).toBe(0);
  });
});
