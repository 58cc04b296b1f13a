import { describe, expect, it } from "@jest/globals";
import { ACTIONS, BLOCKS, VIEWS } from "../../src/slack/ids.ts";
import type { MemoryRuns } from "./memory.ts";
import { alertGroup, GROUP_KEY, runbook, started } from "./timeline.ts";
import { openBotFixture } from "./fixture.ts";

/** Starts as a store does: the run is there some turns later. */
function startSlowly(runs: MemoryRuns): void {
  runs.answerStart = async ({ origin }) => {
    const runId = `R${runs.started.length}`;
    await new Promise((resolve) => setImmediate(resolve));
    runs.append(runId, started(runId, origin));
    return { ok: true, runId };
  };
}

describe("the form that an alert's button opened", () => {
  it("asks which of the nodes that fire, those without a run first, and starts the chosen one", async () => {
    const match = () => ({
      runbook: runbook.id,
      inputs: { cluster: "prod" },
      choices: { node: ["vault-2", "vault-1"] },
    });
    await using fixture = await openBotFixture({ match });
    startSlowly(fixture.runs);
    await fixture.alerts.put(alertGroup());
    fixture.runs.append("R0", started("R0", { surface: "slack", alertGroup: GROUP_KEY }));
    await fixture.bot.idle();
    await fixture.slack.as("U0BOB").click(fixture.slack.messages()[0] ?? "", ACTIONS.openRunbookForm);
    await fixture.bot.idle();
    const form = JSON.stringify(fixture.slack.views("U0BOB"));
    expect(form).toContain("Which *node*? The alerts name `vault-1`, `vault-2` (has a run).");
    expect(form.match(/(?<="value":")vault-\d/gu)).toEqual(["vault-1", "vault-2", "vault-0"]);
    await fixture.slack.as("U0BOB").submit(VIEWS.startRun, { [BLOCKS.runInput("node")]: "vault-1" });
    await fixture.bot.idle();
    expect(fixture.runs.started.map(({ inputs }) => inputs)).toEqual([{ cluster: "prod", node: "vault-1" }]);
  });

  it("starts one run when two people submit it, and closes with a message for the second", async () => {
    await using fixture = await openBotFixture({ match: () => ({ runbook: runbook.id, inputs: { cluster: "prod" } }) });
    startSlowly(fixture.runs);
    await fixture.alerts.put(alertGroup());
    fixture.bot.publishAlert(alertGroup());
    await fixture.bot.idle();
    const [card] = fixture.slack.messages();
    for (const user of ["U0ALICE", "U0BOB"]) await fixture.slack.as(user).click(card ?? "", ACTIONS.openRunbookForm);
    await fixture.bot.idle();
    const filled = { [BLOCKS.runInput("node")]: "vault-2" };
    for (const user of ["U0ALICE", "U0BOB"])
      expect(await fixture.slack.as(user).submit(VIEWS.startRun, filled)).toEqual({ outcome: "closed" });
    await fixture.bot.idle();
    expect(fixture.runs.started).toHaveLength(1);
    const reply = await fixture.slack.waitForEphemeral("U0BOB", () => true);
    expect(reply.text).toContain("*alice* is on this");
  });
});
