import type { Command } from "commander";
import { configOption, jsonOption, type Cli } from "./options.ts";
import { withSettings } from "./settings.ts";
import type { DrillRestoreFlags } from "./subcommands/drill-restore.ts";

export function addDrillCommands(program: Command, cli: Cli): void {
  program
    .command("drill")
    .command("restore")
    .requiredOption(
      "--from <destination>",
      "Restore from the backup destination with this name in `clusters[].backups`",
    )
    .option("--cluster <name>", "Test a backup of this cluster. Required if you have several clusters")
    .option("--snapshot <name>", "Restore the snapshot with this name. Default: the newest snapshot")
    .option("--report <file>", "Also write a Markdown report to this file")
    .addOption(configOption(cli.env))
    .addOption(jsonOption())
    .action(async ({ config, ...flags }: DrillRestoreFlags & { readonly config: string }) => {
      const { drillRestore } = await import("./subcommands/drill-restore.ts");
      cli.done(await withSettings(cli, config, async (settings) => await drillRestore(cli, settings, flags)));
    });
}
