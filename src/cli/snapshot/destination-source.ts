import { openDestinationClient } from "../../app/backups.ts";
import type { BackupStorage } from "../../backup/destination-client.ts";
import { parseBucketUrl } from "../../config/backup-location.ts";
import type { Config } from "../../config/schema.ts";
import { Backup } from "../../config/sections/backup/backup.ts";
import type { ClusterConfig } from "../../config/sections/cluster.ts";
import { suggestion } from "../../lib/nearest.ts";
import type { Cli } from "../options.ts";
import { unreadable, type SnapshotSource } from "./snapshot-source.ts";
import { withCluster } from "./with-cluster.ts";

type Clusters = readonly Pick<ClusterConfig, "name" | "backups">[];

type BackupSelector = {
  readonly destination: string;
  readonly cluster?: string | undefined;
  readonly file?: string | undefined;
};

/** Opens the newest backup of a configured destination, or the named file in it. */
export async function openDestination(
  cli: Cli,
  { clusters, store }: Pick<Config, "clusters" | "store">,
  wanted: BackupSelector,
): Promise<SnapshotSource> {
  const { io, env, signal } = cli;
  const { config, backup } = chooseBackup(clusters, wanted);
  const { storage } = openDestinationClient(backup, { env });
  if (storage === undefined)
    throw unreadable(
      wanted.destination,
      "refused",
      "it only reports backups and holds no files; name the destination that stores them",
    );
  const { file } = wanted;
  if (file !== undefined)
    return openObject(storage, file.startsWith(storage.keyOf("")) ? file : storage.keyOf(file), signal);
  const {
    newest,
    brokenSince = [],
    ignored,
  } = await withCluster(
    { config, store, env },
    async (cluster) => await openDestinationClient(backup, { env, cluster: () => cluster }).list(signal),
  );
  const [broken] = brokenSince;
  // The listing skips a broken file, but here the last job's result is the one to inspect.
  const latest = broken ?? newest;
  if (latest === undefined)
    throw unreadable(storage.where, "not-found", `it holds no backup; ${ignored?.summary ?? "check the backup job"}`);
  if (broken !== undefined && newest !== undefined)
    io.err(`sealwatch: the newest file looks broken; the newest that looks intact is ${nameOf(storage, newest.name)}`);
  return { ...openObject(storage, latest.name, signal), bytes: latest === newest ? newest.sizeBytes : undefined };
}

function chooseBackup(
  clusters: readonly ClusterConfig[],
  { destination, cluster }: BackupSelector,
): { readonly config: ClusterConfig; readonly backup: Backup } {
  const names = clusters.map(({ name }) => name);
  if (cluster !== undefined && !names.includes(cluster))
    throw unreadable(destination, "not-found", `there is no cluster "${cluster}"${suggestion(cluster, names)}`);
  const backups = clusters
    .filter(({ name }) => cluster === undefined || name === cluster)
    .flatMap((config) => config.backups.map((backup) => ({ config, backup })));
  const [found, other] = backups.filter(({ backup }) => backup.name === destination);
  if (other !== undefined)
    throw unreadable(destination, "refused", "several clusters have this destination; name one with --cluster");
  if (found !== undefined) return found;
  const advice =
    suggestion(destination, [...new Set(backups.map(({ backup }) => backup.name))]) || "; see clusters[].backups";
  throw unreadable(destination, "not-found", `there is no such destination${advice}`);
}

/** Opens an object with the settings of a configured destination in the same bucket, or else with the SDK's default login. */
export function openBucketUrl({ io, env, signal }: Cli, clusters: Clusters, url: string): SnapshotSource {
  const { root = "", key = "", settings } = parseBucketUrl(url, env) ?? {};
  if (key === "" || key.endsWith("/"))
    throw unreadable(url, "refused", "it names no object; add its key, or name a destination with --from");
  const [configured] = clusters
    .flatMap(({ name: cluster, backups }) =>
      backups.flatMap((backup) => {
        const { storage } = openDestinationClient(backup, { env });
        if (storage === undefined || rootOf(storage) !== root) return [];
        const fit = key.startsWith(storage.keyOf("")) ? storage.where.length : 0;
        return [{ storage, fit, owner: `${backup.name} of ${cluster}` }];
      }),
    )
    .toSorted((left, right) => right.fit - left.fit);
  if (configured !== undefined) {
    io.err(`sealwatch: reading with the settings of the destination ${configured.owner}`);
    return openObject(configured.storage, key, signal);
  }
  const parsed = Backup.safeParse({ name: url, ...settings });
  const storage = parsed.success ? openDestinationClient(parsed.data, { env }).storage : undefined;
  if (storage === undefined) throw unreadable(url, "refused", `${root} is not a valid name; check the URL`);
  return openObject(storage, key, signal);
}

function openObject(storage: BackupStorage, key: string, signal: AbortSignal): SnapshotSource {
  return { name: nameOf(storage, key), content: storage.read(key, { signal }) };
}

function nameOf(storage: BackupStorage, key: string): string {
  return rootOf(storage) + key;
}

/** The directory or the bucket without its prefix, and with a slash at its end. */
function rootOf({ where, keyOf }: BackupStorage): string {
  return where.slice(0, where.length - keyOf("").length).replace(/\/?$/u, "/");
}
