/** BackupObject is one finished backup as a listing tells of it. */
export type BackupObject = {
  /** File name in its directory, or the whole key in its bucket. */
  readonly name: string;
  readonly modifiedMs: number;
  readonly sizeBytes: number;
  /** Equal for two names of one content (S3's ETag, a hard link's inode); undefined when the listing does not tell. */
  readonly content?: string | undefined;
};

/** Flaw is why an object is no backup, whatever its name says: `empty`, `cut-off` at its end, or `no-snapshot` but some text. */
export type Flaw = "empty" | "cut-off" | "no-snapshot";

/** BrokenBackup is an object with a backup's name that is none. */
export type BrokenBackup = Pick<BackupObject, "name" | "modifiedMs"> & { readonly flaw: Flaw };

/** BackupListing is what a complete listing found: never a part of the destination. */
export type BackupListing = {
  /** Finished backups by their names, without pointers. */
  readonly objects: number;
  /** What is being written, was left half-written, or is no snapshot. */
  readonly partialObjects: number;
  /** The newest first; absent when none is newer than `newest`. */
  readonly brokenSince?: readonly BrokenBackup[];
  readonly newest: BackupObject | undefined;
  /** The newest of another content than `newest`. */
  readonly previous: BackupObject | undefined;
  /** Whether `latest` stands for the newest backup; undefined when there is no such name. */
  readonly pointerCurrent: boolean | undefined;
};

/** BackupDestination is a place where backups land. */
export type BackupDestination = {
  /** Label `destination`. */
  readonly name: string;
  /**
   * Lists everything, or throws `FailureError`; an empty destination is a listing. It ends soon after the signal did, unless a
   * system call hangs.
   */
  readonly list: (signal: AbortSignal) => Promise<BackupListing>;
};
