import { describe, expect, it } from "@jest/globals";
import type { Chart } from "../../../src/lib/chart.ts";
import { section, type Block, type DesiredMessage } from "../../../src/slack/render/content.ts";
import { openAttachments, PNG } from "./attachments-fixture.ts";

const T0 = Date.UTC(2026, 10, 22, 3);

const chart: Chart = {
  title: "Leases",
  unit: "leases",
  series: [
    {
      name: "all",
      points: [
        [T0, 48_210],
        [T0 + 60_000, 1204],
      ],
    },
  ],
  marks: [{ at: T0 + 30_000, label: "vault.revoke-prefix approved" }],
};

function wantedWith(change: Partial<DesiredMessage>): DesiredMessage {
  return { key: "run:R1/step:leases:1", mode: "once", text: "counted", blocks: [section("counted")], ...change };
}

const withChart = wantedWith({ charts: [chart] });

function imagesOf(blocks: readonly Block[]): readonly { readonly id: unknown; readonly alt: string }[] {
  return blocks.flatMap((block) =>
    block.type === "image"
      ? [
          {
            id: "slack_file" in block && "id" in block.slack_file ? block.slack_file.id : undefined,
            alt: block.alt_text,
          },
        ]
      : [],
  );
}

const upload = (name: string): string => `files.${name}`;
const countCalls = (calls: readonly { readonly method: string }[], method: string): number =>
  calls.filter((call) => call.method === method).length;

describe("attaching images to a message", () => {
  it("returns the message at once without them, and with them on a later call", async () => {
    await using fixture = await openAttachments();
    const first = await fixture.attachments.resolve(withChart, fixture.location);
    expect(first).toEqual({ text: "counted", blocks: withChart.blocks, againMs: 1000 });
    const { text, blocks, againMs } = await fixture.settle(withChart);
    const [file] = fixture.slack.files();
    expect({ text, againMs }).toEqual({ text: "counted", againMs: undefined });
    expect(blocks.slice(0, -1)).toEqual(withChart.blocks);
    expect(imagesOf(blocks)).toEqual([
      {
        id: file?.id,
        alt: "Leases: all from 48,210 leases to 1,204 leases now; vault.revoke-prefix approved at 03:00 UTC",
      },
    ]);
  });

  it("uploads what was drawn, shared nowhere, and Slack takes the message", async () => {
    await using fixture = await openAttachments();
    const content = await fixture.settle(withChart);
    expect(fixture.slack.files()).toMatchObject([{ name: "chart.png", title: "Leases", channels: [], bytes: PNG }]);
    const ts = await fixture.outgoing.post(fixture.location, [withChart.key], content, false);
    expect(fixture.slack.messages().find((message) => message.ts === ts)?.blocks).toHaveLength(2);
  });

  it("waits for no drawing", async () => {
    const endless = new Promise<Uint8Array>(() => {});
    await using fixture = await openAttachments({ renderChart: async () => await endless });
    expect(await fixture.attachments.resolve(withChart, fixture.location)).toMatchObject({ againMs: 1000 });
    expect(await fixture.attachments.resolve(withChart, fixture.location)).toMatchObject({ againMs: 1000 });
  });

  it("draws and uploads each chart once, however often and by whichever replica it is requested", async () => {
    await using fixture = await openAttachments();
    await Promise.all([
      fixture.settle(withChart),
      fixture.settle(withChart),
      fixture.settle(wantedWith({ key: "run:R1/end", charts: [chart] })),
    ]);
    const other = fixture.another();
    const content = await other.resolve(withChart, fixture.location);
    expect(imagesOf(content.blocks)).toHaveLength(1);
    expect(content.againMs).toBeUndefined();
    expect(fixture.rendered).toHaveLength(1);
    expect(countCalls(fixture.slack.calls(), upload("completeUploadExternal"))).toBe(1);
  });

  it("shows another image for another chart", async () => {
    await using fixture = await openAttachments();
    const first = imagesOf((await fixture.settle(withChart)).blocks);
    const second = imagesOf(
      (await fixture.settle(wantedWith({ charts: [{ ...chart, title: "Leases, later" }] }))).blocks,
    );
    expect(first[0]?.id).not.toBe(second[0]?.id);
  });

  it("gives Slack a moment to take a file in", async () => {
    await using fixture = await openAttachments();
    await fixture.settle(withChart);
    const [stored] = [...fixture.messages.all.values()];
    expect(stored).toMatchObject({ digest: "uploaded", ts: fixture.slack.files()[0]?.id });
    // Uploaded by this process just now: it is not shown yet, although it is there.
    await using young = await openAttachments();
    let content = await young.attachments.resolve(withChart, young.location);
    while (young.slack.files().length === 0 || content.againMs === 1000) {
      await new Promise((resolve) => setImmediate(resolve));
      content = await young.attachments.resolve(withChart, young.location);
    }
    expect(content.againMs).toBe(1500);
    expect(imagesOf(content.blocks)).toEqual([]);
    young.pass(1500);
    expect(imagesOf((await young.attachments.resolve(withChart, young.location)).blocks)).toHaveLength(1);
  });

  it("shows at most three images", async () => {
    await using fixture = await openAttachments();
    const charts = Array.from({ length: 5 }, (_, index) => ({ ...chart, title: `Leases ${index}` }));
    expect(imagesOf((await fixture.settle(wantedWith({ charts }))).blocks)).toHaveLength(3);
  });
});

