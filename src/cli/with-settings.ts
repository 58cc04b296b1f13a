import type { ConfigSettings, Settings } from "../app/load-settings.ts";
import { EXIT } from "./io.ts";
import type { Cli } from "./options.ts";

type Task<T> = (settings: T) => Promise<number>;

/** Gives a task the configuration alone, and takes its exit code; 2 when the file is not good. */
export async function withConfig(cli: Cli, file: string, task: Task<ConfigSettings>): Promise<void> {
  const { configFor } = await import("./settings.ts");
  await run(cli, await configFor(cli.io, file, cli.env), task);
}

/** Gives a task the configuration and the runbooks that are good, and takes its exit code; 2 when the configuration is not good. */
export async function withRunbooks(
  cli: Cli,
  file: string,
  task: Task<Settings>,
  { needsSecrets = true } = {},
): Promise<void> {
  const { settingsFor } = await import("./settings.ts");
  await run(cli, await settingsFor(cli.io, file, cli.env, { needsSecrets }), task);
}

async function run<T>({ done }: Cli, settings: T | undefined, task: Task<T>): Promise<void> {
  done(settings === undefined ? EXIT.badInput : await task(settings));
}
