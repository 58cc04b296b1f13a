import type { SnapshotFinding } from "./read-snapshot.ts";

export type BackupObject = {
  /** File name in its directory, or the whole key in its bucket. */
  readonly name: string;
  /** The bytes of a file name that is not UTF-8; `name` then shows them as `\xe4`. */
  readonly rawName?: Uint8Array;
  readonly modifiedMs: number;
  /** When the server wrote the snapshot, if the file is much newer than that, as a copy is. */
  readonly takenMs?: number;
  readonly sizeBytes: number;
  /** Equal for two names of the same content (S3's ETag, a hard link's inode); undefined if unknown. */
  readonly content?: string | undefined;
  /** A file's inode change time. Unlike `modifiedMs`, it also changes if a copy with the same time replaces the file. */
  readonly changedMs?: number;
  /** A person or a run took it. It can be restored, but does not show that the backup job works. */
  readonly isOneOff?: true;
};

/** Why an object with a backup's name is not one. `no-snapshot` is mostly text, such as an error page. */
export type Flaw = "empty" | "too-small" | "cut-off" | "no-snapshot" | "damaged";

/** The finding of a full read, for an object whose flaw is `damaged`. */
export type Damage = { readonly finding: Exclude<SnapshotFinding, "foreign">; readonly why: string };

/**
 * Why an object counts as a backup by its name and size alone. `unknown-format` is encrypted, packed by another
 * program, or damaged. `budget` is too large for what verification may still read today.
 */
export type UnverifiedReason = "unreadable" | "archived" | "unknown-format" | "budget";

/** The results of the content check, by name. An object in neither map begins and ends like a snapshot. */
export type Findings = {
  readonly flaws: ReadonlyMap<string, Flaw>;
  readonly doubts: ReadonlyMap<string, UnverifiedReason>;
  readonly packed?: ReadonlySet<string>;
  /** The `takenMs` of the objects that have one. */
  readonly takenMs?: ReadonlyMap<string, number>;
};

/**
 * The snapshot of a new, empty cluster has over ten times as much, and it is ciphertext, which no program packs
 * smaller. While its KMS is down a server sends 10 bytes, and encrypting those adds a few hundred.
 */
export const SMALLEST_BYTES = 1024;

export type BrokenBackup = Pick<BackupObject, "name" | "modifiedMs"> & {
  readonly flaw: Flaw;
  readonly damage?: Damage;
};

/** Why an entry is skipped: it has another `suffix`, is a `folder` or a symbolic `link`, or may be of another `cluster`. */
export type IgnoreReason = "suffix" | "folder" | "link" | "cluster";

/** Entries that a listing skipped. */
export type Ignored = {
  readonly counts: Readonly<Record<IgnoreReason, number>>;
  /** For people: `ignored: 2 files that do not end in .snap (such as "vault.snap.gz")`. */
  readonly summary: string;
};

/** The status that a backup job reports. No file was seen, so there is no size, count or content. */
export type BackupReport = {
  /** In Unix milliseconds. `unknown`: the last attempt failed, and the job reports nothing about earlier ones. */
  readonly lastSuccess: number | "never" | "unknown";
  /** Why no newer success is to be expected. `text` is for people, and may quote the server. */
  readonly trouble?: { readonly reason: "failed" | "suspended"; readonly text: string };
};

/** Always covers the whole destination: an incomplete listing fails instead. */
export type BackupListing = {
  /** Only from a destination that has no files to show. The other fields are then empty, and say NOTHING about backups. */
  readonly report?: BackupReport;
  /** Number of finished backups, not counting `latest` pointers. */
  readonly objects: number;
  /** Number of objects that are still being written, were left half-written, or are not snapshots. */
  readonly partialObjects: number;
  /** Broken backups newer than `newest`, newest first. Absent if there are none. */
  readonly brokenSince?: readonly BrokenBackup[];
  readonly ignored?: Ignored;
  readonly newest: BackupObject | undefined;
  /** Absent if `newest` begins and ends like a snapshot, or if there is none. */
  readonly doubt?: UnverifiedReason;
  /** `newest` is a gzip, zstd or tar around something, so only a full read can verify it. */
  readonly isPacked?: true;
  /** The newest backup whose content differs from that of `newest`. */
  readonly previous: BackupObject | undefined;
  /** The newest good backups, newest first, each with another content: at most eight of the job, and eight one-offs. */
  readonly recent: readonly BackupObject[];
  /** Snapshots with another cluster id: the newest eight that have this cluster's name, and the newest of the rest. */
  readonly otherClusters?: readonly BackupObject[];
  /** Classified by its name and size alone. Undefined if there is none, or if the destination does not report it. */
  readonly oldest: BackupObject | undefined;
  /** Whether `latest` refers to the newest backup, or to the job's newest; undefined if there is no `latest`. */
  readonly pointerCurrent: boolean | undefined;
};

