import { describe, expect, it } from "@jest/globals";
import { ACTIONS, BLOCKS, VIEWS } from "../../../src/slack/ids.ts";
import { gateOpened, started, stuck, TYPED } from "../timeline.ts";
import { recordingObserver } from "../transport/serve.ts";
import { byKey, openBotFixture, type BotFixture } from "../fixture.ts";

const isGate = byKey("run:R1/gate:step_down.1");
const isStuck = byKey("run:R1/stuck:step_down:1");

async function withTypedGate(fixture: BotFixture): Promise<void> {
  fixture.runs.append("R1", started("R1"), ...gateOpened(TYPED));
  await fixture.bot.idle();
  await fixture.slack.as("U0BOB").click(isGate, ACTIONS.confirmGate);
  await fixture.bot.idle();
}

async function withReason(fixture: BotFixture): Promise<void> {
  fixture.runs.append("R1", started("R1"), ...stuck());
  await fixture.bot.idle();
  await fixture.slack.as("U0ALICE").click(isStuck, ACTIONS.skip);
  await fixture.bot.idle();
}

describe("a gate that wants the cluster's name typed", () => {
  it("shows the call once more and sends nothing to the run service before the name is typed", async () => {
    await using fixture = await openBotFixture();
    await withTypedGate(fixture);
    const [view] = fixture.slack.views("U0BOB");
    expect(JSON.stringify(view?.view)).toContain("PUT sys/step-down on vault-0");
    expect(fixture.runs.asked).toEqual([]);
  });

  it("keeps the modal open with the run service's reason until it accepts", async () => {
    await using fixture = await openBotFixture();
    await withTypedGate(fixture);
    fixture.runs.answer = (request) => {
      const right = request.type === "approve" && request.phrase === "prod";
      return right ? { ok: true, runId: "R1" } : { ok: false, why: "type prod, exactly", code: "role" };
    };
    const bob = fixture.slack.as("U0BOB");
    expect(await bob.submit(VIEWS.confirmGate, { [BLOCKS.phrase]: "prd" })).toEqual({
      outcome: "errors",
      errors: { [BLOCKS.phrase]: "type prod, exactly" },
    });
    expect(fixture.slack.views("U0BOB")).toHaveLength(1);
    expect(await bob.submit(VIEWS.confirmGate, { [BLOCKS.phrase]: "prod" })).toEqual({ outcome: "closed" });
    expect(fixture.slack.views("U0BOB")).toHaveLength(0);
    expect(fixture.runs.asked.at(-1)).toEqual({
      type: "approve",
      runId: "R1",
      gateId: "step_down.1",
      phrase: "prod",
      planHash: "cd".repeat(32),
      by: expect.objectContaining({ id: "bob" }),
    });
  });

  it("takes no key share for a name, and says to rekey", async () => {
    await using fixture = await openBotFixture();
    await withTypedGate(fixture);
    const outcome = await fixture.slack.as("U0BOB").submit(VIEWS.confirmGate, { [BLOCKS.phrase]: "9f".repeat(33) });
    expect(outcome).toEqual({
      outcome: "errors",
      errors: { [BLOCKS.phrase]: expect.stringContaining("rekey the cluster") },
    });
    expect(fixture.runs.asked).toEqual([]);
    expect(`${fixture.logs.join("\n")}${JSON.stringify(fixture.slack.payloads())}`).not.toContain("9f9f9f9f");
  });

  it("closes in time and replies by a message when the run service is slow", async () => {
    await using fixture = await openBotFixture({ ackBudgetMs: 1 });
    await withTypedGate(fixture);
    let release = (): void => {};
    const slow = new Promise<void>((resolve) => (release = resolve));
    fixture.runs.answer = async () => {
      await slow;
      return { ok: false, why: "two people must agree", code: "role" };
    };
    expect(await fixture.slack.as("U0BOB").submit(VIEWS.confirmGate, { [BLOCKS.phrase]: "prod" })).toEqual({
      outcome: "closed",
    });
    release();
    const reply = await fixture.slack.waitForEphemeral("U0BOB", ({ text }) => text === "two people must agree");
    expect(reply.threadTs).toBe(fixture.slack.messages()[0]?.ts);
  });

  it("says under the field that something failed", async () => {
    await using fixture = await openBotFixture();
    await withTypedGate(fixture);
    fixture.runs.answer = () => {
      throw new Error("database is locked");
    };
    const outcome = await fixture.slack.as("U0BOB").submit(VIEWS.confirmGate, { [BLOCKS.phrase]: "prod" });
    expect(outcome).toEqual({
      outcome: "errors",
      errors: { [BLOCKS.phrase]: expect.stringContaining("Something failed here") },
    });
  });
});

