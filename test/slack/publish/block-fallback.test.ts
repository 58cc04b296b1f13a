import { describe, expect, it } from "@jest/globals";
import type { StandInCall } from "../../../src/demo/slack/workspace.ts";
import { ACTIONS, BLOCKS, VIEWS } from "../../../src/slack/ids.ts";
import { checked, gateOpened, runbook, started } from "../timeline.ts";
import { buttonsOf, byKey, CHANNEL, openBotFixture, textOf, type BotFixture } from "../fixture.ts";
import { openPublisherFixture } from "./publisher-fixture.ts";

const isCard = byKey("run:R1/card");

function refusals({ slack }: Pick<BotFixture, "slack">): readonly string[] {
  return slack.calls().flatMap(({ method, error }: StandInCall) => (error === undefined ? [] : [`${method} ${error}`]));
}

describe("an app that may not use newer blocks", () => {
  it("shows the whole card with classic ones, and is refused only once", async () => {
    await using fixture = await openPublisherFixture({
      publisher: { steps: "plan" },
      slack: { unsupported: ["plan"] },
    });
    fixture.runs.append("R1", started("R1"), ...checked("`vault-2` is sealed <!channel>"));
    await fixture.idle();
    fixture.runs.append("R1", ...gateOpened());
    fixture.runs.append("R2", started("R2"));
    await fixture.idle();
    const card = fixture.slack.messages().find(isCard);
    expect(textOf(card)).toContain(":black_circle: Check");
    expect(textOf(card)).toContain(":arrow_right: Act");
    expect(card?.blocks[0]).toMatchObject({ type: "header" });
    expect(buttonsOf(card)).toContain(ACTIONS.abort);
    expect(refusals(fixture)).toEqual(["chat.postMessage invalid_blocks"]);
    expect(fixture.logs.filter((line) => line.includes("classic blocks"))).toHaveLength(1);
  });

  it("shows Home", async () => {
    await using fixture = await openBotFixture({}, { slack: { unsupported: ["header"] } });
    await fixture.slack.as("U0BOB").openHome();
    expect(JSON.stringify(await fixture.slack.waitForHome("U0BOB", () => true))).toContain(runbook.title);
    expect(refusals(fixture)).toEqual(["views.publish invalid_arguments"]);
  });

  it("asks for a number in a plain field, and still holds it to its bounds", async () => {
    const counted = { ...runbook, inputs: { cluster: { type: "cluster" }, rounds: { type: "int", max: 5 } } } as const;
    const catalog = () => new Map([[runbook.id, { runbook: counted }]]);
    await using fixture = await openBotFixture({ catalog }, { slack: { unsupported: ["number_input"] } });
    const alice = fixture.slack.as("U0ALICE");
    await alice.slash("/vault", `runbook ${runbook.id} prod`);
    await fixture.bot.idle();
    await alice.submit(VIEWS.startRun, { [BLOCKS.runInput("rounds")]: "6" });
    expect(Object.keys(fixture.slack.views("U0ALICE")[0]?.errors ?? {})).toEqual([BLOCKS.runInput("rounds")]);
    await alice.submit(VIEWS.startRun, { [BLOCKS.runInput("rounds")]: "5" });
    expect(fixture.runs.started).toHaveLength(1);
  });
});

describe("a message that Slack refuses for another block", () => {
  it("is not sent again, and its newer blocks stay in use", async () => {
    await using fixture = await openPublisherFixture({ still: true });
    const location = { channel: CHANNEL, threadTs: undefined };
    const header = { type: "header", text: { type: "plain_text", text: "Leases" } } as const;
    const image = { type: "image", slack_file: { id: "F0MISSING" }, alt_text: "a chart" } as const;
    await expect(fixture.outgoing.post(location, ["a"], { text: "a", blocks: [header, image] }, false)).rejects.toThrow(
      "invalid_blocks",
    );
    await fixture.outgoing.post(location, ["a"], { text: "a", blocks: [header] }, false);
    expect(refusals(fixture)).toHaveLength(1);
    expect(fixture.slack.messages()[0]?.blocks).toMatchObject([{ type: "header" }]);
  });
});
