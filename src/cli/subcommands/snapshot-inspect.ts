import { existsSync } from "node:fs";
import type { ConfigSettings } from "../../app/load-settings.ts";
import { systemClock, systemTimers } from "../../app/system.ts";
import { readBackup, type VerifiedBackup } from "../../backup/read-backup.ts";
import { InvalidSnapshotError, type SnapshotSeal } from "../../backup/read-snapshot.ts";
import { withAzureScheme } from "../../config/backup-location.ts";
import { DEFAULT_CONFIG_FILE } from "../../config/default-file.ts";
import { formatBytes } from "../../lib/bytes.ts";
import { formatDuration } from "../../lib/duration.ts";
import { toFailure } from "../../lib/failure.ts";
import { formatIsoTime } from "../../lib/iso-time.ts";
import { plain } from "../../lib/plain-text.ts";
import { leftOutClusters, whyNoCluster } from "../choose-cluster.ts";
import { EXIT, table, type Io } from "../io.ts";
import { defaultConfigFile, type Cli } from "../options.ts";
import { createProgressLine } from "../progress-line.ts";
import { withSettings } from "../settings.ts";
import { openFile, openStandardInput, unreadable, type SnapshotSource } from "../snapshot/snapshot-source.ts";

export type InspectFlags = {
  readonly from?: string;
  readonly cluster?: string;
  readonly config?: string;
  readonly json: boolean;
};

/** Returns 0 for an intact snapshot, 1 for any other file, and 2 if it cannot be read, which says nothing about it. */
export async function snapshotInspect(cli: Cli, given: string | undefined, flags: InspectFlags): Promise<number> {
  const { io, signal } = cli;
  try {
    return await inspect(cli, await openSource(cli, given, flags), flags.json);
  } catch (error) {
    const interrupted = { reason: "aborted", message: "interrupted before the end of the snapshot" };
    const { reason, message } = signal.aborted ? interrupted : toFailure(error);
    if (flags.json) io.out(JSON.stringify({ reason, message }, undefined, 2));
    else io.err(`sealwatch: ${plain(message)}`);
    return EXIT.badInput;
  }
}

// The configuration, the destinations and the HTTP client are loaded only if they are needed, and a file needs none of them.
async function openSource(cli: Cli, given: string | undefined, flags: InspectFlags): Promise<SnapshotSource> {
  const { from, cluster, config = defaultConfigFile(cli.env) } = flags;
  if (from !== undefined) {
    const { openDestination } = await import("../snapshot/destination-source.ts");
    return await openDestination(cli, await loadConfig(cli, config, cluster), {
      destination: from,
      cluster,
      file: given,
    });
  }
  if (given === undefined || given === "")
    throw unreadable("a snapshot", "refused", "none is named; give a file, a URL, - or --from DESTINATION");
  if (cluster !== undefined) throw unreadable("a snapshot", "refused", "--cluster is only for --from; leave it out");
  if (given === "-") return openStandardInput(cli.signal);
  const url = withAzureScheme(given.trim());
  const scheme = /^([a-z][a-z0-9]*):\/\//iu.exec(url)?.[1]?.toLowerCase();
  if (scheme === undefined) return await openFile(given);
  if (!["s3", "gs", "azure"].includes(scheme)) return await openHttp(cli, url);
  const { openBucketUrl } = await import("../snapshot/destination-source.ts");
  const isConfigured = config !== DEFAULT_CONFIG_FILE || flags.config !== undefined || existsSync(config);
  return openBucketUrl(cli, isConfigured ? (await loadConfig(cli, config)).clusters : [], url);
}

async function openHttp({ env, signal }: Cli, written: string): Promise<SnapshotSource> {
  const url = URL.parse(written);
  if (url?.protocol !== "https:" && url?.protocol !== "http:")
    throw unreadable("this URL", "refused", "it is not a valid https, http, s3, gs or azure URL; check it");
  const { download, withoutQuery } = await import("../../lib/wire/download.ts");
  return { name: withoutQuery(url), ...(await download(url, { proxies: env, timers: systemTimers, signal })) };
}

