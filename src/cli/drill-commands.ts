import type { Command } from "commander";
import { configOption, jsonOption, type Cli } from "./options.ts";
import { withSettings } from "./settings.ts";
import type { DrillRestoreFlags } from "./subcommands/drill-restore.ts";

export function addDrillCommands(program: Command, cli: Cli): void {
  program
    .command("drill")
    .description("run a disaster recovery drill")
    .command("restore")
    .description(
      "restore a backup into an isolated scratch server, and compare it with the cluster; exit code 1 if the drill fails, 2 if it cannot start",
    )
    .requiredOption("--from <destination>", "the name of one of the cluster's backups in the configuration")
    .option("--cluster <name>", "the cluster; required if there are several")
    .option("--snapshot <name>", "the file to restore; default: the newest")
    .option("--report <file>", "also write a report in Markdown")
    .addOption(configOption(cli.env))
    .addOption(jsonOption())
    .action(async ({ config, ...flags }: DrillRestoreFlags & { readonly config: string }) => {
      const { drillRestore } = await import("./subcommands/drill-restore.ts");
      cli.done(await withSettings(cli, config, async (settings) => await drillRestore(cli, settings, flags)));
    });
}
