import { describe, expect, it } from "@jest/globals";
import type { SlackStandInOptions } from "../../support/slack/stand-in.ts";
import type { StandInUser } from "../../../src/demo/slack/workspace.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import { Secret } from "../../../src/lib/secret.ts";
import { createFreshSlackDirectory } from "../../../src/people/identity/slack-cache.ts";
import { ACCOUNT_NOT_READ, OTHER_WORKSPACE } from "../../../src/slack/admission.ts";
import { ACTIONS, BLOCKS, VIEWS } from "../../../src/slack/ids.ts";
import { createSlackDirectory } from "../../../src/slack/user-groups.ts";
import { gateOpened, started } from "../timeline.ts";
import { BOT_TOKEN, byKey, openBotFixture, type BotFixture } from "../fixture.ts";

const OURS = "E0OURS";
const COLLEAGUE = { teamId: "T0SISTER", enterpriseId: OURS };
const TOKEN = "hvs.CAESIMadeUp0Canary1MadeUp2Canary3MadeUp4";
const isGate = byKey("run:R1/gate:step_down.1");

/** A gate waits in an Enterprise Grid, and bob's role would let him approve it. */
async function openGrid(slack: Partial<SlackStandInOptions>): Promise<BotFixture> {
  const fixture = await openBotFixture({}, { slack: { enterpriseId: OURS, ...slack } });
  const { clock } = fixture.time;
  const logger = silentLogger;
  const directory = createSlackDirectory({ botToken: new Secret(BOT_TOKEN), apiUrl: fixture.slack.apiUrl, logger });
  await fixture.restart({ accountOf: createFreshSlackDirectory({ directory, clock, steady: clock, logger }).account });
  fixture.runs.answer = ({ runId }) => ({ ok: true, runId });
  fixture.runs.append("R1", started("R1"), ...gateOpened());
  await fixture.bot.idle();
  return fixture;
}

/** Lets bob use every way in with an account of another workspace, and says which of them took what he did. */
async function waysThatTake(fixture: BotFixture, account: Partial<StandInUser>): Promise<readonly string[]> {
  // Only people of ours get a form, so bob opens it before his account changes.
  await fixture.slack.as("U0BOB").click(isGate, ACTIONS.reject);
  await fixture.bot.idle();
  fixture.slack.changeUser("U0BOB", account);
  await fixture.time.pass(61_000);
  const bob = fixture.slack.as("U0BOB");
  await bob.submit(VIEWS.rejectGate, { [BLOCKS.reason]: "not now" });
  await bob.click(isGate, ACTIONS.approve);
  await bob.slash("/vault", "whoami");
  await bob.say(`try ${TOKEN}`);
  await fixture.bot.idle();
  const read = JSON.stringify(fixture.slack.ephemerals("U0BOB"));
  const requests = fixture.runs.asked.map(({ type }) => type);
  const taken = {
    form: requests.includes("reject"),
    click: requests.includes("approve"),
    command: read.includes("approver"),
    event: read.includes("Your message seems to contain"),
  };
  return Object.entries(taken).flatMap(([way, isTaken]) => (isTaken ? [way] : []));
}

describe.each([
  { installed: "in one workspace", slack: {} },
  { installed: "for the whole organisation", slack: { orgWide: { otherTeams: [] } } },
])("an app in an Enterprise Grid, installed $installed,", ({ slack }) => {
  it("takes everything from a colleague of another workspace", async () => {
    await using fixture = await openGrid(slack);
    expect(await waysThatTake(fixture, COLLEAGUE)).toEqual(["form", "click", "command", "event"]);
  });

  it.each([
    { name: "of another organisation", account: { teamId: "T0OTHER", enterpriseId: "E0OTHER" } },
    { name: "of a workspace outside any organisation", account: { teamId: "T0OTHER" } },
    { name: "whom Slack calls a stranger", account: { teamId: "T0OTHER", account: "stranger" as const } },
  ])("takes nothing from a visitor $name", async ({ account }) => {
    await using fixture = await openGrid(slack);
    expect(await waysThatTake(fixture, account)).toEqual([]);
    expect(fixture.slack.ephemerals("U0BOB").map(({ text }) => text)).toEqual([OTHER_WORKSPACE, OTHER_WORKSPACE]);
  });
});

describe("an app in an Enterprise Grid that may not read accounts", () => {
  const scopes = ["commands", "chat:write", "channels:history"];

  it("takes no click of another workspace, and names the scope", async () => {
    await using fixture = await openGrid({ scopes });
    fixture.slack.changeUser("U0BOB", COLLEAGUE);
    await fixture.slack.as("U0BOB").click(isGate, ACTIONS.approve);
    await fixture.bot.idle();
    expect(fixture.runs.asked).toEqual([]);
    expect(fixture.slack.ephemerals("U0BOB").map(({ text }) => text)).toEqual([ACCOUNT_NOT_READ]);
  });

  it("takes everything from people of its own workspace", async () => {
    await using fixture = await openGrid({ scopes });
    expect(await waysThatTake(fixture, {})).toEqual(["form", "click", "command", "event"]);
  });
});
