import { describe, expect, it } from "@jest/globals";
import type { RunEvent } from "../../../src/runs/engine/events.ts";
import { ACTIONS } from "../../../src/slack/ids.ts";
import { alice, bob, checked, finished, gate, gateOpened, manualBegun, started, stuck, T0 } from "../timeline.ts";
import { buttonsOf, byKey, textOf } from "../fixture.ts";
import { openPublisherFixture } from "./publisher-fixture.ts";

describe("a run in slack", () => {
  it("is one card in the channel, and its thread shows what happened, in order", async () => {
    await using fixture = await openPublisherFixture();
    fixture.runs.append("R1", started("R1"), ...checked(), ...gateOpened());
    await fixture.idle();
    const [card, question, ...others] = fixture.slack.messages();
    expect(others).toEqual([]);
    expect(card?.threadTs).toBeUndefined();
    expect(textOf(card)).toContain("A node is sealed");
    expect(textOf(card)).toContain("Approve: Make the leader step down");
    expect(question?.threadTs).toBe(card?.ts);
    expect(textOf(question)).toContain("`vault-2` is sealed (awskms).");
    expect(textOf(question)).toContain("PUT sys/step-down on vault-0");
  });

  it("edits the card when the run goes on, and posts nothing but the task", async () => {
    await using fixture = await openPublisherFixture();
    fixture.runs.append("R1", started("R1"));
    await fixture.idle();
    fixture.runs.append("R1", ...checked());
    await fixture.idle();
    fixture.runs.append("R1", ...manualBegun("1 of 3 key shares"));
    await fixture.idle();
    fixture.runs.append("R1", { type: "Polled", at: T0 + 6000, step: "unseal", progress: "2 of 3 key shares" });
    await fixture.idle();
    const [card, manual] = fixture.slack.messages();
    expect(fixture.slack.messages()).toHaveLength(2);
    expect(card?.edits).toBeGreaterThan(0);
    expect(textOf(card)).toContain("Unseal by hand (vault-2)");
    expect(textOf(manual)).toContain("2 of 3 key shares");
    expect(textOf(manual)).toContain("vault operator unseal");
  });

  it("shows progress at most every 1.5 seconds, and the latest in the end", async () => {
    await using fixture = await openPublisherFixture();
    fixture.runs.append("R1", started("R1"), ...manualBegun("0 of 3 key shares"));
    await fixture.idle();
    for (let share = 1; share <= 30; share++) {
      fixture.runs.append("R1", {
        type: "Polled",
        at: T0 + 5000 + share,
        step: "unseal",
        progress: `${share} of 30 key shares`,
      });
    }
    await fixture.idle();
    const manual = fixture.slack.messages().find(byKey("run:R1/manual:unseal:1"));
    expect(textOf(manual)).toContain("30 of 30 key shares");
    expect(manual?.edits).toBeLessThanOrEqual(2);
    expect(fixture.time.waits).toContain(1500);
  });

  it("mentions in a gate whoever may approve it, and nobody once it is closed", async () => {
    await using fixture = await openPublisherFixture();
    fixture.runs.append("R1", started("R1"), ...gateOpened());
    await fixture.idle();
    const question = fixture.slack.messages().find(byKey("run:R1/gate:step_down.1"));
    expect(question?.text).toContain("<@U0BOB>");
    expect(question?.text).not.toContain("<@U0ALICE>");
    expect(buttonsOf(question)).toEqual([ACTIONS.approve, ACTIONS.reject, ACTIONS.details]);
  });

  it.each([
    {
      name: "agreed to",
      events: [
        { type: "GateVoted", at: T0 + 9000, gate: "step_down.1", by: bob },
        { type: "GateAgreed", at: T0 + 9000, gate: "step_down.1" },
      ],
      says: "approved by bob",
    },
    {
      name: "rejected",
      events: [
        { type: "GateRejected", at: T0 + 9000, gate: "step_down.1", by: bob, reason: "not at noon" },
        ...stuck().slice(1),
      ],
      says: "not at noon",
    },
    {
      name: "expired",
      events: [{ type: "GateExpired", at: T0 + 9000, gate: "step_down.1" }, ...stuck().slice(1)],
      says: "expired",
    },
    {
      name: "void because facts changed",
      events: [
        { type: "GateVoided", at: T0 + 9000, gate: "step_down.1", differences: ["voters: 3, then 2"] },
        ...stuck().slice(1),
      ],
      says: "voters: 3, then 2",
    },
    { name: "left open by a run that was aborted", events: [{ ...finished("aborted") }], says: "Closed" },
  ] as const)("takes the buttons off a gate that was $name, and keeps what was asked", async ({ events, says }) => {
    await using fixture = await openPublisherFixture();
    fixture.runs.append("R1", started("R1"), ...gateOpened());
    await fixture.idle();
    fixture.runs.append("R1", ...events);
    await fixture.idle();
    const question = fixture.slack.messages().find(byKey("run:R1/gate:step_down.1"));
    expect(buttonsOf(question)).toEqual([]);
    expect(textOf(question)).toContain(says);
    expect(textOf(question)).toContain("PUT sys/step-down on vault-0");
    expect(question?.text).not.toContain("<@");
  });

  it("posts a new gate when the old one was void, with what differs", async () => {
    await using fixture = await openPublisherFixture();
    fixture.runs.append("R1", started("R1"), ...gateOpened());
    await fixture.idle();
    const next = gate({ id: "step_down.2", differences: ["voters: 3, then 2"], openedAt: T0 + 9000 });
    fixture.runs.append(
      "R1",
      { type: "GateVoided", at: T0 + 9000, gate: "step_down.1", differences: ["voters: 3, then 2"] },
      { type: "GateOpened", at: T0 + 9000, gate: next },
    );
    await fixture.idle();
    const [first, second] = fixture.slack.messages().filter((message) => textOf(message).includes("PUT sys/step-down"));
    expect(buttonsOf(first)).toEqual([]);
    expect(buttonsOf(second)).toEqual([ACTIONS.approve, ACTIONS.reject, ACTIONS.details]);
    expect(textOf(second)).toContain("voters: 3, then 2");
  });

  it("announces a destructive gate in the channel too", async () => {
    await using fixture = await openPublisherFixture();
    const { plan } = gate();
    fixture.runs.append(
      "R1",
      started("R1"),
      ...gateOpened({ plan: { ...plan, danger: "destructive" }, approvals: 2, phrase: "prod" }),
    );
    await fixture.idle();
    expect(fixture.slack.messages().find(byKey("run:R1/gate:step_down.1"))?.broadcast).toBe(true);
  });

  it("offers to go on from a failed step, and closes the offer when the run went on", async () => {
    await using fixture = await openPublisherFixture();
    fixture.runs.append("R1", started("R1"), ...stuck());
    await fixture.idle();
    const key = "run:R1/stuck:step_down:1";
    expect(buttonsOf(fixture.slack.messages().find(byKey(key)))).toEqual([
      ACTIONS.retry,
      ACTIONS.details,
      ACTIONS.help,
      ACTIONS.skip,
      ACTIONS.abort,
    ]);
    fixture.runs.append(
      "R1",
      { type: "StepSkipped", at: T0 + 9000, step: "step_down", text: "alice skipped it: done by hand", by: alice },
      ...manualBegun(),
    );
    await fixture.idle();
    const offer = fixture.slack.messages().find(byKey(key));
    expect(buttonsOf(offer)).toEqual([]);
    expect(textOf(offer)).toContain("cannot read sys/leader on vault-0");
    expect(textOf(offer)).toContain("alice skipped it: done by hand");
  });

  it("lets people report or skip work that a check watches, but not confirm it", async () => {
    await using fixture = await openPublisherFixture();
    fixture.runs.append("R1", started("R1"), ...manualBegun("1 of 3 key shares"));
    await fixture.idle();
    expect(buttonsOf(fixture.slack.messages().find(byKey("run:R1/manual:unseal:1")))).toEqual([
      ACTIONS.reportDone,
      ACTIONS.help,
      ACTIONS.skip,
    ]);
  });

  it("ends with how long it took and the head of the chain, and no button that asks", async () => {
    await using fixture = await openPublisherFixture();
    const approved: readonly RunEvent[] = [
      { type: "GateVoted", at: T0 + 3500, gate: "step_down.1", by: bob },
      { type: "GateAgreed", at: T0 + 3500, gate: "step_down.1" },
    ];
    fixture.runs.append("R1", started("R1"), ...gateOpened(), ...approved, ...manualBegun());
    await fixture.idle();
    fixture.runs.append(
      "R1",
      { type: "Said", at: T0 + 5000, text: "bob looked at the KMS", by: bob },
      { type: "StepSucceeded", at: T0 + 80_000, step: "unseal", result: {}, text: "vault-2 is unsealed.", by: alice },
      finished(),
    );
    await fixture.idle();
    const end = fixture.slack.messages().find(byKey("run:R1/end"));
    expect(textOf(end)).toContain("vault-2 serves again.");
    expect(textOf(end)).toContain("after 1m 30s");
    expect(textOf(end)).toContain(`sha256:${"5f".repeat(32)}`);
    expect(fixture.slack.messages().flatMap(buttonsOf)).toEqual([
      ACTIONS.details,
      ACTIONS.statusUpdate,
      ACTIONS.details,
      ACTIONS.addNote,
      ACTIONS.postmortem,
    ]);
  });
});

