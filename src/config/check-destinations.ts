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
  const entries = clusters.flatMap(({ name: cluster, backups }, index) =>
    backups.map((backup, at): Entry => ({ cluster, backup, path: ["clusters", index, "backups", at] })),
  );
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

/** The prefix `prod` also covers `prod2/`, whose fresh backups would hide that those of `prod` have stopped. */
function checkOverlap({ cluster, backup, path }: Entry, entries: readonly Entry[]): readonly ConfigProblem[] {
  const own = rangeOf(backup);
  const covered = entries.find((other) => {
    const range = rangeOf(other.backup);
    if (own === undefined || range === undefined || other.cluster === cluster) return false;
    return (
      range.root === own.root &&
      range.prefix.startsWith(own.prefix) &&
      range.suffixes.some((theirs) => own.suffixes.some((ours) => theirs.endsWith(ours)))
    );
  });
  if (covered === undefined) return [];
  const message = `the backups of cluster ${covered.cluster} count here too; give each cluster a prefix that does not begin another's, such as \`prod/\` or \`prod-\``;
  return [{ path, rule: "shared-place", severity: "warning", message }];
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
