import { systemClock, systemTimers } from "../../app/system.ts";
import type { Actor } from "../../people/access/person.ts";
import type { SearchableRunbook } from "../../runbook/request/search.ts";
import { stepTarget } from "../../runs/engine/prompt.ts";
import type { OpenRun } from "../../runs/engine/run.ts";
import { expectedAnswer, viewRun, type RunChoice } from "../../runs/engine/view.ts";
import type { LoadedRun, RunRequest, RunService } from "../../runs/runner/ports.ts";
import { findBlocker } from "../../runs/screen/blocker.ts";
import { offeredIds } from "../../runs/screen/offers.ts";
import { completeCommands, EXIT, reportFailure, type Io } from "../io.ts";
import { quoteLines } from "../next-action.ts";
import { promptFor, readReply, takesText } from "./prompt.ts";
import { renderRun } from "./render-run.ts";
import type { ClusterAccess } from "./run-access.ts";
import { watchLogs } from "./watch-logs.ts";

/** `signal` stops following; the run stays open. */
type FollowOptions = {
  readonly io: Io;
  readonly runs: Pick<RunService, "get" | "summaries" | "request" | "subscribe">;
  readonly clusters: ClusterAccess;
  readonly loadRunbook?: (id: string) => Promise<SearchableRunbook | undefined>;
  /** Prints every step, not only what people need. */
  readonly details?: boolean | undefined;
  /** Returns the user with their current role; called again for every answer. */
  readonly who: () => Promise<Actor>;
  readonly signal: AbortSignal;
};

/** The choices offered at the prompt. Gates are answered with `sealwatch approve` instead. */
const PROMPT_CHOICES: readonly RunChoice[] = ["answer", "confirm-manual", "retry", "reopen", "skip", "mark-done"];

/** The results with exit code 0; `planned` is the result of a dry run. */
const SUCCESS_RESULTS: ReadonlySet<string> = new Set(["resolved", "planned"]);

/** Prints a run as it progresses, prompts when it needs a decision, and returns the exit code. */
export async function followRun(runId: string, options: FollowOptions): Promise<number> {
  const printed: PrintState = { keys: new Set(), stateKeys: [], runbooks: new Map() };
  const changes = createChanges(options.runs, runId);
  const logs = watchLogs(options.clusters, systemTimers, changes.notify);
  options.signal.addEventListener("abort", changes.notify);
  let prompt: OpenPrompt | undefined;
  try {
    while (!options.signal.aborted) {
      if (prompt?.closed.signal.aborted === true) prompt = undefined;
      const loaded = await options.runs.get(runId);
      if (loaded === undefined) return EXIT.badInput;
      const isNew = prompt?.key !== promptKey(loaded.run);
      if (isNew) prompt?.closed.abort();
      await print(loaded, printed, options);
      for (const line of quoteLines(logs.update(loaded.run))) options.io.out(line);
      if (loaded.run.status === "finished") return SUCCESS_RESULTS.has(loaded.run.result) ? EXIT.fine : EXIT.failed;
      if (isNew) prompt = openPrompt(loaded, options, changes.notify);
      await changes.next();
    }
    options.io.err(completeCommands(options.io, `the run stays open; continue with: sealwatch follow ${runId}`));
    return EXIT.failed;
  } finally {
    prompt?.closed.abort();
    options.signal.removeEventListener("abort", changes.notify);
    changes.stop();
    await logs.stop();
  }
}

/** A prompt stays open, with what was typed at it, until it is answered or the run asks something else. */
type OpenPrompt = { readonly key: string; readonly closed: AbortController };

function promptKey(run: LoadedRun["run"]): string {
  const { prompt, choices } = viewRun(run);
  return JSON.stringify([prompt, choices, run.status === "open" && run.phase.name]);
}

function openPrompt(loaded: LoadedRun, options: FollowOptions, onClosed: () => void): OpenPrompt {
  const closed = new AbortController();
  void promptUser(loaded, options, AbortSignal.any([closed.signal, options.signal]))
    .catch((error: unknown) => reportFailure(options.io, error))
    .finally(() => {
      if (closed.signal.aborted) return;
      closed.abort();
      onClosed();
    });
  return { key: promptKey(loaded.run), closed };
}

type PrintState = {
  readonly keys: Set<string>;
  stateKeys: readonly string[];
  readonly runbooks: Map<string, { readonly runbook: SearchableRunbook } | undefined>;
};

async function print(
  { run }: LoadedRun,
  printed: PrintState,
  { io, runs, clusters, details, loadRunbook, signal }: FollowOptions,
): Promise<void> {
  const shouldFindBlocker = printed.keys.size === 0 || viewRun(run).state === "waiting";
  const blocker = shouldFindBlocker ? await findBlocker(runs, run).catch(() => undefined) : undefined;
  const next = stoppedWithoutOffer(run) ? await clusters.nextAction(run.cluster, signal) : undefined;
  for (const id of offeredIds(run, { next }).filter((each) => !printed.runbooks.has(each))) {
    const runbook = await loadRunbook?.(id).catch(() => undefined);
    printed.runbooks.set(id, runbook && { runbook });
  }
  const findRunbook = (id: string) => printed.runbooks.get(id);
  const rendered = renderRun(run, printed.keys, io.styled, {
    details,
    blocker,
    findRunbook,
    next,
    now: systemClock.now(),
  });
  const stateKeys = rendered.filter(({ isState }) => isState).map(({ key }) => key);
  // Forget the lines of an earlier state, so that they are printed again if the run returns to that state.
  if (stateKeys.length > 0) {
    for (const key of printed.stateKeys) if (!stateKeys.includes(key)) printed.keys.delete(key);
    printed.stateKeys = stateKeys;
  }
  for (const { key, lines, isQuote, isForOthers } of rendered) {
    if (printed.keys.has(key)) continue;
    printed.keys.add(key);
    for (const line of lines) io.out(isQuote ? line : completeCommands(io, line, isForOthers));
  }
}

