import { operatorNotes } from "../../vocabulary/kubernetes-operators.ts";
import type { CommandContext } from "../../vocabulary/node-command.ts";
import type { Annotations } from "../../runbook/annotations.ts";
import { COMMANDS } from "../../runbook/expression/server-commands.ts";
import { showValue, type ScopeValues } from "./program.ts";

type Task = { readonly text: string; readonly annotations: Annotations | undefined };

/** Says, above a task's commands, what the StatefulSet's operator would refuse or undo. */
export function withOperatorNotes(task: Task, commands: readonly string[], { builtIn }: ScopeValues): Task {
  const { site } = JSON.parse(showValue(builtIn?.[COMMANDS] ?? "{}")) as CommandContext;
  const kubernetes = site?.placement?.kubernetes;
  const notes = kubernetes === undefined ? [] : operatorNotes(commands, kubernetes);
  if (notes.length === 0) return task;
  return {
    text: [task.text, ...notes].join("\n"),
    annotations: task.annotations && { ...task.annotations, textFirst: true },
  };
}
