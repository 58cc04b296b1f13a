import path from "node:path";
import { openDestinationClient } from "../../app/backups.ts";
import type { ConfigSettings } from "../../app/load-settings.ts";
import { createSnapshotSource } from "../../app/snapshot-source.ts";
import { systemClock, systemTimers } from "../../app/system.ts";
import type { BackupStorage } from "../../backup/destination-client.ts";
import { createDirectoryDestination } from "../../backup/destinations/directory.ts";
import { writeMetadata, type SnapshotOrigin } from "../../backup/snapshot-metadata.ts";
import { jobName, manualName } from "../../backup/take/names.ts";
import { createStallGuard, STALL_MS } from "../../backup/take/stall-guard.ts";
import { takeSnapshot, type SnapshotSource, type TakenSnapshot } from "../../backup/take/take-snapshot.ts";
import type { Take } from "../../config/sections/backup/take.ts";
import type { ClusterConfig } from "../../config/sections/cluster.ts";
import { formatBytes } from "../../lib/bytes.ts";
import { toFailure } from "../../lib/failure.ts";
import { silentLogger } from "../../lib/logger.ts";
import { suggestion } from "../../lib/nearest.ts";
import { chooseCluster } from "../choose-cluster.ts";
import { EXIT, reportFailure, type Io } from "../io.ts";
import type { Cli } from "../options.ts";
import { createProgressLine } from "../progress-line.ts";
import type { Env } from "../settings.ts";
import { withCluster } from "../snapshot/with-cluster.ts";

export type SaveFlags = {
  readonly file: string | undefined;
  readonly cluster?: string | undefined;
  readonly to?: string | undefined;
  /** A backup job runs the command. */
  readonly scheduled?: boolean | undefined;
  readonly json: boolean;
};

type Target = {
  readonly storage: BackupStorage;
  readonly nameOf: (origin: SnapshotOrigin) => string;
  readonly isOneOff: boolean;
  readonly login: Take | undefined;
};

/** Takes one snapshot now. It needs no store, takes no lock, and neither moves the pointer nor removes anything. */
export async function snapshotSave(cli: Cli, settings: ConfigSettings, flags: SaveFlags): Promise<number> {
  const { io, env } = cli;
  const config = chooseCluster(settings, flags.cluster);
  if (typeof config === "string") return refuse(io, config);
  const target = chooseTarget(config, flags, env);
  if (typeof target === "string") return refuse(io, target);
  const logger = silentLogger;
  try {
    await withCluster({ config, store: settings.config.store, env }, async (cluster) => {
      const source = createSnapshotSource({ config, login: target.login, cluster: () => cluster, env, logger });
      report(io, target.storage, await save(cli, source, target), flags.json);
    });
    return EXIT.fine;
  } catch (error) {
    reportFailure(io, error);
    const { reason, message } = toFailure(error);
    if (flags.json) io.out(JSON.stringify({ saved: false, reason, message }, undefined, 2));
    return EXIT.failed;
  }
}

function refuse(io: Io, why: string): number {
  io.err(`sealwatch snapshot save: ${why}`);
  return EXIT.badInput;
}

/** A string says why there is none. */
function chooseTarget({ name: cluster, backups }: ClusterConfig, flags: SaveFlags, env: Env): Target | string {
  const { file, to } = flags;
  const isOneOff = flags.scheduled !== true;
  const login = backups.find(({ take }) => take?.token !== undefined || take?.auth !== undefined)?.take;
  if (file !== undefined) {
    if (to !== undefined) return "give a file or --to, not both";
    if (file === "-" || file === "" || file.endsWith(path.sep)) return `"${file}" is not the name of a file`;
    const { dir: directory, base, ext: suffix } = path.parse(path.resolve(file));
    return {
      storage: createDirectoryDestination({ name: file, directory, suffix }).storage,
      nameOf: () => base,
      isOneOff,
      login,
    };
  }
  const storing = backups.flatMap((backup) => {
    const { storage } = openDestinationClient(backup, { env });
    return storage === undefined ? [] : [{ ...backup, storage }];
  });
  const chosen = storing.find(({ name }) => to === undefined || name === to);
  if (chosen !== undefined) {
    const { storage, suffix, take } = chosen;
    const nameOf = ({ clusterId, takenAt }: SnapshotOrigin): string =>
      (isOneOff ? manualName : jobName)({ cluster, clusterId, suffix }, takenAt);
    return { storage, nameOf, isOneOff, login: take ?? login };
  }
  if (to === undefined) return `${cluster} has no destination for snapshots in clusters[].backups; give a file`;
  if (backups.some(({ name }) => name === to)) return `the destination ${to} only reports backups, and stores none`;
  const names = storing.map(({ name }) => name);
  return `${cluster} has no destination "${to}"${suggestion(to, names)}`;
}

async function save({ io, signal }: Cli, source: SnapshotSource, target: Target): Promise<TakenSnapshot> {
  const { storage, nameOf, isOneOff } = target;
  const task = `save a snapshot of ${source.cluster} in ${storage.where}`;
  const guard = createStallGuard({ task, limitMs: STALL_MS, timers: systemTimers });
  const progress = createProgressLine(io, systemClock, "saving");
  const request = { source, storage, nameOf, clock: systemClock, onBytes: progress.add };
  const saved = await guard(signal, async (watchdog) => await takeSnapshot(request, watchdog)).finally(progress.end);
  const taken = { ...saved, metadata: { ...saved.metadata, oneOff: isOneOff } };
  await guard(signal, async (watchdog) => {
    watchdog.waitFor(storage.where);
    await writeMetadata(storage, taken.key, taken.metadata, watchdog);
  }).catch((error: unknown) => io.err(`sealwatch: the snapshot has no metadata: ${toFailure(error).message}`));
  return taken;
}

function report(io: Io, { where }: BackupStorage, { name, metadata }: TakenSnapshot, json: boolean): void {
  const { cluster, node, bytes, index, sha256 } = metadata;
  if (json) {
    // Redaction would take the checksum for a key share.
    io.exact(`${JSON.stringify({ saved: true, name, where, ...metadata }, undefined, 2)}\n`);
    return;
  }
  io.out(`Saved and verified ${name} in ${where}.`);
  io.out(`It is from ${node} of ${cluster}: ${formatBytes(bytes)}, up to raft index ${index}, sha256:${sha256}`);
}
