import { describe, expect, it } from "@jest/globals";
import { KEYS } from "../../../src/slack/ids.ts";
import { alertGroup, bob, noted, finished, gateOpened, GROUP_KEY, started, stuck, T0 } from "../timeline.ts";
import { buttonsOf, byKey, textOf } from "../fixture.ts";
import { keysOf, openPublisherFixture } from "./publisher-fixture.ts";

const GATE = "run:R1/gate:step_down.1";
const VOTED = { type: "GateVoted", at: T0 + 9000, gate: "step_down.1", by: bob } as const;

describe("a message that can be edited no more", () => {
  it.each(["edit_window_closed", "cant_update_message", "block_mismatch"])(
    "is said again, and the old one is given up (%s)",
    async (error) => {
      await using fixture = await openPublisherFixture();
      fixture.runs.append("R1", started("R1"), ...gateOpened());
      await fixture.idle();
      const old = fixture.slack.messages().find(byKey(GATE));
      fixture.slack.failNext("chat.update", { error });
      fixture.slack.failNext("chat.update", { error });
      fixture.runs.append("R1", VOTED, { type: "GateAgreed", at: T0 + 9000, gate: "step_down.1" });
      await fixture.idle();
      const said = fixture.slack.messages().filter(byKey(GATE));
      expect(said).toHaveLength(2);
      expect(said[0]?.ts).toBe(old?.ts);
      expect(textOf(said[1])).toContain("approved by bob");
      expect((await fixture.messages.get(GATE))?.ts).toBe(said[1]?.ts);
    },
  );

  it("is not found again in place of the new one when the outcome of that post is unclear", async () => {
    await using fixture = await openPublisherFixture();
    fixture.runs.append("R1", started("R1"), ...gateOpened());
    await fixture.idle();
    fixture.slack.failNext("chat.update", { error: "edit_window_closed" });
    fixture.slack.failNext("chat.update", { error: "edit_window_closed" });
    fixture.slack.failNext("chat.postMessage", { status: 500 });
    fixture.runs.append("R1", VOTED, { type: "GateAgreed", at: T0 + 9000, gate: "step_down.1" });
    await fixture.idle();
    const said = fixture.slack.messages().filter(byKey(GATE));
    expect(said).toHaveLength(2);
    expect(textOf(said[1])).toContain("approved by bob");
  });

  it("gets its outcome posted in the thread if it was a question that is now closed", async () => {
    await using fixture = await openPublisherFixture();
    fixture.runs.append("R1", started("R1"), ...stuck());
    await fixture.idle();
    // The card's edit comes after the closing.
    fixture.slack.failNext("chat.update", { error: "edit_window_closed" });
    fixture.runs.append("R1", finished("aborted"));
    await fixture.idle();
    const said = fixture.slack.messages().filter(byKey("run:R1/stuck:step_down:1"));
    expect(said).toHaveLength(2);
    expect(textOf(said[1])).toContain("the run ended");
    expect(buttonsOf(said[1])).toEqual([]);
  });
});

describe("a message that somebody deleted", () => {
  it("is said again with its thread when it was a run's card", async () => {
    await using fixture = await openPublisherFixture();
    fixture.runs.append("R1", started("R1"), ...noted());
    await fixture.idle();
    fixture.slack.deleteMessage(fixture.slack.messages().find(byKey("run:R1/card"))?.ts ?? "");
    fixture.runs.append("R1", ...gateOpened());
    await fixture.idle();
    const card = fixture.slack.messages().find(byKey("run:R1/card"));
    expect(fixture.slack.messages().filter(byKey("run:R1/card"))).toHaveLength(1);
    expect(fixture.slack.messages().find(byKey(GATE))?.threadTs).toBe(card?.ts);
  });
});

describe("a message that slack refuses in every form", () => {
  it("is tried again, and holds up no other run", async () => {
    await using fixture = await openPublisherFixture();
    for (let times = 0; times < 3; times++) fixture.slack.failNext("chat.postMessage", { error: "invalid_blocks" });
    fixture.runs.append("R1", started("R1"));
    await fixture.idle();
    fixture.runs.append("R2", started("R2"));
    await fixture.idle();
    expect(keysOf(fixture.slack)).toEqual(["run:R1/card", "run:R2/card"]);
  });

  it("goes out as a bare sentence when only its blocks are too much", async () => {
    await using fixture = await openPublisherFixture();
    // The card, the card with classic blocks, and a sentence with the buttons.
    for (let times = 0; times < 3; times++) fixture.slack.failNext("chat.postMessage", { error: "invalid_blocks" });
    fixture.runs.append("R1", started("R1"));
    await fixture.idle();
    const [card] = fixture.slack.messages();
    expect(card?.blocks).toEqual([]);
    expect(card?.text).toContain("A node is sealed");
  });
});

