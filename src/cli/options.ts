import { Option, type Command } from "commander";
import { DEFAULT_CONFIG_FILE } from "../config/default-file.ts";
import { shellWord } from "../lib/shell-word.ts";
import type { Io } from "./io.ts";
import type { RemoteTerminal } from "./run/run-access.ts";
import type { RunTerminal } from "./run/run-terminal.ts";
import type { Env } from "./settings.ts";

/** `done` records the exit code. */
export type Cli = {
  readonly io: Io;
  readonly env: Env;
  readonly signal: AbortSignal;
  readonly done: (code: number) => void;
};

/** The options that subcommands with a configuration share. */
export type WithConfig = { readonly config: string; readonly idTokenFile?: string; readonly json: boolean };

export function configOption(env: Env): Option {
  return new Option("-c, --config <file>", "Read this configuration file").default(defaultConfigFile(env));
}

/** For subcommands that work without a configuration; see `withCalls`. */
export function callsOption(): Option {
  return new Option(
    "-c, --config <file>",
    "Read the custom `calls` that the runbooks use from this configuration file. Default: sealwatch.yaml, if it exists",
  );
}

export function defaultConfigFile(env: Env): string {
  return env["SEALWATCH_CONFIG"] ?? DEFAULT_CONFIG_FILE;
}

/** Takes a file and never the token itself, because other processes can read arguments. */
export function idTokenOption(env: Env): Option {
  const option = new Option(
    "--id-token-file <file>",
    "Identify yourself with the personal token or OIDC ID token in this file",
  );
  const file = env["SEALWATCH_ID_TOKEN_FILE"];
  return file === undefined || file === "" ? option : option.default(file);
}

export function serverOption(
  env: Env,
  description = "Use the sealwatch server at this URL instead of a configuration file. See `sealwatch login`",
): Option {
  const option = new Option("--server <url>", description);
  const server = env["SEALWATCH_SERVER"];
  return server === undefined || server === "" ? option : option.default(server);
}

export function backupsOption(): Option {
  return new Option(
    "--backups <location>",
    "Watch the backups in this directory, or at this s3://, gs:// or azure:// URL. You can set SEALWATCH_BACKUPS instead",
  );
}

export function backupIntervalOption(): Option {
  return new Option(
    "--backup-interval <duration>",
    "Expect a backup this often, such as 6h. You can set SEALWATCH_BACKUP_INTERVAL instead. Default: 24h",
  );
}

export function jsonOption(): Option {
  return new Option("--json", "Print the result as JSON").default(false);
}

/** Runs a subcommand about runs with the loaded configuration, and records its exit code. */
export async function withTerminal(
  cli: Cli,
  { config, idTokenFile }: WithConfig,
  task: (terminal: RunTerminal) => Promise<number>,
): Promise<void> {
  const { io, env, signal, done } = cli;
  // The features import this file, and the settings import the features.
  const { withSettings } = await import("./settings.ts");
  done(await withSettings(cli, config, async (settings) => await task({ io, settings, env, idTokenFile, signal })));
}

export type AnyTerminal = RunTerminal | RemoteTerminal;

export type AnyOptions = WithConfig & { readonly server?: string };

/**
 * Like `withTerminal`, but with `--server` no configuration is read. A typed `--config` wins over `SEALWATCH_SERVER`.
 */
export async function withAnyTerminal(
  cli: Cli,
  command: Command,
  task: (terminal: AnyTerminal) => Promise<number>,
): Promise<void> {
  const options = command.optsWithGlobals<AnyOptions>();
  const { server, idTokenFile } = options;
  if (server === undefined || prefersConfig(command)) return await withTerminal(cli, options, task);
  const io = await withTypedFlags(cli.io, command);
  cli.done(await task({ io, env: cli.env, signal: cli.signal, server, idTokenFile }));
}

/**
 * Makes printed commands repeat the `--server` and `--id-token-file` that the user typed. Values from environment
 * variables are not repeated, because the next command inherits them.
 */
async function withTypedFlags(io: Io, command: Command): Promise<Io> {
  const [{ addFlags }, { serverUrl }] = await Promise.all([
    import("./remote/printed-commands.ts"),
    import("./remote/server-api.ts"),
  ]);
  const { server = "", idTokenFile = "" } = command.optsWithGlobals<AnyOptions>();
  const serverFlag = isTyped(command, "server") ? [`--server ${shellWord(serverUrl(server))}`] : [];
  const tokenFlag = isTyped(command, "idTokenFile") ? [`--id-token-file ${shellWord(idTokenFile)}`] : [];
  const completeCommands = (text: string, isForOthers = false): string => {
    const flags = [...serverFlag, ...(isForOthers ? [] : tokenFlag)];
    return flags.length === 0 ? text : addFlags(programOf(command), flags.join(" "), text);
  };
  return serverFlag.length + tokenFlag.length === 0 ? io : { ...io, completeCommands };
}

export function prefersConfig(command: Command): boolean {
  return isTyped(command, "config") && !isTyped(command, "server");
}

export function isTyped(command: Command, option: string): boolean {
  return command.getOptionValueSourceWithGlobals(option) === "cli";
}

export function programOf(command: Command): Command {
  return command.parent === null ? command : programOf(command.parent);
}

/** Gathers the values of an option that may be repeated. */
export function collect(value: string, before: readonly string[] = []): readonly string[] {
  return [...before, value];
}
