import { z } from "zod";
import { Interval } from "../../../runbook/schema.ts";
import { Azure } from "./azure.ts";
import { Gcs } from "./gcs.ts";
import { CronJob, refuseFileSettings, SnapshotAuto } from "./reports.ts";
import { S3 } from "./s3.ts";
import { Take } from "./take.ts";
import { Verify } from "./verify.ts";

/** The settings that name a destination. An entry has exactly one of them. */
export const DESTINATION_KINDS = [
  "directory",
  "s3",
  "gcs",
  "azure",
  "cronJob",
  "snapshotAuto",
] as const satisfies readonly (keyof Backup)[];

/** One backup destination. */
const RawBackup = z.strictObject({
  name: z.string().min(1).describe("Value of the label `destination`."),
  directory: z.string().min(1).optional().describe("Directory of backups. An entry names exactly one destination."),
  prefix: z
    .string()
    .regex(/^(?![.])[^/\\]*$/u, "the beginning of a file name, such as `prod-`; a folder belongs in `directory`")
    .optional()
    .describe("Only names that begin with this prefix are listed; buckets have their own, such as `s3.prefix`."),
  s3: S3.optional().describe("Bucket of S3 or a compatible server."),
  gcs: Gcs.optional().describe("Bucket of Google Cloud Storage."),
  azure: Azure.optional().describe("Container of Azure Blob Storage."),
  cronJob: CronJob.optional().describe("A Kubernetes CronJob that makes backups. It only reports: no file is seen."),
  snapshotAuto: SnapshotAuto.optional().describe(
    "Vault Enterprise's automated snapshots. It only reports: no file is seen.",
  ),
  suffix: z
    .string()
    .optional()
    .describe(
      'Ending of the name of a finished backup, in any letter case; `""` if they have none. Default: `.snap` or `.snapshot`. Packed snapshots need theirs, such as `.snap.gz`.',
    ),
  interval: Interval.optional().describe(
    "How often a backup is made; VaultBackupStale fires after two intervals without one. Default: `take.every`, else `24h`.",
  ),
  take: Take.optional().describe("Makes sealwatch take the snapshots of this destination itself."),
  refresh: Interval.prefault("5m").describe("How often the destination is listed, independently of scrapes."),
  verify: Verify.optional().describe(
    "Reads the newest backup to its end, once, and does not count a corrupt one. On by default; `false` turns it off.",
  ),
  opaque: z
    .boolean()
    .optional()
    .describe(
      "`true` if the backups are encrypted, are no snapshots, or sealwatch is not meant to read them; they are then not verified, and VaultBackupUnverified stays quiet.",
    ),
});

const DAY_MS = 86_400_000;

export const Backup = RawBackup.superRefine(refuseFileSettings).transform((backup) => ({
  ...backup,
  suffix: backup.suffix ?? ".snap",
  // OpenBao's snapshot agent names its files so.
  otherSuffix: backup.suffix === undefined ? ".snapshot" : undefined,
  interval: backup.interval ?? backup.take?.every ?? DAY_MS,
}));

/** `othersPrefixes` begin the names below which an outside job may also write for another configured cluster. */
export type Backup = z.infer<typeof Backup> & { readonly othersPrefixes?: readonly string[] };
