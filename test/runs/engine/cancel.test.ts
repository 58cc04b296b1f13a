import { describe, expect, it } from "@jest/globals";
import type { RunCommand } from "../../../src/runs/engine/commands.ts";
import { effects, wakeAt } from "../../../src/runs/engine/effects.ts";
import type { OpenRun } from "../../../src/runs/engine/run.ts";
import { textLike } from "../../support/text-matchers.ts";
import { bookOf, known, playBook } from "./nested-specification.ts";
import {
  actor,
  given,
  play,
  start,
  T0,
  toAttempted,
  toGate,
  toLocking,
  toManual,
  toPlanning,
  toRechecking,
} from "./run-specification.ts";

const abort = (at = T0 + 30_000): RunCommand => ({ type: "abort", at, by: actor("bob", "responder"), reason: "stop" });
const noResponse: RunCommand = {
  type: "record-performed",
  at: T0 + 7,
  attempt: "R1/remove/1",
  epoch: 0,
  credential: undefined,
  outcome: { ok: false, failure: { reason: "timeout", message: "no answer", retryable: true } },
};
const probe = (verdict: "done" | "not-done" | "unknown", at: number): RunCommand => ({
  type: "record-probe",
  at,
  attempt: "R1/remove/1",
  verdict,
  evidence: "vault-2 is in the list",
});
const UNKNOWN = [...toAttempted, noResponse, probe("unknown", T0 + 20_000)];
const onCancel = {
  onCancel: {
    steps: [
      { id: "left", check: "test.peers", shows: "${string(result.known)}" },
      { id: "undo", say: "Peers known: ${string(steps.left.known)}. Look at ${inputs.node}." },
    ],
  },
};

describe("an abort", () => {
  it.each([
    { name: "checking", commands: [start] },
    { name: "manual work", commands: toManual },
    { name: "waiting for the lock", commands: toLocking },
    { name: "planning", commands: toPlanning },
    { name: "a gate", commands: toGate },
    { name: "rechecking", commands: toRechecking },
    { name: "an unknown outcome", commands: UNKNOWN },
  ])("ends a run at once that is at $name, and no gate stays open", ({ commands }) => {
    const { run } = given(...commands).when(abort());
    expect(run).toMatchObject({ status: "finished", result: "aborted" });
    expect(run.status === "none" ? [] : run.gates.filter(({ outcome }) => outcome === "open")).toEqual([]);
    expect(run.status === "none" ? [] : run.steps.filter(({ status }) => status === "running")).toEqual([]);
  });

  it("says of a call whose outcome nobody knows that nobody knows it", () => {
    expect(given(...UNKNOWN).when(abort()).run).toMatchObject({
      text: textLike(
        "Aborted by bob: stop. Whether vault.raft-remove-peer ... never found out: vault-2 is in the list.",
      ),
    });
  });

  it.each([
    {
      verdict: "done" as const,
      text: "vault-2 is in the list (... not made again)",
    },
    { verdict: "not-done" as const, text: "vault.raft-remove-peer took no effect: vault-2 is in the list" },
    {
      verdict: "unknown" as const,
      text: "whether vault.raft-remove-peer ... not known: vault-2 is in the list",
    },
  ])("in the middle of a call ends only when the outcome is known: $verdict", ({ verdict, text }) => {
    const begun = [...toAttempted, noResponse, abort(T0 + 8)];
    expect((play(begun).run as OpenRun).phase.name).toBe("probing");
    const { run } = given(...begun).when(probe(verdict, T0 + 20_000));
    expect(run).toMatchObject({
      status: "finished",
      result: "aborted",
      text: textLike(`Aborted by bob: stop. ... (a step): ${text}.`),
    });
  });

  it("sends no call that has not begun: its instance checks first, and finds that the run is ending", () => {
    const run = given(...toAttempted)
      .when(abort(T0 + 7))
      .thenEvents("CancelBegun");
    expect(run.cancelling).toMatchObject({ underWay: "remove", deadline: T0 + 7 + 120_000 });
    expect(wakeAt(run)).toBe(T0 + 7 + 120_000);
  });

  it("ends after two minutes, whatever hangs", () => {
    const { run } = given(...toAttempted, abort(T0 + 7)).when({ type: "tick", at: T0 + 7 + 120_000 });
    expect(run).toMatchObject({ status: "finished", result: "aborted" });
    expect(run.status === "finished" ? run.text : "").toMatch(/not verified.*time.*over/u);
  });

  it("a second time ends it at once; a click that was made twice does not", () => {
    given(...toAttempted, abort(T0 + 7))
      .when(abort(T0 + 5006))
      .thenRefused("not-now");
    const { run } = given(...toAttempted, abort(T0 + 7)).when(abort(T0 + 5007));
    expect(run).toMatchObject({ status: "finished", result: "aborted" });
    expect(run.status === "finished" ? run.text : "").toContain("cut short by bob");
  });

  it("offers nothing but to end it sooner", () => {
    given(...toAttempted, abort(T0 + 7))
      .when({ type: "skip", at: T0 + 8, step: "remove", by: actor("bob"), reason: "r" })
      .thenRefused("not-now");
  });

  it("takes the role responder", () => {
    given(...toGate)
      .when({ ...abort(), by: actor("dave", "viewer") } as RunCommand)
      .thenRefused("role", "responder");
  });
});