describe("omitting an image", () => {
  it("says once that the bot may not upload, and tries again after ten minutes", async () => {
    await using fixture = await openAttachments({ scopes: ["chat:write"] });
    const charts = Array.from({ length: 3 }, (_, index) => ({ ...chart, title: `Leases ${index}` }));
    const content = await fixture.settle(wantedWith({ charts }));
    expect(content).toEqual({ text: "counted", blocks: withChart.blocks, againMs: undefined });
    await fixture.settle(withChart);
    expect(fixture.logs).toEqual(["warn cannot show pictures and files in slack: the bot lacks files:write {}"]);
    expect(countCalls(fixture.slack.calls(), upload("getUploadURLExternal"))).toBe(1);
    fixture.pass(10 * 60_000);
    await fixture.settle(withChart);
    expect(countCalls(fixture.slack.calls(), upload("getUploadURLExternal"))).toBe(2);
    expect(fixture.logs).toHaveLength(1);
  });

  it.each([
    {
      name: "cannot be drawn",
      renderChart: async () => await Promise.reject(new Error("no such font")),
      words: "no such font",
    },
    {
      name: "is too big",
      renderChart: async () => await Promise.resolve(new Uint8Array(300_001)),
      words: "300001 bytes",
    },
  ])("says once that a chart $name", async ({ renderChart, words }) => {
    await using fixture = await openAttachments({ renderChart });
    expect(imagesOf((await fixture.settle(withChart)).blocks)).toEqual([]);
    await fixture.settle(withChart);
    expect(fixture.logs).toHaveLength(1);
    expect(fixture.logs[0]).toContain(words);
    expect(countCalls(fixture.slack.calls(), upload("getUploadURLExternal"))).toBe(0);
  });

  it.each([
    {
      name: "the address is refused",
      method: upload("getUploadURLExternal"),
      fault: { error: "invalid_arguments" } as const,
    },
    {
      name: "the end is refused",
      method: upload("completeUploadExternal"),
      fault: { error: "file_type_not_allowed" } as const,
    },
  ])("gives an image up when $name", async ({ method, fault }) => {
    await using fixture = await openAttachments();
    fixture.slack.failNext(method, fault);
    expect(imagesOf((await fixture.settle(withChart)).blocks)).toEqual([]);
    expect(fixture.logs.filter((line) => line.includes("cannot upload a file"))).toHaveLength(1);
  });

  it.each(["after-effect", "drop-after-effect", { status: 503 }, { error: "internal_error" }] as const)(
    "repeats an upload that ended with %j",
    async (fault) => {
      await using fixture = await openAttachments();
      fixture.slack.failNext(upload("completeUploadExternal"), fault);
      fixture.slack.failNext(upload("getUploadURLExternal"), fault);
      expect(imagesOf((await fixture.settle(withChart)).blocks)).toHaveLength(1);
    },
  );

  it("gives an image up after forty uploads that failed, some forty minutes, and says so at their beginning and end", async () => {
    await using fixture = await openAttachments();
    for (let time = 0; time < 50; time++) fixture.slack.failNext(upload("getUploadURLExternal"), { status: 500 });
    expect(imagesOf((await fixture.settle(withChart)).blocks)).toEqual([]);
    expect(countCalls(fixture.slack.calls(), upload("getUploadURLExternal"))).toBe(40);
    expect(fixture.logs).toHaveLength(2);
  });

  it("delivers image and file, each once, when Slack was unavailable for ten minutes", async () => {
    await using fixture = await openAttachments();
    const wanted = wantedWith({ charts: [chart], file: { name: "leases.txt", text: "one\n" } });
    fixture.slack.down();
    let outageMs = 0;
    while (outageMs < 10 * 60_000) {
      const { againMs = 0, blocks } = await fixture.attachments.resolve(wanted, fixture.location);
      expect(imagesOf(blocks)).toEqual([]);
      expect(againMs).toBeGreaterThan(0);
      expect(againMs).toBeLessThanOrEqual(60_000);
      // Real work goes on between two polls; virtual time passes only when nothing is under way.
      if (againMs !== 1000) {
        fixture.pass(againMs);
        outageMs += againMs;
      }
      await new Promise((resolve) => setImmediate(resolve));
    }
    fixture.slack.up();
    expect(imagesOf((await fixture.settle(wanted)).blocks)).toHaveLength(1);
    expect(
      fixture.slack
        .files()
        .map(({ name }) => name)
        .toSorted(),
    ).toEqual(["chart.png", "leases.txt"]);
  });

  it("waits as long as Slack says", async () => {
    await using fixture = await openAttachments();
    fixture.slack.failNext(upload("getUploadURLExternal"), { status: 429, retryAfter: 30 });
    let content = await fixture.attachments.resolve(withChart, fixture.location);
    while (content.againMs === 1000) {
      await new Promise((resolve) => setImmediate(resolve));
      content = await fixture.attachments.resolve(withChart, fixture.location);
    }
    expect(content.againMs).toBe(30_000);
    expect(imagesOf((await fixture.settle(withChart)).blocks)).toHaveLength(1);
  });

  it("leaves it out for a while when Slack refuses the message, and gives it up for all replicas in the end", async () => {
    await using fixture = await openAttachments();
    await fixture.settle(withChart);
    const waits: (number | undefined)[] = [];
    for (let time = 0; time < 5; time++) {
      const againMs = await fixture.attachments.refused(withChart, fixture.location);
      waits.push(againMs);
      expect(imagesOf((await fixture.attachments.resolve(withChart, fixture.location)).blocks)).toEqual([]);
      fixture.pass(againMs ?? 0);
      if (againMs !== undefined)
        expect(imagesOf((await fixture.attachments.resolve(withChart, fixture.location)).blocks)).toHaveLength(1);
    }
    expect(waits).toEqual([3000, 6000, 12_000, 24_000, undefined]);
    expect(await fixture.another().resolve(withChart, fixture.location)).toEqual({
      text: "counted",
      blocks: withChart.blocks,
      againMs: undefined,
    });
  });

  it("retries later when the store cannot be read, and uploads all the same when it cannot be written", async () => {
    await using fixture = await openAttachments();
    const broken = fixture.another({
      messages: { ...fixture.messages, get: async () => await Promise.reject(new Error("the disk is away")) },
    });
    expect(await broken.resolve(withChart, fixture.location)).toMatchObject({ againMs: 5000 });
    fixture.messages.failPuts = 1;
    expect(imagesOf((await fixture.settle(withChart)).blocks)).toHaveLength(1);
  });
});