function stoppedWithoutOffer(run: LoadedRun["run"]): boolean {
  return run.status === "finished" && run.result === "stopped" && !run.dryRun && offeredIds(run).length === 0;
}

/** Prompts for a decision and sends it to the run. If there is nothing to ask, waits until `signal` aborts. */
async function promptUser({ run }: LoadedRun, { io, runs, who }: FollowOptions, signal: AbortSignal): Promise<void> {
  const view = viewRun(run);
  const choices = view.choices.filter((choice) => PROMPT_CHOICES.includes(choice));
  const step = view.currentStep;
  const mustAnswer =
    run.status === "open" &&
    (["held", "stuck", "unknown"].includes(run.phase.name) ||
      choices.includes("answer") ||
      choices.includes("confirm-manual"));
  if (step === undefined || !io.interactive || !mustAnswer) {
    await waitForAbort(signal);
    return;
  }
  const answer = await io.ask(promptFor(run, choices), signal);
  if (answer === undefined) {
    // The input has ended: asking again would loop forever.
    await waitForAbort(signal);
    return;
  }
  const isUnknown = choices.includes("mark-done");
  const context: PromptContext = {
    io,
    signal,
    runId: run.id,
    step,
    who,
    choices,
    isUnknown,
    expected: expectedAnswer(view),
  };
  const request = await requestFor(answer.trim(), run, context);
  if (request === undefined) return;
  const result = await runs.request("step" in request ? { ...request, ...stepTarget(run, request.step) } : request);
  if (!result.ok) io.err(`  ${result.why}`);
}

type PromptContext = {
  readonly io: Io;
  readonly signal: AbortSignal;
  readonly runId: string;
  readonly step: string;
  readonly who: () => Promise<Actor>;
  readonly choices: readonly RunChoice[];
  /** True if the outcome of the step's call is unknown; every decision then needs a reason. */
  readonly isUnknown: boolean;
  readonly expected: string;
};

async function requestFor(typed: string, run: OpenRun, context: PromptContext): Promise<RunRequest | undefined> {
  const { io, runId, who, choices } = context;
  const meant = readReply(typed, run, choices);
  if (meant === undefined) {
    if (typed !== "") io.err(`  that is not one of the choices${hintFor(run)}`);
    return undefined;
  }
  if ("backTo" in meant) return { type: "change-answer", runId, step: meant.backTo, by: await who() };
  return "value" in meant
    ? await answerRequest(meant.value, context)
    : await choiceRequest(meant.choice, meant.reason, context);
}

function hintFor(run: OpenRun): string {
  if (run.phase.name === "manual" && run.phase.watch !== undefined)
    return "; the run goes on by itself when it sees that the work is done";
  return takesText(run) ? '; if it is your answer, type "answer" in front of it' : "";
}

async function choiceRequest(
  choice: RunChoice,
  given: string | undefined,
  context: PromptContext,
): Promise<RunRequest | undefined> {
  const { runId, step, who, isUnknown } = context;
  if (choice === "confirm-manual" || choice === "reopen" || (choice === "retry" && !isUnknown))
    return { type: choice, runId, step, by: await who() };
  const reason = given ?? (await askText("reason", context));
  if (reason === undefined) return undefined;
  const by = await who();
  if (choice === "abort") return { type: "abort", runId, by, reason };
  return choice === "skip" || choice === "mark-done" || choice === "retry"
    ? { type: choice, runId, step, by, reason }
    : undefined;
}

async function answerRequest(given: string, context: PromptContext): Promise<RunRequest | undefined> {
  const { runId, step, who, expected } = context;
  const value = given === "" ? await askText(`answer (${expected})`, context) : given;
  return value === undefined ? undefined : { type: "answer", runId, step, by: await who(), value };
}

async function askText(what: string, { io, signal }: PromptContext): Promise<string | undefined> {
  const typed = (await io.ask(`  ${what}? `, signal))?.trim();
  if (typed !== undefined && typed !== "") return typed;
  if (!signal.aborted) io.err(what === "reason" ? "  a reason is needed" : "  an answer is needed");
  return undefined;
}

async function waitForAbort(signal: AbortSignal): Promise<void> {
  if (signal.aborted) return;
  await new Promise<void>((resolve) => {
    signal.addEventListener("abort", () => resolve(), { once: true });
  });
}

type Changes = { readonly next: () => Promise<void>; readonly notify: () => void; readonly stop: () => void };

/** `next` resolves when the run changes, or at `notify`. A change between two calls is not lost. */
function createChanges(runs: Pick<RunService, "subscribe">, runId: string): Changes {
  let changed = false;
  let wake: (() => void) | undefined;
  const notify = (): void => {
    changed = true;
    wake?.();
  };
  return {
    notify,
    stop: runs.subscribe((id) => (id === runId ? notify() : undefined)),
    next: async () => {
      if (!changed) await new Promise<void>((resolve) => (wake = resolve));
      changed = false;
    },
  };
}