describe("the steps of onCancel", () => {
  const toWork = { id: "work", manual: "Work." };

  it("check and report what is left, and do nothing else", () => {
    const run = playBook(bookOf([toWork, { id: "bye", say: "Bye." }], onCancel));
    expect(run.send(abort())).toEqual(["CancelBegun", "StepStarted", "CheckRequested"]);
    expect(effects(run.open()).map(({ type }) => type)).toEqual(["read"]);
    run.send(known("$cancel.left", true, T0 + 30_001));
    expect(run.run()).toMatchObject({ status: "finished", result: "aborted", text: "Aborted by bob: stop." });
    expect(run.steps()).toEqual(["work skipped", "bye pending", "$cancel.left done", "$cancel.undo done"]);
    expect(run.run()).toMatchObject({
      steps: [{}, {}, { text: "true" }, { text: "Peers known: true. Look at vault-2." }],
    });
  });

  it("that fail hold nobody up", () => {
    const run = playBook(bookOf([toWork], onCancel));
    run.send(abort());
    const failure = { reason: "timeout" as const, message: "it hangs", retryable: true };
    run.send({ type: "record-check", at: T0 + 30_001, step: "$cancel.left", outcome: { ok: false, failure } });
    expect(run.run()).toMatchObject({ status: "finished", result: "aborted" });
    expect(run.steps()).toEqual(["work skipped", "$cancel.left failed", "$cancel.undo done"]);
  });

  it("come after the call that was under way is found out", () => {
    const steps = [{ id: "remove", do: "test.remove-peer", onFailure: "stop" }];
    const run = playBook(bookOf(steps, onCancel));
    const reading = {
      ok: true as const,
      value: { clusterId: "c", preconditions: [], explain: { call: "c", cost: "c", proof: "p" } },
    };
    run.send({ type: "record-lock", at: T0, step: "remove", outcome: { ok: true, value: { runId: "R1", since: T0 } } });
    run.send({ type: "record-preconditions", at: T0, step: "remove", holder: "h", outcome: reading });
    for (const name of ["bob", "carol"])
      run.send({ type: "approve", at: T0 + 1, gateId: "remove.1", by: actor(name), phrase: "prod" });
    run.send({ type: "record-preconditions", at: T0 + 2, step: "remove", holder: "host:1:a", outcome: reading });
    run.send(abort(T0 + 3));
    run.send({
      type: "record-performed",
      at: T0 + 4,
      attempt: "R1/remove/1",
      epoch: 0,
      credential: "The token was revoked.",
      outcome: { ok: true, value: {} },
    });
    expect(run.send(probe("done", T0 + 5))).toEqual(["StepSucceeded", "StepStarted", "CheckRequested"]);
    run.send(known("$cancel.left", false, T0 + 6));
    expect(run.run()).toMatchObject({
      status: "finished",
      result: "aborted",
      text: textLike("Aborted by bob: stop. ... (remove): vault-2 is in the list."),
    });
  });
});
