import type { LoadedRun } from "../runs/runner/ports.ts";
import { readSamples } from "./demo-rules.ts";
import type { DemoEnvironment } from "./demo-environment.ts";
import type { StandInMessage } from "./slack/workspace.ts";
import { waitFor } from "./wait-for.ts";

export type Output = { readonly out: (line: string) => void };

/** How long the tour waits for one observation before it fails. */
const STEP_TIMEOUT_MS = 60_000;

/** Prints the tour. A line gets its tick only after it was observed; if it is not observed in time, the tour fails. */
export type TourReporter = {
  readonly title: (text: string) => void;
  readonly say: (text: string) => void;
  /** Waits until `probe` returns a value, then prints `what` with a tick. */
  readonly see: <T>(what: string, probe: () => Promise<T | undefined>) => Promise<T>;
  readonly metric: (
    what: string,
    name: string,
    wanted: { readonly node?: string; readonly value: number },
  ) => Promise<void>;
  readonly message: (what: string, fits: (message: StandInMessage) => boolean) => Promise<StandInMessage>;
  readonly run: (what: string, id: string, fits: (loaded: LoadedRun) => boolean) => Promise<LoadedRun>;
  readonly show: (message: Pick<StandInMessage, "blocks" | "text">) => void;
};

export function createTourReporter(demo: DemoEnvironment, io: Output, stepTimeoutMs = STEP_TIMEOUT_MS): TourReporter {
  const see = async <T>(what: string, probe: () => Promise<T | undefined>): Promise<T> => {
    const seen = await waitFor(what, probe, { timeoutMs: stepTimeoutMs });
    io.out(`  ✔ ${what}`);
    return seen;
  };
  return {
    title: (text) => io.out(`\n${text}`),
    say: (text) => io.out(`    ${text}`),
    see,
    metric: async (what, name, wanted) => {
      await see(what, async () => await readMetric(demo.app.address, name, wanted));
    },
    message: async (what, fits) => await see(what, async () => demo.slack.messages().find(fits)),
    run: async (what, id, fits) =>
      await see(what, async () => {
        const loaded = await demo.app.core.runs.get(id);
        return loaded !== undefined && fits(loaded) ? loaded : undefined;
      }),
    show: (message) => {
      for (const line of messageText(message)) io.out(`    │ ${line}`);
    },
  };
}

async function readMetric(
  address: string,
  name: string,
  wanted: { readonly node?: string; readonly value: number },
): Promise<true | undefined> {
  const page = await fetch(`${address}/metrics`);
  const samples = readSamples(await page.text());
  const found = samples.some(
    (sample) =>
      sample.name === name &&
      sample.value === wanted.value &&
      (wanted.node === undefined || sample.labels["vault_node"] === wanted.node),
  );
  return found ? true : undefined;
}

/** Renders a Slack message as plain text, without bold, links or date markup. */
function messageText(message: Pick<StandInMessage, "blocks" | "text">): readonly string[] {
  const lines = message.blocks.flatMap((block) => blockLines(block));
  return lines.length === 0 ? message.text.split("\n") : lines;
}

function blockLines(block: Readonly<Record<string, unknown>>): readonly string[] {
  const { type, elements, fields } = block;
  if (type === "actions")
    return [
      listOf(elements)
        .map((element) => `[ ${textOf(element["text"])} ]`)
        .join(" "),
    ];
  if (type === "context")
    return [
      listOf(elements)
        .map((element) => textOf(element))
        .join(" · "),
    ];
  if (type === "divider") return ["────"];
  const text = textOf(block["text"]);
  return [
    ...(text === "" ? [] : text.split("\n")),
    ...listOf(fields).map((field) => textOf(field).replaceAll("\n", " ")),
  ];
}

function listOf(value: unknown): readonly Readonly<Record<string, unknown>>[] {
  return Array.isArray(value) ? (value as readonly Readonly<Record<string, unknown>>[]) : [];
}

function textOf(value: unknown): string {
  if (value === null || typeof value !== "object" || !("text" in value) || typeof value.text !== "string") return "";
  return value.text
    .replaceAll(/<!date\^(\d+)\^[^|>]*\|([^>]*)>/gu, "$2")
    .replaceAll(/<(?:[^|>]+)\|([^>]+)>/gu, "$1")
    .replaceAll(/[*`]/gu, "")
    .replaceAll("&lt;", "<")
    .replaceAll("&gt;", ">")
    .replaceAll("&amp;", "&");
}
