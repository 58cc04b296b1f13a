import { describe, expect, it } from "@jest/globals";
import type { AnswerSpec } from "../../../src/runbook/input-schema.ts";
import type { RunEvent } from "../../../src/runs/engine/events.ts";
import { ACTIONS, BLOCKS, VIEWS } from "../../../src/slack/ids.ts";
import { asked, gateOpened, lockedOut, started, T0, unknown } from "../timeline.ts";
import { byKey, openBotFixture, type BotFixture } from "../fixture.ts";

/** Too many options for buttons. */
const MANY: AnswerSpec = { type: "enum", options: "dark lit a b c d e f g".split(" ") };
const isGate = byKey("run:R1/gate:step_down.1");
const isQuestion = byKey("run:R1/asking:step_down:1");
const isUnknown = byKey("run:R1/unknown:step_down:R1/step_down/1");

async function show(fixture: BotFixture, events: readonly RunEvent[]): Promise<void> {
  fixture.runs.append("R1", started("R1"), ...events);
  await fixture.bot.idle();
}

async function click(fixture: BotFixture, who: string, message: typeof isGate, action: string): Promise<void> {
  await fixture.slack.as(who).click(message, action);
  await fixture.bot.idle();
}

describe("answering a question", () => {
  const cases: readonly { name: string; answer: AnswerSpec; has: string }[] = [
    { name: "a list of options", answer: MANY, has: '"value":"lit"' },
    { name: "the cluster's nodes", answer: { type: "node" }, has: '"value":"vault-1"' },
    {
      name: "a field for a number, with its bounds",
      answer: { type: "int", min: 1, max: 5 },
      has: "a whole number from 1 to 5",
    },
  ];

  it.each(cases)("shows $name", async ({ answer, has }) => {
    await using fixture = await openBotFixture();
    await show(fixture, asked(answer));
    await click(fixture, "U0ALICE", isQuestion, ACTIONS.answer);
    expect(JSON.stringify(fixture.slack.views("U0ALICE")[0]?.view)).toContain(has);
  });

  it("passes on the choice, and stays open with the run service's error if it is invalid", async () => {
    await using fixture = await openBotFixture();
    await show(fixture, asked(MANY));
    await click(fixture, "U0ALICE", isQuestion, ACTIONS.answer);
    const alice = fixture.slack.as("U0ALICE");
    fixture.runs.answer = () => ({ ok: false, why: "the answer does not fit", code: "answer" });
    expect(await alice.submit(VIEWS.answer, { [BLOCKS.answer]: "lit" })).toEqual({
      outcome: "errors",
      errors: { [BLOCKS.answer]: "the answer does not fit" },
    });
    fixture.runs.answer = ({ runId }) => ({ ok: true, runId });
    expect(await alice.submit(VIEWS.answer, { [BLOCKS.answer]: "lit" })).toEqual({ outcome: "closed" });
    expect(fixture.runs.asked.at(-1)).toMatchObject({ type: "answer", runId: "R1", step: "step_down", value: "lit" });
  });

  it("takes no key share for an answer", async () => {
    await using fixture = await openBotFixture();
    await show(fixture, asked({ type: "string" }));
    await click(fixture, "U0ALICE", isQuestion, ACTIONS.answer);
    const outcome = await fixture.slack.as("U0ALICE").submit(VIEWS.answer, { [BLOCKS.answer]: "9f".repeat(33) });
    expect(outcome).toMatchObject({ outcome: "errors" });
    expect(fixture.runs.asked).toEqual([]);
  });

  it("says that the question is gone when the run moved on", async () => {
    await using fixture = await openBotFixture();
    await show(fixture, asked(MANY));
    const screen = fixture.slack.messages().find(isQuestion);
    fixture.runs.append("R1", {
      type: "StepSucceeded",
      at: T0 + 9000,
      step: "step_down",
      result: { answer: "lit" },
      text: "bob answered: lit",
      by: { id: "bob", name: "bob" },
    });
    await fixture.bot.idle();
    await fixture.slack.as("U0ALICE").click(screen ?? "", ACTIONS.answer);
    await fixture.bot.idle();
    expect(JSON.stringify(fixture.slack.views("U0ALICE").at(-1)?.view)).toContain("already been answered");
    expect(fixture.slack.messages().find(isQuestion)?.text).toContain("bob answered: lit");
  });
});

