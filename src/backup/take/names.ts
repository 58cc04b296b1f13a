import type { Timestamp } from "../../lib/clock.ts";
import { formatIsoTime, parseIsoTime } from "../../lib/iso-time.ts";

/** Whose snapshots these are. The id is undefined if no node reports it. */
export type Series = { readonly cluster: string; readonly clusterId: string | undefined; readonly suffix: string };

/**
 * `prod-20260301T060000Z-1f0c9a7e.snap`. The last segment is the beginning of the cluster's id, so that a listing alone
 * distinguishes the snapshots of a rebuilt cluster from those of the lost one.
 */
export function scheduledName({ cluster, clusterId, suffix }: Series, at: Timestamp): string {
  return `${cluster}-${stampOf(at)}-${/^[0-9a-f]{8}/u.exec(clusterId ?? "")?.[0] ?? "unknown"}${suffix}`;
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
