import { describe, expect, it } from "@jest/globals";
import type { RunEvent } from "../../../src/runs/engine/events.ts";
import { closedMessage } from "../../../src/slack/render/closed-request.ts";
import { bob, finished, started, stuck, T0 } from "../timeline.ts";
import { actionsOf, loaded, messageOf } from "./render.ts";

const at = T0 + 9000;
const begun = started("R1");
const STUCK = "run:R1/stuck:step_down:1";
const textOf = (events: readonly RunEvent[], kind: Parameters<typeof closedMessage>[1] = "stuck"): string =>
  JSON.stringify(closedMessage(loaded([begun, ...events]).run, kind, "step_down"));

describe("a question that is closed", () => {
  it("keeps what it said, and loses its buttons", () => {
    const before = messageOf(STUCK, [begun, ...stuck("no answer in 5s")]);
    const { run } = loaded([begun, ...stuck("no answer in 5s"), finished()]);
    const after = closedMessage(run, "stuck", "step_down");
    expect(actionsOf(before).length).toBeGreaterThan(0);
    expect(actionsOf(after)).toEqual([]);
    expect(JSON.stringify(after)).toContain("no answer in 5s");
  });

  const cases: readonly { name: string; events: readonly RunEvent[]; says: readonly string[] }[] = [
    {
      name: "left out, by whom and why",
      events: [
        ...stuck(),
        { type: "Said", at, text: "bob skipped the step: it is done by hand", by: bob },
        { type: "StepSkipped", at, step: "step_down", text: "bob skipped it", by: bob },
      ],
      says: [":fast_forward: bob skipped it"],
    },
    {
      name: "the run ended",
      events: [...stuck(), finished()],
      says: ["Closed, the run ended"],
    },
    { name: "tried again", events: [...stuck(), ...stuck().slice(0, 1)], says: ["Closed · "] },
  ];

  it.each(cases)("says what became of it: $name", ({ events, says }) => {
    for (const part of says) expect(textOf(events)).toContain(part);
  });
});
