import type { ConfigSettings } from "../../app/load-settings.ts";
import { peekRecords } from "../../app/peek-records.ts";
import { createSnapshotJob } from "./open-job.ts";
import { createSnapshotSource } from "../../app/snapshot-source.ts";
import { systemTimers } from "../../app/system.ts";
import { previewRetention, type RetentionPreviewEntry } from "./preview.ts";
import { createStallGuard, STALL_MS } from "../../backup/take/stall-guard.ts";
import { verifyBudget } from "../../config/sections/backup/verify.ts";
import { silentLogger as logger } from "../../lib/logger.ts";
import { suggestion } from "../../lib/nearest.ts";
import { chooseCluster } from "../../cli/choose-cluster.ts";
import { EXIT, table, type Io } from "../../cli/io.ts";
import type { Cli } from "../../cli/options.ts";
import { withCluster } from "../../cli/snapshot/with-cluster.ts";

export type RetentionFlags = { readonly cluster?: string; readonly from?: string; readonly json: boolean };

type Preview = { readonly destination: string; readonly snapshots: readonly RetentionPreviewEntry[] };

const NOT_READ_BACK = { action: "keep", reasons: ["verification is off"] } as const;

/** Changes nothing, and downloads no snapshot from a bucket. */
export async function snapshotRetention(cli: Cli, settings: ConfigSettings, flags: RetentionFlags): Promise<number> {
  const { io, env, signal } = cli;
  const { store } = settings.config;
  const config = chooseCluster(settings, flags.cluster);
  if (typeof config === "string") return refuse(io, config);
  const taking = config.backups.flatMap((backup) => (backup.take ? [{ backup, take: backup.take }] : []));
  const names = taking.map(({ backup }) => backup.name);
  if (taking.length === 0) return refuse(io, `${config.name} has no destination with \`take\`, so nothing is removed`);
  if (flags.from !== undefined && !names.includes(flags.from))
    return refuse(
      io,
      `${config.name} has no destination "${flags.from}" with \`take\`${suggestion(flags.from, names)}`,
    );
  const records = { get: (key: string) => peekRecords(store, env, (get) => get(key)), put: async () => {} };
  const hasErrors = (): boolean => (settings.leftOut ?? []).length > 0;
  const guard = createStallGuard({ task: "preview the retention", limitMs: STALL_MS, timers: systemTimers });
  const previews: Preview[] = [];
  await withCluster({ config, store, env }, async (cluster) => {
    const source = createSnapshotSource({ config, login: undefined, cluster: () => cluster, env, logger });
    const common = {
      source,
      backups: () => config.backups,
      hasErrors,
      verifier: () => undefined,
      records,
      env,
      logger,
    };
    for (const { backup, take } of taking.filter((each) => each.backup.name === (flags.from ?? each.backup.name))) {
      const job = createSnapshotJob({ ...common, backup, take });
      const planned = await guard(signal, async (watchdog) => await previewRetention(job, watchdog));
      const isOff = backup.directory === undefined && verifyBudget(backup) === undefined;
      const snapshots = planned.map((each) =>
        isOff && each.action === "remove" ? { ...each, ...NOT_READ_BACK } : each,
      );
      previews.push({ destination: backup.name, snapshots });
    }
  });
  io.out(flags.json ? JSON.stringify(previews, undefined, 2) : previews.map(describe).join("\n\n"));
  return EXIT.fine;
}

function describe({ destination, snapshots }: Preview): string {
  const removed = snapshots.filter(({ action }) => action === "remove").length;
  return [
    ...table(snapshots.map(({ action, name, readBack, reasons }) => [action, name, readBack, reasons.join(", ")])),
    `${destination}: after its next snapshot, it would remove ${removed} of ${snapshots.length}.`,
  ].join("\n");
}

function refuse(io: Io, why: string): number {
  io.err(`sealwatch snapshot retention: ${why}`);
  return EXIT.badInput;
}
