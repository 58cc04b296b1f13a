import { describe, expect, it } from "@jest/globals";
import { keysOf, openPublisherFixture, type PublisherFixture } from "./publish/publisher-fixture.ts";
import { alertGroup, gateOpened, manualBegun, started, T0 } from "./timeline.ts";
import { buttonsOf, CHANNEL, openBotFixture, textOf, until, type BotFixture } from "./fixture.ts";

const OTHER = "C0OTHER";
const waits = { remindAfterMs: 3_600_000, escalateAfterMs: 3_600_000, escalateTo: undefined };

function archive({ slack }: Pick<BotFixture, "slack">, archived = true): void {
  slack.setChannel({ id: CHANNEL, name: "vault-incidents", archived });
}

async function untilRefused({ messages }: Pick<BotFixture, "messages">, isOver = false): Promise<void> {
  await until(() => messages.all.get(`refusal:${CHANNEL}`)?.digest.includes(`"isOver":${isOver}`) === true);
}

/** Waits until the sender has tried to post `times` more times. */
async function untilRetried({ calls }: PublisherFixture, times: number): Promise<void> {
  const count = (): number => calls.filter(({ method }) => method === "post").length;
  const before = count();
  await until(() => count() >= before + times);
}

describe("a channel that Slack refuses", () => {
  it("is named on Home and in /vault status, until a card gets through", async () => {
    await using fixture = await openBotFixture();
    const status = async (user: string): Promise<string> => {
      await fixture.slack.as(user).slash("/vault", "status");
      return textOf(await fixture.slack.waitForEphemeral(user, ({ text }) => text.includes("Status")));
    };
    archive(fixture);
    await fixture.alerts.put(alertGroup());
    await untilRefused(fixture);
    await fixture.slack.as("U0BOB").openHome();
    const says = /cannot post in <#C0INCIDENTS>.*`is_archived`.*unarchive it/u;
    expect(JSON.stringify(await fixture.slack.waitForHome("U0BOB", () => true))).toMatch(says);
    expect(await status("U0BOB")).toMatch(says);

    archive(fixture, false);
    await untilRefused(fixture, true);
    expect(await status("U0ALICE")).not.toContain("cannot post");
  });

  it.each([
    { error: "not_in_channel", kind: "channel" },
    { error: "restricted_action", kind: "channel" },
    { error: "restricted_action_read_only_channel", kind: "channel" },
    { error: "restricted_action_thread_only_channel", kind: "channel" },
    { error: "restricted_action_not_yet_invented", kind: "channel" },
    { error: "token_revoked", kind: "token" },
    { error: "missing_scope", kind: "token" },
  ])("is stored for every replica when Slack returns $error", async ({ error, kind }) => {
    await using press = await openPublisherFixture();
    press.slack.failNext("chat.postMessage", { error });
    await press.alert(alertGroup());
    await untilRefused(press, true);
    expect(JSON.parse(press.messages.all.get(`refusal:${CHANNEL}`)?.digest ?? "")).toMatchObject({ error, kind });
  });

  it.each([
    { name: "a channel", escalateTo: OTHER, begins: ":warning:" },
    { name: "a person", escalateTo: "U0CAROL", begins: "<@U0CAROL> :warning:" },
    {
      name: "a person, without direct messages",
      escalateTo: "U0CAROL",
      begins: "<@U0CAROL> :warning:",
      directMessages: false,
    },
    { name: "a user group, in the default channel", escalateTo: "S0DBA", begins: "<!subteam^S0DBA> :warning:" },
  ])("is reported once to escalateTo, with what fires: $name", async ({ escalateTo, begins, directMessages }) => {
    const channelOf = (cluster: string | undefined) => (cluster === undefined ? OTHER : CHANNEL);
    await using press = await openPublisherFixture({
      publisher: { channelOf, directMessages, waits: { ...waits, escalateTo } },
    });
    press.slack.setChannel({ id: OTHER, name: "other" });
    archive(press);
    await press.alert(alertGroup());
    await until(() => [...press.messages.all.values()].some(({ ts }) => ts !== undefined));
    await press.restart();
    await untilRetried(press, 3);
    const [notice, ...others] = [...press.slack.messages(), ...press.slack.directMessages(escalateTo)];
    expect(others).toEqual([]);
    expect(press.slack.directMessages(escalateTo).length > 0).toBe(
      escalateTo === "U0CAROL" && directMessages !== false,
    );
    expect(notice?.text).toContain(`${begins} *sealwatch cannot post in <#${CHANNEL}>*`);
    expect(textOf(notice)).toContain("Firing: VaultNodeSealed");
  });

  it("counts as behind since the first notification, however often Alertmanager repeats it", async () => {
    await using press = await openPublisherFixture();
    archive(press);
    await press.alert(alertGroup());
    await untilRetried(press, 3);
    const repeatedAt = press.time.clock.now();
    await press.alert(alertGroup());
    expect(repeatedAt - T0).toBeGreaterThan(20_000);
    expect((await press.publisher.status()).oldestAt).toBeLessThan(T0 + 5000);
  });

  it("gives its cards and threads up when the configuration names another channel", async () => {
    let channel = CHANNEL;
    await using press = await openPublisherFixture({ publisher: { channelOf: () => channel, waits } });
    press.slack.setChannel({ id: OTHER, name: "other" });
    await press.alert(alertGroup());
    press.runs.append("R1", started("R1"));
    await press.idle();
    archive(press);
    channel = OTHER;
    await press.alert(alertGroup("resolved"));
    press.runs.append("R1", ...gateOpened());
    await press.idle();
    const moved = press.slack.messages().filter((message) => message.channel === OTHER);
    const cards = moved.filter(({ threadTs }) => threadTs === undefined);
    expect(cards.map(({ text }) => text.slice(0, 9)).toSorted()).toEqual(["A node is", "Resolved:"]);
    expect(moved.filter(({ threadTs }) => cards.some(({ ts }) => ts === threadTs))).toHaveLength(2);
  });
});

describe.each(["locked", "non-threadable"])("a %s thread", (kind) => {
  it.each([
    { name: "gate", events: gateOpened() },
    { name: "task", events: manualBegun() },
  ])("has its $name in the channel, once and with the cluster's name", async ({ events }) => {
    await using press = await openPublisherFixture();
    press.runs.append("R1", started("R1"));
    await press.idle();
    const lockedThreads = press.slack.messages().map(({ ts }) => ts);
    press.slack.setChannel({
      id: CHANNEL,
      name: "ops",
      ...(kind === "locked" ? { lockedThreads } : { nonThreadable: true }),
    });
    press.runs.append("R1", ...events);
    await press.idle();
    await press.restart();
    await press.time.pass(20_000);
    await press.idle();
    const last = press.slack.messages().at(-1);
    expect(last).toMatchObject({ channel: CHANNEL, threadTs: undefined });
    expect(buttonsOf(last)).not.toEqual([]);
    expect(JSON.stringify(last?.blocks[0])).toContain("on `prod`");
    expect(keysOf(press.slack).at(-1)).toMatch(/\/(?:gate|manual):/u);
    expect(keysOf(press.slack)).toEqual([...new Set(keysOf(press.slack))]);
    expect(press.slack.calls().filter(({ ok }) => !ok)).toHaveLength(1);
  });
});
