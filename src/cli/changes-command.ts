import type { Command } from "commander";
import { configOption, jsonOption, type Cli, type WithConfig } from "./options.ts";
import { withSettings } from "./settings.ts";
import type { ChangesFlags } from "./subcommands/changes.ts";

export function addChangesCommand(program: Command, cli: Cli): void {
  const { io, env, done } = cli;
  program
    .command("changes [cluster]")
    .description(
      "list recent administrative writes and security events from the audit log, never a value; exit code 1 if some may be missing",
    )
    .option("--from <time>", "only from this time on: 2026-01-31T03:02:00Z, or 90m for 90 minutes ago")
    .option("--to <time>", "only before this time")
    .option("--path <prefix>", "only paths that start with this, written as for the API or for `kv get`")
    .option("--caller <text>", "only callers whose name contains this, or who have this address")
    .option("--event <kind>", "only this kind of security event, such as root-token or sensitive-path")
    .option("--limit <number>", "only the newest; default: 50, or all with --json")
    .addOption(configOption(env))
    .addOption(jsonOption())
    .action(async (cluster: string | undefined, { config, ...flags }: ChangesFlags & WithConfig) => {
      const { changes } = await import("./subcommands/changes.ts");
      done(
        await withSettings(cli, config, async (settings) => await changes(io, settings, { ...flags, cluster, env })),
      );
    });
}
