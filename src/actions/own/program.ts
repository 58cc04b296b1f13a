import type { ActionContext } from "../action.ts";
import type { ExecCommand, ProcessResult } from "../services.ts";
import { requireExec } from "../shared/programs.ts";
import { parseResponse, type CallResponse } from "./outputs.ts";
import { fillArgv, type FilledCall } from "./values.ts";

type ProgramDeclaration = { readonly argv: readonly string[]; readonly directory: string };

/** Runs a call's program like one under `exec`. Only one that `changes` something goes through the run's guard. */
export async function runProgram(
  context: ActionContext,
  filled: FilledCall,
  { argv, directory }: ProgramDeclaration,
  { changes, timeoutMs }: { readonly changes: boolean; readonly timeoutMs: number },
): Promise<ProcessResult> {
  const { name, description, clusters } = filled.call;
  const verify = changes ? undefined : { argv, notDone: [], timeoutMs };
  const command: ExecCommand = { name, description, clusters, argv, directory, timeoutMs, verify };
  const exec = requireExec(context);
  return await (changes ? exec.run : exec.verify)(command, fillArgv(filled, argv), { signal: context.signal });
}

/** JSON is read from standard output alone, so that a warning does not spoil it. A pattern sees both streams. */
export function toProgramResponse({ output, stdout = output }: ProcessResult): CallResponse {
  return { text: output, json: parseResponse(stdout).json };
}
