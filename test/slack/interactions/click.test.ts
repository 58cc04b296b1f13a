import { describe, expect, it } from "@jest/globals";
import { ACTIONS } from "../../../src/slack/ids.ts";
import {
  ALERT,
  alertGroup,
  bob,
  finished,
  gate,
  gateOpened,
  GROUP_KEY,
  manualBegun,
  started,
  stuck,
  T0,
} from "../timeline.ts";
import { byKey, openBotFixture, type BotFixture } from "../fixture.ts";

const isGate = byKey("run:R1/gate:step_down.1");

async function withGate(fixture: BotFixture): Promise<void> {
  fixture.runs.append("R1", started("R1"), ...gateOpened());
  await fixture.bot.idle();
}

describe("pressing a button", () => {
  it("calls the run service in the person's name, with the current role, and shows the change", async () => {
    await using fixture = await openBotFixture();
    await withGate(fixture);
    fixture.runs.answer = ({ runId }) => {
      fixture.runs.append(
        "R1",
        { type: "GateVoted", at: T0 + 9000, gate: "step_down.1", by: bob },
        { type: "GateAgreed", at: T0 + 9000, gate: "step_down.1" },
      );
      return { ok: true, runId };
    };
    const delivery = await fixture.slack.as("U0BOB").click(isGate, ACTIONS.approve);
    await fixture.bot.idle();
    expect(delivery.outcome).toBe("acked");
    expect(fixture.runs.asked).toEqual([
      {
        type: "approve",
        runId: "R1",
        gateId: "step_down.1",
        planHash: "cd".repeat(32),
        by: { id: "bob", name: "bob", role: "approver", groups: [] },
      },
    ]);
    expect(fixture.slack.messages().find(isGate)?.text).toContain("Approved");
    expect(fixture.slack.ephemerals("U0BOB")).toEqual([]);
  });

  it.each([
    { name: "not allowed", why: "alice started this run; another approver must agree" },
    { name: "decided already", why: "bob approved this at 03:12 <!channel>" },
    { name: "expired", why: "this question expired at 03:34" },
    { name: "over", why: "this run ended: aborted" },
  ])("explains a refusal privately, in the thread: $name", async ({ why }) => {
    await using fixture = await openBotFixture();
    await withGate(fixture);
    const screen = fixture.slack.messages().find(isGate);
    fixture.runs.answer = () => ({ ok: false, why, code: "role" });
    await fixture.slack.as("U0ALICE").click(screen ?? "", ACTIONS.approve);
    await fixture.bot.idle();
    const [reply, ...others] = fixture.slack.ephemerals("U0ALICE");
    expect(others).toEqual([]);
    expect(reply?.text).toBe(why.replace("<!channel>", "&lt;!channel&gt;"));
    expect(reply?.threadTs).toBe(screen?.threadTs);
    expect(fixture.slack.ephemerals("U0BOB")).toEqual([]);
  });

  it.each([
    { name: "the card, which is the root of its thread", key: "run:R1/card", action: ACTIONS.takeOver },
    { name: "a gate that is shown in the channel too", key: "run:R1/gate:step_down.1", action: ACTIONS.approve },
  ])("explains a refusal in the channel, where no thread need be open: $name", async ({ key, action }) => {
    await using fixture = await openBotFixture();
    fixture.runs.append("R1", started("R1"), ...gateOpened({ plan: { ...gate().plan, danger: "destructive" } }));
    await fixture.bot.idle();
    fixture.runs.answer = () => ({ ok: false, why: "carol may only look", code: "role" });
    await fixture.slack.as("U0CAROL").click(byKey(key), action);
    await fixture.bot.idle();
    expect(fixture.slack.ephemerals("U0CAROL")).toMatchObject([{ text: "carol may only look", threadTs: undefined }]);
  });

  it("is acked before anything is done, however long that takes", async () => {
    await using fixture = await openBotFixture();
    await withGate(fixture);
    let release = (): void => {};
    const slow = new Promise<void>((resolve) => (release = resolve));
    fixture.runs.answer = async () => {
      await slow;
      return { ok: false, why: "late, but an answer", code: "role" };
    };
    expect(await fixture.slack.as("U0BOB").click(isGate, ACTIONS.approve)).toEqual({ outcome: "acked", payload: {} });
    release();
    await fixture.slack.waitForEphemeral("U0BOB", ({ text }) => text === "late, but an answer");
  });

  it("says so when something fails that nobody foresaw, and keeps the reason to the log", async () => {
    await using fixture = await openBotFixture();
    await withGate(fixture);
    fixture.runs.answer = () => {
      throw new Error("database is locked");
    };
    await fixture.slack.as("U0BOB").click(isGate, ACTIONS.approve);
    const reply = await fixture.slack.waitForEphemeral("U0BOB", () => true);
    expect(reply.text).toContain("Something failed here");
    expect(JSON.stringify(fixture.slack.payloads())).not.toContain("database is locked");
    expect(fixture.logs.join("\n")).toContain("database is locked");
  });

  it("is handled on a message that is older than the process", async () => {
    await using fixture = await openBotFixture();
    await withGate(fixture);
    const screen = fixture.slack.messages().find(isGate);
    await fixture.restart();
    fixture.runs.append("R1", finished("aborted"));
    await fixture.bot.idle();
    fixture.runs.answer = () => ({ ok: false, why: "this run ended: aborted", code: "role" });
    await fixture.slack.as("U0BOB").click(screen ?? "", ACTIONS.approve);
    expect((await fixture.slack.waitForEphemeral("U0BOB", () => true)).text).toBe("this run ended: aborted");
  });

  it("gets a reply when the button is of another version", async () => {
    await using fixture = await openBotFixture();
    await withGate(fixture);
    const screen = fixture.slack.messages().find(isGate);
    if (screen === undefined) throw new Error("there is no gate");
    const button = {
      type: "button",
      action_id: "sealwatch.gone",
      text: { type: "plain_text", text: "Gone" },
      value: "x",
    };
    await fixture.slack
      .as("U0BOB")
      .click({ ...screen, blocks: [{ type: "actions", elements: [button] }] }, "sealwatch.gone");
    expect((await fixture.slack.waitForEphemeral("U0BOB", () => true)).text).toContain("another version");
  });

  it("gets a reply at the response URL when slack refuses the usual way", async () => {
    await using fixture = await openBotFixture();
    await withGate(fixture);
    fixture.slack.failNext("chat.postEphemeral", { status: 429, retryAfter: 30 });
    fixture.runs.answer = () => ({ ok: false, why: "this run ended", code: "role" });
    await fixture.slack.as("U0BOB").click(isGate, ACTIONS.approve);
    expect((await fixture.slack.waitForEphemeral("U0BOB", () => true)).text).toBe("this run ended");
  });

  it.each([
    {
      name: "done by hand",
      events: manualBegun(),
      key: "run:R1/manual:unseal:1",
      action: ACTIONS.manualDone,
      request: { type: "confirm-manual", step: "unseal" },
    },
    {
      name: "again",
      events: stuck(),
      key: "run:R1/stuck:step_down:1",
      action: ACTIONS.retry,
      request: { type: "retry", step: "step_down" },
    },
  ])("asks for $name", async ({ events, key, action, request }) => {
    await using fixture = await openBotFixture();
    fixture.runs.append("R1", started("R1"), ...events);
    await fixture.bot.idle();
    await fixture.slack.as("U0ALICE").click(byKey(key), action);
    await fixture.bot.idle();
    expect(fixture.runs.asked).toEqual([expect.objectContaining({ ...request, runId: "R1" })]);
  });
});

