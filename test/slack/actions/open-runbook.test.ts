import { describe, expect, it } from "@jest/globals";
import { alertId } from "../../../src/alerting/records/read-alerts.ts";
import type { Actor } from "../../../src/people/access/person.ts";
import { openRunbook, openRunbookForm } from "../../../src/slack/actions/open-runbook.ts";
import { fakeBot, type FakeBot } from "../fake-bot.ts";
import { alertGroup, gateOpened, GROUP_KEY, runbook, started } from "../timeline.ts";

const VALUE = `alert:${await alertId(GROUP_KEY)}`;

/** The alert fires; with `needs` its labels lack what the runbook needs. */
async function fires(needs = false, role: Actor["role"] = "responder"): Promise<FakeBot> {
  const match = () => ({ runbook: runbook.id, inputs: { cluster: "prod" } });
  const bot = fakeBot(needs ? { match } : {}, role);
  await bot.alerts.put(alertGroup());
  bot.runs.answerStart = () => ({ ok: true, runId: "R9" });
  return bot;
}

describe("opening the runbook of an alert", () => {
  it("starts it with what the labels give, in the alert's name", async () => {
    const bot = await fires();
    expect(await openRunbook(bot, bot.click(VALUE))).toBeUndefined();
    expect(bot.runs.started).toEqual([
      {
        runbook: "sealed-node",
        inputs: { cluster: "prod", node: "vault-2" },
        by: expect.objectContaining({ id: "bob" }),
        origin: { surface: "slack", alertGroup: GROUP_KEY },
      },
    ]);
  });

  it("names the run that is open already, and starts no second one", async () => {
    const bot = await fires();
    bot.runs.append("R1", started("R1", { surface: "slack", alertGroup: GROUP_KEY }), ...gateOpened());
    expect(JSON.stringify(await openRunbook(bot, bot.click(VALUE)))).toMatch(/alice.*"Join".*"Start another"/u);
    expect(bot.runs.started).toEqual([]);
  });

  it.each([
    { name: "is resolved", put: alertGroup("resolved"), says: "This alert is resolved.", counted: "stale" },
    {
      name: "is not known",
      put: alertGroup("firing", { key: "another" }),
      says: "This alert can no longer be found.",
      counted: "unknown_action",
    },
  ])("says that the alert $name, and counts it", async ({ put, says, counted }) => {
    const bot = fakeBot();
    await bot.alerts.put(put);
    expect(await openRunbook(bot, bot.click(VALUE))).toContain(says);
    await openRunbookForm(bot, bot.click(VALUE));
    expect(bot.shown()).toContain(says);
    expect(bot.refusals).toEqual([counted, counted]);
  });

  it("says that no runbook matches it", async () => {
    const bot = fakeBot({ match: () => undefined });
    await bot.alerts.put(alertGroup());
    expect(await openRunbook(bot, bot.click(VALUE))).toContain("No runbook matches this alert.");
  });

  it("shows the run service's reason for a refusal", async () => {
    const bot = await fires();
    bot.runs.answerStart = () => ({ ok: false, why: "bob may not", code: "role" });
    expect(await openRunbook(bot, bot.click(VALUE))).toBe("bob may not");
  });
});

describe("the form of an alert's runbook", () => {
  it("opens before anything is read, and asks only for what the labels do not give", async () => {
    const bot = await fires(true);
    expect(await openRunbookForm(bot, bot.click(VALUE))).toBeUndefined();
    expect(bot.order[0]).toBe("open");
    expect(bot.shown()).toContain("sealwatch.input.node");
    expect(bot.shown()).not.toContain("sealwatch.input.cluster");
    expect(bot.runs.started).toEqual([]);
  });

  it("says in it that the runbook is open already", async () => {
    const bot = await fires(true);
    bot.runs.append("R1", started("R1", { surface: "slack", alertGroup: GROUP_KEY }), ...gateOpened());
    await openRunbookForm(bot, bot.click(VALUE));
    expect(bot.shown()).toMatch(/alice.*"Join"/u);
    expect([bot.views.at(-1)?.submit?.text, bot.memory()]).toMatchObject(["Start another", { runId: "R1" }]);
  });

  it("starts the run when nothing is missing any more, and says so", async () => {
    const bot = await fires();
    await openRunbookForm(bot, bot.click(VALUE));
    expect(bot.shown()).toContain("Started run `R9`");
  });

  it("opens another runbook of the alert by its own button", async () => {
    const other = { ...runbook, id: "kms-gone", title: "The KMS is gone" };
    const catalog = () => new Map([runbook, other].map((held) => [held.id, { runbook: held }] as const));
    const bot = fakeBot({ catalog });
    await bot.alerts.put(alertGroup());
    bot.runs.answerStart = () => ({ ok: true, runId: "R9" });
    await openRunbookForm(bot, bot.click(`${VALUE}:kms-gone`));
    expect(bot.runs.started).toEqual([expect.objectContaining({ runbook: "kms-gone" })]);
  });

  it("refuses a viewer with a message, and counts it", async () => {
    const bot = await fires(true, "viewer");
    await openRunbookForm(bot, bot.click(VALUE));
    expect(bot.shown()).toMatch(/role responder.*have viewer\./u);
    expect(bot.refusals).toEqual(["role"]);
  });
});
