import type { DocumentPath } from "../lib/document/positions.ts";
import { trimTrailingSlashes } from "../lib/slashes.ts";
import { configError, type ConfigProblem } from "./check-config.ts";
import type { Backup } from "./sections/backup/backup.ts";
import { verifyBudget } from "./sections/backup/verify.ts";
import type { ClusterConfig } from "./sections/cluster.ts";

type Entry = { readonly cluster: string; readonly backup: Backup; readonly path: DocumentPath };

/** Refuses settings of a directory or of S3 that would have no effect, and warns of destinations that clusters share. */
export function checkDestinations({
  clusters,
}: {
  readonly clusters: readonly Pick<ClusterConfig, "name" | "backups">[];
}): readonly ConfigProblem[] {
  const entries = entriesOf(clusters);
  return entries.flatMap((entry) => [
    ...checkDependentSettings(entry),
    ...checkOverlap(entry, entries),
    ...checkReadBack(entry),
  ]);
}

function checkDependentSettings({ backup: { prefix, directory, s3 }, path }: Entry): readonly ConfigProblem[] {
  const need = (key: readonly string[], value: unknown, isMet: boolean, message: string) =>
    value === undefined || isMet ? [] : [configError([...path, ...key], "choice", message)];
  const ofDirectory = need(
    ["prefix"],
    prefix,
    directory !== undefined,
    "this `prefix` is for a `directory`; a bucket has its own, as in `s3.prefix`",
  );
  if (s3 === undefined) return ofDirectory;
  return [
    ...ofDirectory,
    ...need(
      ["s3", "sessionToken"],
      s3.sessionToken,
      s3.accessKeyId !== undefined,
      "`sessionToken` needs `accessKeyId` and `secretAccessKey`",
    ),
    ...need(["s3", "externalId"], s3.externalId, s3.roleArn !== undefined, "`externalId` needs `roleArn`"),
    ...need(["s3", "kmsKeyId"], s3.kmsKeyId, s3.encryption === "sse-kms", "`kmsKeyId` needs `encryption: sse-kms`"),
  ];
}

function checkReadBack({ backup, path }: Entry): readonly ConfigProblem[] {
  if (backup.take?.keep === undefined || backup.directory !== undefined || verifyBudget(backup) !== undefined)
    return [];
  const message =
    "this removes nothing, because only snapshots that were read back intact count; remove `verify: false` and `opaque`, or expire them with a lifecycle rule";
  return [{ path: [...path, "take", "keep"], rule: "no-read-back", severity: "warning", message }];
}

/**
 * Tells each destination which of its names another cluster's job may write. The prefix `prod` also covers `prod2/`,
 * whose fresh backups would hide that those of `prod` have stopped.
 */
export function withOthersPrefixes(clusters: readonly ClusterConfig[]): ClusterConfig[] {
  const entries = entriesOf(clusters);
  return clusters.map((cluster) => ({
    ...cluster,
    backups: cluster.backups.map((backup) => {
      const othersPrefixes = overlapsOf({ cluster: cluster.name, backup }, entries).map(({ prefix }) => prefix);
      return othersPrefixes.length === 0 ? backup : { ...backup, othersPrefixes };
    }),
  }));
}

function checkOverlap(entry: Entry, entries: readonly Entry[]): readonly ConfigProblem[] {
  const same = overlapsOf(entry, entries).find(({ prefix }) => prefix === rangeOf(entry.backup)?.prefix);
  if (same === undefined || entry.backup.take !== undefined) return [];
  const message = `only the snapshots that sealwatch saves count here, because any other may be of cluster ${same.cluster}; give each cluster its own prefix, such as \`prod/\` or \`prod-\``;
  return [{ path: entry.path, rule: "shared-place", severity: "warning", message }];
}

/** Other clusters' destinations inside this one. With `take`, a cluster has no outside job that could use the same names. */
function overlapsOf({ cluster, backup }: Omit<Entry, "path">, entries: readonly Entry[]) {
  const own = rangeOf(backup);
  return entries.flatMap((other) => {
    const range = rangeOf(other.backup);
    if (own === undefined || range === undefined || other.cluster === cluster) return [];
    const isInside =
      range.root === own.root &&
      range.prefix.startsWith(own.prefix) &&
      range.suffixes.some((theirs) => own.suffixes.some((ours) => theirs.endsWith(ours)));
    const isClaimed = range.prefix !== own.prefix || other.backup.take === undefined;
    return isInside && isClaimed ? [{ cluster: other.cluster, prefix: range.prefix }] : [];
  });
}

function entriesOf(clusters: readonly Pick<ClusterConfig, "name" | "backups">[]): readonly Entry[] {
  return clusters.flatMap(({ name: cluster, backups }, index) =>
    backups.map((backup, at): Entry => ({ cluster, backup, path: ["clusters", index, "backups", at] })),
  );
}

function rangeOf({ directory, prefix = "", s3, gcs, azure, suffix, otherSuffix }: Backup) {
  const range = (root: readonly (string | undefined)[], start: string) => ({
    root: root.join(" "),
    prefix: start,
    suffixes: [suffix.toLowerCase(), otherSuffix].filter((each) => each !== undefined),
  });
  if (s3 !== undefined) return range(["s3", s3.endpoint, s3.bucket], s3.prefix);
  if (gcs !== undefined) return range(["gcs", gcs.endpoint, gcs.bucket], gcs.prefix);
  if (azure !== undefined) return range(["azure", azure.endpoint, azure.account, azure.container], azure.prefix);
  return directory === undefined ? undefined : range([trimTrailingSlashes(directory)], prefix);
}
