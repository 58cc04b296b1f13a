import type { HostOperation, NodeOperation } from "../vocabulary/host-calls.ts";
import type { NodeCommand } from "../vocabulary/node-command.ts";
import type { Expression } from "./expression/compile-expression.ts";
import { evaluate, type ExpressionValues } from "./expression/evaluate.ts";
import { AS_DATA, COMMANDS, isCommandCall, type CommandData } from "./expression/server-commands.ts";
import { renderCommands, type Template } from "./expression/template.ts";
import { chosenCommands, type Chains } from "./render-text.ts";
import type { ManualStep } from "./schema.ts";
import { templatesOf } from "./text.ts";

const OPERATIONS: Partial<Record<NodeCommand, readonly HostOperation[]>> = {
  stop: ["stop"],
  start: ["start"],
  restart: ["restart"],
  install: ["install"],
  verify: ["verify"],
  startVersion: ["install", "start"],
  restartVersion: ["stop", "install", "start"],
};

/** A task's commands, split into those at the beginning that calls could replace, and the rest. */
export type SplitCommands = {
  /** `node` is empty where the runbook does not name the node. */
  readonly operations: readonly NodeOperation[];
  readonly rest: readonly string[];
};

/** Throws like `writeCommands`. */
export function splitCommands(commands: Chains, values: ExpressionValues): SplitCommands {
  const templates = chosenCommands(commands, values);
  const read = templates.map((template) => operationsOf(template, values));
  const count = read.includes(undefined) ? read.indexOf(undefined) : read.length;
  return {
    operations: read.slice(0, count).flatMap((each) => each ?? []),
    rest: templates.slice(count).flatMap((template) => renderCommands(template, values)),
  };
}

/** Undefined if the command does anything else as well. */
function operationsOf({ parts }: Template, values: ExpressionValues): readonly NodeOperation[] | undefined {
  const read = parts.map((part) => {
    if (typeof part !== "string") return operationsIn(part, values);
    return ["", "&&"].includes(part.trim()) ? [] : undefined;
  });
  return read.every((each) => each !== undefined) ? read.flat() : undefined;
}

function operationsIn(expression: Expression, values: ExpressionValues): readonly NodeOperation[] | undefined {
  if (!isCommandCall(expression.cel.environment.parse(expression.text).ast)) return undefined;
  const { name, nodes, argument } = JSON.parse(
    evaluate(expression, { ...values, [COMMANDS]: AS_DATA }) as string,
  ) as CommandData;
  const operations = OPERATIONS[name];
  if (operations === undefined) return undefined;
  return [...new Set(nodes)].flatMap((node) =>
    operations.map((operation) => ({
      operation,
      node,
      version: operation === "install" || operation === "verify" ? argument : "",
    })),
  );
}

/** All operations of one node come before those of the next. */
export function nodeByNode(operations: readonly NodeOperation[]): readonly NodeOperation[] {
  return [...Map.groupBy(operations, ({ node }) => node).values()].flat();
}

const COMMAND_CALL = /\$\{\s*(?<name>\w+)Command\(/gu;

/** The operations that a task's commands may ask for, whatever their conditions are. */
export function mentionedOperations({ commands }: ManualStep): readonly HostOperation[] {
  return templatesOf(commands).flatMap((template) =>
    [...template.matchAll(COMMAND_CALL)].flatMap(({ groups }) => OPERATIONS[groups?.["name"] as NodeCommand] ?? []),
  );
}
