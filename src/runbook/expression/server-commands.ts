import type { ASTNode, Environment } from "@marcbachmann/cel-js";
import { NODE_COMMANDS, nodeCommand, type CommandContext, type NodeCommand } from "../../vocabulary/node-command.ts";

/** The compiler passes this variable, a `CommandContext` as JSON, as the first argument of the functions. */
export const COMMANDS = "commands__";

/** With this as the value of `COMMANDS`, each function gives its `CommandData` as JSON instead of a command. */
export const AS_DATA = "data";

export type CommandData = { readonly name: NodeCommand; readonly nodes: readonly string[]; readonly argument: string };

export const COMMAND_FUNCTIONS: ReadonlyMap<string, NodeCommand> = new Map(
  NODE_COMMANDS.map((name) => [`${name}Command`, name]),
);

const WITH_ARGUMENT: ReadonlySet<NodeCommand> = new Set([
  "install",
  "verify",
  "rejoin",
  "startVersion",
  "restartVersion",
  "peers",
  "kmsTest",
]);

/** The commands that take no node, with the type of their only argument. */
const WITHOUT_NODE: Partial<Record<NodeCommand, readonly string[]>> = {
  scale: ["int"],
  raiseIndex: ["int"],
  operator: ["string"],
  ownerVersion: ["string"],
  image: ["string"],
  updateImage: ["string"],
  fix: ["string"],
  connect: ["list"],
  newFile: ["string"],
};

export function declareCommands(environment: Environment): Environment {
  environment.registerVariable(COMMANDS, "string");
  for (const [called, name] of COMMAND_FUNCTIONS)
    for (const type of WITHOUT_NODE[name] ?? ["string", "list"])
      environment.registerFunction(
        `${called}(string, ${type}${WITH_ARGUMENT.has(name) ? ", string" : ""}): string`,
        (context: string, first: unknown, second?: string) =>
          context === AS_DATA
            ? JSON.stringify({ name, nodes: [first].flat().map(String), argument: second ?? "" } satisfies CommandData)
            : callCommand(name, JSON.parse(context) as CommandContext, first, second),
      );
  return environment;
}

export function callCommand(name: NodeCommand, context: CommandContext, first: unknown, second?: string): string {
  return name in WITHOUT_NODE
    ? nodeCommand(name, [], context, String(first))
    : nodeCommand(name, [first].flat().map(String), context, second);
}

/**
 * SAFETY: only a direct call of a command function gives text that needs no quoting. An expression around the call
 * could add anything.
 */
export function isCommandCall(node: ASTNode): boolean {
  return node.op === "call" && COMMAND_FUNCTIONS.has(node.args[0]);
}
