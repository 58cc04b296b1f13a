import { describe, expect, it } from "@jest/globals";
import { noted, gateOpened, started } from "../timeline.ts";
import { byKey, until } from "../fixture.ts";
import { crashingProcess } from "./crashing-process.ts";
import { keysOf, openPublisherFixture, untilSender } from "./publisher-fixture.ts";

const POSTED = ["run:R1/card", "run:R1/note:0", "run:R1/gate:step_down.1"];

describe("two replicas", () => {
  it("send each message once: one holds the lock, the other waits", async () => {
    await using fixture = await openPublisherFixture();
    const other = fixture.another();
    other.start();
    fixture.runs.append("R1", started("R1"), ...noted(), ...gateOpened());
    await fixture.idle();
    await fixture.time.pass(30_000);
    expect(keysOf(fixture.slack)).toEqual(POSTED);
    expect([(await fixture.publisher.status()).isSender, (await other.status()).isSender]).toEqual([true, false]);
    await other.stop();
  });

  it("hand over at once when the one that sends is stopped in an orderly way", async () => {
    await using fixture = await openPublisherFixture();
    const other = fixture.another();
    other.start();
    await fixture.publisher.stop();
    fixture.runs.append("R1", started("R1"), ...noted(), ...gateOpened());
    const from = fixture.time.clock.now();
    // The other tries each second.
    await fixture.time.pass(1000);
    await other.idle();
    expect(keysOf(fixture.slack)).toEqual(POSTED);
    expect(fixture.time.clock.now() - from).toBeLessThanOrEqual(1000);
    await other.stop();
  });

  it("hand over within six seconds when the one that sends dies, and what it may have posted is looked up", async () => {
    await using fixture = await openPublisherFixture({ still: true });
    const first = crashingProcess(fixture, Number.POSITIVE_INFINITY, false);
    const dying = fixture.another(first.reach);
    dying.start();
    await untilSender(dying);
    fixture.publisher.start();
    // Slack takes the post, and nobody hears of it.
    fixture.slack.failNext("chat.postMessage", "drop-after-effect");
    fixture.runs.append("R1", started("R1"), ...noted(), ...gateOpened());
    await until(() => fixture.slack.messages().length === 1);
    first.kill();
    await fixture.time.pass(6000);
    await fixture.idle();
    expect(keysOf(fixture.slack).toSorted()).toEqual(POSTED.toSorted());
    expect(fixture.calls.some(({ method }) => method === "findKeys")).toBe(true);
  });

  it("do not both send when the one that sends cannot renew its lock: it stops before the other may begin", async () => {
    await using fixture = await openPublisherFixture({ still: true });
    const first = crashingProcess(fixture, Number.POSITIVE_INFINITY, false);
    const cutOff = fixture.another(first.reach);
    cutOff.start();
    await untilSender(cutOff);
    first.lockAnswers(false);
    await fixture.time.pass(5001);
    fixture.runs.append("R1", started("R1"), ...noted(), ...gateOpened());
    await fixture.time.pass(5000);
    // Nobody else is there, and still it sends nothing.
    expect(fixture.slack.messages()).toEqual([]);
    fixture.publisher.start();
    await fixture.time.pass(1000);
    await fixture.idle();
    expect(keysOf(fixture.slack)).toEqual(POSTED);
    first.kill();
  });

  it("do not both send when the one that sends was stopped for a while and wakes up: it reads its clock first", async () => {
    await using fixture = await openPublisherFixture({ still: true });
    // Its timers stand still, as those of a stopped process do.
    const stopped = fixture.another({ timers: { after: () => () => {} } });
    stopped.start();
    await untilSender(stopped);
    await fixture.time.pass(5001);
    fixture.runs.append("R1", started("R1"), ...noted(), ...gateOpened());
    await fixture.time.pass(5000);
    expect(fixture.slack.messages()).toEqual([]);
    fixture.publisher.start();
    await untilSender(fixture.publisher);
    await fixture.idle();
    expect(keysOf(fixture.slack)).toEqual(POSTED);
    await stopped.stop();
  });

  it("show what another replica changed within a second", async () => {
    await using fixture = await openPublisherFixture();
    fixture.runs.append("R1", started("R1"));
    await fixture.idle();
    // A store that sends no notifications: the change is found when the outbox is read.
    const withoutNotifications = fixture.another({
      runs: { ...fixture.runs, subscribe: () => () => {} },
      outbox: { ...fixture.outbox, watch: () => () => {} },
    });
    await fixture.publisher.stop();
    withoutNotifications.start();
    await fixture.time.pass(1000);
    await untilSender(withoutNotifications);
    fixture.runs.append("R1", ...noted());
    await fixture.time.pass(1000);
    await until(() => fixture.slack.messages().some(byKey("run:R1/note:0")));
    await withoutNotifications.stop();
    expect(fixture.slack.messages().filter(byKey("run:R1/note:0"))).toHaveLength(1);
  });

  it("leave what is due to whoever comes next when they stop: nothing is lost by a restart", async () => {
    await using fixture = await openPublisherFixture();
    fixture.slack.down();
    fixture.runs.append("R1", started("R1"), ...noted());
    await fixture.time.pass(20_000);
    await fixture.publisher.stop();
    expect((await fixture.publisher.status()).depth).toBe(1);
    fixture.slack.up();
    await fixture.restart();
    await fixture.idle();
    expect(keysOf(fixture.slack)).toEqual(POSTED.slice(0, 2));
  });
});
