import { describe, expect, it } from "@jest/globals";
import type { App, ReceiverEvent } from "@slack/bolt";
import { ACTIONS, BLOCKS, VIEWS } from "../../../src/slack/ids.ts";
import { noopObserver } from "../../../src/slack/observer.ts";
import { watchDeliveries } from "../../../src/slack/transport/deliveries.ts";
import { checked, gateOpened, started } from "../timeline.ts";
import { byKey, openBotFixture } from "../fixture.ts";

const EVENT: ReceiverEvent = { body: {}, ack: async () => await Promise.resolve() };

/** An app that finishes each event only when the test releases it. */
function slowApp() {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  // The code under test uses only this method of the app.
  const app = { processEvent: async () => await promise } as unknown as App;
  return { app, end: resolve, fail: reject };
}

describe("what is under way", () => {
  it("is over when everything that was delivered is handled", async () => {
    const { app, end } = slowApp();
    const { watched, over } = watchDeliveries(noopObserver);
    const handled = watched(app).processEvent(EVENT);
    let isOver = false;
    const waiting = over().then(() => (isOver = true));
    await new Promise((resolve) => setImmediate(resolve));
    expect(isOver).toBe(false);
    end();
    await handled;
    await waiting;
    expect(isOver).toBe(true);
  });

  it("is over, too, when handling failed, and whoever handed it over hears of that", async () => {
    const { app, fail } = slowApp();
    const { watched, over } = watchDeliveries(noopObserver);
    const handled = watched(app).processEvent(EVENT);
    fail(new Error("broken"));
    await expect(handled).rejects.toThrow("broken");
    await over();
  });
});

describe("a bot that stops", () => {
  it("still handles the form that somebody sent in that moment", async () => {
    await using fixture = await openBotFixture();
    const { promise, resolve } = Promise.withResolvers<void>();
    const arrival = Promise.withResolvers<void>();
    fixture.runs.answer = async () => {
      arrival.resolve();
      await promise;
      return { ok: true, runId: "R1" };
    };
    fixture.runs.append("R1", started("R1"), ...checked(), ...gateOpened());
    await fixture.bot.idle();
    const gate = fixture.slack.messages().find(byKey("run:R1/gate:step_down.1"));
    const bob = fixture.slack.as("U0BOB");
    await bob.click(gate ?? "", ACTIONS.reject);
    await fixture.bot.idle();
    const sent = bob.submit(VIEWS.rejectGate, { [BLOCKS.reason]: "not now" });
    await arrival.promise;
    const stopped = fixture.bot.stop();
    // In virtual time: after the connections would have closed, and before Slack gives up on the ack.
    await fixture.options.delay(1000, new AbortController().signal);
    resolve();
    expect(await sent).toEqual({ outcome: "closed" });
    await stopped;
  });
});
