import { describe, expect, it } from "@jest/globals";
import type { RunEvent } from "../../../src/runs/engine/events.ts";
import { describeEvent } from "../../../src/runs/export/report.ts";
import { atGate, nested, NIGHT, resolved } from "../../web/runs.ts";

const dave = { id: "dave", name: "Dave" };

describe("describeEvent", () => {
  it("describes every event of an incident in a sentence, and who did it", () => {
    const described = [...resolved, ...nested].map(describeEvent);
    for (const { text } of described) expect(text).not.toMatch(/undefined|\[object|of another version/u);
    expect(described).toContainEqual({ who: "Bob", text: "approved gate remove.1" });
    expect(described).toContainEqual({ who: undefined, text: "rolling: starts 2 rounds: vault-0, vault-1" });
  });

  it("says loudly that one person went past a gate, and why", () => {
    const broken: RunEvent = { type: "GateBroken", at: NIGHT, gate: "remove.1", by: dave, reason: "nobody is awake" };
    expect(describeEvent(broken)).toEqual({
      who: "Dave",
      text: "BREAK-GLASS: bypassed gate remove.1 alone: nobody is awake",
    });
  });

  it("names an event that it does not know, so that nothing is silently missing", () => {
    const future = { ...atGate[0], type: "Teleported" } as unknown as RunEvent;
    expect(describeEvent(future)).toEqual({ who: undefined, text: "Teleported (of another version of sealwatch)" });
  });
});
