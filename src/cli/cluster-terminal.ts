import { existsSync } from "node:fs";
import type { Command } from "commander";
import { DEFAULT_CONFIG_FILE } from "../config/default-file.ts";
import {
  defaultConfigFile,
  isTyped,
  prefersConfig,
  programOf,
  withAnyTerminal,
  withTerminal,
  type AnyOptions,
  type AnyTerminal,
  type Cli,
} from "./options.ts";
import { findLocalCommands } from "./remote/printed-commands.ts";
import type { Env } from "./settings.ts";

/**
 * Like `withAnyTerminal`, for the commands that read a cluster or its silences. Here a local configuration or
 * `VAULT_ADDR` wins over `SEALWATCH_SERVER`. Up to 1.2.0 these commands ignored that variable, and scripts that set it
 * must keep working.
 */
export async function withClusterTerminal(
  cli: Cli,
  command: Command,
  task: (terminal: AnyTerminal) => Promise<number>,
): Promise<void> {
  const { io, env } = cli;
  const options = command.optsWithGlobals<AnyOptions>();
  if (options.server === undefined || prefersConfig(command)) return await withTerminal(cli, options, task);
  const local = isTyped(command, "server") ? undefined : await findLocalSource(env);
  if (local === undefined) return await withNoteOnLocalCommands(cli, command, task);
  if (io.interactive)
    io.err(
      `sealwatch: using ${local}, which wins over SEALWATCH_SERVER here; add --server "$SEALWATCH_SERVER" to ask the server`,
    );
  await withTerminal(cli, options, task);
}

async function findLocalSource(env: Env): Promise<string | undefined> {
  if (env["SEALWATCH_CONFIG"] !== undefined || existsSync(DEFAULT_CONFIG_FILE)) return defaultConfigFile(env);
  return (await import("../config/environment.ts")).addressVariable(env);
}

/** If the output recommends a command that has no `--server`, adds a note to run that command on the server's host. */
async function withNoteOnLocalCommands(
  cli: Cli,
  command: Command,
  task: (terminal: AnyTerminal) => Promise<number>,
): Promise<void> {
  const named = new Set<string>();
  const out = (line: string): void => {
    for (const each of findLocalCommands(programOf(command), line)) named.add(`\`${each}\``);
    cli.io.out(line);
  };
  await withAnyTerminal({ ...cli, io: { ...cli.io, out } }, command, task);
  if (named.size > 0 && command.opts()["json"] !== true)
    cli.io.err(`Run ${[...named].join(" and ")} on the server's host, with its configuration.`);
}
