import { constants, gunzipSync } from "node:zlib";
import { NoSuchObject } from "../cloud/object-failures.ts";
import type { Timestamp } from "../lib/clock.ts";
import { FailureError, toFailure } from "../lib/failure.ts";
import { suggestion } from "../lib/nearest.ts";
import type { BackupListing, BackupObject, Flaw } from "./listing.ts";
import type { DestinationClient, BackupStorage } from "./destination-client.ts";
import type { DrillRecord } from "./drill-record.ts";
import { createOriginCheck, type RestoreOwner } from "./origin-check.ts";
import { readBackup } from "./read-backup.ts";
import { InvalidSnapshotError, type VerifiedSnapshot } from "./read-snapshot.ts";
import { readMetadata, type SnapshotMetadata } from "./snapshot-metadata.ts";
import { createByteReader } from "./snapshot/byte-reader.ts";
import { tarMembers } from "./snapshot/tar.ts";
import { packingOf, unpack } from "./snapshot/unpack.ts";

export type GoodSnapshot = {
  readonly destination: string;
  /** The destination for people: `s3://bucket/prefix`. */
  readonly where: string;
  readonly key: string;
  /** When the server wrote it, or else when it was stored. */
  readonly at: Timestamp | undefined;
  readonly read: VerifiedSnapshot;
  /** Undefined if there is none, or if it describes another file. */
  readonly metadata: SnapshotMetadata | undefined;
  /** What a person must read before a restore, because the snapshot may not be of this cluster, or may not restore. */
  readonly caution?: string | undefined;
};

/** Both lists are text, and each item begins with its destination. */
export type LastGood = {
  readonly found: GoodSnapshot | undefined;
  /** Newer snapshots that are damaged or of another cluster. */
  readonly passedOver: readonly string[];
  /** The files and destinations that could not be read. A NEWER GOOD SNAPSHOT MAY BE AMONG THEM. */
  readonly unread: readonly string[];
};

export type LastGoodSearch = {
  readonly signal: AbortSignal;
  /** Only this destination is searched. */
  readonly destination?: string | undefined;
  /** Only this file name or key is tried, however old it is. */
  readonly name?: string | undefined;
  /** Snapshots of other clusters are skipped. */
  readonly owner?: RestoreOwner | undefined;
  /** The last restore drill from a destination. */
  readonly lastDrill?: (destination: string) => Promise<DrillRecord | undefined>;
  /** Replaces `readBackup`, to keep the bytes too. An error of its own ends the search. */
  readonly verify?: (content: AsyncIterable<Uint8Array>, bytes: number | undefined) => Promise<VerifiedSnapshot>;
};

type Candidate = {
  readonly destination: string;
  readonly storage: BackupStorage;
  readonly key: string;
  readonly bytes: number | undefined;
  readonly at: Timestamp | undefined;
  readonly metadata: SnapshotMetadata | undefined;
};

/** A destination's candidates, and what is known about it without reading a snapshot. */
type CandidateList = {
  readonly candidates: readonly Candidate[];
  readonly broken?: readonly { readonly at: Timestamp; readonly text: string }[];
  /** A note on what else it may hold, reported if none of its candidates is good. */
  readonly ifExhausted?: string;
};

/**
 * Finds the newest snapshot that passes full verification. It reads one file after the other, the newest first, and
 * calls no Vault. A snapshot from before a rebuild is taken only if the cluster has no good one since. Throws `aborted`, and `not-found` for an unknown destination.
 */
export async function findLastGood(clients: readonly DestinationClient[], search: LastGoodSearch): Promise<LastGood> {
  const chosen = selectDestinations(clients, search);
  const candidateLists = await Promise.all(chosen.map(async (client) => await listCandidates(client, search)));
  const all = candidateLists.flatMap(({ candidates }) => candidates);
  const { found, failed } = await tryInOrder(all, search);
  if (search.signal.aborted) throw aborted();
  const broken = candidateLists
    .flatMap((candidateList) => candidateList.broken ?? [])
    .filter(({ at }) => at >= (found?.at ?? 0));
  const flawed = [...failed].flatMap(([{ destination, key }, verdict]) =>
    "flaw" in verdict ? `${destination}: ${key} ${verdict.flaw}` : [],
  );
  const reporting = found === undefined ? chosen.filter(({ storage }) => storage === undefined) : [];
  return {
    found: found && (await withDrillCaution(found, search)),
    passedOver: [...broken.map(({ text }) => text), ...flawed],
    unread: [
      ...candidateLists.flatMap((candidateList) => unreadOf(candidateList, failed)),
      ...reporting.map(({ name }) => `${name}: it only reports backups, and sealwatch cannot read their files`),
    ],
  };
}

