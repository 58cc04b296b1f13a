import { shellWord } from "../../lib/shell-word.ts";
import { ProgramFailure, type ActionContext, type Precondition, type Values } from "../action.ts";
import { requiredService, type ExecCommands, type ProcessResult } from "../services.ts";

export function requireExec({ cluster, services }: ActionContext): ExecCommands {
  return requiredService(services.exec, {
    task: `run a program for ${cluster.name}`,
    lack: "none is configured",
    advice: "name it under exec",
  });
}

/** Checks that the program of each command line can be run. */
export async function programFact(
  context: ActionContext,
  commands: readonly (readonly string[] | undefined)[],
): Promise<Precondition> {
  const programs = commands.flatMap((argv) => argv?.[0] ?? []);
  const { isExecutable } = requireExec(context);
  const { signal } = context;
  const found = await Promise.all(programs.map(async (program) => await isExecutable(program, { signal })));
  const missing = programs.filter((_, index) => found[index] !== true);
  const ok = missing.length === 0;
  const text = ok
    ? "the program exists and is executable"
    : `${missing.join(" and ")} is missing, or sealwatch may not run it`;
  return { name: "program", ok, value: missing, text };
}

/** The reason must not be one that means "nothing was done": it is unknown how far the program got. */
export function toProgramFailure(name: string, end: ProcessResult): ProgramFailure {
  const message = `cannot tell whether ${name} succeeded: it ${describeExit(end)}; check what it did`;
  const failure = { reason: end.timedOut ? "timeout" : "server-error", retryable: false, message } as const;
  return new ProgramFailure(failure, { text: end.output, cut: end.cut });
}

/** Describes a program's successful exit from the step's outputs, which may lack what it printed. */
export function describeSuccess({ exit_code: code = 0, output, cut }: Values) {
  const printed = typeof output === "string" && typeof cut === "boolean" && { printed: { text: output, cut } };
  return { text: `ended with code ${JSON.stringify(code)}`, ...printed };
}

export function describeExit({ exitCode, endedBy, timedOut }: ProcessResult): string {
  if (timedOut) return "timed out and was stopped";
  return endedBy === "" ? `ended with code ${exitCode}` : `was ended by ${endedBy}`;
}

/** For display only; this text is never run. */
export function argvText(argv: readonly string[]): string {
  return argv.map((argument) => (argument === "" ? "''" : shellWord(argument))).join(" ");
}
