import { describe, expect, it } from "@jest/globals";
import { createKeyedMutex } from "../../src/lib/keyed-mutex.ts";
import type { StartRequest } from "../../src/runs/runner/ports.ts";
import { startRun } from "../../src/slack/actions/start-run.ts";
import { ACTIONS, BLOCKS, VIEWS } from "../../src/slack/ids.ts";
import { memoryRuns, type MemoryRuns } from "./memory.ts";
import { alertGroup, finished, GROUP_KEY, runbook, started } from "./timeline.ts";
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

const request = (alertGroupKey: string | undefined): StartRequest => ({
  runbook: runbook.id,
  inputs: { cluster: "prod", node: "vault-2" },
  by: { id: "bob", name: "bob", role: "approver", groups: [] },
  origin: alertGroupKey === undefined ? { surface: "slack" } : { surface: "slack", alertGroup: alertGroupKey },
});

function starter() {
  const runs = memoryRuns();
  startSlowly(runs);
  return { runs, serialize: createKeyedMutex().run, externalUrl: "https://sealwatch.example" };
}

describe("starting a run", () => {
  it("starts one for an alert group when several people ask in the same tick, and tells the others of it", async () => {
    const bot = starter();
    const outcomes = await Promise.all([1, 2, 3].map(async () => await startRun(bot, request(GROUP_KEY))));
    expect(bot.runs.started).toHaveLength(1);
    expect(outcomes[0]).toEqual({ ok: true, runId: "R1" });
    for (const outcome of outcomes.slice(1))
      expect(outcome).toEqual({ already: expect.stringContaining("started by alice") });
  });

  it.each([
    { name: "the alert groups differ", keys: ["a", "b"] },
    { name: "there is no alert", keys: [undefined, undefined] },
  ])("starts each when $name", async ({ keys }) => {
    const bot = starter();
    await Promise.all(keys.map(async (key) => await startRun(bot, request(key))));
    expect(bot.runs.started).toHaveLength(2);
  });

  it("starts one for another node of the same group", async () => {
    const bot = starter();
    await startRun(bot, request(GROUP_KEY));
    const other = { ...request(GROUP_KEY), inputs: { cluster: "prod", node: "vault-1" } };
    expect(await startRun(bot, other)).toEqual({ ok: true, runId: "R2" });
  });

  it("starts again when the one before ended", async () => {
    const bot = starter();
    await startRun(bot, request(GROUP_KEY));
    bot.runs.append("R1", finished());
    expect(await startRun(bot, request(GROUP_KEY))).toEqual({ ok: true, runId: "R2" });
  });
});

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
    expect(reply.text).toContain("This run is already open: started by alice");
  });
});
