import type { Actor } from "../../people/access/person.ts";
import { changeableAnswer } from "../../runs/engine/rewind.ts";
import type { FinishedRun, OpenRun } from "../../runs/engine/run.ts";
import { expectedAnswer, viewRun } from "../../runs/engine/view.ts";
import type { LoadedRun, RunRequest } from "../../runs/runner/ports.ts";
import type { Cli } from "../options.ts";
import type { AnswerArguments, AnswerCommand } from "./answers.ts";

type MakeRequest = (run: OpenRun | FinishedRun, by: Actor, given: AnswerArguments) => RunRequest;

/** What each subcommand that answers a run asks of the engine. */
export const answerRequests: Readonly<Record<AnswerCommand["name"], MakeRequest>> = {
  approve: approval,
  reject: (run, by, { reason, gate }) => ({ type: "reject", runId: run.id, gateId: gateOf(run, gate), by, reason }),
  answer: (run, by, { text }) => ({ type: "answer", runId: run.id, step: stepOf(run), by, value: text }),
  "change-answer": (run, by) => {
    const question = run.status === "open" ? changeableAnswer(run) : undefined;
    return { type: "change-answer", runId: run.id, step: question?.id ?? "", by };
  },
  confirm: (run, by) => ({ type: "confirm-manual", runId: run.id, step: stepOf(run), by }),
  retry: (run, by, { reason }) => ({
    type: "retry",
    runId: run.id,
    step: stepOf(run),
    by,
    ...(reason !== "" && { reason }),
  }),
  reopen: (run, by) => ({ type: "reopen", runId: run.id, step: stepOf(run), by }),
  skip: (run, by, { reason }) => ({ type: "skip", runId: run.id, step: stepOf(run), by, reason }),
  "mark-done": (run, by, { reason }) => ({ type: "mark-done", runId: run.id, step: stepOf(run), by, reason }),
  abort: (run, by, { reason }) => ({ type: "abort", runId: run.id, by, reason }),
  extend: (run, by) => ({ type: "extend", runId: run.id, by }),
  join: (run, by) => ({ type: "join", runId: run.id, by }),
  "take-over": (run, by) => ({ type: "assign", runId: run.id, by, to: { id: by.id, name: by.name } }),
};

/** An approval carries the hash of the plan that was shown, and is valid for that plan only. */
function approval(run: OpenRun | FinishedRun, by: Actor, given: AnswerArguments): RunRequest {
  const { phrase, breakGlass, reason } = given;
  const gateId = gateOf(run, given.gate);
  // Without a gate there is no plan. The API still requires the field, and the engine then says that no gate is open.
  const planHash = expandPlanHash(run, gateId, given.plan) ?? "";
  return {
    type: "approve",
    runId: run.id,
    gateId,
    by,
    ...(phrase !== undefined && { phrase }),
    planHash,
    ...(breakGlass && { breakGlass: { reason } }),
  };
}

/**
 * Expands the prefix that the user typed to the full hash, which the engine needs. A prefix that does not match is
 * passed on unchanged, and the engine refuses it.
 */
function expandPlanHash(run: OpenRun | FinishedRun, gateId: string, seen: string | undefined): string | undefined {
  const hash = run.gates.find(({ gate }) => gate.id === gateId)?.gate.planHash;
  if (seen === undefined) return hash;
  const isSame = seen.length >= SHORTEST_HASH && hash?.startsWith(seen.toLowerCase()) === true;
  return isSame ? hash : seen;
}

const SHORTEST_HASH = 8;

/** The current step's id, or "" if there is none. The engine refuses "" as it refuses any wrong step id. */
function stepOf(run: OpenRun | FinishedRun): string {
  return viewRun(run).currentStep ?? "";
}

function gateOf(run: OpenRun | FinishedRun, given: string | undefined): string {
  return given ?? viewRun(run).gate?.id ?? run.gates.at(-1)?.gate.id ?? "";
}

type AnswerContext = { readonly run: LoadedRun["run"]; readonly by: Actor; readonly given: AnswerArguments };

/** In an interactive terminal, asks for what the command line did not give. Undefined if the user declines. */
export async function completeRequest(
  answer: AnswerCommand,
  { run, by, given }: AnswerContext,
  cli: Cli,
): Promise<RunRequest | undefined> {
  const request = answerRequests[answer.name];
  if (answer.takes === "approval") {
    const { showGate } = await import("./answer-run.ts");
    const phrase = await showGate(cli, run, given);
    return phrase === false ? undefined : request(run, by, { ...given, phrase });
  }
  const view = viewRun(run);
  if (answer.name !== "answer" || given.text !== "" || !cli.io.interactive || view.question === undefined)
    return withPrompt(request(run, by, given), given.prompt);
  cli.io.err(`  ${view.question.text.trim()}`);
  const text = (await cli.io.ask(`  answer (${expectedAnswer(view)})? `, cli.signal))?.trim();
  return text ? withPrompt(request(run, by, { ...given, text }), given.prompt ?? view.prompt) : undefined;
}

function withPrompt(request: RunRequest, prompt: string | undefined): RunRequest {
  return "step" in request && prompt !== undefined ? { ...request, prompt } : request;
}
