import type { ASTNode, Environment } from "@marcbachmann/cel-js";
import { fillCommand, SERVER_COMMANDS, type CommandLines, type ServerCommand } from "../../lib/site.ts";

/** The compiler passes this variable, the cluster's `CommandLines` as JSON, as the first argument of the functions. */
export const COMMANDS = "commands__";

export const COMMAND_FUNCTIONS: ReadonlyMap<string, ServerCommand> = new Map(
  SERVER_COMMANDS.map((name) => [`${name}Command`, name]),
);

export function declareCommands(environment: Environment): Environment {
  environment.registerVariable(COMMANDS, "string");
  for (const [called, name] of COMMAND_FUNCTIONS)
    for (const type of ["string", "list"])
      environment.registerFunction(
        `${called}(string, ${type}${name === "install" || name === "verify" ? ", string" : ""}): string`,
        (lines: string, nodes: unknown, version?: string) =>
          fillCommand((JSON.parse(lines) as CommandLines)[name], [nodes].flat().map(String), version),
      );
  return environment;
}

/** SAFETY: only such a call gives text that needs no quoting. An expression around it could add anything. */
export function isCommandCall(node: ASTNode): boolean {
  return node.op === "call" && COMMAND_FUNCTIONS.has(node.args[0]);
}
