import { scaleOf, formatScaled, type Chart, type ChartSeries, type Scale } from "../../lib/chart.ts";
import type { Clock } from "../../lib/clock.ts";
import { canonicalJson } from "../../lib/json.ts";
import type { Logger } from "../../lib/logger.ts";
import { sha256 } from "../../lib/sha256.ts";
import type { MessageStore } from "../../runs/runner/ports.ts";
import type { Block, Content, DesiredMessage } from "../render/content.ts";
import { clean, code, cut } from "../render/mrkdwn.ts";
import { KEYS } from "../ids.ts";
import type { OutgoingClient, MessageLocation } from "../outgoing.ts";
import { createUploads, type Job, type UploadStatus, type Uploads } from "./uploads.ts";

/** A message with the images that are ready. */
export type ContentWithAttachments = Content & {
  /** When to check again for the remaining images or the file; undefined if none is pending. */
  readonly againMs: number | undefined;
};

/**
 * Uploads the charts and files of messages, each only once across replicas (`file:<hash>` in the message store). The
 * sender calls `resolve` right before it posts or edits such a message, and edits it again after `againMs`, even if its
 * mode is `once`; until then the message's digest is marked as partial. If Slack refuses the images (`invalid_blocks`),
 * the sender calls `refused`, sends the message without them, and comes back in the same way.
 */
export type Attachments = {
  /** Does not wait for uploads: starts the missing ones in the background. Never throws. */
  readonly resolve: (wanted: DesiredMessage, location: MessageLocation) => Promise<ContentWithAttachments>;
  /** Reports that Slack refused the images, which it may still be processing. Returns when to try again, if at all. */
  readonly refused: (wanted: DesiredMessage, location: MessageLocation) => Promise<number | undefined>;
};

export type AttachmentsOptions = {
  readonly outgoing: Pick<OutgoingClient, "upload" | "whoAmI">;
  readonly messages: MessageStore;
  readonly renderChart: (chart: Chart) => Promise<Uint8Array>;
  readonly clock: Clock;
  readonly logger: Logger;
};

/** Per message. */
const MAX_CHARTS = 3;
/** A larger image is left out; ours are about a tenth of this. */
const MAX_IMAGE_BYTES = 300_000;

/** Charts and files pass through `clean` first, because an upload cannot be redacted later. */
export function createAttachments(options: AttachmentsOptions): Attachments {
  const uploads = createUploads(options);
  return {
    resolve: async (wanted, location) => await resolve(options, uploads, wanted, location),
    refused: async (wanted, { channel }) =>
      soonest(
        await Promise.all(
          chartsOf(wanted).map(async (chart) => await uploads.notYet({ key: await imageKey(chart), channel })),
        ),
      ),
  };
}

async function resolve(
  options: AttachmentsOptions,
  uploads: Uploads,
  wanted: DesiredMessage,
  location: MessageLocation,
): Promise<ContentWithAttachments> {
  const images = await Promise.all(
    chartsOf(wanted).map(async (chart) => {
      const status = await uploads.request(await imageJob(options, chart, location));
      return { status, blocks: status.kind === "there" ? [imageBlock(chart, status.id)] : [] };
    }),
  );
  const file = await fileJob(options, wanted, location);
  const uploaded = file === undefined ? [] : [await uploads.request(file)];
  return {
    text: wanted.text,
    blocks: [...wanted.blocks, ...images.flatMap(({ blocks }) => blocks)],
    againMs: soonest([...images.map(({ status }) => status), ...uploaded]),
  };
}

function chartsOf({ charts = [] }: DesiredMessage): readonly Chart[] {
  return charts.slice(0, MAX_CHARTS).map((chart) => clean(chart));
}

function soonest(statuses: readonly UploadStatus[]): number | undefined {
  const waits = statuses.flatMap((status) => (status.kind === "later" ? [status.afterMs] : []));
  return waits.length === 0 ? undefined : Math.min(...waits);
}

function imageBlock(chart: Chart, id: string): Block {
  return { type: "image", slack_file: { id }, alt_text: altText(chart) };
}

async function imageKey(chart: Chart): Promise<string> {
  return KEYS.file(await sha256(canonicalJson(chart)));
}

