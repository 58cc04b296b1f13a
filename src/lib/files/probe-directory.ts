import { randomBytes, randomUUID } from "node:crypto";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { errorCode, FailureError } from "../failure.ts";

/** More than the few blocks that a full volume has left. */
const PROBE_BYTES = 256 * 1024;

const EXPLANATIONS: Readonly<Record<string, string>> = {
  ENOSPC: "the disk is full (ENOSPC); make room on the volume",
  EDQUOT: "the disk quota is used up (EDQUOT); make room on the volume, or raise the quota",
  EROFS: "the file system is read-only (EROFS); mount it for writing",
};

/**
 * Writes a file of random bytes, which no file system can compress, and removes it again. Permissions alone do not show
 * a full disk. Throws `FailureError`.
 */
export async function probeDirectory(directory: string): Promise<void> {
  const file = join(directory, `.sealwatch-probe-${randomUUID()}`);
  try {
    await writeFile(file, randomBytes(PROBE_BYTES), { flag: "wx", mode: 0o600, flush: true });
  } catch (error) {
    const code = errorCode(error) ?? "unknown error";
    const why = EXPLANATIONS[code] ?? `the write failed (${code}); check the directory, its owner and its volume`;
    const message = `cannot write a file in ${directory}: ${why}`;
    throw new FailureError({ reason: "server-error", retryable: true, message }, { cause: error });
  } finally {
    await rm(file, { force: true }).catch(() => undefined);
  }
}
