import type { Command } from "commander";
import { configOption, jsonOption, type Cli, type WithConfig } from "./options.ts";
import { withSettings } from "./settings.ts";
import type { FetchFlags } from "./subcommands/snapshot-fetch.ts";
import type { InspectFlags } from "./subcommands/snapshot-inspect.ts";
import type { RetentionFlags } from "./subcommands/snapshot-retention.ts";

export function addSnapshotCommands(program: Command, cli: Cli): void {
  const snapshot = program.command("snapshot").description("work with raft snapshots");
  addSave(snapshot, cli);
  addInspect(snapshot, cli);
  addFetch(snapshot, cli);
  addRetention(snapshot, cli);
}

function addSave(snapshot: Command, cli: Cli): void {
  snapshot
    .command("save [file]")
    .description("take a verified snapshot from the active node, into a file or a destination of the cluster")
    .option("--cluster <name>", "the cluster, if there are several")
    .option("--to <destination>", "a name in clusters[].backups (default: the first that stores files)")
    .addOption(configOption(cli.env))
    .addOption(jsonOption())
    .action(async (file: string | undefined, flags: WithConfig & { cluster?: string; to?: string }) => {
      const { snapshotSave } = await import("./subcommands/snapshot-save.ts");
      cli.done(
        await withSettings(
          cli,
          flags.config,
          async (settings) => await snapshotSave(cli, settings, { ...flags, file }),
        ),
      );
    });
}

function addInspect(snapshot: Command, cli: Cli): void {
  snapshot
    .command("inspect [file-or-url]")
    .description(
      "verify a snapshot from a file, - (stdin), or an https, s3, gs or azure URL, and say what a restore needs; exit code 1 if it is not intact, 2 if it cannot be read",
    )
    .option("--from <destination>", "read the newest backup of this destination, or the named file in it")
    .option("--cluster <name>", "the destination's cluster; required if several have a destination of that name")
    .option("-c, --config <file>", "configuration with the destinations (default: sealwatch.yaml, if it is there)")
    .addOption(jsonOption())
    .action(async (source: string | undefined, flags: InspectFlags) => {
      const { snapshotInspect } = await import("./subcommands/snapshot-inspect.ts");
      cli.done(await snapshotInspect(cli, source, flags));
    });
}

function addFetch(snapshot: Command, cli: Cli): void {
  snapshot
    .command("fetch <file>")
    .description("copy the newest intact snapshot into a new file; exit code 1 if there is none")
    .option("--cluster <name>", "the cluster whose backups are searched; required if there are several")
    .option("--from <destination>", "search only this destination of clusters[].backups")
    .option("--snapshot <name>", "take this file name or key instead of the newest")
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

function addRetention(snapshot: Command, cli: Cli): void {
  snapshot
    .command("retention")
    .description("preview what take.keep would remove after the next snapshot, and why the rest stays; removes nothing")
    .option("--cluster <name>", "the cluster, if there are several")
    .option("--from <destination>", "only this destination of clusters[].backups")
    .addOption(configOption(cli.env))
    .addOption(jsonOption())
    .action(async ({ config, ...flags }: RetentionFlags & WithConfig) => {
      const { snapshotRetention } = await import("./subcommands/snapshot-retention.ts");
      const loading = { ...cli, needsSecrets: false };
      cli.done(await withSettings(loading, config, async (settings) => await snapshotRetention(cli, settings, flags)));
    });
}