describe("uploading a file", () => {
  const withFile = wantedWith({ file: { name: "leases.txt", text: "one\ntwo\n" } });

  it("puts it into the thread once, as a snippet, whoever requests it", async () => {
    await using fixture = await openAttachments();
    await Promise.all([fixture.settle(withFile), fixture.settle(withFile)]);
    await fixture.settle(withFile, fixture.another());
    const { channel, threadTs } = fixture.location;
    const files = fixture.slack.files();
    expect(files).toMatchObject([{ name: "leases.txt", channels: [channel], threadTs, snippetType: "text" }]);
    expect(new TextDecoder().decode(files[0]?.bytes)).toBe("one\ntwo\n");
  });

  it("leaves the message as it is", async () => {
    await using fixture = await openAttachments();
    expect(await fixture.settle(withFile)).toEqual({ text: "counted", blocks: withFile.blocks, againMs: undefined });
  });

  it("notes it in the store before, and uploads nothing while it cannot", async () => {
    await using fixture = await openAttachments();
    fixture.messages.failPuts = 3;
    await fixture.settle(withFile);
    const uploads = fixture.slack.calls().filter(({ method }) => method.startsWith("files."));
    expect(uploads.map(({ method }) => method)).toEqual([
      upload("getUploadURLExternal"),
      upload("completeUploadExternal"),
    ]);
    expect(countCalls(fixture.slack.calls(), "auth.test")).toBe(4);
  });

  it("retries the upload exactly once when its outcome is unknown", async () => {
    await using fixture = await openAttachments();
    for (let time = 0; time < 9; time++) fixture.slack.failNext(upload("completeUploadExternal"), "after-effect");
    await fixture.settle(withFile);
    expect(fixture.slack.files()).toHaveLength(2);
    expect(await fixture.attachments.resolve(withFile, fixture.location)).toMatchObject({ againMs: undefined });
  });

  it("uploads it once more when the process died in between", async () => {
    await using fixture = await openAttachments();
    await fixture.settle(withFile);
    const [stored] = [...fixture.messages.all.values()];
    if (stored === undefined) throw new Error("nothing was stored");
    fixture.messages.all.set(stored.key, { ...stored, ts: undefined, digest: "begun" });
    // No further retry if that outcome is unknown too.
    for (let time = 0; time < 9; time++) fixture.slack.failNext(upload("completeUploadExternal"), "after-effect");
    await fixture.settle(withFile, fixture.another());
    expect(fixture.slack.files()).toHaveLength(2);
  });

  it("retries the upload when its outcome is unknown and Slack was unavailable afterwards", async () => {
    await using fixture = await openAttachments();
    fixture.slack.failNext(upload("completeUploadExternal"), { status: 503 });
    await fixture.attachments.resolve(withFile, fixture.location);
    while (fixture.logs.length === 0) await new Promise((resolve) => setImmediate(resolve));
    for (let time = 0; time < 60; time++) fixture.slack.failNext("auth.test", { status: 503 });
    await fixture.settle(withFile);
    expect(fixture.slack.files()).toHaveLength(1);
    expect(countCalls(fixture.slack.calls(), "auth.test")).toBe(62);
  });

  it("cuts what is longer than Slack's megabyte between lines, and says so", async () => {
    await using fixture = await openAttachments();
    const text = "a line of some text, with ümlauts\n".repeat(50_000);
    await fixture.settle(wantedWith({ file: { name: "long.txt", text } }));
    const [file] = fixture.slack.files();
    const written = new TextDecoder("utf-8", { fatal: true }).decode(file?.bytes);
    expect(file?.bytes.byteLength).toBeLessThanOrEqual(1_000_000);
    expect(file?.bytes.byteLength).toBeGreaterThan(990_000);
    expect(written).toMatch(/with ümlauts\n… cut here: 1750000 bytes in total\n$/u);
  });

  it("cuts a text without lines between two characters", async () => {
    await using fixture = await openAttachments();
    await fixture.settle(wantedWith({ file: { name: "long.txt", text: `a${"🔐".repeat(300_000)}` } }));
    const written = new TextDecoder("utf-8", { fatal: true }).decode(fixture.slack.files()[0]?.bytes);
    expect(written).toMatch(/^a(?:🔐)+\n… cut here/u);
  });

  it("leaves the file of a message without a thread out", async () => {
    await using fixture = await openAttachments();
    const location = { ...fixture.location, threadTs: undefined };
    expect(await fixture.attachments.resolve(withFile, location)).toMatchObject({ againMs: undefined });
    expect(fixture.slack.files()).toEqual([]);
  });
});

