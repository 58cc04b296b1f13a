import { describe, expect, it } from "@jest/globals";
import type { Outcome, RunCommand } from "../../../src/runs/engine/commands.ts";
import { effects } from "../../../src/runs/engine/effects.ts";
import type { Values } from "../../../src/runs/engine/run.ts";
import { bookOf, playBook } from "./nested-specification.ts";
import { TIMED_OUT, TO } from "./phases.ts";
import { actor, given, MINUTE, T0 } from "./run-specification.ts";

const poll = (outcome: Outcome<Values>, at = T0 + 1): RunCommand => ({
  type: "record-poll",
  at,
  step: "absent",
  outcome,
});

describe("a manual step that watches for its effect", () => {
  const watching = () =>
    playBook(bookOf([{ id: "absent", manual: "Remove it.", watch: { check: "test.peers", until: "!result.known" } }]));

  it("polls, and does not end on a person's confirmation", () => {
    const { send, open } = watching();

    expect(effects(open())).toMatchObject([{ type: "poll", call: { name: "test.peers" } }]);
    expect(() => send({ type: "confirm-manual", at: T0, step: "absent", by: actor("bob") })).toThrow(
      "is seen (nothing seen yet)",
    );
  });

  it.each<[string, Outcome<Values>]>([
    ["does not see the effect", { ok: true, value: { known: true } }],
    ["gets no answer", TIMED_OUT],
    ["gets an answer that lacks the value", { ok: true, value: {} }],
  ])("goes on when a poll %s", (_name, outcome) => {
    expect(watching().send(poll(outcome))).toEqual(["Polled"]);
  });

  it("ends when a poll sees the effect", () => {
    const { send, events } = watching();

    send(poll({ ok: true, value: { known: false } }));

    expect(events()).toContainEqual(expect.objectContaining({ type: "StepSucceeded", text: "seen by test.peers" }));
  });
});

describe("a wait", () => {
  it("fails at its deadline, with what it saw last", () => {
    const message = 'waited 60s in vain for "absent" (vault.raft-peers); last seen: no answer';

    given(...TO.waiting)
      .when(poll(TIMED_OUT, T0 + 2 * MINUTE - 1))
      .thenEvents("Polled");
    expect(given(...TO.waiting).when(poll(TIMED_OUT, T0 + 2 * MINUTE)).events).toMatchObject([
      { type: "StepStuck", failure: { message, retryable: true } },
    ]);
  });

  it.each([
    { when: "long before its deadline", at: T0 + MINUTE, failsAt: T0 + 2 * MINUTE },
    { when: "just before its deadline", at: T0 + 2 * MINUTE - 1000, failsAt: T0 + 2 * MINUTE + 29_000 },
    { when: "after its deadline", at: T0 + 10 * MINUTE, failsAt: T0 + 10.5 * MINUTE },
  ])("has at least 30 s left after a takeover $when", ({ at, failsAt }) => {
    const takenOver = () => given(...TO.waiting, { type: "take-over", at, driver: "host:2:b" });

    expect(takenOver().when({ type: "tick", at: failsAt - 1 }).events).toEqual([]);
    expect(takenOver().when({ type: "tick", at: failsAt }).events).toMatchObject([{ type: "StepStuck" }]);
  });
});

describe("a goal", () => {
  it("gets its timeout again after a takeover", () => {
    const { send, open, run } = playBook(
      bookOf([{ id: "hello", say: "Hello." }], {
        goal: [{ check: "test.peers", expect: "result.known", timeout: "1m", shows: { yes: "Yes.", no: "no." } }],
      }),
    );
    const missedAt = (at: number) =>
      send({ type: "record-check", at, step: "$goal1", outcome: { ok: true, value: { known: false } } });

    send({ type: "take-over", at: T0 + 10 * MINUTE, driver: "host:2:b" });
    missedAt(T0 + 11 * MINUTE - 1);
    expect(open().phase.name).toBe("checking");

    missedAt(T0 + 11 * MINUTE);
    expect(run()).toMatchObject({ result: "stopped" });
  });
});

describe("a check", () => {
  it("ends the run as failed if it gets no response, with onFailure: stop", () => {
    const { send, run } = playBook(
      bookOf([
        { id: "peers", check: "test.peers", onFailure: "stop" },
        { id: "bye", say: "Bye." },
      ]),
    );

    send({ type: "record-check", at: T0, step: "peers", outcome: TIMED_OUT });

    expect(run()).toMatchObject({ status: "finished", result: "failed", text: "no answer" });
  });

  it("fails if the result lacks the value that it expects", () => {
    const { send } = playBook(bookOf([{ id: "peers", check: "test.peers", expect: "result.known" }]));

    expect(send({ type: "record-check", at: T0, step: "peers", outcome: { ok: true, value: {} } })).toEqual([
      "StepStuck",
    ]);
  });
});
