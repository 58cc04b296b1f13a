import { join } from "node:path";
import { listAt, type JsonObject } from "../../../../src/demo/slack/json-object.ts";
import type { SlackStandIn } from "../../../support/slack/stand-in.ts";
import type { StandInMessage } from "../../../../src/demo/slack/workspace.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { DEFAULT_COMMAND } from "../../../../src/vocabulary/slash-command.ts";
import { visibleText } from "../../acceptance/threads/count-words.ts";
import { PEOPLE, type PersonName } from "../../../support/slack-people.ts";
import type { Transcript } from "./transcript.ts";

export type Button = { readonly label: string; readonly isPrimary: boolean; readonly dialog: string };

/** What a person can read of a Slack message that has buttons. */
export type Screen = {
  readonly ts: string;
  readonly kind: (typeof ICONS)[keyof typeof ICONS] | "end";
  readonly title: string;
  /** Without the commands. */
  readonly text: string;
  readonly commands: readonly string[];
  readonly buttons: readonly Button[];
};

type PressOptions = { readonly by?: PersonName; readonly type?: (form: string) => string };

/** The operator's only access to sealwatch. */
export type Phone = AsyncDisposable & {
  /** The newest message that waits for a person or ends a run. Adds what is new to the transcript. */
  readonly read: () => Screen | undefined;
  /** Fills the empty fields of a form with `type`. Returns the text of the form or dialog, or undefined if the button is gone. */
  readonly press: (screen: Screen, label: string, options?: PressOptions) => Promise<string | undefined>;
  /** The card above the screen's thread. */
  readonly readCard: (screen: Screen) => string;
  /** Types `/vault runbook` with these words. */
  readonly start: (words: string) => Promise<void>;
  readonly status: () => Promise<string>;
  readonly screenshot: (screen: Screen) => Promise<void>;
};

const ICONS = {
  wrench: "task",
  no_entry: "withdrawn",
  speech_balloon: "question",
  lock: "gate",
  raised_hand: "failure",
  question: "unknown",
} as const;
const CODE_BLOCK = /```\n?(.*?)\n?```/gsu;

/** Ignores the messages that are there already. */
export async function openPhone(
  slack: SlackStandIn,
  transcript: Transcript,
  takesScreenshots: boolean,
): Promise<Phone> {
  const browser = takesScreenshots ? await (await import("../../../web/browser.ts")).startChromium() : undefined;
  const earlier = slack.messages().length;
  const recorded = new Map<string, string>();
  const find = (screen: Screen) => slack.messages().find(({ ts }) => ts === screen.ts);
  const everything = () => [
    ...slack.messages().slice(earlier),
    ...[PEOPLE.alice, PEOPLE.bob].flatMap(slack.ephemerals),
  ];
  const command = async (text: string): Promise<void> => {
    transcript.add(`TYPE ${DEFAULT_COMMAND} ${text}`);
    const { outcome } = await slack.as(PEOPLE.alice).slash(DEFAULT_COMMAND, text);
    if (outcome !== "acked") transcript.add(`Slack says ${outcome}`);
  };
  let screenshots = 0;
  return {
    start: async (words) => {
      const before = everything().length;
      await command(`runbook ${words}`);
      const findForm = () => slack.views(PEOPLE.alice).find(({ view }) => view["submit"] !== undefined);
      await waitFor("a reply", async () => findForm() ?? everything()[before]);
      const form = findForm();
      if (form === undefined) return;
      transcript.add("FORM, submitted as it is", textOf(listAt(form.view, "blocks")));
      await slack.as(PEOPLE.alice).submit(form.id, {});
    },
    read: () => {
      for (const { ts, threadTs, blocks, text: fallback } of everything()) {
        const text = textOf(blocks) || fallback;
        const old = recorded.get(ts)?.split("\n");
        const added = text
          .split("\n")
          .filter((line) => old?.includes(line) !== true)
          .join("\n");
        if (added !== "")
          transcript.add(threadTs === undefined ? "CARD" : old === undefined ? "MESSAGE" : "EDIT", added);
        recorded.set(ts, text);
      }
      return slack
        .messages()
        .slice(earlier)
        .flatMap((message) => screenOf(message) ?? [])
        .at(-1);
    },
    readCard: (screen) => textOf(slack.messages().find(({ ts }) => ts === find(screen)?.threadTs)?.blocks ?? []),
    press: async (screen, label, { by = "alice", type } = {}) => {
      const button = buttonsIn(find(screen)?.blocks ?? []).find((each) => labelOf(each) === label);
      if (button === undefined) return undefined;
      transcript.add(`PRESS [${label}] as ${by}`, dialogOf(button));
      const person = slack.as(PEOPLE[by]);
      await person.click(screen.ts, String(button["action_id"]));
      if (!/…$|^Not working/u.test(label)) return dialogOf(button);
      const isLoaded = ({ view }: { view: JsonObject }) => !/^\W*One moment/u.test(textOf(listAt(view, "blocks")));
      const form = await waitFor("a form", async () => slack.views(PEOPLE[by]).findLast(isLoaded), {
        timeoutMs: 15_000,
      }).catch(() => undefined);
      if (form === undefined) return undefined;
      const blocks = listAt(form.view, "blocks");
      const text = textOf(blocks);
      transcript.add("FORM", text);
      if (form.view["submit"] === undefined)
        return await person.close(form.id).then(() => (type === undefined ? text : undefined));
      const empty = blocks.filter(
        (block) =>
          block["type"] === "input" && block["optional"] !== true && !JSON.stringify(block).includes('"initial_'),
      );
      if (empty.length > 0 && type === undefined)
        throw new Error(`the form of [${label}] is not filled in: ${textOf(empty)}`);
      const values = Object.fromEntries(empty.map((block) => [String(block["block_id"]), type?.(text) ?? ""]));
      const result = await person.submit(form.id, values);
      transcript.add(
        `SUBMIT ${Object.values(values).join(", ")}`,
        result.outcome === "errors" ? Object.values(result.errors).join("\n") : "",
      );
      for (const { id } of slack.views(PEOPLE[by])) await person.close(id);
      return result.outcome === "errors" ? undefined : text;
    },
    status: async () => {
      const before = new Set(everything().map(({ ts }) => ts));
      await command("status");
      const isReply = ({ ts, threadTs, blocks }: ReturnType<typeof everything>[number]) =>
        !before.has(ts) && threadTs === undefined && blocks.length > 0;
      const text = textOf(
        (await waitFor("the status", async () => everything().find(isReply), { timeoutMs: 20_000 })).blocks,
      );
      transcript.add("STATUS", text);
      return text;
    },
    screenshot: async (screen) => {
      if (browser === undefined) return;
      await using page = await browser.newPage({ viewport: { width: 375, height: 900 } });
      await page.goto(`${slack.pageUrl}?as=${PEOPLE.alice}&thread=${find(screen)?.threadTs}`);
      await page.locator("#replies > *").last().waitFor();
      // The page renders its messages again at each edit, so a located element may be gone.
      await page.evaluate('document.querySelector("#replies > :last-child").scrollIntoView(false)');
      const name = `${String(++screenshots).padStart(2, "0")}-${screen.kind}.png`;
      await page.screenshot({ path: join(transcript.directory, name) });
      transcript.add(`SCREENSHOT ${name}`);
    },
    [Symbol.asyncDispose]: async () => await browser?.close(),
  };
}

