import type { Timestamp } from "../../lib/clock.ts";
import { formatIsoTime, parseIsoTime } from "../../lib/iso-time.ts";

/** Whose snapshots these are. The id is undefined if no node reports it. */
export type Series = { readonly cluster: string; readonly clusterId: string | undefined; readonly suffix: string };

/**
 * `prod-20260301T060000Z-1f0c9a7e.snap`. The last segment is the beginning of the cluster's id, so that a listing alone
 * distinguishes the snapshots of a rebuilt cluster from those of the lost one.
 */
export function scheduledName({ cluster, clusterId, suffix }: Series, at: Timestamp): string {
  return `${cluster}-${stampOf(at)}-${shortId(clusterId) ?? "unknown"}${suffix}`;
}

/** `prod-20260301T060000Z-1f0c9a7e-job.snap`, of an outside job that runs `snapshot save`. Retention leaves it alone. */
export function jobName(series: Series, at: Timestamp): string {
  return scheduledName({ ...series, suffix: `-job${series.suffix}` }, at);
}

export function shortId(clusterId: string | undefined): string | undefined {
  return /^[0-9a-f]{8}/u.exec(clusterId ?? "")?.[0];
}

/** `start` is the key up to the time: a prefix, and the cluster's name. */
export type SeriesName = { readonly start: string; readonly id: string | undefined };

const SERIES_END = /-\d{8}T\d{6}Z-(?:(?<id>[0-9a-f]{8})|unknown)(?:-job)?$/u;

/** Reads a `scheduledName` or a `jobName` of any cluster. `stem` is the key without its suffix. */
export function parseSeriesName(stem: string): SeriesName | undefined {
  const end = SERIES_END.exec(stem);
  return end === null ? undefined : { start: stem.slice(0, end.index), id: end.groups?.["id"] };
}

/** The word `manual`, or a name that a shipped runbook gives. A person may save these without metadata. */
const ONE_OFF =
  /(?:^|[._-])(?:manual(?:$|[._-])|(?:before-upgrade|after-recovery|rebuilt|database-root|old-seal|new-seal)-\d)/iu;

/** Whether the name shows that no backup job took the snapshot. `stem` is the key without its suffix. */
export function isOneOffName(stem: string): boolean {
  return ONE_OFF.test(stem.slice(stem.lastIndexOf("/") + 1));
}

/** `prod-20260301T060000Z-manual.snap`: never a scheduled name, so retention leaves it alone. */
export function manualName({ cluster, suffix }: Omit<Series, "clusterId">, at: Timestamp): string {
  return `${cluster}-${stampOf(at)}-manual${suffix}`;
}

export function pointerName({ cluster, suffix }: Series): string {
  return `${cluster}-latest${suffix}`;
}

const STAMP = /(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z/gu;

/** The time in a key, if it is exactly the key of a scheduled snapshot of this series. */
export function scheduledAt(key: string, series: Series, keyOf: (name: string) => string): Timestamp | undefined {
  // A bucket's prefix may have a time in it too.
  return [...key.matchAll(STAMP)]
    .map(([stamp]) => parseIsoTime(stamp.replace(STAMP, "$1-$2-$3T$4:$5:$6Z")))
    .find((at) => at !== undefined && keyOf(scheduledName(series, at)) === key);
}

function stampOf(at: Timestamp): string {
  return formatIsoTime(at).replaceAll(/[-:]/gu, "");
}
