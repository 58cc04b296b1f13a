import pMap from "p-map";
import { toFailure } from "../lib/failure.ts";
import type { BackupStorage } from "./destination-client.ts";
import { suffixFor, type BackupListing, type BackupObject, type Suffixes } from "./listing.ts";
import { ownershipOf, type Owner, type Ownership } from "./ownership.ts";
import { readMetadata, type SnapshotMetadata } from "./snapshot-metadata.ts";
import { isOneOffName, parseSeriesName, shortId, type SeriesName } from "./take/names.ts";

/** Whose snapshot a file is, and whether it was taken outside the backup job. */
type Attributed = { readonly ownership: Ownership; readonly isOneOff: boolean };

/** What a listing consults for each entry. It reads nothing. */
export type Attribution = {
  /** A full listing calls this first, so that deleted files are forgotten. */
  readonly restart: () => void;
  /** False for a metadata file whose time and size `noteMetadata` does not need. */
  readonly needsDetails: (name: string) => boolean;
  readonly noteMetadata: (file: BackupObject) => void;
  readonly of: (backup: BackupObject) => Attributed;
  readonly isOwnPointer: (name: string) => boolean;
};

export type AttributionOptions = Suffixes & {
  /** Called for each listing. Without it, every snapshot is the cluster's own. */
  readonly owner?: ((signal: AbortSignal) => Promise<Owner | undefined>) | undefined;
  /** sealwatch's snapshot agent is the backup job here, so every other snapshot is a one-off. */
  readonly hasAgent?: boolean | undefined;
  /** Another cluster's job may write names that begin like this, so such a file counts only with its metadata. */
  readonly othersPrefixes?: readonly string[] | undefined;
};

type Options = AttributionOptions & { readonly storage: BackupStorage; readonly parallelReads: number };

/** With `isChanged`, the results of earlier walks are outdated. */
type Walk = (attribution: Attribution, walk: { signal: AbortSignal; isChanged: boolean }) => Promise<BackupListing>;

/** What the metadata files say. `series` has the series of snapshots for which at least one such file exists. */
type Evidence = {
  readonly owner: Owner | undefined;
  readonly series: ReadonlyMap<string, SeriesName>;
  readonly metadata: ReadonlyMap<string, SnapshotMetadata | undefined>;
};

/**
 * Lists a destination without the snapshots of other clusters. A walk sees a snapshot and its metadata file in any
 * order, and keeps only the newest snapshots. So it uses the evidence of the walk before it, and is repeated if it has
 * found evidence that changes its result.
 */
export function listWithAttribution(options: Options, walk: Walk): (signal: AbortSignal) => Promise<BackupListing> {
  const readAll = createMetadataReader(options);
  const files = new Map<string, BackupObject>();
  const series = new Map<string, SeriesName>();
  let evidence: Evidence = { owner: undefined, series: new Map(), metadata: new Map() };
  const attribution: Attribution = {
    restart: () => {
      files.clear();
      series.clear();
    },
    needsDetails: (name) => seriesOf(snapshotOf(name), options) === undefined,
    noteMetadata: (file) => {
      const found = seriesOf(snapshotOf(file.name), options);
      if (found === undefined) files.set(snapshotOf(file.name), file);
      else series.set(keyOf(found), found);
    },
    of: (backup) => attribute(backup, evidence, options),
    isOwnPointer: (name) => isOwnPointer(name, evidence, options),
  };
  const update = (next: Partial<Evidence>): boolean => {
    const before = effectOf(evidence, options);
    evidence = { ...evidence, ...next };
    return effectOf(evidence, options) !== before;
  };
  return async (signal) => {
    const listing = await walk(attribution, { signal, isChanged: update({ owner: await options.owner?.(signal) }) });
    const isChanged = update({ series: new Map(series), metadata: await readAll(new Map(files), signal) });
    return isChanged ? await walk(attribution, { signal, isChanged }) : listing;
  };
}

/** A file that nothing describes is the work of an outside job. */
function ownershipByName(name: string, { othersPrefixes = [] }: Options): Ownership {
  return othersPrefixes.some((prefix) => name.startsWith(prefix)) ? "foreign" : "own";
}

