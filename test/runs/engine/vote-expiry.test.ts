import { describe, expect, it } from "@jest/globals";
import { renderRun } from "../../../src/cli/run/render-run.ts";
import type { RunCommand } from "../../../src/runs/engine/commands.ts";
import { wakeAt } from "../../../src/runs/engine/effects.ts";
import type { FinishedRun, OpenRun } from "../../../src/runs/engine/run.ts";
import { viewRun } from "../../../src/runs/engine/view.ts";
import { exportRun } from "../../../src/runs/export/export-file.ts";
import { exportMarkdown } from "../../../src/runs/export/markdown.ts";
import { traceBlocks } from "../../../src/slack/render/trace.ts";
import { pageOfRun } from "../../web/runs.ts";
import { textLike } from "../../support/text-matchers.ts";
import { actor, given, MINUTE, play, reading, start, T0, toGate, yes } from "./run-specification.ts";

const VOTE_EXPIRY = T0 + 4 + 10 * MINUTE;
const GATE_EXPIRY = T0 + 3 + 15 * MINUTE;
const tick = (at: number): RunCommand => ({ type: "tick", at });
const approved = [...toGate, yes("bob")];
const expired = [...approved, tick(VOTE_EXPIRY)];
const runAfter = (...commands: readonly RunCommand[]) => play(commands).run as OpenRun;

describe("an approval that expires while its gate is open", () => {
  it("wakes the run, unless the gate expires first", () => {
    expect(wakeAt(runAfter(...approved))).toBe(VOTE_EXPIRY);
    expect(wakeAt(runAfter(...expired))).toBe(GATE_EXPIRY);
    expect(wakeAt(runAfter(...toGate, yes("bob", T0 + 6 * MINUTE)))).toBe(GATE_EXPIRY);
  });

  it("is announced once, and not before its time", () => {
    given(...approved)
      .when(tick(VOTE_EXPIRY - 1))
      .thenNothing();
    given(...expired)
      .when(tick(VOTE_EXPIRY + 1))
      .thenNothing();
    expect(runAfter(...expired).notes).toEqual([
      { at: VOTE_EXPIRY, text: textLike("... bob ... 10m ... bob may approve again.") },
    ]);
  });

  it("is no longer shown as counting", () => {
    const run = runAfter(...expired);
    expect(viewRun(run)).toMatchObject({ nextActor: "2 more approvers, not alice", gate: { approvedBy: [] } });
    expect(run.gates[0]?.gate.votes).toEqual([]);
  });

  it("stays in the export, marked as expired, after the person has approved again", () => {
    const { run, events } = play([...expired, yes("bob", VOTE_EXPIRY + 1000), yes("carol", VOTE_EXPIRY + 2000)]);
    const stored = events.map((event, index) => ({ sequence: index + 1, event, hash: "h" }));
    const file = exportRun({ run: run as OpenRun, head: "h", stored, firstBreak: undefined, exportedAt: GATE_EXPIRY });

    expect(exportMarkdown(file, run as OpenRun).match(/^\| Yes.*$/gmu)).toEqual([
      "| Yes, expired | 2023-11-14 22:13:20 UTC by bob |",
      "| Yes | 2023-11-14 22:23:21 UTC by bob |",
      "| Yes | 2023-11-14 22:23:22 UTC by carol |",
    ]);
  });

  it("stays in the history of the terminal, the page and Slack's Details, marked as expired", () => {
    const { run } = play([...expired, { type: "abort", at: VOTE_EXPIRY + 1, by: actor("alice"), reason: "enough" }]);
    const finished = run as FinishedRun;

    expect(renderRun(finished).flatMap(({ lines }) => lines)).toContain("    approved by bob (expired)");
    expect(String(pageOfRun({ run: finished, version: 1, head: "h" }, GATE_EXPIRY).body)).toMatch(
      /<b>bob<\/b> (?:<p>)?approved \(expired\)/u,
    );
    expect(JSON.stringify(traceBlocks(finished))).toMatch(/bob\* approved \(expired\)/u);
  });

  it("leaves the record of an earlier gate alone", () => {
    const changed: RunCommand = {
      type: "record-preconditions",
      at: T0 + 4,
      step: "remove",
      holder: start.driver,
      outcome: reading(4),
    };
    const again = { ...yes("dave"), gateId: "remove.2" };

    const { gates } = runAfter(...approved, yes("carol"), changed, again, tick(VOTE_EXPIRY));

    expect(gates).toMatchObject([
      { gate: { votes: [{ by: { id: "bob" } }, { by: { id: "carol" } }] } },
      { gate: { votes: [] }, expiredVotes: [{ by: { id: "dave" } }] },
    ]);
  });

  it.each([
    ["nobody follows it", []],
    ["another follows it too late", [yes("carol", VOTE_EXPIRY + 1)]],
  ])("leaves the gate at one approval of two if %s", (_what, later) => {
    expect(given(...expired, ...later).when(tick(GATE_EXPIRY)).events[1]).toMatchObject({
      failure: { message: "nobody else approved within 15m (1 of 2)" },
    });
  });
});

describe("a gate that nobody approved", () => {
  it("expires at no approval of two", () => {
    expect(given(...toGate).when(tick(GATE_EXPIRY)).events[1]).toMatchObject({
      failure: { message: "nobody else approved within 15m (0 of 2)" },
    });
  });
});