/** The snapshot is not passed over, because a drill also fails for reasons of its own, such as a full scratch disk. */
async function withDrillCaution(found: GoodSnapshot, { lastDrill }: LastGoodSearch): Promise<GoodSnapshot> {
  const drill = await lastDrill?.(found.destination).catch(() => undefined);
  if (drill === undefined || drill.passed) return found;
  const failed = `Do not count on ${found.key}: the last restore drill from ${found.destination} did not pass. ${drill.summary}`;
  return { ...found, caution: [found.caution ?? [], failed].flat().join(" ") };
}

async function tryInOrder(candidates: readonly Candidate[], search: LastGoodSearch) {
  const newestFirst = candidates.toSorted((left, right) => (right.at ?? 0) - (left.at ?? 0));
  const originOf = createOriginCheck(newestFirst, search);
  const failed = new Map<Candidate, Verdict>();
  const later: Candidate[] = [];
  const attempt = async (candidate: Candidate): Promise<GoodSnapshot | undefined> => {
    const { refusal, caution } = originOf(candidate);
    const verdict = refusal === undefined ? await tryCandidate(candidate, search) : { flaw: refusal };
    if ("read" in verdict) return { ...verdict, ...(caution !== undefined && { caution }) };
    return void failed.set(candidate, verdict);
  };
  for (const candidate of newestFirst) {
    const found = originOf(candidate).isFormer === true ? void later.push(candidate) : await attempt(candidate);
    if (found !== undefined) return { found, failed };
  }
  for (const candidate of later) {
    const found = await attempt(candidate);
    if (found !== undefined) return { found, failed };
  }
  return { found: undefined, failed };
}

/** Of a destination's files it names only the first that could not be read: the others usually have the same cause. */
function unreadOf(
  { candidates, ifExhausted }: CandidateList,
  failed: ReadonlyMap<Candidate, Verdict>,
): readonly string[] {
  const doubts = candidates.flatMap((candidate) => {
    const verdict = failed.get(candidate);
    return verdict !== undefined && "doubt" in verdict ? `${candidate.destination}: ${verdict.doubt}` : [];
  });
  const isExhausted = ifExhausted !== undefined && candidates.every((candidate) => failed.has(candidate));
  return [...doubts.slice(0, 1), ...(isExhausted ? [ifExhausted] : [])];
}

function selectDestinations(
  clients: readonly DestinationClient[],
  { destination }: LastGoodSearch,
): readonly DestinationClient[] {
  const chosen = clients.filter(({ name }) => destination === undefined || name === destination);
  if (destination === undefined || chosen.length > 0) return chosen;
  const names = clients.map(({ name }) => name);
  const advice = suggestion(destination, names) || `; there are: ${names.join(", ")}`;
  const message = `cannot look for a snapshot in "${destination}": no destination has this name${advice}`;
  throw new FailureError({ reason: "not-found", retryable: false, message });
}

const FLAWS: Readonly<Record<Flaw, string>> = {
  empty: "is empty",
  "too-small": "is too small for a snapshot",
  "cut-off": "is truncated",
  "no-snapshot": "is not a snapshot",
  damaged: "is damaged",
};

async function listCandidates(client: DestinationClient, { name, signal }: LastGoodSearch): Promise<CandidateList> {
  const { name: destination, storage } = client;
  if (storage === undefined) return { candidates: [] };
  if (name !== undefined) {
    const key = name.startsWith(storage.keyOf("")) ? name : storage.keyOf(name);
    return { candidates: [{ destination, storage, key, ...(await describe(storage, { name: key }, signal)) }] };
  }
  try {
    const listing = await client.list(signal);
    const { recent, otherClusters = [], brokenSince = [] } = listing;
    const candidates: Candidate[] = [];
    for (const object of [...recent, ...otherClusters]) {
      const described = await describe(storage, object, signal);
      // Without its metadata, nothing else would keep another cluster's snapshot out.
      if (recent.includes(object) || described.metadata !== undefined)
        candidates.push({ destination, storage, key: object.name, ...described });
    }
    const untried = describeUntried(listing);
    return {
      candidates,
      broken: brokenSince.map((each) => ({
        at: each.modifiedMs,
        text: `${destination}: ${each.name} ${FLAWS[each.flaw]}`,
      })),
      ...(untried !== undefined && { ifExhausted: `${destination}: ${untried}` }),
    };
  } catch (error) {
    return { candidates: [], ifExhausted: `${destination}: ${toFailure(error).message}` };
  }
}

