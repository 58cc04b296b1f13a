import { describe, expect, it } from "@jest/globals";
import type { Fault } from "../../support/slack/faults.ts";
import { ACTIONS } from "../../../src/slack/ids.ts";
import { alertGroup, noted, finished, gateOpened, started, T0 } from "../timeline.ts";
import { buttonsOf, byKey, textOf } from "../fixture.ts";
import { openPublisherFixture } from "./publisher-fixture.ts";

const UNCLEAR: readonly { readonly name: string; readonly fault: Fault }[] = [
  { name: "a 500 after the message was posted", fault: "after-effect" },
  { name: "a connection that broke after the message was posted", fault: "drop-after-effect" },
  { name: "a 503 before anything happened", fault: { status: 503 } },
  { name: "a 429", fault: { status: 429, retryAfter: 7 } },
  { name: "a refusal that passes", fault: { error: "fatal_error" } },
];

describe("sending", () => {
  it.each(UNCLEAR)("posts each message exactly once in spite of $name", async ({ fault }) => {
    await using fixture = await openPublisherFixture();
    for (const skip of [0, 1, 2]) {
      const id = `R${skip}`;
      fixture.slack.failNext("chat.postMessage", fault);
      fixture.runs.append(id, started(id), ...noted(), ...gateOpened());
      await fixture.idle();
    }
    const keys = fixture.slack.messages().map((message) => JSON.stringify(message.metadata));
    expect(keys).toHaveLength(9);
    expect(new Set(keys).size).toBe(9);
  });

  it("posts a reply exactly once when its outcome is unclear", async () => {
    await using fixture = await openPublisherFixture();
    fixture.runs.append("R1", started("R1"));
    await fixture.idle();
    fixture.slack.failNext("chat.postMessage", "after-effect");
    fixture.runs.append("R1", ...noted());
    await fixture.idle();
    expect(fixture.slack.messages().filter(byKey("run:R1/note:0"))).toHaveLength(1);
  });

  it("waits as long as slack says after a 429", async () => {
    await using fixture = await openPublisherFixture();
    fixture.slack.failNext("chat.postMessage", { status: 429, retryAfter: 7 });
    fixture.runs.append("R1", started("R1"));
    await fixture.idle();
    expect(fixture.time.waits).toContain(7000);
    expect(fixture.slack.messages()).toHaveLength(1);
  });

  it("edits until it is true: a lost edit leaves no gate with buttons", async () => {
    await using fixture = await openPublisherFixture();
    fixture.runs.append("R1", started("R1"), ...gateOpened());
    await fixture.idle();
    for (const fault of [{ status: 500 }, { status: 429 }, "drop-after-effect"] as const)
      fixture.slack.failNext("chat.update", fault);
    fixture.runs.append("R1", { type: "GateExpired", at: T0 + 9000, gate: "step_down.1" }, finished("aborted"));
    await fixture.idle();
    expect(fixture.slack.messages().flatMap(buttonsOf)).toEqual([
      ACTIONS.details,
      ACTIONS.statusUpdate,
      ACTIONS.details,
      ACTIONS.addNote,
      ACTIONS.postmortem,
    ]);
  });

  it("sends the simplest form when slack finds a message too much, so that buttons go", async () => {
    await using fixture = await openPublisherFixture();
    fixture.runs.append("R1", started("R1"), ...gateOpened());
    await fixture.idle();
    fixture.slack.failNext("chat.update", { error: "msg_blocks_too_long" });
    fixture.slack.failNext("chat.update", { error: "msg_blocks_too_long" });
    fixture.runs.append("R1", { type: "GateExpired", at: T0 + 9000, gate: "step_down.1" }, finished("aborted"));
    await fixture.idle();
    expect(fixture.slack.messages().flatMap(buttonsOf)).toEqual([
      ACTIONS.details,
      ACTIONS.statusUpdate,
      ACTIONS.details,
      ACTIONS.addNote,
      ACTIONS.postmortem,
    ]);
    expect(textOf(fixture.slack.messages().find(byKey("run:R1/gate:step_down.1")))).toContain("Expired");
  });

  it("says a message again that somebody deleted, when it changes", async () => {
    await using fixture = await openPublisherFixture();
    fixture.runs.append("R1", started("R1"), ...gateOpened());
    await fixture.idle();
    const question = fixture.slack.messages().find(byKey("run:R1/gate:step_down.1"));
    fixture.slack.deleteMessage(question?.ts ?? "");
    fixture.runs.append("R1", {
      type: "GateVoted",
      at: T0 + 9000,
      gate: "step_down.1",
      by: { id: "bob", name: "bob" },
    });
    await fixture.idle();
    expect(fixture.slack.messages().filter(byKey("run:R1/gate:step_down.1"))).toHaveLength(1);
  });

  it("posts nothing twice when the store cannot take what was posted", async () => {
    await using fixture = await openPublisherFixture();
    fixture.messages.failPuts = 3;
    fixture.runs.append("R1", started("R1"), ...noted());
    await fixture.idle();
    expect(fixture.slack.messages()).toHaveLength(2);
    expect(fixture.messages.all.size).toBe(2);
  });

  it("posts again rather than never when it may not search (no history scope)", async () => {
    await using fixture = await openPublisherFixture();
    fixture.slack.failNext("chat.postMessage", { status: 503 });
    fixture.slack.failNext("conversations.history", { error: "missing_scope" });
    fixture.runs.append("R1", started("R1"));
    await fixture.idle();
    expect(fixture.slack.messages()).toHaveLength(1);
    expect(fixture.logs.join("\n")).toContain("it may appear twice");
  });

  it("brings out one card for each of 60 alert groups that come at once, and loses none to the rate", async () => {
    await using fixture = await openPublisherFixture();
    fixture.slack.tighten("chat.postMessage", { perMinute: 6000, burst: 5 });
    for (let index = 0; index < 60; index++) {
      const group = alertGroup("firing", { key: `{}:{alertname="A", n="${index}"}` });
      await fixture.alerts.put(group);
      fixture.publisher.note(`alert:${group.key}`);
    }
    await fixture.idle();
    expect(fixture.slack.messages()).toHaveLength(60);
  });
});
