import type { Command } from "commander";
import type { Actor } from "../people/access/person.ts";
import { changeableAnswer } from "../runs/engine/rewind.ts";
import type { FinishedRun, OpenRun } from "../runs/engine/run.ts";
import { expectedAnswer, viewRun } from "../runs/engine/view.ts";
import type { LoadedRun, RunRequest } from "../runs/runner/ports.ts";
import {
  configOption,
  idTokenOption,
  jsonOption,
  serverOption,
  withAnyTerminal,
  type Cli,
  type WithConfig,
} from "./options.ts";

/** The options and arguments of an answer. */
export type AnswerArguments = {
  readonly reason: string;
  readonly phrase: string | undefined;
  readonly gate: string | undefined;
  /** Prefix of the hash of the plan that the user saw; undefined means the plan that was just shown. */
  readonly plan: string | undefined;
  /** Id of the prompt that the user saw. */
  readonly prompt?: string | undefined;
  readonly breakGlass: boolean;
  /** The words after the run id: an answer's value. */
  readonly text: string;
};

/** A subcommand that answers a run. It applies to the run's current step or gate. */
type AnswerCommand = {
  readonly name: string;
  /** Selects the command's options. `approval` adds --phrase, --plan and --break-glass. */
  readonly takes: "reason" | "reason-if-unknown" | "approval" | "text" | "nothing";
  readonly request: (run: OpenRun | FinishedRun, by: Actor, given: AnswerArguments) => RunRequest;
};

/** The terminal offers every answer that Slack offers. */
export const answerCommands: readonly AnswerCommand[] = [
  {
    name: "approve",
    takes: "approval",
    request: approval,
  },
  {
    name: "reject",
    takes: "reason",
    request: (run, by, { reason, gate }) => ({ type: "reject", runId: run.id, gateId: gateOf(run, gate), by, reason }),
  },
  {
    name: "answer",
    takes: "text",
    request: (run, by, { text }) => ({ type: "answer", runId: run.id, step: stepOf(run), by, value: text }),
  },
  {
    name: "change-answer",
    takes: "nothing",
    request: (run, by) => {
      const question = run.status === "open" ? changeableAnswer(run) : undefined;
      return { type: "change-answer", runId: run.id, step: question?.id ?? "", by };
    },
  },
  {
    name: "confirm",
    takes: "nothing",
    request: (run, by) => ({ type: "confirm-manual", runId: run.id, step: stepOf(run), by }),
  },
  {
    name: "retry",
    takes: "reason-if-unknown",
    request: (run, by, { reason }) => ({
      type: "retry",
      runId: run.id,
      step: stepOf(run),
      by,
      ...(reason !== "" && { reason }),
    }),
  },
  {
    name: "reopen",
    takes: "nothing",
    request: (run, by) => ({ type: "reopen", runId: run.id, step: stepOf(run), by }),
  },
  {
    name: "skip",
    takes: "reason",
    request: (run, by, { reason }) => ({ type: "skip", runId: run.id, step: stepOf(run), by, reason }),
  },
  {
    name: "mark-done",
    takes: "reason",
    request: (run, by, { reason }) => ({ type: "mark-done", runId: run.id, step: stepOf(run), by, reason }),
  },
  {
    name: "abort",
    takes: "reason",
    request: (run, by, { reason }) => ({ type: "abort", runId: run.id, by, reason }),
  },
  {
    name: "join",
    takes: "nothing",
    request: (run, by) => ({ type: "join", runId: run.id, by }),
  },
  {
    name: "take-over",
    takes: "nothing",
    request: (run, by) => ({ type: "assign", runId: run.id, by, to: { id: by.id, name: by.name } }),
  },
];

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

export function addAnswerCommands(program: Command, cli: Cli): void {
  for (const answer of answerCommands) addAnswerCommand(program, cli, answer);
  addNoteCommand(program, cli);
  addHandOver(program, cli);
  addAttach(program, cli);
}

type AnswerOptions = WithConfig & {
  readonly reason?: string;
  readonly phrase?: string;
  readonly plan?: string;
  readonly prompt?: string;
  readonly breakGlass?: boolean;
};

/** The arguments after `<run>`. */
const EXTRA_ARGUMENTS: Readonly<Record<string, string>> = {
  approve: " [gate]",
  reject: " [gate]",
  answer: " [value...]",
};

function addAnswerCommand(program: Command, cli: Cli, answer: AnswerCommand): void {
  const command = program
    .command(`${answer.name} <run>${EXTRA_ARGUMENTS[answer.name] ?? ""}`)
    .addOption(configOption(cli.env))
    .addOption(idTokenOption(cli.env))
    .addOption(serverOption(cli.env))
    .addOption(jsonOption());
  addOptions(command, answer);
  command.action(async (runId: string, extra: unknown) => {
    const options = command.opts<AnswerOptions>();
    const given = toAnswerArguments(options, extra);
    const { sendRunRequest } = await import("./run/answer-run.ts");
    const make = async (run: LoadedRun["run"], by: Actor): Promise<RunRequest | undefined> =>
      await complete(answer, { run, by, given }, cli);
    await withAnyTerminal(cli, command, async (terminal) => await sendRunRequest(terminal, runId, make, options.json));
  });
}

