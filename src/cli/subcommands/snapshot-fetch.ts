import path from "node:path";
import { peekRecords } from "../../app/peek-records.ts";
import { openLastGood } from "../../app/last-good.ts";
import type { ConfigSettings } from "../../app/load-settings.ts";
import { systemClock } from "../../app/system.ts";
import type { GoodSnapshot, LastGood, LastGoodSearch } from "../../backup/last-good.ts";
import { createDirectoryStorage } from "../../backup/destinations/directory-storage.ts";
import { unpack } from "../../backup/snapshot/unpack.ts";
import { writeVerified } from "../../backup/stored-snapshots.ts";
import { formatBytes } from "../../lib/bytes.ts";
import { identifyCluster } from "../../vocabulary/identify-cluster.ts";
import { formatIsoTime } from "../../lib/iso-time.ts";
import { readDrillRecords } from "../../runs/store/drill-records.ts";
import { chooseCluster } from "../choose-cluster.ts";
import { EXIT, table, type Io } from "../io.ts";
import type { Cli } from "../options.ts";
import { createProgressLine } from "../progress-line.ts";
import { withCluster } from "../snapshot/with-cluster.ts";

export type FetchFlags = {
  readonly cluster?: string;
  readonly from?: string;
  readonly snapshot?: string;
  readonly json: boolean;
};

/** Copies the last good snapshot, or the named one, into a new file. Returns 1 if there is none. Vault may be down. */
export async function snapshotFetch(cli: Cli, settings: ConfigSettings, file: string, flags: FetchFlags) {
  const { io, env, signal } = cli;
  const chosen = chooseCluster(settings, flags.cluster);
  if (typeof chosen === "string") {
    io.err(`sealwatch snapshot fetch: ${chosen}`);
    return EXIT.badInput;
  }
  const { name: cluster } = chosen;
  const owner = await withCluster(
    { config: chosen, store: settings.config.store, env },
    async (opened) => await identifyCluster(opened, signal),
  );
  const lastDrill = async (destination: string) =>
    await peekRecords(settings.config.store, env, async (get) => await readDrillRecords(get)(cluster, destination));
  const search = { signal, owner, lastDrill, destination: flags.from, name: flags.snapshot, verify: copyTo(file, cli) };
  const result = await openLastGood(settings.config, { env })(cluster, search);
  const { found, passedOver, unread } = result;
  for (const text of passedOver) io.err(`passed over: ${text}`);
  for (const text of unread) io.err(`could not be read: ${text}`);
  if (flags.json) io.out(JSON.stringify(toJson(file, result), undefined, 2));
  if (found === undefined) {
    io.err(`sealwatch: cannot fetch a snapshot of ${cluster}: ${whyNone(result, flags)}`);
    return EXIT.failed;
  }
  if (!flags.json) reportFetched(io, file, found);
  if (found.caution !== undefined) io.err(`sealwatch: ${found.caution}`);
  if (unread.length > 0 && flags.snapshot === undefined)
    io.err("sealwatch: a newer snapshot may be among what could not be read");
  return EXIT.fine;
}

/**
 * The file appears only when a snapshot has verified, so a damaged one leaves room for the next. It is the snapshot
 * without a job's packing, as a server takes it.
 */
function copyTo(file: string, { io, signal }: Cli): NonNullable<LastGoodSearch["verify"]> {
  const directory = createDirectoryStorage(path.dirname(path.resolve(file)));
  return async (content, bytes) => {
    const progress = createProgressLine(io, systemClock, "fetching", bytes);
    const counted = async function* (): AsyncGenerator<Uint8Array> {
      for await (const piece of content) {
        progress.add(piece.length);
        yield piece;
      }
    };
    return await writeVerified(directory, path.basename(file), unpack(counted(), signal), signal).finally(progress.end);
  };
}

function whyNone({ passedOver, unread }: LastGood, { snapshot }: FetchFlags): string {
  if (unread.length > 0) return "no intact one is among what could be read; repair what could not, and try again";
  if (snapshot === undefined) return "it has no intact one; name a file with --snapshot, or look for a copy elsewhere";
  const why = passedOver.length > 0 ? `${snapshot} cannot be used` : `there is no ${snapshot}`;
  return `${why}; leave out --snapshot to get the last good one`;
}

function toJson(file: string, { found, passedOver, unread }: LastGood) {
  if (found === undefined) return { fetched: false, passedOver, unread };
  const { destination, where, key, at, read, metadata, caution } = found;
  const { bytes, sha256, index, leases, seal } = read;
  const { product, version, clusterId } = metadata ?? {};
  const time = at === undefined ? undefined : formatIsoTime(at);
  const facts = { time, bytes, sha256, index, leases, seal, product, version, clusterId };
  return { fetched: true, file, destination, where, key, ...facts, caution, passedOver, unread };
}

function reportFetched(io: Io, file: string, { where, key, at, read, metadata }: GoodSnapshot): void {
  const { product, version = "", clusterId = "unknown" } = metadata ?? {};
  const rows = [
    ["written", at === undefined ? "unknown" : formatIsoTime(at)],
    ["size", formatBytes(read.bytes)],
    ["checksum", `sha256:${read.sha256}`],
    ["raft index", String(read.index)],
    ["seal", read.seal?.type ?? "unknown"],
    ["server", product === undefined ? "unknown" : `${product} ${version}`],
    ["cluster id", clusterId],
  ];
  for (const line of [`${file} is a verified copy of ${key} in ${where}.`, "", ...table(rows)]) io.out(line);
}
