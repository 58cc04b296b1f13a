import { describe, expect, it } from "@jest/globals";
import type { RunEvent } from "../../../src/runs/engine/events.ts";
import { alice, gateOpened, started, stuck, T0 } from "../timeline.ts";
import { render, textOf } from "./render.ts";

const schedule = { id: "schedule:weekly", name: "schedule weekly" };
const begun = { ...started("R1", { surface: "schedule", mention: ["S0ONCALL"] }), by: schedule } as RunEvent;

describe("a run that a schedule started", () => {
  it.each([true, false])("does not speak of the schedule as an approver (notTheStarter: %s)", (notTheStarter) => {
    const text = textOf("run:R1/gate:step_down.1", [begun, ...gateOpened({ notTheStarter })]);
    expect(text).toContain("Needs 1 more approver (0 of 1)");
    expect(text).toContain("*schedule weekly* asks");
  });

  it("mentions those whom the schedule names, until a person takes charge", () => {
    const assigned: RunEvent = { type: "Assigned", at: T0, to: alice, by: alice };
    expect(JSON.stringify(render([begun, ...stuck()]))).toContain("<!subteam^S0ONCALL>");
    expect(JSON.stringify(render([begun, assigned, ...stuck()]))).not.toContain("S0ONCALL");
  });
});
