import { describe, expect, it } from "@jest/globals";
import { Secret } from "../../../src/lib/secret.ts";
import { ACTIONS } from "../../../src/slack/ids.ts";
import { noopObserver } from "../../../src/slack/observer.ts";
import { started } from "../timeline.ts";
import { byKey, openBotFixture, until, USER_TOKEN, type BotFixture } from "../fixture.ts";

const SHARE = "Zk3vQ1c9xT7bLr0aYpW5uEoN8dHsJ2mG4iKfXtVqBzRw";

/** Everything that the bot sent, stored or logged, but not what the person wrote. */
function everythingOf({ slack, messages, runs, logs }: BotFixture): string {
  const sent = slack.payloads().map(({ body }) => body);
  return JSON.stringify([sent, [...messages.all.values()], runs.asked, logs]);
}

async function openRun(fixture: BotFixture): Promise<string> {
  fixture.runs.answer = ({ runId }) => ({ ok: true, runId });
  fixture.runs.append("R1", started("R1"));
  const card = await fixture.slack.waitForMessage(byKey("run:R1/card"));
  await fixture.bot.idle();
  return card.ts;
}

describe("a secret that a person pastes into a run's thread", () => {
  it("triggers a private warning to its author, is noted in the run without its text, and is counted", async () => {
    const refused: string[] = [];
    const observer = { ...noopObserver, refused: (reason: string) => void refused.push(reason) };
    await using fixture = await openBotFixture({ observer });
    const threadTs = await openRun(fixture);
    await fixture.slack.as("U0ALICE").say(`mine is ${SHARE}`, { threadTs });
    const warning = await fixture.slack.waitForEphemeral("U0ALICE", ({ text }) => text.includes("key share"));
    await until(() => fixture.runs.asked.length > 0);
    expect(warning.threadTs).toBe(threadTs);
    expect(fixture.runs.asked).toMatchObject([{ type: "note", runId: "R1" }]);
    expect(refused).toEqual(["secret"]);
    expect(fixture.slack.ephemerals("U0BOB")).toEqual([]);
    expect(everythingOf(fixture)).not.toContain(SHARE.slice(0, 12));
  });

  it("triggers one warning, though Slack delivers it twice", async () => {
    await using fixture = await openBotFixture();
    const threadTs = await openRun(fixture);
    fixture.slack.deliverTwice(true);
    await fixture.slack.as("U0ALICE").say(SHARE, { threadTs });
    await fixture.slack.waitForEphemeral("U0ALICE", ({ text }) => text.includes("key share"));
    await fixture.bot.idle();
    expect(fixture.slack.ephemerals("U0ALICE")).toHaveLength(1);
  });

  it("is found in an edit", async () => {
    await using fixture = await openBotFixture();
    const threadTs = await openRun(fixture);
    const ts = await fixture.slack.as("U0ALICE").say("my share follows", { threadTs });
    await fixture.slack.as("U0ALICE").edit(ts, SHARE);
    const warning = await fixture.slack.waitForEphemeral("U0ALICE", ({ text }) => text.includes("key share"));
    expect(JSON.stringify(warning)).not.toContain(SHARE);
  });

  it("is deleted when its author presses the button", async () => {
    await using fixture = await openBotFixture();
    await fixture.restart({ config: { ...fixture.options.config, deletionToken: new Secret(USER_TOKEN) } });
    const threadTs = await openRun(fixture);
    const ts = await fixture.slack.as("U0ALICE").say(SHARE, { threadTs });
    const warning = await fixture.slack.waitForEphemeral("U0ALICE", ({ text }) => text.includes("key share"));
    await fixture.slack.as("U0ALICE").click(warning.ts, ACTIONS.deleteMessage);
    await until(() => fixture.slack.deleted().length > 0);
    expect(fixture.slack.deleted()).toMatchObject([{ ts }]);
    await fixture.slack.waitForEphemeral("U0ALICE", ({ text }) => text.includes("is deleted"));
  });
});

describe("a secret that is edited into a message with replies", () => {
  it("is warned of in the channel, where the message stands", async () => {
    await using fixture = await openBotFixture();
    const alice = fixture.slack.as("U0ALICE");
    const ts = await alice.say("one moment");
    await fixture.slack.as("U0BOB").say("waiting", { threadTs: ts });
    await alice.edit(ts, "try hvs.CAESIMadeUp0Canary1MadeUp2Canary3MadeUp4");
    await fixture.bot.idle();
    expect(fixture.slack.ephemerals("U0ALICE")).toMatchObject([{ threadTs: undefined }]);
  });
});
