import { expect, it } from "@jest/globals";
import { Secret } from "../../src/lib/secret.ts";
import { ACTIONS } from "../../src/slack/ids.ts";
import { APP_TOKEN, BOT_TOKEN, byKey, CHANNEL, openBotFixture } from "./fixture.ts";
import { gateOpened, started, T0 } from "./timeline.ts";

const TOKEN = "hvs.CAESIMadeUp0Canary1MadeUp2Canary3MadeUp4";
const MINUTE = 60_000;

async function openAtGate(directMessages: boolean) {
  const fixture = await openBotFixture({}, { sameTime: true });
  const tokens = { appToken: new Secret(APP_TOKEN), botToken: new Secret(BOT_TOKEN) };
  const waits = { remindAfterMs: MINUTE, escalateAfterMs: 2 * MINUTE, escalateTo: "U0ALICE" };
  await fixture.restart({
    config: { ...tokens, ...waits, channel: CHANNEL, apiUrl: fixture.slack.apiUrl, directMessages },
  });
  fixture.runs.append("R1", started("R1"), ...gateOpened({ expiresAt: T0 + 60 * MINUTE }));
  await fixture.bot.idle();
  return fixture;
}

it.each([true, false])(
  "mentions the people of a gate, its reminder and its escalation with directMessages: %s",
  async (directMessages) => {
    await using fixture = await openAtGate(directMessages);
    await fixture.time.pass(3 * MINUTE);
    await fixture.bot.idle();

    const mentionsOf = (id: string) => fixture.slack.messages().filter(({ text }) => text.includes(`<@${id}>`)).length;
    expect(fixture.slack.messages().find(byKey("run:R1/gate:step_down.1"))?.text).toContain("<@U0BOB>");
    expect(["U0BOB", "U0ALICE"].map(mentionsOf)).toEqual([2, 1]);
    expect(["U0BOB", "U0ALICE"].map((id) => fixture.slack.directMessages(id).length)).toEqual(
      directMessages ? [2, 1] : [0, 0],
    );
  },
);

it("mentions the author of a pasted secret instead, and does not repeat the secret", async () => {
  await using fixture = await openAtGate(false);

  await fixture.slack.as("U0CAROL").say(`try ${TOKEN}`);
  await fixture.bot.idle();

  const warning = fixture.slack.messages().at(-1);
  expect(warning?.text).toMatch(/^<@U0CAROL> .*token revoke/u);
  expect(JSON.stringify(warning)).not.toContain(TOKEN);
  expect(fixture.slack.directMessages("U0CAROL")).toEqual([]);
});

it("answers a click in Home in the channel instead", async () => {
  await using fixture = await openAtGate(false);
  fixture.runs.answer = () => ({ ok: false, code: "closed", message: "the gate has closed" });
  const bob = fixture.slack.as("U0BOB");
  await bob.openHome();
  await fixture.bot.idle();

  await bob.clickHome(ACTIONS.approve);
  await fixture.bot.idle();

  expect(fixture.slack.ephemerals("U0BOB")).toHaveLength(1);
  expect(fixture.slack.directMessages("U0BOB")).toEqual([]);
});
