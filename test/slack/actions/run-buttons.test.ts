import { describe, expect, it } from "@jest/globals";
import { DRILL_WARNING } from "../../../src/runs/engine/drill-warning.ts";
import type { RunEvent } from "../../../src/runs/engine/events.ts";
import { ACTIONS, BLOCKS, numbered, VIEWS } from "../../../src/slack/ids.ts";
import { bookOf, innerOf, playBook } from "../../runs/engine/nested-specification.ts";
import { asked, bob, gateOpened, started, T0, TYPED } from "../timeline.ts";
import { buttonsOf, byKey, openBotFixture, textOf, type BotFixture } from "../fixture.ts";

/** Gives the modal that the person then sees, as JSON. */
async function click(fixture: BotFixture, who: string, key: string, action: string): Promise<string> {
  await fixture.bot.idle();
  await fixture.slack.as(who).click(byKey(`run:R1/${key}`), action);
  await fixture.bot.idle();
  return JSON.stringify(fixture.slack.views(who).at(-1)?.view ?? "");
}

describe("a run's buttons", () => {
  it("answer with one click", async () => {
    await using fixture = await openBotFixture();
    fixture.runs.append("R1", started("R1"), ...asked());
    await click(fixture, "U0ALICE", "asking:step_down:1", numbered(ACTIONS.choose, 1));
    expect(fixture.runs.asked).toMatchObject([
      { type: "answer", step: "step_down", value: "lit", by: { id: "alice" } },
    ]);
  });

  it("give a task's help, its labelled exit, and start the runbook that it names with its inputs", async () => {
    await using fixture = await openBotFixture();
    const task = {
      id: "work",
      manual: "Or start the runbook sealed-node.",
      offer: "sealed-node",
      help: "Kick it.",
      labels: { skip: "It is gone" },
    };
    fixture.runs.append("R1", ...playBook(bookOf([task])).events());
    expect(await click(fixture, "U0CAROL", "manual:work:1", ACTIONS.help)).toContain("Kick it.");
    await click(fixture, "U0BOB", "manual:work:1", numbered(ACTIONS.startFollowUp, 0));
    await click(fixture, "U0ALICE", "manual:work:1", ACTIONS.leave);
    expect(fixture.runs.asked).toMatchObject([{ type: "skip", step: "work", reason: "It is gone" }]);
    expect(fixture.runs.started).toMatchObject([
      { runbook: "sealed-node", inputs: { cluster: "prod", node: "vault-2" }, by: { id: "bob" } },
    ]);
  });

  it("show no details to a person without a role, and a drill's warning in the approval form", async () => {
    await using fixture = await openBotFixture();
    fixture.runs.append("R1", { ...started("R1"), drill: true } as RunEvent, ...gateOpened(TYPED));
    expect(await click(fixture, "U0DAVE", "card", ACTIONS.details)).toContain("You need the role viewer");
    expect(await click(fixture, "U0BOB", "gate:step_down.1", ACTIONS.confirmGate)).toContain(DRILL_WARNING);
  });

  it("name the owner of a lock at the start, and let a responder stop that run", async () => {
    await using fixture = await openBotFixture();
    const upgrade = { ...started("R7", undefined, "Upgrade"), by: bob } as RunEvent;
    fixture.runs.append("R7", upgrade, { type: "LockTaken", at: T0, step: "step_down", since: T0 });
    const steps = [
      { id: "work", manual: "Work." },
      { id: "act", do: "test.remove-peer" },
    ];
    fixture.runs.append("R1", ...playBook(bookOf(steps)).events());
    const rarely = { id: "rare", when: 'inputs.node == "x"', include: "inner", with: { word: "a" } };
    fixture.runs.append(
      "R2",
      ...playBook(bookOf([steps[0], rarely]), { inner: innerOf(steps) }, { runId: "R2" }).events(),
    );
    expect(await click(fixture, "U0CAROL", "card", ACTIONS.stopBlocker)).toContain("You need the role responder");
    expect(textOf(fixture.slack.messages().find(byKey("run:R1/card")))).toMatch(
      /bob's run \W+Upgrade\W+holds the lock/u,
    );
    expect(buttonsOf(fixture.slack.messages().find(byKey("run:R2/card")))).not.toContain(ACTIONS.stopBlocker);
    await click(fixture, "U0ALICE", "card", ACTIONS.stopBlocker);
    await fixture.slack.as("U0ALICE").submit(VIEWS.abort, { [BLOCKS.reason]: "emergency" });
    expect(fixture.runs.asked).toMatchObject([{ type: "abort", runId: "R7", reason: "emergency" }]);
  });
});
