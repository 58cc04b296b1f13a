import type { Command } from "commander";
import { prefersConfig, programOf, withAnyTerminal, type AnyOptions, type AnyTerminal, type Cli } from "./options.ts";
import { findLocalCommands } from "./remote/printed-commands.ts";

/**
 * Like `withAnyTerminal`, for the commands that read a cluster or its silences. If a server's output recommends a command
 * that has no `--server`, adds a note to run that command on the server's host.
 */
export async function withClusterTerminal(
  cli: Cli,
  command: Command,
  task: (terminal: AnyTerminal) => Promise<number>,
): Promise<void> {
  if (command.optsWithGlobals<AnyOptions>().server === undefined || prefersConfig(command))
    return await withAnyTerminal(cli, command, task);
  const named = new Set<string>();
  const out = (line: string): void => {
    for (const each of findLocalCommands(programOf(command), line)) named.add(`\`${each}\``);
    cli.io.out(line);
  };
  await withAnyTerminal({ ...cli, io: { ...cli.io, out } }, command, task);
  if (named.size > 0 && command.opts()["json"] !== true)
    cli.io.err(`Run ${[...named].join(" and ")} on the server's host, with its configuration.`);
}
