import { describe, expect, it } from "@jest/globals";
import { slackApprovers } from "../../src/app/open-slack.ts";
import type { Gate } from "../../src/runs/engine/run.ts";
import { openPeopleWorld, type PeopleWorld } from "../people/lookup/directory-of-people.ts";
import { gate, gateOpened, started } from "../slack/timeline.ts";
import { byKey, openWorld, textOf, type World } from "../slack/world.ts";

const ACCESS = {
  people: [
    { name: "alice", role: "responder", slack: "U0ALICE", groups: ["dba"] },
    { name: "bob", role: "approver", slack: "U0BOB", groups: ["dba"] },
    { name: "carol", role: "admin", slack: "U0CAROL", groups: ["security"] },
    { name: "dave", role: "approver", slack: "U0DAVE" },
  ],
  groups: [{ name: "dba" }, { name: "security" }],
};
const { people } = openPeopleWorld(ACCESS);

describe("slackApprovers", () => {
  it.each([
    { name: "everybody with the role where any will do", groups: [], ids: ["bob", "carol", "dave"] },
    { name: "those of the group that is wanted, with the role", groups: ["dba"], ids: ["bob"] },
    { name: "those of any of the groups", groups: ["dba", "security"], ids: ["bob", "carol"] },
    { name: "nobody where nobody is of the group", groups: ["night"], ids: [] },
  ])("finds $name", async ({ groups, ids }) => {
    const found = await slackApprovers(people, { groups, plan: { danger: "disruptive" } });
    expect(found.people).toEqual(
      ids.map((id) => ({ slackId: `U0${id.toUpperCase()}`, personId: id, isApprover: true })),
    );
  });
});

const isGate = byKey("run:R1/gate:step_down.1");
const isEscalation = byKey("run:R1/escalate:gate:step_down.1");
const REVERSIBLE = { notTheStarter: false, plan: { ...gate().plan, danger: "reversible" } } as const;

/** Alice starts a run that stops at a gate; the user group S0MANAGERS is notified when no one answers. */
async function atGate(change: Partial<Gate>, known: PeopleWorld = openPeopleWorld(ACCESS)): Promise<World> {
  const world = await openWorld({}, { sameTime: true });
  await world.restart({
    config: { ...world.options.config, escalateTo: "S0MANAGERS" },
    approvers: async (openGate) => await slackApprovers(known.people, openGate),
    accountOf: known.people.slackAccount,
  });
  world.runs.append("R1", started("R1"), ...gateOpened(change));
  await world.bot.idle();
  return world;
}

function mentioned(message: { readonly text: string } | undefined): readonly string[] {
  return message?.text.match(/(?<=<@|<!subteam\^)\w+/gu) ?? [];
}

describe("a reversible gate", () => {
  it("asks its starter alone and says so, and wakes the approvers only with the reminder", async () => {
    await using world = await atGate(REVERSIBLE);
    expect(mentioned(world.slack.messages().find(isGate))).toEqual(["U0ALICE"]);
    expect(textOf(world.slack.messages().find(isGate))).toContain("Needs alice or any other responder (0 of 1)");
    expect(textOf(world.slack.messages()[0])).toContain("*Waiting for* alice or any other responder");
    await world.time.pass(6 * 60_000);
    const reminder = await world.slack.waitForMessage(byKey("run:R1/remind:gate:step_down.1"));
    expect(mentioned(reminder)).toEqual(["U0ALICE", "U0BOB", "U0CAROL", "U0DAVE"]);
  });

  it.each([
    { name: "wants a group that the starter is not in", change: { groups: ["security"] }, ids: ["U0CAROL"] },
    { name: "wants two people", change: { approvals: 2, groups: ["dba"] }, ids: ["U0ALICE", "U0BOB"] },
  ])("asks others at once when it $name", async ({ change, ids }) => {
    await using world = await atGate({ ...REVERSIBLE, ...change });
    expect(mentioned(world.slack.messages().find(isGate))).toEqual(ids);
  });
});

describe("a gate with an approver who is deactivated", () => {
  const withoutBob = (): PeopleWorld => {
    const known = openPeopleWorld(ACCESS);
    known.slack.accounts.set("U0BOB", "deactivated");
    return known;
  };

  it("mentions the others, and notifies no one else yet", async () => {
    await using world = await atGate({}, withoutBob());
    expect(mentioned(world.slack.messages().find(isGate))).toEqual(["U0CAROL", "U0DAVE"]);
    expect(world.slack.messages().filter(isEscalation)).toEqual([]);
  });

  it.each([
    { change: { groups: ["dba"] }, says: "*No one of dba can answer in Slack:* bob is deactivated" },
    { change: { approvals: 3 }, says: "*Too few who may approve can answer in Slack:* bob is deactivated" },
  ])("says on gate and card, and at once to escalateTo: $says", async ({ change, says }) => {
    await using world = await atGate(change, withoutBob());
    const escalation = await world.slack.waitForMessage(isEscalation);
    expect(mentioned(escalation)).toEqual(["S0MANAGERS"]);
    const [card] = world.slack.messages();
    for (const message of [card, world.slack.messages().find(isGate), escalation])
      expect(textOf(message)).toContain(says);
    expect(JSON.stringify(world.slack.messages())).not.toContain("U0BOB");
  });

  it("mentions the account and claims nothing while the Slack lookup fails", async () => {
    const known = withoutBob();
    known.slack.down = true;
    await using world = await atGate({ groups: ["dba"] }, known);
    expect(mentioned(world.slack.messages().find(isGate))).toEqual(["U0BOB"]);
    expect(JSON.stringify(world.slack.messages())).not.toContain("can answer");
  });
});
