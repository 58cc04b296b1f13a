import type { Command } from "commander";
import { configOption, jsonOption, type Cli, type WithConfig } from "./options.ts";
import { withSettings } from "./settings.ts";
import type { PruneFlags, StoreTerminal } from "./subcommands/store.ts";

export function addStoreCommands(program: Command, cli: Cli): void {
  const store = program.command("store").description("back up, restore and prune sealwatch's own store of runs");
  const add = (usage: string, description: string): Command =>
    store.command(usage).description(description).addOption(configOption(cli.env)).addOption(jsonOption());
  // These need no token for Vault or Slack.
  const run = async ({ config, json }: WithConfig, task: (terminal: StoreTerminal) => Promise<number>): Promise<void> =>
    cli.done(
      await withSettings(
        { ...cli, needsSecrets: false },
        config,
        async (settings) => await task({ ...cli, config: settings.config.store, json }),
      ),
    );
  add("backup <file>", "copy the store into a new file, while sealwatch runs").action(
    async (file: string, flags: WithConfig) => {
      const { storeBackup } = await import("./subcommands/store.ts");
      await run(flags, async (terminal) => await storeBackup(terminal, file));
    },
  );
  add("restore [file]", "restore a backup while sealwatch is stopped; voids open approvals and signs everyone out")
    .option("--in-place", "the store was restored by other means: only void approvals and sessions", false)
    .action(async (file: string | undefined, flags: WithConfig & { inPlace: boolean }) => {
      if (flags.inPlace === (file !== undefined)) program.error("error: give either a backup file or --in-place");
      const { storeRestore } = await import("./subcommands/store.ts");
      await run(flags, async (terminal) => await storeRestore(terminal, file));
    });
  add("prune", "delete old finished runs, but not the newest of each runbook, cluster and result")
    .option("--older-than <time>", "how long ago they ended, such as 365d; default: store.pruneAfter")
    .option("--dry-run", "only list them", false)
    .action(async (flags: WithConfig & PruneFlags) => {
      const { storePrune } = await import("./subcommands/store.ts");
      await run(flags, async (terminal) => await storePrune(terminal, flags));
    });
}