/** The cluster may be gone, and its token with it: only the destination's own secrets are read, when they are used. */
async function loadConfig({ io, env }: Cli, file: string, named?: string): Promise<ConfigSettings["config"]> {
  let settings: ConfigSettings | undefined;
  await withSettings({ io, env, needsSecrets: false }, file, async (loaded) => {
    settings = loaded;
    return EXIT.fine;
  });
  if (settings === undefined) throw unreadable("the destinations", "refused", `${file} cannot be used; correct it`);
  if (named !== undefined && leftOutClusters(settings).includes(named))
    throw unreadable("the destinations", "refused", whyNoCluster(settings, named));
  return settings.config;
}

async function inspect({ io, signal }: Cli, source: SnapshotSource, json: boolean): Promise<number> {
  const name = plain(source.name);
  const progress = createProgressLine(io, systemClock, "reading", source.bytes);
  const counted = async function* (): AsyncGenerator<Uint8Array> {
    for await (const piece of source.content) {
      progress.add(piece.length);
      yield piece;
    }
  };
  try {
    reportIntact(io, name, await readBackup(counted(), { signal }).finally(progress.end), json);
    return EXIT.fine;
  } catch (error) {
    if (!(error instanceof InvalidSnapshotError)) throw error;
    const { finding, message, advice } = error;
    if (json) io.out(JSON.stringify({ source: name, whole: false, finding, message, advice }, undefined, 2));
    else io.out(`${name} is not an intact snapshot (${finding}): ${message}; ${advice}`);
    return EXIT.failed;
  }
}

const UNPACK_FIRST =
  "Size and checksum are those of the snapshot inside. Unpack it before a restore; sealwatch snapshot fetch does that.";

function reportIntact(io: Io, name: string, snapshot: VerifiedBackup, json: boolean): void {
  const { writtenAt, index, term, members, records, leases, seal, packedIn } = snapshot;
  if (json) {
    const time = writtenAt === undefined ? undefined : formatIsoTime(writtenAt);
    io.out(JSON.stringify({ source: name, whole: true, ...snapshot, writtenAt: time }, undefined, 2));
    return;
  }
  const rows = [
    ["written", writtenAt === undefined ? "unknown" : describeTime(writtenAt)],
    ["size", `${formatBytes(snapshot.bytes)}, with ${formatBytes(snapshot.stateBytes)} of state`],
    ["checksum", `sha256:${snapshot.sha256}`],
    ["raft", `index ${index}, term ${term}`],
    ["members", members?.map(({ id, isVoter }) => (isVoter ? id : `${id} (non-voter)`)).join(", ") ?? "unknown"],
    ["records", records === undefined ? "unknown" : `${records}, of which leases: ${leases}`],
    ["seal", seal?.type ?? "unknown"],
    ...(seal?.keyId === undefined ? [] : [["key id", seal.keyId]]),
  ];
  const lines = [
    packedIn === undefined
      ? `${name} is an intact snapshot.`
      : `${name} holds an intact snapshot, in ${packedIn.toReversed().join(" in ")}.`,
    "",
    ...table(rows),
    "",
    ...(packedIn === undefined ? [] : [UNPACK_FIRST]),
    `A restore needs ${describeNeeds(seal)}.`,
    "It also needs the same product, in the same or a newer version; the file names neither.",
    "Checksums cannot prove that these keys still exist, or that the file was not forged. Only a restore does.",
  ];
  for (const line of lines) io.out(line);
}

function describeTime(time: number): string {
  const age = systemClock.now() - time;
  return `${formatIsoTime(time)}, ${formatDuration(Math.abs(age))} ${age < 0 ? "in the future" : "ago"}`;
}

function describeNeeds(seal: SnapshotSeal | undefined): string {
  if (seal === undefined) return "the key shares or the auto-unseal key that the cluster had then";
  const { type, shares, threshold } = seal;
  const split = shares === undefined ? "the" : `${threshold} of the ${shares}`;
  if (type === "shamir") return `${split} key shares that the cluster had then`;
  return `the key of its ${type} seal, which recovery keys cannot replace`;
}