function screenOf({ ts, threadTs, text, blocks }: StandInMessage): Screen | undefined {
  const buttons = buttonsIn(blocks).map((button) => ({
    label: labelOf(button),
    isPrimary: button["style"] === "primary",
    dialog: dialogOf(button),
  }));
  const [icon = "", prompt] = Object.entries(ICONS).find(([name]) => text.includes(`:${name}:`)) ?? [];
  const kind = buttons.some(({ label }) => label.includes("post-mortem")) ? "end" : prompt;
  if (threadTs === undefined || kind === undefined || buttons.length === 0) return undefined;
  // The blocks above the title are about earlier steps.
  const titleAt = Math.max(
    0,
    blocks.findIndex((block) => JSON.stringify(block).includes(`:${icon}:`)),
  );
  const parts = blocks
    .slice(titleAt)
    .filter((block) => block["type"] !== "actions")
    .map((block) => textOf([block]));
  return {
    ts,
    kind,
    title: (parts[0]?.split("\n")[0] ?? "").replaceAll(/<@\w+>|[*`]/gu, "").trim(),
    text: parts.join("\n").replaceAll(CODE_BLOCK, ""),
    commands: [...parts.join("\n").matchAll(CODE_BLOCK)].map(([, command = ""]) => command),
    buttons,
  };
}

function textOf(blocks: readonly JsonObject[]): string {
  return blocks
    .map((block) =>
      block["type"] === "actions"
        ? buttonsIn([block])
            .map((button) => `[${labelOf(button)}]`)
            .join(" ")
        : visibleText({ blocks: [block] }),
    )
    .join("\n")
    .replaceAll("&lt;", "<")
    .replaceAll("&gt;", ">")
    .replaceAll("&amp;", "&");
}

function buttonsIn(blocks: readonly JsonObject[]): readonly JsonObject[] {
  return blocks.flatMap((block) => listAt(block, "elements")).filter((element) => element["type"] === "button");
}

function labelOf(button: JsonObject): string {
  return textOf([button]);
}

function dialogOf(button: JsonObject): string {
  return textOf([{ text: (button["confirm"] as JsonObject | undefined)?.["text"] }]);
}
