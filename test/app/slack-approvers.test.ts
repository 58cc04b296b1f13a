import { describe, expect, it } from "@jest/globals";
import { slackApprovers } from "../../src/app/open-slack.ts";
import type { Gate } from "../../src/runs/engine/run.ts";
import { openPeopleFixture, type PeopleFixture } from "../people/lookup/directory-of-people.ts";
import { gate, gateOpened, started } from "../slack/timeline.ts";
import { byKey, openBotFixture, textOf, type BotFixture } from "../slack/fixture.ts";

const ACCESS = {
  people: [
    { name: "alice", role: "responder", slack: "U0ALICE", groups: ["dba"] },
    { name: "bob", role: "approver", slack: "U0BOB", groups: ["dba"] },
    { name: "carol", role: "admin", slack: "U0CAROL", groups: ["security"] },
    { name: "dave", role: "approver", slack: "U0DAVE" },
  ],
  groups: [{ name: "dba" }, { name: "security" }],
};
const { people } = openPeopleFixture(ACCESS);

describe("slackApprovers", () => {
  it.each([
    { name: "everybody with the role where any will do", groups: [], ids: ["bob", "carol", "dave"] },
    { name: "those of the group that is wanted, with the role", groups: ["dba"], ids: ["bob"] },
    { name: "those of any of the groups", groups: ["dba", "security"], ids: ["bob", "carol"] },
    { name: "nobody where nobody is of the group", groups: ["night"], ids: [] },
  ])("finds $name", async ({ groups, ids }) => {
    const found = await slackApprovers(people, { groups, role: "approver" });
    expect(found.people).toEqual(
      ids.map((id) => ({ slackId: `U0${id.toUpperCase()}`, personId: id, isApprover: true })),
    );
  });
});

const isGate = byKey("run:R1/gate:step_down.1");
const isEscalation = byKey("run:R1/escalate:gate:step_down.1");
const REVERSIBLE = { notTheStarter: false, plan: { ...gate().plan, danger: "reversible" } } as const;

/** Alice starts a run that stops at a gate; the user group S0MANAGERS is notified when no one answers. */
async function atGate(change: Partial<Gate>, known: PeopleFixture = openPeopleFixture(ACCESS)): Promise<BotFixture> {
  const fixture = await openBotFixture({}, { sameTime: true });
  await fixture.restart({
    config: { ...fixture.options.config, escalateTo: "S0MANAGERS" },
    approvers: async (needed) => await slackApprovers(known.people, needed),
    accountOf: known.people.slackAccount,
  });
  fixture.runs.append("R1", started("R1"), ...gateOpened(change));
  await fixture.bot.idle();
  return fixture;
}

function mentioned(message: { readonly text: string } | undefined): readonly string[] {
  return message?.text.match(/(?<=<@|<!subteam\^)\w+/gu) ?? [];
}

describe("a reversible gate", () => {
  it("asks its starter alone and says so, and wakes the approvers only with the reminder", async () => {
    await using fixture = await atGate(REVERSIBLE);
    expect(mentioned(fixture.slack.messages().find(isGate))).toEqual(["U0ALICE"]);
    expect(textOf(fixture.slack.messages().find(isGate))).toContain("Needs alice or any other responder (0 of 1)");
    expect(textOf(fixture.slack.messages()[0])).toContain("*Waiting for* alice or any other responder");
    await fixture.time.pass(6 * 60_000);
    const reminder = await fixture.slack.waitForMessage(byKey("run:R1/remind:gate:step_down.1"));
    expect(mentioned(reminder)).toEqual(["U0ALICE", "U0BOB", "U0CAROL", "U0DAVE"]);
  });

  it.each([
    { name: "wants a group that the starter is not in", change: { groups: ["security"] }, ids: ["U0CAROL"] },
    { name: "wants two people", change: { approvals: 2, groups: ["dba"] }, ids: ["U0ALICE", "U0BOB"] },
  ])("asks others at once when it $name", async ({ change, ids }) => {
    await using fixture = await atGate({ ...REVERSIBLE, ...change });
    expect(mentioned(fixture.slack.messages().find(isGate))).toEqual(ids);
  });
});

describe("a gate with an approver who is deactivated", () => {
  const withoutBob = (): PeopleFixture => {
    const known = openPeopleFixture(ACCESS);
    known.slack.accounts.set("U0BOB", "deactivated");
    return known;
  };

  it("mentions the others, and notifies no one else yet", async () => {
    await using fixture = await atGate({}, withoutBob());
    expect(mentioned(fixture.slack.messages().find(isGate))).toEqual(["U0CAROL", "U0DAVE"]);
    expect(fixture.slack.messages().filter(isEscalation)).toEqual([]);
  });

  it.each([
    { change: { groups: ["dba"] }, says: "*No one of dba can answer in Slack:* bob is deactivated" },
    { change: { approvals: 3 }, says: "*Too few who may approve can answer in Slack:* bob is deactivated" },
  ])("says on gate and card, and at once to escalateTo: $says", async ({ change, says }) => {
    await using fixture = await atGate(change, withoutBob());
    const escalation = await fixture.slack.waitForMessage(isEscalation);
    expect(mentioned(escalation)).toEqual(["S0MANAGERS"]);
    const [card] = fixture.slack.messages();
    for (const message of [card, fixture.slack.messages().find(isGate), escalation])
      expect(textOf(message)).toContain(says);
    expect(JSON.stringify(fixture.slack.messages())).not.toContain("U0BOB");
  });

  it("mentions the account and claims nothing while the Slack lookup fails", async () => {
    const known = withoutBob();
    known.slack.down = true;
    await using fixture = await atGate({ groups: ["dba"] }, known);
    expect(mentioned(fixture.slack.messages().find(isGate))).toEqual(["U0BOB"]);
    expect(JSON.stringify(fixture.slack.messages())).not.toContain("can answer");
  });
});
