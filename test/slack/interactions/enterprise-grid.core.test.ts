import { describe, expect, it } from "@jest/globals";
import type { SlackStandInOptions } from "../../../src/demo/slack/stand-in.ts";
import type { StandInUser } from "../../../src/demo/slack/workspace.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import { Secret } from "../../../src/lib/secret.ts";
import { createFreshSlackDirectory } from "../../../src/people/identity/slack-cache.ts";
import { ACCOUNT_NOT_READ, FOREIGN } from "../../../src/slack/admission.ts";
import { ACTIONS, BLOCKS, VIEWS } from "../../../src/slack/ids.ts";
import { createSlackDirectory } from "../../../src/slack/user-groups.ts";
import { gateOpened, started } from "../timeline.ts";
import { BOT_TOKEN, byKey, openWorld, type World } from "../world.ts";

const OURS = "E0OURS";
const COLLEAGUE = { teamId: "T0SISTER", enterpriseId: OURS };
const TOKEN = "hvs.CAESIMadeUp0Canary1MadeUp2Canary3MadeUp4";
const isGate = byKey("run:R1/gate:step_down.1");

/** A gate waits in an Enterprise Grid, and bob's role would let him approve it. */
async function openGrid(slack: Partial<SlackStandInOptions>): Promise<World> {
  const world = await openWorld({}, { slack: { enterpriseId: OURS, ...slack } });
  const { clock } = world.time;
  const logger = silentLogger;
  const directory = createSlackDirectory({ botToken: new Secret(BOT_TOKEN), apiUrl: world.slack.apiUrl, logger });
  await world.restart({ accountOf: createFreshSlackDirectory({ directory, clock, steady: clock, logger }).account });
  world.runs.answer = ({ runId }) => ({ ok: true, runId });
  world.runs.append("R1", started("R1"), ...gateOpened());
  await world.bot.idle();
  return world;
}

/** Lets bob use every way in with an account of another workspace, and says which of them took what he did. */
async function waysThatTake(world: World, account: Partial<StandInUser>): Promise<readonly string[]> {
  // Only people of ours get a form, so bob opens it before his account changes.
  await world.slack.as("U0BOB").click(isGate, ACTIONS.reject);
  await world.bot.idle();
  world.slack.changeUser("U0BOB", account);
  await world.time.pass(61_000);
  const bob = world.slack.as("U0BOB");
  await bob.submit(VIEWS.rejectGate, { [BLOCKS.reason]: "not now" });
  await bob.click(isGate, ACTIONS.approve);
  await bob.slash("/vault", "whoami");
  await bob.say(`try ${TOKEN}`);
  await world.bot.idle();
  const read = JSON.stringify(world.slack.ephemerals("U0BOB"));
  const requests = world.runs.asked.map(({ type }) => type);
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
    await using world = await openGrid(slack);
    expect(await waysThatTake(world, COLLEAGUE)).toEqual(["form", "click", "command", "event"]);
  });

  it.each([
    { name: "of another organisation", account: { teamId: "T0OTHER", enterpriseId: "E0OTHER" } },
    { name: "of a workspace outside any organisation", account: { teamId: "T0OTHER" } },
    { name: "whom Slack calls a stranger", account: { teamId: "T0OTHER", account: "stranger" as const } },
  ])("takes nothing from a visitor $name", async ({ account }) => {
    await using world = await openGrid(slack);
    expect(await waysThatTake(world, account)).toEqual([]);
    expect(world.slack.ephemerals("U0BOB").map(({ text }) => text)).toEqual([FOREIGN, FOREIGN]);
  });
});

describe("an app in an Enterprise Grid that may not read accounts", () => {
  const scopes = ["commands", "chat:write", "channels:history"];

  it("takes no click of another workspace, and names the scope", async () => {
    await using world = await openGrid({ scopes });
    world.slack.changeUser("U0BOB", COLLEAGUE);
    await world.slack.as("U0BOB").click(isGate, ACTIONS.approve);
    await world.bot.idle();
    expect(world.runs.asked).toEqual([]);
    expect(world.slack.ephemerals("U0BOB").map(({ text }) => text)).toEqual([ACCOUNT_NOT_READ]);
  });

  it("takes everything from people of its own workspace", async () => {
    await using world = await openGrid({ scopes });
    expect(await waysThatTake(world, {})).toEqual(["form", "click", "command", "event"]);
  });
});
