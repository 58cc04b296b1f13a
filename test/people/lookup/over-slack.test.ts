import { describe, expect, it } from "@jest/globals";
import { slackApprovers } from "../../../src/app/open-slack.ts";
import { Access } from "../../../src/config/sections/access.ts";
import { startSlackStandIn, type SlackStandIn, type SlackStandInOptions } from "../../support/slack/stand-in.ts";
import { Secret } from "../../../src/lib/secret.ts";
import { createFreshSlackDirectory } from "../../../src/people/identity/slack-cache.ts";
import { createPeople, type People } from "../../../src/people/lookup/people.ts";
import type { RunRequest } from "../../../src/runs/runner/ports.ts";
import { ACTIONS } from "../../../src/slack/ids.ts";
import { createSlackDirectory } from "../../../src/slack/user-groups.ts";
import { recordingLogger } from "../../app/recording-logger.ts";
import { gateOpened, started } from "../../slack/timeline.ts";
import { BOT_TOKEN, byKey, CHANNEL, openBotFixture, textOf } from "../../slack/fixture.ts";
import { textLike } from "../../support/text-matchers.ts";

/*
 * People as the program makes them, over a Slack on a real socket. Only the clock is the tests'.
 */

const access = Access.parse({
  people: [{ name: "alice", role: "responder", slack: "U0ALICE" }],
  groups: [{ name: "dba", role: "approver", slackUserGroup: "@dba" }],
});
const dba = (...users: readonly string[]) => ({ id: "S0DBA111", handle: "dba", users });

function peopleOver(slack: Pick<SlackStandIn, "apiUrl">) {
  let now = Date.UTC(2026, 10, 22, 12);
  const clock = { now: () => now };
  const { logger, entries } = recordingLogger();
  const directory = createSlackDirectory({ botToken: new Secret(BOT_TOKEN), apiUrl: slack.apiUrl, logger });
  const people = createPeople({
    clock,
    access: () => access,
    slack: createFreshSlackDirectory({ directory, clock, steady: clock, logger }),
    idTokens: () => {
      throw new Error("nobody shows a token here");
    },
  });
  return { people, logs: entries, pass: (milliseconds: number) => void (now += milliseconds) };
}

async function open(parts: Partial<SlackStandInOptions> = {}) {
  const slack = await startSlackStandIn({
    botToken: BOT_TOKEN,
    appToken: "xapp-made-up",
    users: [
      { id: "U0ALICE", name: "alice" },
      { id: "U0DAVE", name: "dave" },
    ],
    userGroups: [dba("U0DAVE")],
    channel: { id: CHANNEL, name: "incidents" },
    clock: { now: () => Date.now() },
    ...parts,
  });
  const close = async (): Promise<void> => await slack[Symbol.asyncDispose]();
  return { slack, ...peopleOver(slack), [Symbol.asyncDispose]: close };
}

describe("people over Slack", () => {
  it("lose a role within a minute after they left the user group", async () => {
    await using fixture = await open();
    expect(await fixture.people.bySlack("U0DAVE")).toMatchObject({ role: "approver", groups: ["dba"] });
    fixture.slack.setUserGroup(dba());
    fixture.pass(60_000);
    expect(await fixture.people.bySlack("U0DAVE")).toMatchObject({ role: undefined, groups: [] });
  });

  it("lose it within a minute after their account was deactivated", async () => {
    await using fixture = await open();
    expect((await fixture.people.bySlack("U0DAVE")).role).toBe("approver");
    fixture.slack.changeUser("U0DAVE", { account: "deactivated" });
    fixture.pass(60_000);
    expect((await fixture.people.bySlack("U0DAVE")).role).toBeUndefined();
  });

  it("lose it a minute after Slack began to refuse, and have it for that minute", async () => {
    await using fixture = await open();
    await fixture.people.bySlack("U0DAVE");
    const refuse = (): void => {
      for (const method of ["usergroups.list", "users.info"])
        fixture.slack.failNext(method, { status: 429, retryAfter: 60 });
    };
    fixture.pass(60_000);
    refuse();
    expect((await fixture.people.bySlack("U0DAVE")).role).toBe("approver");
    fixture.pass(5001);
    refuse();
    const dave = await fixture.people.bySlack("U0DAVE");
    expect(dave.role).toBeUndefined();
    expect(dave.standing?.untold).toEqual([textLike("... dba ... since 2026-11-22 12:01:00 UTC (rate-limited)")]);
    fixture.pass(5001);
    expect((await fixture.people.bySlack("U0DAVE")).role).toBe("approver");
  });

  it("are those that are listed on a plan without user groups, and the log says so once", async () => {
    await using fixture = await open({ plan: "free" });
    for (let click = 0; click < 3; click++) {
      expect((await fixture.people.bySlack("U0ALICE")).role).toBe("responder");
      expect((await fixture.people.bySlack("U0DAVE")).role).toBeUndefined();
      fixture.pass(6000);
    }
    expect(fixture.logs.map(([, message]) => message)).toEqual([
      textLike("... no user groups ..."),
      textLike("cannot read ... not granted"),
    ]);
  });

  it("are fetched in few calls: many clicks in half a minute take four", async () => {
    await using fixture = await open();
    await Promise.all(Array.from({ length: 50 }, async () => await fixture.people.bySlack("U0DAVE")));
    for (let click = 0; click < 50; click++) await fixture.people.bySlack("U0DAVE");
    const calls = fixture.slack.payloads().map(({ via }) => via);
    expect(calls.sort()).toEqual(["auth.test", "usergroups.list", "usergroups.users.list", "users.info"]);
  });
});

describe("a gate in Slack", () => {
  it("mentions the user group's members, and checks each click against the current role", async () => {
    const held: { people?: People } = {};
    const people = (): People => {
      if (held.people === undefined) throw new Error("nobody is known yet");
      return held.people;
    };
    await using fixture = await openBotFixture({
      identify: async (slackId) => await people().bySlack(slackId),
      approvers: async (needed) => await slackApprovers(people(), needed),
    });
    fixture.slack.setUserGroup(dba("U0DAVE"));
    const { people: made, pass } = peopleOver(fixture.slack);
    held.people = made;
    fixture.runs.append("R1", started("R1"), ...gateOpened());
    await fixture.bot.idle();
    const gate = fixture.slack.messages().find(byKey("run:R1/gate:step_down.1"));
    expect(textOf(gate)).toContain("<@U0DAVE>");
    expect(textOf(gate)).not.toContain("<@U0ALICE>");

    await fixture.slack.as("U0DAVE").click(gate ?? "", ACTIONS.approve);
    await fixture.bot.idle();
    fixture.slack.setUserGroup(dba());
    pass(30_001);
    await fixture.slack.as("U0DAVE").click(gate ?? "", ACTIONS.approve);
    await fixture.bot.idle();
    const roles = fixture.runs.asked.map(({ by }: RunRequest) => [by.id, by.role, by.groups]);
    expect(roles).toEqual([
      ["slack:U0DAVE", "approver", ["dba"]],
      ["slack:U0DAVE", undefined, []],
    ]);
  });
});
