import { describe, expect, it } from "@jest/globals";
import { renderChart } from "../../../src/slack/render/chart/render-chart.ts";
import { chartEvents, finished, gateOpened, manualBegun, noted } from "../timeline.ts";
import { buttonsOf, byKey, openBotFixture, textOf, until, type BotFixture } from "../fixture.ts";
import { PNG } from "./attachments-fixture.ts";

/** The message that shows the step: its own, or the gate after it. */
const STEP: ReturnType<typeof byKey> = (message) =>
  ["step:latency:1", "gate:step_down.1"].some((key) => byKey(`run:R1/${key}`)(message));

function stepOf(fixture: BotFixture) {
  return fixture.slack.messages().find(STEP);
}

function hasImage(fixture: BotFixture): boolean {
  return JSON.stringify(stepOf(fixture)?.blocks ?? []).includes('"type":"image"');
}

describe("a chart in a run's thread", () => {
  it("is really drawn below the step's text, and its alt text has the numbers", async () => {
    await using fixture = await openBotFixture({ renderChart });
    fixture.runs.append("R1", ...chartEvents("R1"), ...gateOpened());
    await fixture.bot.idle();
    await until(() => hasImage(fixture));
    const blocks = JSON.stringify(stepOf(fixture)?.blocks);
    const [file] = fixture.slack.files();
    expect(blocks).toContain(`"slack_file":{"id":"${file?.id}"}`);
    expect(blocks).toContain("Latency of requests: vault-0 from 4 ms to 420 ms now; run started at 03:04 UTC");
    expect(textOf(stepOf(fixture))).toContain("▁▁▁▁▁▁▇▇");
    expect(file?.bytes.byteLength).toBeGreaterThan(10_000);
    expect(fixture.slack.messages().filter(STEP)).toHaveLength(1);
  });

  it("holds up no gate: while it is drawn the gate is there", async () => {
    const endless = new Promise<Uint8Array>(() => {});
    await using fixture = await openBotFixture({ renderChart: async () => await endless });
    fixture.runs.append("R1", ...chartEvents("R1"), ...gateOpened());
    await until(() => fixture.slack.messages().some(byKey("run:R1/gate:step_down.1")));
    expect(buttonsOf(fixture.slack.messages().find(byKey("run:R1/gate:step_down.1")))).toContain(
      "sealwatch.gate.approve",
    );
    expect(textOf(stepOf(fixture))).toContain("▁▁▁▁▁▁▇▇");
    expect(hasImage(fixture)).toBe(false);
  });

  it("is added later while Slack processes the file, and the text is shown meanwhile", async () => {
    await using fixture = await openBotFixture({ renderChart: async () => await Promise.resolve(PNG) });
    fixture.slack.holdFiles(true);
    fixture.runs.append("R1", ...chartEvents("R1"), ...gateOpened());
    // Refused with the image at least once.
    await until(() =>
      fixture.slack.calls().some(({ method, error }) => method === "chat.update" && error === "invalid_blocks"),
    );
    expect(textOf(stepOf(fixture))).toContain("▁▁▁▁▁▁▇▇");
    expect(hasImage(fixture)).toBe(false);
    fixture.slack.holdFiles(false);
    await until(() => hasImage(fixture));
    expect(fixture.slack.files()).toHaveLength(1);
    expect(fixture.slack.messages().filter(STEP)).toHaveLength(1);
  });

  it("is added to a task that ended while it was drawn", async () => {
    const image = Promise.withResolvers<Uint8Array>();
    await using fixture = await openBotFixture({ renderChart: async () => await image.promise });
    const task = () =>
      fixture.slack.messages().find(({ metadata }) => JSON.stringify(metadata).includes("manual:unseal"));
    fixture.runs.append("R1", ...chartEvents("R1"), ...manualBegun());
    await until(() => task() !== undefined);
    fixture.runs.append("R1", finished());
    await until(() => buttonsOf(task()).length === 0);
    image.resolve(PNG);
    await until(() => JSON.stringify(task()?.blocks).includes('"type":"image"'));
    expect(buttonsOf(task())).toEqual([]);
    expect(fixture.slack.files()).toHaveLength(1);
  });

  it("is left out when the bot may not upload: the text is posted, and nothing is retried", async () => {
    await using fixture = await openBotFixture({ renderChart: async () => await Promise.resolve(PNG) });
    fixture.slack.failNext("files.getUploadURLExternal", { error: "missing_scope" });
    fixture.runs.append("R1", ...chartEvents("R1"), ...gateOpened());
    await fixture.bot.idle();
    fixture.runs.append("R1", ...noted());
    await fixture.bot.idle();
    expect(fixture.slack.calls().filter(({ method }) => method.startsWith("files."))).toHaveLength(1);
    expect(textOf(stepOf(fixture))).toContain("▁▁▁▁▁▁▇▇");
    expect(hasImage(fixture)).toBe(false);
  });

  it("is drawn and uploaded once over a restart", async () => {
    await using fixture = await openBotFixture({ renderChart: async () => await Promise.resolve(PNG) });
    fixture.runs.append("R1", ...chartEvents("R1"), ...gateOpened());
    await fixture.bot.idle();
    await until(() => hasImage(fixture));
    await fixture.restart();
    fixture.runs.append("R1", ...noted());
    await fixture.bot.idle();
    expect(hasImage(fixture)).toBe(true);
    expect(fixture.slack.files()).toHaveLength(1);
    expect(fixture.slack.messages().filter(STEP)).toHaveLength(1);
  });

  it("leaves what is too long for a message as a file in the thread", async () => {
    await using fixture = await openBotFixture({ renderChart: async () => await Promise.resolve(PNG) });
    const text = Array.from({ length: 400 }, (_, line) => `lease ${line} of database/creds/readonly`).join("\n");
    fixture.runs.append("R1", ...chartEvents("R1", text));
    await fixture.bot.idle();
    await until(() => fixture.slack.files().some(({ snippetType }) => snippetType === "text"));
    const file = fixture.slack.files().find(({ snippetType }) => snippetType === "text");
    const card = fixture.slack.messages().find(byKey("run:R1/card"));
    expect(file).toMatchObject({ name: "latency-1.txt", threadTs: card?.ts });
    expect(new TextDecoder().decode(file?.bytes)).toBe(text);
  });
});
