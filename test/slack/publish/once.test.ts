import { describe, expect, it } from "@jest/globals";
import { alertId } from "../../../src/alerting/records/read-alerts.ts";
import { KEYS } from "../../../src/slack/ids.ts";
import { checked, alertGroup, noted, GROUP_KEY, started, T0 } from "../timeline.ts";
import { byKey, until } from "../fixture.ts";
import { crashingProcess } from "./crashing-process.ts";
import { keysOf, openPublisherFixture, untilSender } from "./publisher-fixture.ts";

const ALERT_ORIGIN = { surface: "slack", alertGroup: GROUP_KEY } as const;

describe("a message is posted once", () => {
  it("when the plan of a run, which includes its alert's messages, takes longer than posting them", async () => {
    // A run's plan waits half a second for facts that do not come.
    const insight = { cluster: async () => await new Promise<never>(() => {}) };
    await using fixture = await openPublisherFixture({ publisher: { insight } });
    await fixture.alert(alertGroup());
    fixture.runs.append("R1", started("R1", ALERT_ORIGIN));
    await fixture.idle();
    await fixture.alert(alertGroup("resolved"));
    fixture.runs.append("R1", ...noted());
    await fixture.idle();
    const resolved = KEYS.alertResolved(await alertId(GROUP_KEY), alertGroup().startsAt);
    expect(fixture.slack.messages().filter(byKey(resolved))).toHaveLength(1);
  });

  it("when its response was lost, and the alert began anew before anybody could look for it", async () => {
    await using fixture = await openPublisherFixture({ still: true });
    const first = crashingProcess(fixture, Number.POSITIVE_INFINITY, false);
    const dying = fixture.another(first.reach);
    dying.start();
    await untilSender(dying);
    fixture.slack.failNext("chat.postMessage", "drop-after-effect");
    await fixture.alert(alertGroup());
    await until(() => fixture.slack.messages().length === 1);
    first.kill();
    await fixture.time.pass(10 * 60_000);
    await fixture.alert(alertGroup("firing", { startsAt: T0 + 9 * 60_000 }));
    fixture.publisher.start();
    await untilSender(fixture.publisher);
    await fixture.idle();
    expect(keysOf(fixture.slack)).toEqual([KEYS.alertCard(await alertId(GROUP_KEY))]);
  });

  it("when its response was lost, and its cluster got another channel before anybody could look for it", async () => {
    await using fixture = await openPublisherFixture({
      still: true,
      slack: { channels: [{ id: "C0PROD", name: "vault-prod" }] },
    });
    const first = crashingProcess(fixture, Number.POSITIVE_INFINITY, false);
    const dying = fixture.another(first.reach);
    dying.start();
    await untilSender(dying);
    fixture.slack.failNext("chat.postMessage", "drop-after-effect");
    await fixture.alert(alertGroup());
    await until(() => fixture.slack.messages().length === 1);
    first.kill();
    await fixture.time.pass(10_000);
    const moved = fixture.another({ channelOf: () => "C0PROD" });
    moved.start();
    await untilSender(moved);
    await fixture.alert(alertGroup("resolved"));
    await moved.idle();
    const [card, resolved, ...others] = fixture.slack.messages();
    expect(others).toEqual([]);
    expect(resolved?.threadTs).toBe(card?.ts);
    await moved.stop();
  });

  it("when its response was lost, and its thread's card was replaced before anybody could look for it", async () => {
    await using fixture = await openPublisherFixture();
    fixture.runs.append("R1", started("R1"));
    await fixture.idle();
    fixture.slack.failNext("chat.postMessage", "drop-after-effect");
    fixture.slack.failNext("conversations.replies", { status: 429, retryAfter: 5 });
    fixture.slack.failNext("chat.update", { error: "edit_window_closed" });
    fixture.runs.append("R1", ...checked(), ...noted());
    await fixture.idle();
    expect(fixture.slack.messages().filter(byKey("run:R1/card"))).toHaveLength(2);
    expect(fixture.slack.messages().filter(byKey("run:R1/note:0"))).toHaveLength(1);
  });

  it("when a card was deleted, and Slack says so of one of its threads after another card is there", async () => {
    await using fixture = await openPublisherFixture({ still: true });
    const late = Promise.withResolvers<void>();
    const post: typeof fixture.outgoing.post = async (location, keys, ...rest) => {
      try {
        return await fixture.outgoing.post(location, keys, ...rest);
      } catch (error) {
        if (keys.includes("run:R2/note:0")) await late.promise;
        throw error;
      }
    };
    const publisher = fixture.another({ outgoing: { ...fixture.outgoing, post } });
    publisher.start();
    await fixture.alert(alertGroup());
    for (const id of ["R1", "R2"]) fixture.runs.append(id, started(id, ALERT_ORIGIN));
    await publisher.idle();
    // Slack takes both of the next replies at once.
    await fixture.time.pass(10_000);
    const card = byKey(KEYS.alertCard(await alertId(GROUP_KEY)));
    fixture.slack.deleteMessage(fixture.slack.messages().find(card)?.ts ?? "");
    for (const id of ["R1", "R2"]) fixture.runs.append(id, ...noted());
    await until(() => fixture.slack.messages().some(byKey("run:R1/note:0")));
    late.resolve();
    await publisher.idle();
    expect(fixture.slack.messages().filter(card)).toHaveLength(1);
    expect(fixture.slack.messages().filter(byKey("run:R2/note:0"))).toHaveLength(1);
    await publisher.stop();
  });
});