describe("opening a runbook from an alert's card", () => {
  const isCard = (message: { readonly text: string }): boolean => message.text.includes("VaultNodeSealed");

  async function withCard(fixture: BotFixture, change: Parameters<typeof alertGroup>[1] = {}): Promise<void> {
    await fixture.alerts.put(alertGroup("firing", change));
    fixture.bot.publishAlert(alertGroup("firing", change));
    await fixture.bot.idle();
  }

  it("starts it with inputs from the labels, and it opens in the card's thread", async () => {
    await using fixture = await openBotFixture();
    await withCard(fixture);
    fixture.runs.answerStart = ({ origin }) => {
      fixture.runs.append("R1", started("R1", origin));
      return { ok: true, runId: "R1" };
    };
    await fixture.slack.as("U0ALICE").click(isCard, ACTIONS.openRunbook);
    await fixture.bot.idle();
    expect(fixture.runs.started).toEqual([
      {
        runbook: "sealed-node",
        inputs: { cluster: "prod", node: "vault-2" },
        by: expect.objectContaining({ id: "alice" }),
        origin: { surface: "slack", alertGroup: GROUP_KEY },
      },
    ]);
    const [card, run] = fixture.slack.messages();
    expect(run?.threadTs).toBe(card?.ts);
  });

  it("explains why it does not start", async () => {
    await using fixture = await openBotFixture();
    await withCard(fixture);
    fixture.runs.answerStart = () => ({
      ok: false,
      why: "carol may look; starting needs the role responder",
      code: "role",
    });
    await fixture.slack.as("U0CAROL").click(isCard, ACTIONS.openRunbook);
    expect((await fixture.slack.waitForEphemeral("U0CAROL", () => true)).text).toContain("needs the role responder");
  });

  it("does not start a second run while one is open", async () => {
    await using fixture = await openBotFixture();
    await withCard(fixture);
    fixture.runs.append("R1", started("R1", { surface: "slack", alertGroup: GROUP_KEY }));
    await fixture.bot.idle();
    await fixture.slack.as("U0ALICE").click(isCard, ACTIONS.openRunbook);
    expect((await fixture.slack.waitForEphemeral("U0ALICE", () => true)).text).toContain("*alice* is on this");
    expect(fixture.runs.started).toEqual([]);
  });

  it("asks for what the labels do not give", async () => {
    await using fixture = await openBotFixture({
      match: () => ({ runbook: "sealed-node", inputs: { cluster: "prod" } }),
    });
    await withCard(fixture);
    fixture.runs.answerStart = () => ({ ok: true, runId: "R1" });
    await fixture.slack.as("U0ALICE").click(isCard, ACTIONS.openRunbookForm);
    await fixture.bot.idle();
    expect(
      await fixture.slack.as("U0ALICE").submit("sealwatch.run.start", { "sealwatch.input.node": "vault-1" }),
    ).toEqual({ outcome: "closed" });
    expect(fixture.runs.started).toEqual([
      expect.objectContaining({
        inputs: { cluster: "prod", node: "vault-1" },
        origin: { surface: "slack", alertGroup: GROUP_KEY },
      }),
    ]);
  });

  it("gets a reply when the alert was resolved, or is not known any more", async () => {
    await using fixture = await openBotFixture();
    await withCard(fixture, { alerts: [ALERT] });
    const screen = fixture.slack.messages().find(isCard);
    await fixture.alerts.put(alertGroup("resolved"));
    await fixture.slack.as("U0ALICE").click(screen ?? "", ACTIONS.openRunbook);
    await fixture.slack.waitForEphemeral("U0ALICE", ({ text }) => text.includes("is resolved"));
    fixture.alerts.all.clear();
    await fixture.slack.as("U0ALICE").click(screen ?? "", ACTIONS.openRunbook);
    await fixture.slack.waitForEphemeral("U0ALICE", ({ text }) => text.includes("can no longer be found"));
    expect(fixture.runs.started).toEqual([]);
  });
});
