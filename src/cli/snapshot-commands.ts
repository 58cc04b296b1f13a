import type { Command } from "commander";
import { configOption, jsonOption, type Cli, type WithConfig } from "./options.ts";
import { withSettings } from "./settings.ts";
import type { FetchFlags } from "./subcommands/snapshot-fetch.ts";
import type { InspectFlags } from "./subcommands/snapshot-inspect.ts";

export function addSnapshotCommands(program: Command, cli: Cli): void {
  const snapshot = program.command("snapshot");
  addSave(snapshot, cli);
  addInspect(snapshot, cli);
  addFetch(snapshot, cli);
}

function addSave(snapshot: Command, cli: Cli): void {
  snapshot
    .command("save [file]")
    .option("--cluster <name>", "Use this cluster. Required if you have several clusters")
    .option(
      "--to <destination>",
      "Save to the backup destination with this name in `clusters[].backups`. Default: the first destination that stores files",
    )
    .option(
      "--scheduled",
      "Count the snapshot as the work of your backup job. Use it when cron or a timer runs this command",
    )
    .addOption(configOption(cli.env))
    .addOption(jsonOption())
    .action(
      async (file: string | undefined, flags: WithConfig & { cluster?: string; to?: string; scheduled?: boolean }) => {
        const { snapshotSave } = await import("./subcommands/snapshot-save.ts");
        cli.done(
          await withSettings(
            cli,
            flags.config,
            async (settings) => await snapshotSave(cli, settings, { ...flags, file }),
          ),
        );
      },
    );
}

function addInspect(snapshot: Command, cli: Cli): void {
  snapshot
    .command("inspect [file-or-url]")
    .option(
      "--from <destination>",
      "Read from this backup destination. The argument then names a file in it. Without an argument, sealwatch reads the newest backup",
    )
    .option(
      "--cluster <name>",
      "Use this cluster's destination. Required if several clusters have a destination of that name",
    )
    .option(
      "-c, --config <file>",
      "Read the backup destinations from this configuration file. Default: sealwatch.yaml, if it exists",
    )
    .addOption(jsonOption())
    .action(async (source: string | undefined, flags: InspectFlags) => {
      const { snapshotInspect } = await import("./subcommands/snapshot-inspect.ts");
      cli.done(await snapshotInspect(cli, source, flags));
    });
}

function addFetch(snapshot: Command, cli: Cli): void {
  snapshot
    .command("fetch <file>")
    .option("--cluster <name>", "Search the backups of this cluster. Required if you have several clusters")
    .option("--from <destination>", "Search only the backup destination with this name in `clusters[].backups`")
    .option("--snapshot <name>", "Fetch the snapshot with this file name or object key, instead of the newest snapshot")
    .addOption(configOption(cli.env))
    .addOption(jsonOption())
    .action(async (file: string, { config, ...flags }: FetchFlags & WithConfig) => {
      const { snapshotFetch } = await import("./subcommands/snapshot-fetch.ts");
      // After a disaster the tokens for Vault and Slack may be missing, and this needs neither.
      const loading = { ...cli, needsSecrets: false };
      cli.done(
        await withSettings(loading, config, async (settings) => await snapshotFetch(cli, settings, file, flags)),
      );
    });
}
