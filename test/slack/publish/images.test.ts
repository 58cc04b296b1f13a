import { describe, expect, it } from "@jest/globals";
import type { Attachments } from "../../../src/slack/publish/attachments.ts";
import { runbook, started, T0 } from "../timeline.ts";
import { byKey, textOf } from "../fixture.ts";
import { openPublisherFixture } from "./publisher-fixture.ts";

const LONG = "a line of the log\n".repeat(400);
const STEP = "run:R1/step:seal:1";

/** What a step says that is too long for a message. */
const checkedLong = [
  { type: "StepStarted", at: T0 + 1000, step: "seal", title: runbook.title },
  { type: "StepSucceeded", at: T0 + 2000, step: "seal", result: {}, text: LONG, by: undefined },
] as const;

/** Has nothing at first, and everything after a while. */
function slow(readyAfter: number): Attachments & { asked: number; refusals: number } {
  const attachments = {
    asked: 0,
    refusals: 0,
    resolve: async ({
      text,
      blocks,
    }: {
      readonly text: string;
      readonly blocks: Parameters<Attachments["resolve"]>[0]["blocks"];
    }) => {
      attachments.asked += 1;
      const isReady = attachments.asked > readyAfter;
      return { text: isReady ? `${text} (with its file)` : text, blocks, againMs: isReady ? undefined : 4000 };
    },
    refused: async () => {
      attachments.refusals += 1;
      return undefined;
    },
  };
  return attachments;
}

describe("a message with a file or image", () => {
  it("goes out without waiting, and gets it when it is there, although its text never changes", async () => {
    const attachments = slow(2);
    await using fixture = await openPublisherFixture({ publisher: { attachments } });
    fixture.runs.append("R1", started("R1"), ...checkedLong);
    await fixture.idle();
    expect(attachments.asked).toBe(3);
    expect(fixture.slack.messages().filter(byKey(STEP))).toHaveLength(1);
    expect(fixture.slack.messages().find(byKey(STEP))?.edits).toBe(2);
    expect(textOf(fixture.slack.messages().find(byKey(STEP)))).toContain("(with its file)");
    expect(fixture.time.clock.now() - T0).toBeGreaterThanOrEqual(8000);
    fixture.runs.append("R1", { type: "Said", at: T0 + 3000, text: "A word.", by: undefined });
    await fixture.idle();
    expect(attachments.asked).toBe(3);
  });

  it("goes out without it when slack refuses it, and is left so when there is no other way", async () => {
    const attachments = slow(0);
    await using fixture = await openPublisherFixture({ publisher: { attachments } });
    fixture.runs.append("R1", started("R1"));
    await fixture.idle();
    fixture.slack.failNext("chat.postMessage", { error: "invalid_blocks" });
    fixture.runs.append("R1", ...checkedLong);
    await fixture.idle();
    expect(attachments.refusals).toBe(1);
    expect(textOf(fixture.slack.messages().find(byKey(STEP)))).not.toContain("(with its file)");
    expect(fixture.slack.messages().find(byKey(STEP))?.edits).toBe(0);
  });
});