/** A directory or bucket that receives backups. */
export type BackupDestination = {
  /** Label `destination`. */
  readonly name: string;
  /**
   * Lists everything or throws `FailureError`; an empty destination is not an error. Ends soon after an abort, unless a
   * system call hangs.
   */
  readonly list: (signal: AbortSignal) => Promise<BackupListing>;
};

export type NameKind = "backup" | "pointer" | "partial" | "metadata" | "other";

export type Suffixes = {
  /** The suffix of a finished backup's name. */
  readonly suffix: string;
  /** A suffix that counts as well. */
  readonly otherSuffix?: string | undefined;
};

/** The suffix by which to classify a name. */
export function suffixFor(name: string, { suffix, otherSuffix }: Suffixes): string {
  if (otherSuffix === undefined) return suffix;
  const lower = name.toLowerCase();
  return lower.endsWith(otherSuffix) || lower.endsWith(`${otherSuffix}.json`) ? otherSuffix : suffix;
}

/** Extensions that upload and copy tools give to unfinished files: `x.snap.tmp`, `x.part`. */
const UNFINISHED = /[.](?:tmp|temp|part|partial|incomplete)$/u;

/** `latest` alone, or as the last word: `vault-latest`. */
const LATEST = /(?:^|[._-])latest$/u;

/**
 * Classifies by the last part of the path, in any letter case. Only the word `latest` makes a pointer: a name without a
 * date, such as a `vault.snap` that is overwritten every night, is a backup. `prefix` is the one that `name` begins with.
 */
export function kindOfName(name: string, suffix: string, prefix = ""): NameKind {
  const base = name.slice(name.lastIndexOf("/") + 1).toLowerCase();
  const ending = suffix.toLowerCase();
  if (UNFINISHED.test(base) || isRsyncTempFile(base, ending)) return "partial";
  if (base.endsWith(`${ending}.json`)) return "metadata";
  if (ending === "" ? !isBare(base) : !base.endsWith(ending)) return "other";
  return namesLatest(name, suffix, prefix) ? "pointer" : "backup";
}

/** rsync writes `.x.snap.Ab3dEf` first. */
function isRsyncTempFile(base: string, ending: string): boolean {
  return base.startsWith(".") && (ending === "" ? /^[.].+[.][a-z0-9]{6}$/u.test(base) : base.includes(ending));
}

/** `.gz` and `.sha256` are extensions; what follows the last dot of a date, such as `.2026` or `.000Z`, is not. */
const EXTENSION = /[.][a-z][a-z0-9]{0,9}$/u;

/** Last words of the files that lie beside backups and have no extension either. */
const COMPANION = /(?:^|[._-])(?:readme|license|notes|manifest|lock|logs?|(?:md5|sha\d+)(?:sums?)?|(?:check)?sums?)$/u;

function isBare(base: string): boolean {
  return base !== "" && !base.startsWith(".") && !EXTENSION.test(base) && !COMPANION.test(base);
}

/** Whether a name, with or without the suffix, means the newest backup: `latest`, `vault-latest.snap`. */
export function namesLatest(name: string, suffix: string, prefix = ""): boolean {
  const [lower, ending] = [name.toLowerCase(), suffix.toLowerCase()];
  const stem = lower.endsWith(ending) ? lower.slice(0, lower.length - ending.length) : lower;
  return LATEST.test(stem.slice(stem.lastIndexOf("/") + 1)) || stem === `${prefix.toLowerCase()}latest`;
}
