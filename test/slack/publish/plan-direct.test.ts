import { describe, expect, it } from "@jest/globals";
import { approversOf } from "../../../src/slack/approvers.ts";
import type { PublisherOptions } from "../../../src/slack/publish/publisher.ts";
import { byKey, CHANNEL, textOf } from "../fixture.ts";
import { approversWithIds, MINUTE, WAITS } from "../render/render.ts";
import { gateOpened, manualBegun, started, T0 } from "../timeline.ts";
import { openPublisherFixture, type PublisherFixture } from "./publisher-fixture.ts";

/** The scopes of the manifest in versions 1.0 and 1.1. */
const RELEASED_SCOPES = ["commands", "chat:write", "files:write", "channels:history", "users:read"];
const GATE = [started("R1"), ...gateOpened({ expiresAt: T0 + 60 * MINUTE })];

/** Only alice, who starts the run, is in the channel. */
async function open(publisher: Partial<PublisherOptions> = {}): Promise<PublisherFixture> {
  return await openPublisherFixture({
    slack: { scopes: RELEASED_SCOPES, channel: { id: CHANNEL, name: "ops", members: ["U0ALICE"] } },
    publisher: { memberOf: ({ id }) => `U0${id.toUpperCase()}`, ...publisher },
  });
}

/** How many direct messages alice, bob and carol have after so many more minutes. */
async function countsAfter(press: PublisherFixture, minutes: number): Promise<readonly number[]> {
  await press.idle();
  await press.time.pass(minutes * MINUTE);
  await press.idle();
  return ["U0ALICE", "U0BOB", "U0CAROL"].map((id) => press.slack.directMessages(id).length);
}

describe("a run's direct messages", () => {
  it("announce a gate, its reminder and its escalation once each, across restarts, with a link to the gate", async () => {
    await using press = await open({
      waits: { remindAfterMs: MINUTE, escalateAfterMs: 2 * MINUTE, escalateTo: "U0CAROL" },
    });
    press.runs.append("R1", ...GATE);
    expect(await countsAfter(press, 0)).toEqual([0, 1, 0]);
    for (const counts of [
      [0, 2, 0],
      [0, 2, 1],
      [0, 2, 1],
    ]) {
      await press.restart();
      expect(await countsAfter(press, 1.1)).toEqual(counts);
    }
    const gate = press.slack.messages().find(byKey("run:R1/gate:step_down.1"));
    for (const message of ["U0BOB", "U0CAROL"].flatMap(press.slack.directMessages)) {
      expect(textOf(message)).toContain(`/p${gate?.ts.replace(".", "")}?`);
      expect(message.text).toContain("prod");
    }
    expect(press.slack.calls().filter(({ ok }) => !ok)).toEqual([]);
  });

  it("are sent by one of two replicas", async () => {
    await using press = await open();
    const [first, second] = [press.publisher, press.another()];
    second.start();
    press.runs.append("R1", ...GATE);
    await press.idle();
    await first.stop();
    press.publisher = second;
    await press.time.pass(MINUTE);
    expect(await countsAfter(press, 0)).toEqual([0, 1, 0]);
    expect(await second.status()).toMatchObject({ isSender: true });
  });

  it.each([
    { askFirst: [], counts: [0, 1, 1] },
    { askFirst: ["U0CAROL"], counts: [0, 0, 1] },
  ])("go to a user group's members, or only to those on call: $askFirst", async ({ askFirst, counts }) => {
    const people = ["U0BOB", "U0CAROL"].map((slackId) => ({ slackId, personId: slackId, isApprover: true }));
    const approvers = async () => ({ people, userGroups: ["S0DBA"], askFirst });
    await using press = await open({ approversOf: approversOf({ approvers }) });
    press.runs.append("R1", ...GATE);
    expect(await countsAfter(press, 0)).toEqual(counts);
  });

  it.each([
    { commands: ["vault operator unseal"], counts: [0, 0, 1] },
    { commands: ["df -h"], counts: [0, 0, 0] },
  ])("go to key holders only for a task of theirs: $commands", async ({ commands, counts }) => {
    await using press = await open();
    const events = [
      { ...started("R1"), site: { keyHolders: ["alice", "carol"] } },
      ...manualBegun().map((event) => (event.type === "ManualBegun" ? { ...event, commands } : event)),
    ];
    press.runs.append("R1", ...events);
    expect(await countsAfter(press, 0)).toEqual(counts);
  });

  it("give up a person whom Slack refuses, and leave nothing waiting", async () => {
    await using press = await open({ approversOf: async () => approversWithIds("U0BOB", "U0CAROL") });
    press.slack.changeUser("U0BOB", { account: "deactivated" });
    press.runs.append("R1", ...GATE);
    expect(await countsAfter(press, 1)).toEqual([0, 0, 1]);
    expect(press.slack.calls().filter(({ ok }) => !ok)).toHaveLength(1);
    expect(await press.messages.list("refusal:")).toEqual([]);
  });

  it("are retried after a temporary error", async () => {
    let approvers = approversWithIds();
    await using press = await open({ approversOf: async () => approvers });
    press.runs.append("R1", ...GATE);
    await press.idle();
    approvers = approversWithIds("U0BOB");
    press.slack.failNext("chat.postMessage", { error: "internal_error" });
    expect(await countsAfter(press, 1)).toEqual([0, 1, 0]);
  });

  it("are not sent for old reminders of a version that had none", async () => {
    await using press = await open({ waits: { ...WAITS, remindAfterMs: MINUTE } });
    press.runs.append("R1", ...GATE);
    expect(await countsAfter(press, 1.1)).toEqual([0, 2, 0]);
    await press.publisher.stop();
    for (const key of press.messages.all.keys()) if (key.includes("/direct:")) press.messages.all.delete(key);
    await press.time.pass(6 * MINUTE);
    await press.restart();
    expect(await countsAfter(press, 0)).toEqual([0, 2, 0]);
  });
});
