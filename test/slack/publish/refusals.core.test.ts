import { describe, expect, it } from "@jest/globals";
import type { JsonObject } from "../../../src/demo/slack/json-object.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import { Secret } from "../../../src/lib/secret.ts";
import { ACTIONS } from "../../../src/slack/ids.ts";
import type { Attachments } from "../../../src/slack/publish/attachments.ts";
import { createOutgoing } from "../../../src/slack/publish/create-outgoing.ts";
import type { Block } from "../../../src/slack/render/content.ts";
import { BOT_TOKEN, buttonsOf, byKey, CHANNEL, textOf } from "../fixture.ts";
import { chartEvents, finished, gateOpened, noted, started, T0 } from "../timeline.ts";
import { PNG } from "./attachments-fixture.ts";
import { openPublisherFixture, type PublisherFixture } from "./publisher-fixture.ts";

/** A publisher whose charts are uploaded already. */
async function openWithCharts(): Promise<PublisherFixture> {
  const image = { type: "image", slack_file: { id: "" }, alt_text: "Latency" } satisfies Block;
  const attachments: Attachments = {
    resolve: async ({ text, blocks, charts = [] }) => ({
      text,
      blocks: [...blocks, ...charts.map(() => image)],
      againMs: undefined,
    }),
    refused: async () => undefined,
  };
  const fixture = await openPublisherFixture({ publisher: { attachments } });
  const { apiUrl } = fixture.slack;
  const outgoing = createOutgoing({ botToken: new Secret(BOT_TOKEN), apiUrl, ...fixture.time, logger: silentLogger });
  image.slack_file = await outgoing.upload({ name: "chart.png", title: "Latency", bytes: PNG });
  return fixture;
}

/** Refuses what fits, and fails the test instead of waiting forever if the publisher does not give way. */
function refuse({ slack }: PublisherFixture, error: string, fits: (sent: string) => boolean) {
  const refused: JsonObject[] = [];
  slack.setChannel({
    id: CHANNEL,
    name: "vault-incidents",
    refuses: (sent) => (fits(JSON.stringify(sent)) && refused.push(sent) < 50 ? error : undefined),
  });
  return refused;
}

const hasImage = (sent: string): boolean => sent.includes('"type":"image"');
const gateOf = ({ slack }: PublisherFixture, run = "R1") => slack.messages().find(byKey(`run:${run}/gate:step_down.1`));

async function abort(fixture: PublisherFixture): Promise<void> {
  fixture.runs.append("R1", { type: "GateExpired", at: T0 + 9000, gate: "step_down.1" }, finished("aborted"));
  await fixture.idle();
}

describe("a channel that refuses images", () => {
  it.each(["posting_to_channel_denied", "slack_connect_file_link_sharing_blocked", "restricted_action", "never_seen"])(
    "with %s gets whole messages without them, and is not asked again after a restart",
    async (error) => {
      await using fixture = await openWithCharts();
      const refused = refuse(fixture, error, hasImage);
      fixture.runs.append("R1", ...chartEvents("R1"), ...gateOpened());
      await fixture.idle();
      expect(buttonsOf(gateOf(fixture))).toContain(ACTIONS.approve);
      expect(textOf(gateOf(fixture))).toContain("Latency of requests");

      await fixture.restart();
      await abort(fixture);

      expect(buttonsOf(gateOf(fixture))).toEqual([]);
      expect(refused).toHaveLength(1);
    },
  );

  it("gets images again some time after it has allowed them", async () => {
    await using fixture = await openWithCharts();
    refuse(fixture, "posting_to_channel_denied", hasImage);
    fixture.runs.append("R1", ...chartEvents("R1"), ...gateOpened());
    await fixture.idle();
    await abort(fixture);
    refuse(fixture, "", () => false);
    await fixture.time.delay(2 * 3_600_000, new AbortController().signal);
    fixture.runs.append("R2", ...chartEvents("R2"));
    fixture.runs.append("R2", finished("stopped"));
    await fixture.idle();

    expect(hasImage(textOf(fixture.slack.messages().find(byKey("run:R2/end"))))).toBe(true);
  });
});

describe("a refusal that a plainer message avoids", () => {
  it.each([
    { error: "file_deleted", fits: hasImage },
    { error: "internal_error", fits: hasImage },
    { error: "never_seen", fits: (sent: string) => sent.includes('"type":"section"') },
    { error: "fatal_error", fits: (sent: string) => sent.includes('"type":"context"') },
    { error: "never_seen", fits: (sent: string) => sent.includes("Expired") },
  ])("leaves no button on a closed gate: $error", async ({ error, fits }) => {
    await using fixture = await openWithCharts();
    fixture.runs.append("R1", ...chartEvents("R1"), ...gateOpened());
    await fixture.idle();
    const refused = refuse(fixture, error, fits);
    await abort(fixture);

    expect(buttonsOf(gateOf(fixture))).toEqual([]);
    expect(refused.length).toBeGreaterThan(0);
    expect(refused.length).toBeLessThan(50);
  });

  it.each([
    { error: "slack_connect_canvas_sharing_blocked", part: "canvas" },
    { error: "invalid_metadata_schema", part: "event_payload" },
    { error: "restricted_action_thread_only_channel", part: '"reply_broadcast":"true"' },
  ])("holds up no later message of the thread: $error", async ({ error, part }) => {
    await using fixture = await openPublisherFixture();
    const refused = refuse(fixture, error, (sent) => sent.includes(part));
    const note = { type: "Said", at: T0 + 500, text: "See the canvas.", by: { id: "bob", name: "bob" } } as const;
    fixture.runs.append("R1", started("R1"), note, ...gateOpened());
    await fixture.idle();
    expect(fixture.slack.messages().flatMap(buttonsOf)).toContain(ACTIONS.approve);
    await abort(fixture);

    expect(fixture.slack.messages().flatMap(buttonsOf)).toContain(ACTIONS.postmortem);
    expect(refused.length).toBeGreaterThan(0);
    expect(refused.length).toBeLessThan(50);
  });

  it("does not simplify a message that Slack refuses only once", async () => {
    await using fixture = await openPublisherFixture();
    fixture.runs.append("R1", started("R1"), ...noted());
    await fixture.idle();
    fixture.slack.failNext("chat.postMessage", { error: "never_seen" });
    fixture.runs.append("R1", ...gateOpened());
    await fixture.idle();

    expect(textOf(gateOf(fixture))).toContain("sys/step-down");
  });
});