describe("a restart", () => {
  it("edits what stands in slack and posts nothing again", async () => {
    await using fixture = await openPublisherFixture();
    fixture.runs.append("R1", started("R1"), ...checked(), ...gateOpened());
    await fixture.idle();
    const before = fixture.slack.messages().map((message) => message.ts);
    await fixture.restart();
    fixture.runs.append("R1", { type: "GateExpired", at: T0 + 9000, gate: "step_down.1" }, finished("aborted"));
    await fixture.idle();
    const after = fixture.slack.messages().map((message) => message.ts);
    expect(after.slice(0, before.length)).toEqual(before);
    expect(after).toHaveLength(before.length + 1);
  });

  it("takes the buttons off questions that were answered while nobody was there", async () => {
    await using fixture = await openPublisherFixture();
    fixture.runs.append("R1", started("R1"), ...stuck());
    await fixture.idle();
    await fixture.publisher.stop();
    fixture.runs.append("R1", finished("aborted"));
    await fixture.restart();
    await fixture.idle();
    expect(fixture.slack.messages().flatMap(buttonsOf)).toEqual([
      ACTIONS.details,
      ACTIONS.statusUpdate,
      ACTIONS.details,
      ACTIONS.addNote,
      ACTIONS.postmortem,
    ]);
    expect(textOf(fixture.slack.messages().find(byKey("run:R1/stuck:step_down:1")))).toContain("the run ended");
  });

  it("finds what was posted but not stored, instead of posting it twice", async () => {
    await using fixture = await openPublisherFixture();
    fixture.runs.append("R1", started("R1"), ...checked(), ...gateOpened());
    await fixture.idle();
    const before = fixture.slack.messages().map((message) => message.ts);
    await fixture.publisher.stop();
    for (const held of fixture.messages.all.values()) await fixture.messages.put({ ...held, ts: undefined });
    await fixture.outbox.note("run:R1", T0);
    await fixture.restart();
    await fixture.idle();
    expect(fixture.slack.messages().map((message) => message.ts)).toEqual(before);
    expect([...fixture.messages.all.values()].map((message) => message.ts)).toEqual(before);
  });

  it("says nothing of runs that ended more than a day ago", async () => {
    await using fixture = await openPublisherFixture();
    await fixture.publisher.stop();
    fixture.runs.append("R1", started("R1"), finished());
    await fixture.time.pass(2 * 24 * 3_600_000);
    await fixture.restart();
    await fixture.idle();
    expect(fixture.slack.messages()).toEqual([]);
  });
});