function describeUntried({ objects, recent, ignored }: BackupListing): string | undefined {
  if (objects > recent.length) return "older snapshots were not tried; give the name of one";
  const { suffix = 0, folder = 0, link = 0 } = ignored?.counts ?? {};
  return suffix + folder + link > 0 ? ignored?.summary : undefined;
}

async function describe(
  storage: BackupStorage,
  { name, sizeBytes: bytes, modifiedMs }: Pick<BackupObject, "name"> & Partial<BackupObject>,
  signal: AbortSignal,
): Promise<Pick<Candidate, "bytes" | "at" | "metadata">> {
  // A snapshot restores without its metadata.
  const metadata = await readMetadata(storage, name, { signal }).catch(() => undefined);
  const at = (await readWrittenAt(storage, name, signal)) ?? modifiedMs;
  return { bytes, at, metadata: bytes === undefined || bytes === metadata?.bytes ? metadata : undefined };
}

/** Enough for the first header of the archive, and too little to unpack to more than a few MiB. */
const HEAD = { start: 0, length: 2048 };

/** The time in the archive. The time of the file would make a fresh copy of an old snapshot the newest. */
async function readWrittenAt(storage: BackupStorage, key: string, signal: AbortSignal): Promise<Timestamp | undefined> {
  const unpacked = async function* (): AsyncGenerator<Uint8Array> {
    const head = Buffer.concat(await Array.fromAsync(storage.read(key, { signal, range: HEAD })));
    const start = packingOf(head) === undefined ? head : await startOfPacked(storage.read(key, { signal }), signal);
    yield gunzipSync(start, { finishFlush: constants.Z_SYNC_FLUSH });
  };
  try {
    const first = await tarMembers(createByteReader(unpacked())).next();
    return first.done === true ? undefined : first.value.modifiedAt;
  } catch {
    // Reading the whole file will say what is wrong with it.
    return undefined;
  }
}

async function startOfPacked(file: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<Buffer> {
  const snapshot = unpack(file, signal);
  try {
    return await createByteReader(snapshot).peek(HEAD.length);
  } finally {
    await snapshot.return(undefined);
  }
}

type Verdict = GoodSnapshot | { readonly flaw: string } | { readonly doubt: string } | { readonly isMissing: true };

async function tryCandidate(candidate: Candidate, search: LastGoodSearch): Promise<Verdict> {
  const { destination, storage, key, bytes, at, metadata } = candidate;
  const { signal, verify = async (content) => await readBackup(content, { signal }) } = search;
  let unreadable: unknown;
  const content = async function* (): AsyncGenerator<Uint8Array> {
    try {
      yield* storage.read(key, { signal });
    } catch (error) {
      unreadable = error;
      throw error;
    }
  };
  try {
    const read = await verify(content(), bytes);
    const isOwn = metadata?.sha256 === read.sha256;
    return { destination, where: storage.where, key, at, read, metadata: isOwn ? metadata : undefined };
  } catch (error) {
    if (signal.aborted) throw aborted();
    if (error instanceof InvalidSnapshotError || error === unreadable) return verdictOn(key, error);
    throw error;
  }
}

/** A file in an unknown format may be a good snapshot that was encrypted. */
function verdictOn(key: string, error: unknown): Verdict {
  if (error instanceof NoSuchObject) return { isMissing: true };
  if (!(error instanceof InvalidSnapshotError)) return { doubt: toFailure(error).message };
  if (error.finding === "foreign") return { doubt: `cannot verify ${key}: ${error.message}; ${error.advice}` };
  return { flaw: `is damaged: ${error.message}` };
}

function aborted(): FailureError {
  const message = "cannot find the last good snapshot: the search was stopped or ran out of time; try again";
  return new FailureError({ reason: "aborted", retryable: true, message });
}
