import { configOption, jsonOption, type WithConfig } from "../../cli/options.ts";
import type { Feature } from "../feature.ts";
import { SNAPSHOT_FAMILIES } from "./snapshot-metrics.ts";
import type { RetentionFlags } from "./snapshot-retention.ts";

/**
 * Takes snapshots on a schedule, and deletes old ones. The key `take` is the core's, because the listing of backups and
 * `sealwatch snapshot save` read it too.
 */
export const snapshotAgent: Feature = {
  enabledBy: ["clusters.*.backups.*.take"],
  subsystem: {
    name: "snapshots",
    metrics: {
      title: "Scheduled snapshots",
      help: "Present for each destination with `take`; they cover only this process. Whether a backup exists is reported by the collector `backup`.",
      families: Object.values(SNAPSHOT_FAMILIES),
    },
    isConfigured: ({ clusters }) => clusters.some(({ backups }) => backups.some(({ take }) => take !== undefined)),
    open: async (server) => (await import("./open-agents.ts")).createSnapshotAgents(server),
  },
  open: ({ env }) => ({
    doctor: {
      rule: "snapshots",
      evaluate: async (exam, cluster) => await (await import("./doctor.ts")).checkSnapshotLogins(exam, cluster, env),
    },
  }),
  addCommands: (program, cli) => {
    program.commands
      .find((command) => command.name() === "snapshot")
      ?.command("retention")
      .option("--cluster <name>", "Use this cluster. Required if you have several clusters")
      .option("--from <destination>", "Show only the backup destination with this name in `clusters[].backups`")
      .addOption(configOption(cli.env))
      .addOption(jsonOption())
      .action(async ({ config, ...flags }: RetentionFlags & WithConfig) => {
        const { withSettings } = await import("../../cli/settings.ts");
        const { snapshotRetention } = await import("./snapshot-retention.ts");
        const loading = { ...cli, needsSecrets: false };
        cli.done(
          await withSettings(loading, config, async (settings) => await snapshotRetention(cli, settings, flags)),
        );
      });
  },
  help: {
    "snapshot retention": {
      summary: "Preview which old snapshots would be deleted.",
      description: `Shows which snapshots sealwatch would delete after the next scheduled snapshot, and why it keeps
      the others. Use it to check the setting \`clusters[].backups[].take.keep\`. The command deletes nothing.`,
    },
  },
};
