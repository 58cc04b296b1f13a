import { describe, expect, it } from "@jest/globals";
import express from "express";
import { Secret } from "../../../src/lib/secret.ts";
import { startSlackBot } from "../../../src/slack/start-bot.ts";
import { createDeferredHandler } from "../../../src/slack/transport/transport.ts";
import { startHttpServer } from "../../../src/web/server/server.ts";
import { openBotFixture } from "../fixture.ts";

const SIGNING_SECRET = new Secret("stand-in signing secret");

describe("the bot behind the program's server", () => {
  it("returns 503 while it starts, then verifies the URL and replies to people, over signed requests alone", async () => {
    await using fixture = await openBotFixture({}, { sameTime: true });
    await fixture.bot.stop();
    const late = createDeferredHandler();
    const router = express.Router();
    router.post("/slack/events", (request, response) => void late.handle(request, response));
    const server = await startHttpServer({ listen: "127.0.0.1:0", routers: [router] });
    fixture.slack.http(`${server.address}/slack/events`);
    expect(await fixture.slack.verifyUrl()).toBe(false);
    const { config } = fixture.options;
    const bot = await startSlackBot({
      ...fixture.options,
      config: { ...config, mode: "http", signingSecret: SIGNING_SECRET },
    });
    late.become(bot.handle ?? late.handle);
    expect(await fixture.slack.verifyUrl()).toBe(true);
    expect(await fixture.slack.as("U0ALICE").slash("/vault", "help")).toEqual({ outcome: "acked", payload: {} });
    await fixture.slack.waitForEphemeral("U0ALICE", () => true);
    expect(fixture.slack.connections()).toBe(0);
    await bot.stop();
    expect(await fixture.slack.as("U0ALICE").slash("/vault", "help")).toEqual({ outcome: "dispatch_failed" });
    await server.close();
  });
});
