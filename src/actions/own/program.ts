import type { ActionContext } from "../action.ts";
import type { ExecCommand, ProcessEnd } from "../services.ts";
import { requireExec } from "../shared/programs.ts";
import { replyOf, type Reply } from "./outputs.ts";
import { fillArgv, type Filled } from "./values.ts";

type Declared = { readonly argv: readonly string[]; readonly directory: string };

/** Runs a call's program like one under `exec`. Only one that `changes` something goes through the run's guard. */
export async function runProgram(
  context: ActionContext,
  filled: Filled,
  { argv, directory }: Declared,
  { changes, timeoutMs }: { readonly changes: boolean; readonly timeoutMs: number },
): Promise<ProcessEnd> {
  const { name, description, clusters } = filled.call;
  const verify = changes ? undefined : { argv, notDone: [], timeoutMs };
  const command: ExecCommand = { name, description, clusters, argv, directory, timeoutMs, verify };
  const exec = requireExec(context);
  return await (changes ? exec.run : exec.verify)(command, fillArgv(filled, argv), { signal: context.signal });
}

/** JSON is read from standard output alone, so that a warning does not spoil it. A pattern sees both streams. */
export function programReply({ output, stdout = output }: ProcessEnd): Reply {
  return { text: output, json: replyOf(stdout).json };
}