const ABOUT_A_STEP: ReadonlySet<string> = new Set([
  "answer",
  "change-answer",
  "confirm",
  "retry",
  "reopen",
  "skip",
  "mark-done",
]);

function addOptions(command: Command, { name, takes }: AnswerCommand): void {
  if (ABOUT_A_STEP.has(name))
    command.option("--prompt <id>", "Act only if the run is still at the step that sealwatch printed with this id");
  if (takes === "reason") command.requiredOption("--reason <text>", "Record this reason in the run's timeline");
  if (takes === "reason-if-unknown")
    command.option(
      "--reason <text>",
      "Say how you know that the call did not take effect. Required if the call's outcome is unknown",
    );
  if (takes !== "approval") return;
  command
    .option(
      "--phrase <text>",
      "Give the cluster's name, which a destructive change requires. Without this option, sealwatch asks you in the terminal",
    )
    .option(
      "--plan <hash>",
      "Approve only if the planned change still has this hash. Give at least 8 characters of the hash that the gate showed",
    )
    .option(
      "--break-glass",
      "Approve alone in an emergency. It needs --reason, and `access.breakGlass` must be enabled",
      false,
    )
    .option("--reason <text>", "Say why you need --break-glass");
}

function toAnswerArguments(
  { reason, phrase, plan, prompt, breakGlass }: AnswerOptions,
  extra: unknown,
): AnswerArguments {
  return {
    reason: reason ?? "",
    phrase,
    plan,
    prompt,
    breakGlass: breakGlass === true,
    gate: typeof extra === "string" ? extra : undefined,
    text: Array.isArray(extra) ? extra.join(" ") : "",
  };
}

type AnswerContext = { readonly run: LoadedRun["run"]; readonly by: Actor; readonly given: AnswerArguments };

/** In an interactive terminal, asks for what the command line did not give. Undefined if the user declines. */
async function complete(
  answer: AnswerCommand,
  { run, by, given }: AnswerContext,
  cli: Cli,
): Promise<RunRequest | undefined> {
  if (answer.takes === "approval") {
    const { showGate } = await import("./run/answer-run.ts");
    const phrase = await showGate(cli, run, given);
    return phrase === false ? undefined : answer.request(run, by, { ...given, phrase });
  }
  const view = viewRun(run);
  if (answer.name !== "answer" || given.text !== "" || !cli.io.interactive || view.question === undefined)
    return withPrompt(answer.request(run, by, given), given.prompt);
  cli.io.err(`  ${view.question.text.trim()}`);
  const text = (await cli.io.ask(`  answer (${expectedAnswer(view)})? `, cli.signal))?.trim();
  return text ? withPrompt(answer.request(run, by, { ...given, text }), given.prompt ?? view.prompt) : undefined;
}

function withPrompt(request: RunRequest, prompt: string | undefined): RunRequest {
  return "step" in request && prompt !== undefined ? { ...request, prompt } : request;
}

function addNoteCommand(program: Command, cli: Cli): void {
  program
    .command("note <run> <text...>")
    .addOption(configOption(cli.env))
    .addOption(idTokenOption(cli.env))
    .addOption(serverOption(cli.env))
    .addOption(jsonOption())
    .action(async (name: string, words: readonly string[], { json }: WithConfig, command: Command) => {
      const { addNote } = await import("./run/add-note.ts");
      const note = { text: words.join(" "), json };
      await withAnyTerminal(cli, command, async (terminal) => await addNote(terminal, name, note));
    });
}

function addHandOver(program: Command, cli: Cli): void {
  program
    .command("hand-over <run>")
    .addOption(configOption(cli.env))
    .addOption(idTokenOption(cli.env))
    .addOption(serverOption(cli.env))
    .requiredOption(
      "--to <name>",
      "Put this person in charge. They must be listed in `access.people`, with at least the role responder",
    )
    .addOption(jsonOption())
    .action(async (runId: string, options: WithConfig & { to: string }, command: Command) => {
      const { handOver } = await import("./run/answer-run.ts");
      const to = { name: options.to, json: options.json };
      await withAnyTerminal(cli, command, async (terminal) => await handOver(terminal, runId, to));
    });
}

function addAttach(program: Command, cli: Cli): void {
  program
    .command("attach <run> <file>")
    .addOption(configOption(cli.env))
    .addOption(idTokenOption(cli.env))
    .addOption(serverOption(cli.env))
    .option("--name <text>", "Show the file under this name. Default: the file's own name")
    .addOption(jsonOption())
    .action(async (runId: string, path: string, options: WithConfig & { name?: string }, command: Command) => {
      const { attachFile } = await import("./run/answer-run.ts");
      const { name, json } = options;
      await withAnyTerminal(cli, command, async (terminal) => await attachFile(terminal, runId, { path, name, json }));
    });
}