async function imageJob(
  { outgoing, renderChart }: AttachmentsOptions,
  chart: Chart,
  { channel }: MessageLocation,
): Promise<Job> {
  return {
    key: await imageKey(chart),
    channel,
    shared: false,
    prepare: async () => bounded(await renderChart(chart)),
    send: async (bytes) => await outgoing.upload({ name: "chart.png", title: chart.title, bytes }),
  };
}

function bounded(bytes: Uint8Array): Uint8Array {
  if (bytes.byteLength <= MAX_IMAGE_BYTES) return bytes;
  throw new Error(`a chart of ${bytes.byteLength} bytes is more than ${MAX_IMAGE_BYTES}`);
}

/** A file goes into the message's thread. A message outside a thread gets no file. */
async function fileJob(
  { outgoing, logger }: AttachmentsOptions,
  { key, file }: DesiredMessage,
  location: MessageLocation,
): Promise<Job | undefined> {
  if (file === undefined) return undefined;
  if (location.threadTs === undefined) {
    logger.warn("cannot attach a file to a slack message that is not in a thread", { key });
    return undefined;
  }
  const { name, text } = clean(file);
  const where = `${location.channel}/${location.threadTs}`;
  return {
    key: KEYS.file(await sha256(canonicalJson([where, name, text]))),
    channel: location.channel,
    shared: true,
    check: async () => await outgoing.whoAmI(),
    prepare: async () => await Promise.resolve(snippet(text)),
    send: async (bytes) =>
      await outgoing.upload({ name, title: name, bytes, snippetType: "text" }, { location, comment: code(name) }),
  };
}

/** Slack accepts 2,000 characters, but that is too long to listen to in a screen reader. */
const MAX_ALT_TEXT = 900;
const MAX_SERIES = 10;

/** Describes a chart in words: each line's first and last value, and the marks. */
function altText(chart: Chart): string {
  const shown = chart.series.slice(0, MAX_SERIES);
  const scale = scaleOf(
    shown.flatMap(({ points }) => points.map(([, value]) => value)),
    chart.unit,
  );
  const series = shown.map((each) => describeSeries(each, scale));
  const marks = chart.marks.map(({ at, label }) => `${label} at ${clockTime(at)}`);
  const parts = [...series, ...marks].filter((part) => part !== "");
  return cut(`${chart.title}: ${parts.length === 0 ? "no values" : parts.join("; ")}`, MAX_ALT_TEXT);
}

function describeSeries({ name, points }: ChartSeries, scale: Scale): string {
  const numbers = points.filter(([, value]) => Number.isFinite(value));
  const [first, last] = [numbers[0]?.[1], numbers.at(-1)?.[1]];
  if (first === undefined || last === undefined) return `${name} without values`;
  if (numbers.length === 1) return `${name} ${formatScaled(last, scale)}`;
  return `${name} from ${formatScaled(first, scale)} to ${formatScaled(last, scale)} now`;
}

function clockTime(at: number): string {
  return Number.isFinite(at) && Math.abs(at) <= 8.64e15
    ? `${new Date(at).toISOString().slice(11, 16)} UTC`
    : "an unknown time";
}

/** Slack's limit. */
const MAX_SNIPPET_BYTES = 1_000_000;

/** A text that is too long for a snippet is cut at a line end, with a note. */
function snippet(text: string): Uint8Array {
  const encoder = new TextEncoder();
  const bytes = encoder.encode(text === "" ? "(empty)" : text);
  if (bytes.byteLength <= MAX_SNIPPET_BYTES) return bytes;
  const note = encoder.encode(`\n… cut here: ${bytes.byteLength} bytes in total\n`);
  const room = MAX_SNIPPET_BYTES - note.byteLength;
  const lineEnd = bytes.subarray(0, room).lastIndexOf(0x0a);
  // With no line end nearby, cut between characters: UTF-8 continuation bytes begin with the bits 10.
  let end = lineEnd > room - 10_000 ? lineEnd : room;
  while (end > 0 && ((bytes[end] ?? 0) & 0xc0) === 0x80) end -= 1;
  const cut = new Uint8Array(end + note.byteLength);
  cut.set(bytes.subarray(0, end));
  cut.set(note, end);
  return cut;
}
