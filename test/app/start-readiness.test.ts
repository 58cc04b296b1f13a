import { describe, expect, it } from "@jest/globals";
import { createReadiness } from "../../src/app/start-server.ts";
import type { Config } from "../../src/config/schema.ts";
import type { SlackBot } from "../../src/slack/start-bot.ts";

const WAITS = { ready: false, why: "Slack is not connected yet" };
const READY = { ready: true };
// Nothing of it is read.
const slack = {} as NonNullable<Config["slack"]>;

/** A program that starts: its readiness, with Slack's state and the time in the test's hands. */
function starting(config: Pick<Config, "slack">) {
  const fixture: { now: number; state: ReturnType<SlackBot["state"]> | undefined } = { now: 0, state: undefined };
  const ready = createReadiness({
    config,
    bot: () => {
      const { state } = fixture;
      return state === undefined ? undefined : { state: () => state };
    },
    clock: { now: () => fixture.now },
  });
  return { fixture, ready };
}

describe("readiness", () => {
  it("is there at once without Slack", () => {
    expect(starting({ slack: undefined }).ready()).toEqual(READY);
  });

  it("waits for Slack's first connection, so that a rolling update always leaves one that Slack can reach", () => {
    const { fixture, ready } = starting({ slack });
    expect(ready()).toEqual(WAITS);
    fixture.state = "connecting";
    expect(ready()).toEqual(WAITS);
    fixture.state = "connected";
    expect(ready()).toEqual(READY);
  });

  it("waits no longer than ten seconds: the exporter works without Slack", () => {
    const { fixture, ready } = starting({ slack });
    fixture.now = 9_999;
    expect(ready()).toEqual(WAITS);
    fixture.now = 10_000;
    expect(ready()).toEqual(READY);
  });

  it("stays ready, whatever Slack does", () => {
    const { fixture, ready } = starting({ slack });
    fixture.state = "connected";
    ready();
    fixture.state = "connecting";
    expect(ready()).toEqual(READY);
  });
});
