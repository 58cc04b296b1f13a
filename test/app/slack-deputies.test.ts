import { describe, expect, it } from "@jest/globals";
import { slackApprovers } from "../../src/app/open-slack.ts";
import type { RunEvent } from "../../src/runs/engine/events.ts";
import { openPeopleFixture } from "../people/lookup/directory-of-people.ts";
import { openBotFixture } from "../slack/fixture.ts";
import { asked, held, lockedOut, manualBegun, started, stuck, unknown } from "../slack/timeline.ts";

const BOB = { name: "bob", role: "approver", slack: "U0BOB" };
const CAROL = { name: "carol", role: "approver", slack: "U0CAROL" };
const DAVE = { name: "dave", role: "viewer", slack: "U0DAVE" };
const ALICE = { name: "alice", role: "responder", slack: "U0ALICE" };
const APPROVERS = ["U0BOB", "U0CAROL"];

const WAITS = { manual: manualBegun(), asking: asked(), stuck: stuck(), held: held(), locked: lockedOut() };

const scheduled = (...mention) => ({
  ...started("R1", { surface: "schedule", mention }),
  by: { id: "schedule:weekly", name: "schedule weekly" },
});

/** Who is mentioned in the run's thread and who gets a direct message, at once and by the time of the reminder. */
async function notified(events: readonly RunEvent[], { alice = ALICE, deactivated = [] } = {}) {
  const { people, slack } = openPeopleFixture({ people: [alice, BOB, CAROL, DAVE] });
  for (const id of deactivated) slack.accounts.set(id, "deactivated");
  await using fixture = await openBotFixture(
    {
      approvers: async (needed) => await slackApprovers(people, needed),
      accountOf: people.slackAccount,
      memberOf: ({ id }) => people.memberOf(id),
    },
    { sameTime: true },
  );
  const read = async () => {
    await fixture.bot.idle();
    const texts = fixture.slack.messages().map(({ text }) => text);
    return {
      mentioned: [...new Set(texts.join("").match(/(?<=<@|<!subteam\^)\w+/gu))].toSorted(),
      direct: ["U0ALICE", ...APPROVERS, "U0DAVE"].filter((id) => fixture.slack.directMessages(id).length > 0),
    };
  };
  fixture.runs.append("R1", ...events);
  const atOnce = await read();
  await fixture.time.pass(6 * 60_000);
  return { atOnce, later: await read() };
}

describe("a call with an unknown outcome", () => {
  it("calls the approvers at once if the person in charge may not answer", async () => {
    const { atOnce } = await notified([started("R1"), ...unknown()]);
    expect(atOnce).toEqual({ mentioned: ["U0ALICE", ...APPROVERS], direct: APPROVERS });
  });

  it("calls nobody else if the person in charge is an approver", async () => {
    const { later } = await notified([started("R1"), ...unknown()], { alice: { ...ALICE, role: "approver" } });
    expect(later).toEqual({ mentioned: ["U0ALICE"], direct: ["U0ALICE"] });
  });

  it("calls the approvers at once beside a schedule's user group, whose roles are unknown", async () => {
    const { atOnce } = await notified([scheduled("S0ONCALL"), ...unknown()]);
    expect(atOnce).toEqual({ mentioned: ["S0ONCALL", ...APPROVERS], direct: APPROVERS });
  });
});

describe.each(Object.entries(WAITS))("a run that waits (%s)", (kind, wait) => {
  const events = [started("R1"), ...wait];

  it("asks only the person in charge while they may answer", async () => {
    expect((await notified(events)).later.mentioned).toEqual(["U0ALICE"]);
  });

  it.each([
    { name: "has lost the role", change: { alice: { ...ALICE, role: "viewer" } } },
    { name: "is deactivated", change: { deactivated: ["U0ALICE"] } },
  ])("calls others at once if the person in charge $name", async ({ change }) => {
    expect((await notified(events, change)).atOnce.direct).toEqual(APPROVERS);
  });

  it("calls others at once if a schedule names nobody who may answer", async () => {
    expect((await notified([scheduled(), ...wait])).atOnce.direct).toEqual(APPROVERS);
    expect((await notified([scheduled("U0DAVE"), ...wait], { deactivated: ["U0BOB"] })).atOnce.direct).toEqual([
      "U0CAROL",
    ]);
    expect((await notified([scheduled("S0ONCALL"), ...wait])).later.mentioned).toEqual(["S0ONCALL"]);
  });

  it("calls others with the reminder if the person in charge works in a terminal", async () => {
    const { atOnce, later } = await notified(events, { alice: { name: "alice", role: "responder", cli: "alice" } });
    expect(atOnce).toEqual({ mentioned: [], direct: [] });
    // The wait for a lock has no reminder, because the run that holds the lock has its own.
    expect(later.direct).toEqual(kind === "locked" ? [] : APPROVERS);
  });
});