describe("a call whose outcome is unknown", () => {
  it("is asked for again only with a reason", async () => {
    await using fixture = await openBotFixture();
    await show(fixture, unknown());
    await click(fixture, "U0BOB", isUnknown, ACTIONS.retryUnknown);
    expect(fixture.runs.asked).toEqual([]);
    fixture.runs.answer = ({ runId }) => ({ ok: true, runId });
    expect(await fixture.slack.as("U0BOB").submit(VIEWS.retry, { [BLOCKS.reason]: "the old leader leads" })).toEqual({
      outcome: "closed",
    });
    expect(fixture.runs.asked).toEqual([
      expect.objectContaining({ type: "retry", runId: "R1", step: "step_down", reason: "the old leader leads" }),
    ]);
  });
});

describe("going past a gate alone", () => {
  it("takes a reason and the cluster's name, bound to the plan that was shown", async () => {
    await using fixture = await openBotFixture({ breakGlass: () => true });
    await show(fixture, gateOpened());
    await click(fixture, "U0BOB", isGate, ACTIONS.breakGlass);
    const bob = fixture.slack.as("U0BOB");
    fixture.runs.answer = () => ({ ok: false, why: "type the cluster's name exactly: prod", code: "phrase" });
    expect(await bob.submit(VIEWS.breakGlass, { [BLOCKS.reason]: "nobody is awake", [BLOCKS.phrase]: "prd" })).toEqual({
      outcome: "errors",
      errors: { [BLOCKS.phrase]: "type the cluster's name exactly: prod" },
    });
    fixture.runs.answer = ({ runId }) => ({ ok: true, runId });
    await bob.submit(VIEWS.breakGlass, { [BLOCKS.reason]: "nobody is awake", [BLOCKS.phrase]: "prod" });
    expect(fixture.runs.asked.at(-1)).toMatchObject({
      type: "approve",
      gateId: "step_down.1",
      phrase: "prod",
      planHash: "cd".repeat(32),
      breakGlass: { reason: "nobody is awake" },
    });
  });

  it("is not offered where the configuration does not allow it", async () => {
    await using fixture = await openBotFixture();
    await show(fixture, gateOpened());
    expect(JSON.stringify(fixture.slack.messages().find(isGate)?.blocks)).not.toContain(ACTIONS.breakGlass);
  });
});

describe("the card", () => {
  it("lets a person take charge of the run", async () => {
    await using fixture = await openBotFixture();
    await show(fixture, lockedOut());
    await click(fixture, "U0BOB", byKey("run:R1/card"), ACTIONS.takeOver);
    expect(fixture.runs.asked).toEqual([
      expect.objectContaining({ type: "assign", runId: "R1", to: { id: "bob", name: "bob" } }),
    ]);
  });
});

describe("starting by a command", () => {
  it.each([
    { text: "runbook sealed-node prod vault-2 --dry-run", how: { dryRun: true }, says: "Started dry run" },
    { text: "runbook sealed-node prod vault-2 —drill", how: { drill: true }, says: "Started drill" },
  ])("takes $text", async ({ text, how, says }) => {
    await using fixture = await openBotFixture();
    fixture.runs.answerStart = () => ({ ok: true, runId: "R1" });
    await fixture.slack.as("U0ALICE").slash("/vault", text);
    expect((await fixture.slack.waitForEphemeral("U0ALICE", () => true)).text).toContain(says);
    expect(fixture.runs.started).toEqual([
      {
        runbook: "sealed-node",
        inputs: { cluster: "prod", node: "vault-2" },
        by: expect.anything(),
        origin: { surface: "slack" },
        ...how,
      },
    ]);
  });

  it("keeps in the form how it is to be started", async () => {
    await using fixture = await openBotFixture();
    fixture.runs.answerStart = () => ({ ok: true, runId: "R1" });
    await fixture.slack.as("U0ALICE").slash("/vault", "runbook sealed-node --dry-run");
    await fixture.bot.idle();
    await fixture.slack.as("U0ALICE").submit(VIEWS.startRun, {
      [BLOCKS.runInput("cluster")]: "prod",
      [BLOCKS.runInput("node")]: "vault-2",
    });
    await fixture.bot.idle();
    expect(fixture.runs.started).toEqual([expect.objectContaining({ dryRun: true })]);
  });

  it("names the flag that was meant", async () => {
    await using fixture = await openBotFixture();
    await fixture.slack.as("U0ALICE").slash("/vault", "runbook sealed-node prod vault-2 --dryrun");
    const { text } = await fixture.slack.waitForEphemeral("U0ALICE", () => true);
    expect(text).toContain("There is no `--dryrun`");
    expect(fixture.runs.started).toEqual([]);
  });
});
