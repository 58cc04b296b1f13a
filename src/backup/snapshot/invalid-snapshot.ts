import { FailureError } from "../../lib/failure.ts";

/**
 * Why a file is not an intact snapshot. The list is closed: metric labels and docs use it. `foreign` does not look like
 * a snapshot at all, and may be a good one that was encrypted or packed in an unknown way; every other finding is
 * damage.
 */
export const SNAPSHOT_FINDINGS = [
  "empty",
  "truncated",
  "foreign",
  "corrupt",
  "trailing-data",
  "endless",
  "unsealed",
] as const;

export type SnapshotFinding = (typeof SNAPSHOT_FINDINGS)[number];

const ADVICE: Readonly<Record<SnapshotFinding, string>> = {
  empty: "check the log of the job that wrote it, and take a new snapshot",
  truncated:
    "check for a full disk, a broken transfer or a server that could not reach its seal's key, and take a new snapshot",
  foreign: "if the backup job encrypts or packs snapshots again, undo that first; otherwise check what the job saves",
  corrupt: "use another copy or an older snapshot, and check the disk and the transfer",
  "trailing-data": "check whether the job appends to the file or two jobs write it, and take a new snapshot",
  endless: "do not unpack or restore it, and find out what wrote it",
  unsealed: "check in the server's log whether it could reach its seal's key, and take a new snapshot",
};

/** Says why a file is not a complete snapshot. The message never contains any of the file's content. */
export class InvalidSnapshotError extends Error {
  readonly finding: SnapshotFinding;
  /** What to do about a stored file. */
  readonly advice: string;

  constructor(finding: SnapshotFinding, why: string, advice = ADVICE[finding]) {
    super(why);
    this.name = "InvalidSnapshotError";
    this.finding = finding;
    this.advice = advice;
  }
}

/** For a snapshot that came straight from a server. */
export function invalidSnapshotFailure(name: string, { finding, message }: InvalidSnapshotError): FailureError {
  const isIncomplete = finding === "empty" || finding === "truncated" || finding === "unsealed";
  const advice = isIncomplete
    ? "a server truncates a snapshot when it cannot reach its seal's key or read its disk: check its log"
    : "a server sends no such file: check any proxy in front of it, and try again";
  return new FailureError({
    reason: "invalid-answer",
    retryable: true,
    message: `cannot keep the snapshot ${name}: ${message}; ${advice}`,
  });
}
