import { describe, expect, it } from "@jest/globals";
import { ACTIONS, BLOCKS, VIEWS } from "../../../src/slack/ids.ts";
import { gateOpened, started, stuck } from "../timeline.ts";
import { recordingObserver } from "../transport/serve.ts";
import { byKey, openBotFixture, type BotFixture } from "../fixture.ts";

const isGate = byKey("run:R1/gate:step_down.1");
const isStuck = byKey("run:R1/stuck:step_down:1");
const WORKING = "Still working on it";

/** Makes the run service slow until it is let go. */
function slow(fixture: BotFixture): () => void {
  let release = (): void => {};
  const gate = new Promise<void>((resolve) => (release = resolve));
  fixture.runs.answer = async () => {
    await gate;
    return { ok: false, why: "the outcome", code: "not-now" };
  };
  return () => release();
}

describe("a reply that takes longer than people wait", () => {
  it("is announced to who pressed a button, and follows", async () => {
    await using fixture = await openBotFixture({ delayNoticeMs: 50 });
    fixture.runs.append("R1", started("R1"), ...gateOpened());
    await fixture.bot.idle();
    const release = slow(fixture);
    await fixture.slack.as("U0BOB").click(isGate, ACTIONS.approve);
    await fixture.slack.waitForEphemeral("U0BOB", ({ text }) => text.includes(WORKING));
    release();
    await fixture.slack.waitForEphemeral("U0BOB", ({ text }) => text === "the outcome");
    expect(fixture.slack.ephemerals("U0BOB")).toHaveLength(2);
  });

  it("is announced to who typed a command, and follows", async () => {
    await using fixture = await openBotFixture({ delayNoticeMs: 50 });
    let release = (): void => {};
    const gate = new Promise<void>((resolve) => (release = resolve));
    fixture.runs.answerStart = async () => {
      await gate;
      return { ok: true, runId: "R7" };
    };
    await fixture.slack.as("U0ALICE").slash("/vault", "runbook sealed-node prod vault-2");
    await fixture.slack.waitForEphemeral("U0ALICE", ({ text }) => text.includes(WORKING));
    release();
    await fixture.slack.waitForEphemeral("U0ALICE", ({ text }) => text.includes("R7"));
    expect(fixture.runs.started).toHaveLength(1);
  });

  it("is announced to who submitted a form, which closes, and follows", async () => {
    await using fixture = await openBotFixture({ ackBudgetMs: 50 });
    fixture.runs.append("R1", started("R1"), ...stuck());
    await fixture.bot.idle();
    await fixture.slack.as("U0ALICE").click(isStuck, ACTIONS.skip);
    await fixture.slack.waitForView("U0ALICE", VIEWS.skip);
    await fixture.bot.idle();
    const release = slow(fixture);
    expect(await fixture.slack.as("U0ALICE").submit(VIEWS.skip, { [BLOCKS.reason]: "x" })).toEqual({
      outcome: "closed",
    });
    await fixture.slack.waitForEphemeral("U0ALICE", ({ text }) => text.includes(WORKING));
    release();
    await fixture.slack.waitForEphemeral("U0ALICE", ({ text }) => text === "the outcome");
  });

  it("is not announced when it is there in time", async () => {
    await using fixture = await openBotFixture();
    fixture.runs.append("R1", started("R1"), ...gateOpened());
    await fixture.bot.idle();
    fixture.runs.answer = () => ({ ok: false, why: "the outcome", code: "not-now" });
    await fixture.slack.as("U0BOB").click(isGate, ACTIONS.approve);
    await fixture.bot.idle();
    expect(fixture.slack.ephemerals("U0BOB").map(({ text }) => text)).toEqual(["the outcome"]);
  });
});

describe("before it is known which workspace is ours", () => {
  it("nothing is done, and people are told to try again; then it is", async () => {
    const observer = recordingObserver();
    await using fixture = await openBotFixture({ observer });
    await fixture.bot.stop();
    fixture.runs.append("R1", started("R1"), ...gateOpened());
    for (let index = 0; index < 6; index++) fixture.slack.failNext("auth.test", { error: "invalid_auth" });
    await fixture.restart({ observer });
    await fixture.slack.waitForMessage(isGate);
    fixture.runs.answer = () => ({ ok: true, runId: "R1" });
    let tries = 0;
    while (fixture.runs.asked.length === 0 && tries < 10) {
      await fixture.slack.as("U0BOB").click(isGate, ACTIONS.approve);
      await fixture.bot.idle();
      tries += 1;
    }
    const replies = fixture.slack.ephemerals("U0BOB").map(({ text }) => text);
    expect(replies.length).toBe(tries - 1);
    expect(replies.length).toBeGreaterThan(0);
    for (const text of replies) expect(text).toContain("Try again in a moment");
    expect(observer.refusals).toEqual([]);
  });
});