describe("what slack says no to for a whole channel", () => {
  it("is not retried for each message, and everything goes out when the channel is there", async () => {
    await using fixture = await openPublisherFixture();
    for (let times = 0; times < 4; times++) fixture.slack.failNext("chat.postMessage", { error: "not_in_channel" });
    for (const id of ["R1", "R2", "R3", "R4", "R5", "R6"]) fixture.runs.append(id, started(id), ...noted());
    await fixture.idle();
    const refused = fixture.slack.calls().filter(({ error }) => error === "not_in_channel");
    expect(refused).toHaveLength(4);
    expect(new Set(keysOf(fixture.slack)).size).toBe(12);
  });
});

describe("news that waited", () => {
  it("goes out as one post where several steps finished meanwhile, and each is remembered", async () => {
    await using fixture = await openPublisherFixture();
    fixture.runs.append("R1", started("R1"));
    await fixture.idle();
    fixture.runs.append(
      "R1",
      ...noted(),
      ...[1, 2, 3].map((at) => ({ type: "Said", at: T0 + 2000 + at, text: `Word ${at}.`, by: undefined }) as const),
      ...gateOpened(),
    );
    await fixture.idle();
    const [card, news, question, ...others] = fixture.slack.messages();
    expect(others).toEqual([]);
    expect(card?.threadTs).toBeUndefined();
    expect(keysOf(fixture.slack)).toHaveLength(6);
    expect(news?.text).toMatch(/is sealed[^]*Word 1\.[^]*Word 2\.[^]*Word 3\./u);
    expect(textOf(question)).toContain("PUT sys/step-down on vault-0");
    for (let index = 0; index < 3; index++)
      expect((await fixture.messages.get(KEYS.note("R1", index)))?.ts).toBe(news?.ts);
  });

  it("is found by each of its keys when nobody knows whether it was posted", async () => {
    await using fixture = await openPublisherFixture();
    fixture.runs.append("R1", started("R1"));
    await fixture.idle();
    fixture.slack.failNext("chat.postMessage", "drop-after-effect");
    fixture.runs.append("R1", ...noted(), { type: "Said", at: T0 + 2500, text: "A word.", by: undefined });
    await fixture.idle();
    expect(fixture.slack.messages()).toHaveLength(2);
    expect((await fixture.messages.get(KEYS.note("R1", 0)))?.ts).toBe(fixture.slack.messages()[1]?.ts);
  });
});

describe("clusters with channels of their own", () => {
  it("have their runs and alerts there, thread and all", async () => {
    const channelOf = (cluster: string | undefined): string => (cluster === "prod" ? "C0PROD" : "C0INCIDENTS");
    await using fixture = await openPublisherFixture({
      publisher: { channelOf },
      slack: { channels: [{ id: "C0PROD", name: "vault-prod" }] },
    });
    await fixture.alert(alertGroup());
    fixture.runs.append("R1", started("R1", { surface: "slack", alertGroup: GROUP_KEY }), ...noted());
    await fixture.alert(alertGroup("firing", { key: "other", alerts: [] }));
    await fixture.idle();
    const where = Object.fromEntries(fixture.slack.messages().map(({ text, channel }) => [text.slice(0, 24), channel]));
    expect(fixture.slack.messages().filter(({ channel }) => channel === "C0PROD")).toHaveLength(3);
    expect(Object.values(where).filter((channel) => channel === "C0INCIDENTS")).toHaveLength(1);
  });
});

describe("homes", () => {
  it("are updated once for each change, and checked again when the updater says so", async () => {
    const updates: number[] = [];
    await using fixture = await openPublisherFixture({
      publisher: {
        updateHome: async ({ revision }) => {
          updates.push(revision);
          return updates.length === 1 ? 10_000 : undefined;
        },
      },
    });
    fixture.publisher.note("home:U0ALICE");
    await fixture.idle();
    expect(updates).toHaveLength(1);
    await fixture.time.pass(11_000);
    await fixture.idle();
    expect(updates).toHaveLength(2);
    await fixture.time.pass(60_000);
    expect(updates).toHaveLength(2);
    expect((await fixture.publisher.status()).depth).toBe(0);
  });
});
