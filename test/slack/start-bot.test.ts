import { describe, expect, it } from "@jest/globals";
import { startSlackBot } from "../../src/slack/start-bot.ts";
import { alertGroup, started } from "./timeline.ts";
import { openBotFixture, until, type BotFixture } from "./fixture.ts";

describe("starting the bot", () => {
  it.each([
    {
      name: "the Web API takes calls and never answers",
      hush: ({ slack }: BotFixture): void => slack.failNext("apps.connections.open", "silent"),
    },
    {
      name: "the WebSocket host takes connections and never answers",
      hush: ({ slack }: BotFixture): void => slack.mute(),
    },
  ])("waits for nothing from slack when $name", async ({ hush }) => {
    await using fixture = await openBotFixture();
    await fixture.bot.stop();
    hush(fixture);
    const logged = fixture.logs.length;
    fixture.bot = await startSlackBot(fixture.options);
    expect(fixture.bot.state()).toBe("connecting");
    expect(fixture.logs.slice(logged)).toEqual([]);
  });

  it("connects in the background when slack speaks again, and says what was to be said", async () => {
    await using fixture = await openBotFixture({ connectMs: 200 });
    await fixture.bot.stop();
    fixture.runs.append("R1", started("R1"));
    fixture.slack.mute();
    fixture.bot = await startSlackBot(fixture.options);
    await until(() => fixture.logs.some((line) => line.includes("no connection in time")));
    fixture.slack.unmute();
    await until(() => fixture.bot.state() === "connected");
    await fixture.bot.idle();
    expect(fixture.slack.messages()).toHaveLength(1);
  });

  it("does not fail when the outbox cannot be read: it says everything later", async () => {
    await using fixture = await openBotFixture();
    await fixture.bot.stop();
    await fixture.alerts.put(alertGroup());
    fixture.runs.append("R1", started("R1"));
    let failures = 2;
    const { outbox } = fixture.options;
    const due: typeof outbox.due = async (at, limit) => {
      if (failures-- > 0) throw new Error("the store is away");
      return await outbox.due(at, limit);
    };
    await fixture.restart({ outbox: { ...outbox, due } });
    await fixture.bot.idle();
    expect(fixture.slack.messages()).toHaveLength(2);
    expect(fixture.logs.filter((line) => line.includes("cannot read what slack should show"))).toHaveLength(2);
  });

  it("says everything else when one run cannot be read", async () => {
    await using fixture = await openBotFixture();
    await fixture.bot.stop();
    await fixture.alerts.put(alertGroup());
    const { key } = alertGroup();
    fixture.runs.append("R1", started("R1", { surface: "cli", alertGroup: key }));
    fixture.runs.append("R2", started("R2", { surface: "cli", alertGroup: key }));
    let damaged = true;
    const get: typeof fixture.runs.get = async (runId) => {
      if (damaged && runId === "R1") throw new Error("event 3 is damaged");
      return await fixture.runs.get(runId);
    };
    await fixture.restart({ runs: { ...fixture.runs, get } });
    await until(() => fixture.messages.all.get("run:R2/card")?.ts !== undefined);
    expect(fixture.slack.messages()).toHaveLength(2);
    damaged = false;
    await fixture.bot.idle();
    expect(fixture.slack.messages()).toHaveLength(3);
  });
});

describe("a bot without a secret that its mode needs", () => {
  it.each([
    { mode: "socket", missing: "slack.appToken" },
    { mode: "http", missing: "slack.signingSecret" },
  ] as const)("is not started: $mode", async ({ mode, missing }) => {
    await using fixture = await openBotFixture();
    const { botToken, channel, apiUrl } = fixture.options.config;
    const starting = startSlackBot({ ...fixture.options, config: { mode, botToken, channel, apiUrl } });
    await expect(starting).rejects.toMatchObject({ reason: "refused", message: expect.stringContaining(missing) });
  });
});
