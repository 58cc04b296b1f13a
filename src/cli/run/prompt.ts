import { CONTINUE, requiredPhrase } from "../../runs/engine/guard.ts";
import { changeableAnswer } from "../../runs/engine/rewind.ts";
import type { OpenRun } from "../../runs/engine/run.ts";
import { viewRun, type RunChoice } from "../../runs/engine/view.ts";
import { answerOptions } from "../../runs/screen/request.ts";

/** An empty `value` is asked for next. */
type Reply = { readonly choice: RunChoice } | { readonly value: string } | { readonly backTo: string };

const DONE: ReadonlySet<string> = new Set(["y", "yes", "done", "confirm"]);

export function promptFor(run: OpenRun, choices: readonly RunChoice[]): string {
  const options = answerOptions(run).map(({ value }) => value);
  const labels = choices.flatMap((choice) => {
    if (choice === "answer" && requiredPhrase(run) !== undefined) return "the cluster's name";
    if (choice === "answer" && options.length > 0) return options;
    return choice === "confirm-manual" ? "done" : choice;
  });
  return `  ${[...labels, ...(changeableAnswer(run) === undefined ? [] : ["back"]), "abort"].join(" / ")} ? `;
}

/** Parses a typed line. A keyword of the prompt wins over an answer that is spelt alike; `answer skip` gives that answer. */
export function readReply(typed: string, run: OpenRun, choices: readonly RunChoice[]): Reply | undefined {
  const word = typed.toLowerCase();
  const choice = [...choices, "abort" as const].find((each) => each === word && each !== "answer");
  if (choice !== undefined) return { choice };
  if (DONE.has(word) && choices.includes("confirm-manual")) return { choice: "confirm-manual" };
  const question = changeableAnswer(run);
  if (word === "back" && question !== undefined) return { backTo: question.id };
  return choices.includes("answer") && typed !== "" ? readAnswer(typed, run) : undefined;
}

const SHORT = new Map([
  ["y", "yes"],
  ["n", "no"],
  ["confirm", CONTINUE],
]);

/** Free text needs the word `answer`, or a mistyped "abort" would become the answer. */
function readAnswer(typed: string, run: OpenRun): Reply | undefined {
  if (/^answer(?:\s|$)/u.test(typed)) return { value: typed.slice("answer".length).trim() };
  if (requiredPhrase(run) !== undefined) return { value: typed };
  const word = typed.toLowerCase();
  const options = answerOptions(run);
  const option =
    options.find(({ value }) => value === typed) ??
    options.find(
      ({ value, label }) => [value, label].some((each) => each.toLowerCase() === word) || value === SHORT.get(word),
    );
  if (option !== undefined) return { value: option.value };
  const type = viewRun(run).question?.answer.type;
  return type === "string" || type === "node" ? undefined : { value: typed };
}
