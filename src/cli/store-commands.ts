import type { Command } from "commander";
import { configOption, jsonOption, type Cli, type WithConfig } from "./options.ts";
import { withSettings } from "./settings.ts";
import type { PruneFlags, StoreTerminal } from "./subcommands/store.ts";

export function addStoreCommands(program: Command, cli: Cli): void {
  const store = program.command("store");
  const add = (usage: string): Command => store.command(usage).addOption(configOption(cli.env)).addOption(jsonOption());
  // These need no token for Vault or Slack.
  const run = async ({ config, json }: WithConfig, task: (terminal: StoreTerminal) => Promise<number>): Promise<void> =>
    cli.done(
      await withSettings(
        { ...cli, needsSecrets: false },
        config,
        async (settings) => await task({ ...cli, config: settings.config.store, json }),
      ),
    );
  add("backup <file>").action(async (file: string, flags: WithConfig) => {
    const { storeBackup } = await import("./subcommands/store.ts");
    await run(flags, async (terminal) => await storeBackup(terminal, file));
  });
  add("restore [file]")
    .option(
      "--in-place",
      "Only cancel the open approvals and sign everyone out. Use this after you have restored the database with another tool",
      false,
    )
    .action(async (file: string | undefined, flags: WithConfig & { inPlace: boolean }) => {
      if (flags.inPlace === (file !== undefined)) program.error("error: give either a backup file or --in-place");
      const { storeRestore } = await import("./subcommands/store.ts");
      await run(flags, async (terminal) => await storeRestore(terminal, file));
    });
  add("prune")
    .option(
      "--older-than <time>",
      "Delete runs that ended longer ago than this, such as 365d. Default: `store.pruneAfter` in the configuration",
    )
    .option("--dry-run", "List the runs that would be deleted, and delete nothing", false)
    .action(async (flags: WithConfig & PruneFlags) => {
      const { storePrune } = await import("./subcommands/store.ts");
      await run(flags, async (terminal) => await storePrune(terminal, flags));
    });
}