function attribute(
  { name, sizeBytes }: Pick<BackupObject, "name" | "sizeBytes">,
  evidence: Evidence,
  options: Options,
): Attributed {
  const series = seriesOf(name, options);
  const byName = ownershipByName(name, options);
  if (series !== undefined) {
    // An outside job may use the same form of name, but writes no metadata.
    const ownership = evidence.series.has(keyOf(series)) ? seriesOwnership(series, evidence, options) : byName;
    return { ownership, isOneOff: false };
  }
  const described = evidence.metadata.get(name);
  // A job may have overwritten the file that the metadata describes.
  const metadata = described?.bytes === sizeBytes ? described : undefined;
  const isOneOff = options.hasAgent === true || metadata?.oneOff === true || isOneOffName(stemOf(name, options));
  return { ownership: metadata && evidence.owner ? ownershipOf(metadata, evidence.owner) : byName, isOneOff };
}

/** In a bucket, `prod2-latest.snap` is a copy of the newest snapshot of prod2, and has no metadata. */
function isOwnPointer(name: string, evidence: Evidence, options: Options): boolean {
  const writers = [...evidence.series.values()].filter(({ start }) => stemOf(name, options) === `${start}-latest`);
  if (writers.length === 0) return ownershipByName(name, options) === "own";
  return writers.some((each) => seriesOwnership(each, evidence, options) === "own");
}

function seriesOwnership({ start, id }: SeriesName, { owner }: Evidence, { storage }: Options): Ownership {
  if (owner === undefined) return "own";
  const hasOurName = start === storage.keyOf(owner.cluster) || `/${start}`.endsWith(`/${owner.cluster}`);
  const taken = { cluster: hasOurName ? owner.cluster : start, clusterId: id };
  return ownershipOf(taken, { ...owner, clusterId: shortId(owner.clusterId) });
}

/** Equal for two sets of evidence that lead to the same listing. */
function effectOf(evidence: Evidence, options: Options): string {
  const series = [...evidence.series].map(([key, each]) => [key, seriesOwnership(each, evidence, options)]);
  const files = [...evidence.metadata].flatMap(([name, metadata]) => {
    const resultFor = (sizeBytes: number): string => JSON.stringify(attribute({ name, sizeBytes }, evidence, options));
    const result = resultFor(metadata?.bytes ?? -1);
    return result === resultFor(-1) ? [] : `${name} ${metadata?.bytes} ${result}`;
  });
  const isShared = options.othersPrefixes !== undefined || series.some(([, ownership]) => ownership !== "own");
  return [...(isShared ? series.map(String) : []), ...files].toSorted().join("\n");
}

/** The right to read may come later, but each denial is audited. */
const RETRY_EVERY = 12;

/** Reads each metadata file once, and again if it has changed. */
function createMetadataReader({ storage, parallelReads }: Options) {
  const cache = new Map<string, { readonly stamp: string; readonly metadata: SnapshotMetadata | undefined }>();
  let listings = 0;
  return async (files: ReadonlyMap<string, BackupObject>, signal: AbortSignal): Promise<Evidence["metadata"]> => {
    const retries = ++listings % RETRY_EVERY === 0;
    for (const [name, { metadata }] of cache)
      if (!files.has(name) || (retries && metadata === undefined)) cache.delete(name);
    const refresh = async ([name, { modifiedMs, sizeBytes }]: readonly [string, BackupObject]): Promise<void> => {
      const stamp = `${modifiedMs} ${sizeBytes}`;
      if (cache.get(name)?.stamp === stamp) return;
      cache.set(name, { stamp, metadata: await readMetadata(storage, name, { signal }).catch(ignoreLasting) });
    };
    await pMap(files, refresh, { concurrency: parallelReads });
    return new Map([...cache].map(([name, { metadata }]) => [name, metadata]));
  };
}

/** Metadata that is denied, archived or corrupt says nothing. A failure that may pass fails the listing. */
function ignoreLasting(error: unknown): undefined {
  if (!["denied", "refused", "invalid-answer"].includes(toFailure(error).reason)) throw error;
}

function snapshotOf(metadataName: string): string {
  return metadataName.slice(0, -".json".length);
}

function stemOf(name: string, suffixes: Suffixes): string {
  return name.slice(0, name.length - suffixFor(name, suffixes).length);
}

/** The name of a scheduled snapshot has the cluster's id, so thousands of them need no metadata file to be read. */
function seriesOf(name: string, suffixes: Suffixes): SeriesName | undefined {
  return parseSeriesName(stemOf(name, suffixes));
}

function keyOf({ start, id }: SeriesName): string {
  return `${start} ${id}`;
}
