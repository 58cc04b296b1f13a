import { stat } from "node:fs/promises";
import type { Backup } from "../../config/sections/backup/backup.ts";
import type { SnapshotJob } from "./job.ts";

/** The cluster's other destinations with `take`, and whether each shares its folder with this one. */
export async function siblingsOf(own: Backup, all: readonly Backup[]): ReturnType<SnapshotJob["siblings"]> {
  const here = await folderOf(own);
  const siblings = all.map(async ({ name: destination, take, ...other }) => {
    if (take === undefined || destination === own.name) return [];
    // A folder that cannot be examined may be this one.
    const isAlike = other.suffix === own.suffix && (other.directory === undefined) === (own.directory === undefined);
    const isHere = isAlike && (await folderOf(other).catch(() => here)) === here;
    return [{ destination, everyMs: take.every, keep: take.keep, isHere }];
  });
  return (await Promise.all(siblings)).flat();
}

/** Equal for two paths of one directory, and for two endpoints of one bucket. */
async function folderOf({ directory, prefix = "", s3, gcs, azure }: Omit<Backup, "name">): Promise<string> {
  if (directory === undefined) return `${(s3 ?? gcs)?.bucket ?? azure?.container}/${(s3 ?? gcs ?? azure)?.prefix}`;
  const { dev, ino } = await stat(directory, { bigint: true });
  return `${dev}:${ino}/${prefix}`;
}