describe("a question for a reason", () => {
  it("sends the reason to the run service", async () => {
    await using fixture = await openBotFixture();
    await withReason(fixture);
    fixture.runs.answer = ({ runId }) => ({ ok: true, runId });
    expect(await fixture.slack.as("U0ALICE").submit(VIEWS.skip, { [BLOCKS.reason]: "done by hand" })).toEqual({
      outcome: "closed",
    });
    expect(fixture.runs.asked).toEqual([
      {
        type: "skip",
        runId: "R1",
        step: "step_down",
        prompt: "889fdaa9",
        reason: "done by hand",
        by: expect.objectContaining({ id: "alice" }),
      },
    ]);
  });

  it("wants one", async () => {
    await using fixture = await openBotFixture();
    await withReason(fixture);
    expect(await fixture.slack.as("U0ALICE").submit(VIEWS.skip, { [BLOCKS.reason]: "   " })).toEqual({
      outcome: "errors",
      errors: { [BLOCKS.reason]: expect.stringContaining("Give a reason") },
    });
    expect(fixture.runs.asked).toEqual([]);
  });

  it("takes no token for a reason, and says to revoke it", async () => {
    await using fixture = await openBotFixture();
    await withReason(fixture);
    const token = `hvs.${"canary".repeat(5)}`;
    const outcome = await fixture.slack.as("U0ALICE").submit(VIEWS.skip, { [BLOCKS.reason]: `because ${token}` });
    expect(outcome).toEqual({
      outcome: "errors",
      errors: { [BLOCKS.reason]: expect.stringContaining("revoke it by its accessor") },
    });
    expect(`${fixture.logs.join("\n")}${JSON.stringify(fixture.slack.payloads())}`).not.toContain("canarycanary");
  });

  it("counts a pasted secret once", async () => {
    const observer = recordingObserver();
    await using fixture = await openBotFixture({ observer });
    await withReason(fixture);
    await fixture.slack.as("U0ALICE").submit(VIEWS.skip, { [BLOCKS.reason]: `because hvs.${"canary".repeat(5)}` });
    expect(observer.refusals).toEqual(["secret"]);
  });

  it.each([
    { action: ACTIONS.abort, view: VIEWS.abort, type: "abort" },
    { action: ACTIONS.skip, view: VIEWS.skip, type: "skip" },
  ])("ends in $type", async ({ action, view, type }) => {
    await using fixture = await openBotFixture();
    fixture.runs.append("R1", started("R1"), ...stuck());
    await fixture.bot.idle();
    await fixture.slack.as("U0ALICE").click(isStuck, action);
    await fixture.bot.idle();
    await fixture.slack.as("U0ALICE").submit(view, { [BLOCKS.reason]: "enough" });
    expect(fixture.runs.asked).toEqual([expect.objectContaining({ type, runId: "R1", reason: "enough" })]);
  });

  it("rejects a gate", async () => {
    await using fixture = await openBotFixture();
    fixture.runs.append("R1", started("R1"), ...gateOpened());
    await fixture.bot.idle();
    await fixture.slack.as("U0BOB").click(isGate, ACTIONS.reject);
    await fixture.bot.idle();
    fixture.runs.answer = () => ({ ok: false, why: "it expired meanwhile", code: "role" });
    expect(await fixture.slack.as("U0BOB").submit(VIEWS.rejectGate, { [BLOCKS.reason]: "not at noon" })).toEqual({
      outcome: "errors",
      errors: { [BLOCKS.reason]: "it expired meanwhile" },
    });
    expect(fixture.runs.asked).toEqual([
      expect.objectContaining({ type: "reject", runId: "R1", gateId: "step_down.1", reason: "not at noon" }),
    ]);
  });
});
