import { describe, expect, it } from "@jest/globals";
import { started, T0 } from "../timeline.ts";
import { render, RUN_CONTEXT } from "./render.ts";

function escalate(escalateTo: string) {
  const call = { type: "Said", at: T0, kind: "help", text: "help", by: undefined, to: [], escalates: true } as const;
  return render([started("R1"), call], { waits: { ...RUN_CONTEXT.waits, escalateTo } }).messages.slice(1);
}

describe("a call for help to escalateTo", () => {
  it("mentions a person, who also gets the catch-up", () => {
    const direct = { to: ["U0BOB"], text: expect.stringContaining("Cause") };
    expect(escalate("U0BOB")).toMatchObject([{ text: expect.stringContaining("<@U0BOB>"), direct }]);
  });

  it("mentions a user group", () => {
    expect(escalate("S0SRE")[0]?.text).toContain("<!subteam^S0SRE>");
  });

  it("reaches another channel without the catch-up, which may quote logs", () => {
    const [, elsewhere] = escalate("C0SRE");
    expect(elsewhere?.channel).toBe("C0SRE");
    expect(JSON.stringify(elsewhere)).not.toContain("Cause");
  });
});
