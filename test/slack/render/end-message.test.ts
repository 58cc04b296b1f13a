import { describe, expect, it } from "@jest/globals";
import type { RunEvent } from "../../../src/runs/engine/events.ts";
import { replay } from "../../../src/runs/engine/evolve.ts";
import type { FinishedRun } from "../../../src/runs/engine/run.ts";
import { endMessage } from "../../../src/slack/render/end-message.ts";
import { attached, bob, checked, finished, gate, gateOpened, started, T0 } from "../timeline.ts";
import { detailsOf } from "./details.ts";
import { RUN_CONTEXT, messageOf, textOf } from "./render.ts";

const END = "run:R1/end";

/** A gate that is approved, asked again under a new id, and rejected. */
const gates: readonly RunEvent[] = [
  ...gateOpened(),
  { type: "GateVoted", at: T0 + 33_000, gate: "step_down.1", by: bob },
  { type: "GateAgreed", at: T0 + 33_000, gate: "step_down.1" },
  { type: "GateOpened", at: T0 + 40_000, gate: gate({ id: "step_down.2", openedAt: T0 + 40_000 }) },
  { type: "GateRejected", at: T0 + 50_000, gate: "step_down.2", by: bob, reason: "not at noon" },
];

describe("the end of a run says", () => {
  const events = [started("R1"), ...checked(), ...gates, ...attached("proof.txt"), finished()];

  it.each([
    { name: "how it ended", says: ":white_check_mark: *Resolved*: vault-2 serves again." },
    { name: "how long it took", says: "after 1m 30s" },
    { name: "the whole head of the chain, for who verifies it", says: `sha256:${"5f".repeat(32)}` },
  ])("$name", ({ says }) => {
    expect(textOf(END, events)).toContain(says);
  });

  it.each([
    { name: "who began it", says: "*alice* started `R1`" },
    { name: "who approved what", says: "*bob* approved" },
    { name: "who rejected what and why", says: "not at noon" },
    { name: "what is kept as evidence", says: "*bob* attached `proof.txt`, `sha256:abab" },
    { name: "where the record is", says: "<https://sealwatch.example/runs/R1/export.md|Record (Markdown)>" },
    { name: "where the timeline is", says: "<https://sealwatch.example/runs/R1/export.json|Timeline (JSON)>" },
  ])("under Details: $name", async ({ says }) => {
    expect(await detailsOf(events)).toContain(says);
  });

  it.each([
    { result: "resolved" as const, broadcast: false },
    { result: "aborted" as const, broadcast: true },
  ])("it in the channel too when it went badly: $result", ({ result, broadcast }) => {
    expect(messageOf(END, [started("R1"), finished(result)])).toMatchObject({ broadcast, urgent: true, mode: "once" });
  });

  it("the first and the last of a long night, under Details", async () => {
    const said = Array.from({ length: 4000 }, (_, index): RunEvent => ({
      type: "Said",
      at: T0 + 1000 + index,
      text: `word ${index}.`,
      by: bob,
    }));
    const text = await detailsOf([started("R1"), ...said, finished()]);
    expect(text).toContain("word 0.");
    expect(text).toContain("the export has them");
    expect(text).toContain("word 3999.");
    expect(text).not.toContain("word 2000.");
  });

  it("that a dry run would stop, in its thread alone", () => {
    const dry = { ...started("R1"), dryRun: true } as RunEvent;
    const text = 'Dry run: it would stop at "Rotate it": no such program';
    const run = replay([dry, { type: "RunFinished", at: T0 + 9, result: "failed", text, by: undefined }]);
    expect(endMessage(run as FinishedRun, "0", RUN_CONTEXT, [])).toMatchObject({
      broadcast: false,
      text: expect.stringContaining(`:x: *Failed*: ${text}`),
    });
  });

  it("that a dry run planned, and that a drill was one", () => {
    const dry = { ...started("R1"), dryRun: true } as RunEvent;
    const planned: RunEvent = {
      type: "RunFinished",
      at: T0 + 9,
      result: "planned",
      text: "All planned.",
      by: undefined,
    };
    expect(textOf(END, [dry, planned])).toContain(":clipboard: *Planned*");
    expect(textOf(END, [{ ...started("R1"), drill: true } as RunEvent, finished()])).toContain("DRILL · ");
  });
});
