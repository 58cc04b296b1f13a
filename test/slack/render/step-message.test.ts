import { describe, expect, it } from "@jest/globals";
import type { RunEvent } from "../../../src/runs/engine/events.ts";
import { checked, finished, runbook, started, T0 } from "../timeline.ts";
import { messageOf } from "./render.ts";

const STEP = "run:R1/step:seal:1";
const lines = Array.from({ length: 200 }, (_, index) => `line ${index} of what a node said`).join("\n");

describe("a finished step", () => {
  it("shows the first lines of a long output, the whole as a file and on the web", () => {
    const message = messageOf(STEP, [started("R1"), ...checked(lines)]);
    expect(message.text).toContain("line 0 of what a node said");
    expect(message.text).not.toContain("line 50 ");
    expect(message.text).toContain(`_… 200 lines, ${lines.length} characters in total_`);
    expect(message.file).toEqual({ name: "seal-1.txt", text: lines });
    expect(JSON.stringify(message.blocks)).toContain("<https://sealwatch.example/runs/R1|Full text on the web>");
  });

  it("names no total for a text that quotes an output whose beginning is missing", () => {
    const quoted = checked(lines).map((event) =>
      event.type === "StepSucceeded" ? { ...event, result: { output: lines, cut: true } } : event,
    );
    expect(messageOf(STEP, [started("R1"), ...quoted]).text).toContain(
      "_… the file has the last 200 lines of the program's output; the beginning was not kept_",
    );
  });

  it("is broadcast to the whole channel where the runbook says that nobody may miss it, and only then", () => {
    const [first] = runbook.steps;
    const messageWith = (loud: boolean) => {
      const say = { id: "seal", title: first?.title, onFailure: "ask", say: "It is open again.", loud };
      const begun = { ...started("R1"), runbook: { ...runbook, steps: [say, ...runbook.steps.slice(1)] } } as RunEvent;
      return messageOf(STEP, [begun, ...checked("It is open again.")]);
    };
    expect(messageWith(true)).toMatchObject({
      urgent: true,
      broadcast: true,
      text: expect.stringMatching(/^:rotating_light: /u),
    });
    expect(() => messageWith(false)).toThrow("no message has the key");
  });

  it("keeps secrets out of the file too", () => {
    const { file } = messageOf(STEP, [started("R1"), ...checked(`${lines} hvs.${"a".repeat(24)}`)]);
    expect(file?.text).toContain("<redacted Vault token>");
    expect(file?.text).not.toContain("hvs.");
  });

  it("has a chart where a value was read over time, and none otherwise", () => {
    const [step] = runbook.steps;
    const range = { ...step, id: "seal", title: "Write latency", check: "prometheus.query-range" };
    const begun = { ...started("R1"), runbook: { ...runbook, steps: [range, ...runbook.steps.slice(1)] } } as RunEvent;
    const result = { from: T0, step: 1000, unit: "s", series: [{ labels: "{}", points: [1, 2, 3], gaps: [] }] };
    const [, done] = checked();
    const events = [begun, ...checked().slice(0, 1), { ...done, result } as RunEvent];
    expect(messageOf("run:R1/end", [...events, finished()]).charts).toHaveLength(1);
    expect(messageOf("run:R1/end", [started("R1"), ...checked(), finished()]).charts).toBeUndefined();
  });
});
