import { shownText } from "../engine/failure-summary.ts";
import { isHidden } from "../engine/rounds.ts";
import type { OpenRun, StepRecord } from "../engine/run.ts";
import { quotedReason } from "./request.ts";
import { nextOf, type ScreenContext } from "./screen.ts";
import { firstFinding, situationOf, type Situation } from "./situation.ts";

export type CatchUpLine = {
  readonly label: "State" | "Cause" | "So far" | "Next";
  readonly text: string;
  /** UNTRUSTED (P18): a log line that follows the text. Show it as code. */
  readonly quote?: string;
};

const WORDS = 60;
const CAUSE_WORDS = 16;

/**
 * What a person needs on joining or taking over, in about 60 words. Log text comes only from `facts`, never from the
 * run's record, so pass the facts that this reader may see.
 */
export function catchUpOf(run: OpenRun, { facts, now }: ScreenContext): readonly CatchUpLine[] {
  const situation = situationOf(run, facts, now);
  const { action, who } = nextOf(run);
  const state = describeState(run, situation);
  const cause = causeOf(run, situation, facts);
  const next = `${action}${/[.?]$/u.test(action) ? "" : "."}${who === undefined ? "" : ` Waiting for ${who}.`}`;
  const room = WORDS - wordsOf([state, cause.text, cause.quote, next].join(" ")).length;
  return [
    { label: "State", text: state },
    { label: "Cause", ...cause },
    { label: "So far", text: describeProgress(run, room) },
    { label: "Next", text: next },
  ];
}

function describeState(run: OpenRun, { condition = "Unknown", sentences = [] }: Partial<Situation> = {}): string {
  const found = condition === "Unknown" ? firstFinding(run) : undefined;
  return [`${condition}.`, ...sentences, ...(found === undefined ? [] : [`At the start: ${found}`])].join(" ");
}

function causeOf(
  run: OpenRun,
  situation: Situation | undefined,
  facts: ScreenContext["facts"],
): Omit<CatchUpLine, "label"> {
  const reason = quotedReason(run);
  if (reason !== undefined) return { text: shorten(reason) };
  // The next step may be about another node than the one whose log explains the outage.
  const quote =
    situation?.logQuotes?.[0] ??
    facts?.logQuotes?.find(({ relevance }) => relevance === "exit" || relevance === "shared");
  if (quote === undefined) return { text: "Not known." };
  return quote.text === "" ? { text: quote.caption } : { text: `${quote.caption}:`, quote: shorten(quote.text) };
}

/** The latest tasks, calls and answers that fit; at least one. */
function describeProgress(run: OpenRun, room: number): string {
  const all = run.steps.filter((step) => isAction(step) && !isHidden(run, step)).map(describeAction);
  if (all.length === 0) return "Only checks.";
  const from = all.findIndex(
    (_, index) => index === all.length - 1 || wordsOf(all.slice(index).join(" ")).length <= room,
  );
  return `${all.slice(from).join("; ")}${from === 0 ? "" : ` (+${from} earlier)`}.`;
}

function isAction({ kind, attempts, endedAt, withdrawn }: StepRecord): boolean {
  return ["manual", "do", "ask"].includes(kind) && attempts > 0 && endedAt !== undefined && withdrawn !== true;
}

function describeAction(step: StepRecord): string {
  const { kind, status, title } = step;
  if (status !== "done") return `${title} (${status})`;
  return kind === "ask" ? `${title} (${shorten(shownText(step))})` : title;
}

/** Cuts the middle, because Vault's errors end with their cause. */
function shorten(text: string): string {
  const words = wordsOf(text);
  return (words.length <= CAUSE_WORDS ? words : [...words.slice(0, 6), "…", ...words.slice(6 - CAUSE_WORDS)]).join(" ");
}

function wordsOf(text: string): readonly string[] {
  return text.match(/\S+/gu) ?? [];
}
