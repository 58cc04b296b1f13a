import type { Canary } from "./config.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { FailureError, refusal } from "../../lib/failure.ts";
import { formatIsoTime, parseIsoTime } from "../../lib/iso-time.ts";
import { metadataPath, secretMetadata } from "./endpoints.ts";
import type { ReadEndpoint } from "./compare.ts";

/** Says which version of the canary the copy has. Throws if it has none that could be read. */
export async function readCanary(readCopy: ReadEndpoint, canary: Canary, now: Timestamp): Promise<string> {
  const path = metadataPath(canary);
  const metadata = await readCopy(secretMetadata(canary)).catch((error: unknown) => {
    if (!(error instanceof FailureError) || error.reason !== "not-found") throw error;
    throw refusal(
      `the copy has no ${path}; check that restoreDrill.canary names a secret of KV version 2 that is older than the snapshot`,
    );
  });
  const current = metadata.versions[metadata.current_version];
  // With `delete_version_after`, a live version has a deletion time in the future.
  const isDeleted = (parseIsoTime(current?.deletion_time ?? "") ?? Infinity) <= now;
  if (current === undefined || current.destroyed || isDeleted)
    throw refusal(
      `the newest version of ${path} is deleted in the copy; write the canary again before the next backup`,
    );
  const writtenAt = parseIsoTime(current.created_time);
  const when = writtenAt === undefined ? "" : `, written at ${formatIsoTime(writtenAt)}`;
  return `The copy has ${path} in version ${metadata.current_version}${when}.`;
}
