import { isTypo, nearest } from "../../lib/nearest.ts";
import { findPhrase, unquote } from "../../runbook/typed-answer.ts";
import { CONTINUE, requiredPhrase } from "../../runs/engine/guard.ts";
import { changeableAnswer } from "../../runs/engine/rewind.ts";
import type { OpenRun } from "../../runs/engine/run.ts";
import type { RunChoice } from "../../runs/engine/view.ts";
import { exitLabels, labelledChoices } from "../../runs/screen/exits.ts";
import { answerOptions } from "../../runs/screen/request.ts";

/** A parsed line from the prompt. If `value` is empty, the user is asked for the value next. */
type Reply =
  | { readonly choice: RunChoice; readonly reason?: string | undefined }
  | { readonly value: string }
  | { readonly backTo: string };

const DONE: ReadonlySet<string> = new Set(["y", "yes", "done", "confirm"]);

export function promptFor(run: OpenRun, choices: readonly RunChoice[]): string {
  const options = answerOptions(run).map(({ value }) => value);
  const keywords = choices.flatMap((choice) => {
    if (choice === "answer" && requiredPhrase(run) !== undefined) return "the cluster's name";
    if (choice === "answer" && options.length > 0) return options;
    return choice === "confirm-manual" ? "done" : choice;
  });
  const labels = namesLabels(run, choices) ? labelledChoices(run).map(({ label }) => label) : keywords;
  return `  ${[...labels, ...(changeableAnswer(run) === undefined ? [] : ["back"]), "abort"].join(" / ")} ? `;
}

/**
 * Whether the prompt offers the step's own button labels instead of "done" and "skip". Those two words would be
 * ambiguous at a decision, and at a task that ends by itself.
 */
function namesLabels(run: OpenRun, choices: readonly RunChoice[]): boolean {
  return run.phase.name === "manual" && (exitLabels(run).isDecision || !choices.includes("confirm-manual"));
}

/**
 * Parses a typed line. A keyword such as `skip` is never taken as the answer to a question. To answer with that word,
 * the user types `answer skip`.
 */
export function readReply(typed: string, run: OpenRun, choices: readonly RunChoice[]): Reply | undefined {
  const word = unquote(typed).toLowerCase();
  const choice = [...choices, "abort" as const].find((each) => each === word && each !== "answer");
  const confirms = choices.includes("confirm-manual") && (DONE.has(word) || choice === "confirm-manual");
  if (choice !== undefined && !confirms) return { choice };
  const labelled = readLabel(word, run);
  if (labelled !== undefined) return labelled;
  if (confirms) return exitLabels(run).isDecision ? undefined : { choice: "confirm-manual" };
  const question = changeableAnswer(run);
  if (word === "back" && question !== undefined) return { backTo: question.id };
  return choices.includes("answer") && typed !== "" ? readAnswer(typed, run) : undefined;
}

function readLabel(word: string, run: OpenRun): Reply | undefined {
  const found = labelledChoices(run).find(
    ({ choice, label, value }) => label.toLowerCase() === word || (choice === "answer" && value === word),
  );
  return found?.choice === "answer"
    ? { value: found.value ?? "" }
    : found && { choice: found.choice, reason: found.value };
}

const SHORT = new Map([
  ["y", "yes"],
  ["n", "no"],
  ["confirm", CONTINUE],
]);

function readAnswer(typed: string, run: OpenRun): Reply | undefined {
  const { phase } = run;
  if (phase.name !== "asking") return undefined;
  const phrase = findPhrase(phase, typed);
  if (phrase !== undefined) return { value: phrase };
  if (/^answer(?:\s|$)/iu.test(typed)) return { value: typed.slice("answer".length).trim() };
  if (requiredPhrase(run) !== undefined) return { value: typed };
  const word = unquote(typed).toLowerCase();
  const option = answerOptions(run).find(
    ({ value, label }) => label.toLowerCase() === word || value === SHORT.get(word),
  );
  if (option !== undefined) return { value: option.value };
  return takesText(run) && looksLikeKeyword(word) ? undefined : { value: typed };
}

/** Whether the run's question takes free text. A mistyped keyword could then be mistaken for the answer. */
export function takesText({ phase }: OpenRun): boolean {
  return phase.name === "asking" && (phase.answer.type === "string" || phase.answer.type === "node");
}

/** Words that people type as commands, at this prompt or from habit of other programs. */
const KEYWORDS: readonly string[] = ["abort", "skip", "back", "answer", "cancel", "quit", "exit", "help", "retry"];

/** If one of these words is the whole line, it was probably meant for another question. */
const REPLIES: ReadonlySet<string> = new Set([...DONE, "n", "no", "ok", "q", "stop", ""]);

/**
 * Whether the text looks like a command, such as "abort wrong cluster" or a pasted sealwatch command. SAFETY: such text
 * counts as an answer only after the word `answer`.
 */
function looksLikeKeyword(text: string): boolean {
  const [first = "", ...rest] = text.split(/\s+/u).map((word) => word.replace(/^[^\p{L}\p{N}]+|[^\p{L}\p{N}]+$/gu, ""));
  if (rest.length > 0) return ["abort", "skip", "sealwatch"].includes(first) || isTypo(first, "abort");
  const isMistyped = (keyword: string): boolean =>
    (keyword.startsWith(first) && first.length > 1) || isTypo(first, keyword);
  return REPLIES.has(first) || KEYWORDS.some(isMistyped) || nearest(first, ["abort"]) !== undefined;
}