describe("keeping secrets out of images and files", () => {
  const canary = `hvs.${"A1b2C3d4".repeat(6)}`;
  const secretive: Chart = {
    title: `Leases of ${canary}`,
    unit: canary,
    series: [
      {
        name: canary,
        points: [
          [T0, 1],
          [T0 + 1000, 2],
        ],
      },
    ],
    marks: [{ at: T0, label: canary }],
  };

  it("draws, says and uploads nothing that looks like one", async () => {
    await using fixture = await openAttachments();
    const wanted = wantedWith({
      charts: [secretive],
      file: { name: `${canary}.txt`, text: `token ${canary}\nand share ${"5f".repeat(32)}\n` },
    });
    const content = await fixture.settle(wanted);
    await fixture.outgoing.post(fixture.location, [wanted.key], content, false);
    expect(JSON.stringify(fixture.rendered)).not.toContain("A1b2C3d4");
    expect(JSON.stringify(fixture.rendered)).toContain("redacted Vault token");
    expect(JSON.stringify(content)).not.toContain("A1b2C3d4");
    expect(JSON.stringify(fixture.slack.payloads())).not.toContain("A1b2C3d4");
    const written = fixture.slack
      .files()
      .map(({ name, title, bytes }) => `${name} ${title} ${new TextDecoder().decode(bytes)}`)
      .join();
    expect(written).not.toMatch(/A1b2C3d4|5f5f5f5f/u);
    expect(written).toContain("[redacted key share]");
  });

  it("logs nothing that looks like one", async () => {
    await using fixture = await openAttachments({
      renderChart: async () => await Promise.reject(new Error(`no glyph for ${canary}`)),
    });
    await fixture.settle(wantedWith({ charts: [secretive] }));
    expect(fixture.logs.join()).toContain("<redacted Vault token>");
    expect(fixture.logs.join()).not.toContain("A1b2C3d4");
  });
});
