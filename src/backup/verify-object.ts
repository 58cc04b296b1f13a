import type { Clock, Timers } from "../lib/clock.ts";
import { formatDuration } from "../lib/duration.ts";
import { FailureError, toFailure } from "../lib/failure.ts";
import type { BackupObject } from "./listing.ts";
import type { BackupStorage } from "./destination-client.ts";
import { readBackup } from "./read-backup.ts";
import { InvalidSnapshotError } from "./read-snapshot.ts";
import type { Verification } from "./verified-listing.ts";

/** A large object may take hours, so only a pause counts as a failure. */
const STALL_MS = 120_000;

type VerifyOptions = {
  readonly storage: Pick<BackupStorage, "read" | "where">;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly stop: AbortSignal;
  readonly spend: (bytes: number) => void;
  readonly onStall?: (why: string) => void;
};

/** Reads one object to its end. Never rejects. */
export async function verifyObject(object: BackupObject, options: VerifyOptions): Promise<Verification> {
  const { storage, clock, timers, stop, spend, onStall } = options;
  const cannot = (why: string): string => `cannot read ${object.name} in ${storage.where}: ${why}`;
  const stalled = cannot(`no byte came for ${formatDuration(STALL_MS)}`);
  const stalling = new AbortController();
  const signal = AbortSignal.any([stop, stalling.signal]);
  const awaitPiece = () =>
    timers.after(STALL_MS, () => {
      onStall?.(stalled);
      stalling.abort();
    });
  let cancel = awaitPiece();
  const disarm = (): void => cancel();
  stop.addEventListener("abort", disarm, { once: true });
  // An object that is being replaced, or a download that ends early, says nothing about the backup.
  const asListed = async function* (): AsyncGenerator<Uint8Array> {
    let bytes = 0;
    for await (const chunk of storage.read(object.name, { signal })) {
      signal.throwIfAborted();
      cancel();
      cancel = awaitPiece();
      spend(chunk.length);
      bytes += chunk.length;
      if (bytes > object.sizeBytes) break;
      yield chunk;
    }
    if (bytes === object.sizeBytes) return;
    const message = cannot("it does not have the size that was listed, so it may just be being replaced");
    throw new FailureError({ reason: "invalid-answer", retryable: true, message });
  };
  try {
    const { index, seal, writtenAt } = await readBackup(asListed(), { signal });
    return {
      result: "verified",
      at: clock.now(),
      index,
      ...(seal && { seal }),
      ...(writtenAt !== undefined && { writtenAt }),
    };
  } catch (error) {
    if (error instanceof InvalidSnapshotError) return classifyFinding(error);
    return { result: "unreadable", why: stalling.signal.aborted ? stalled : toFailure(error).message };
  } finally {
    // Also aborts the download of an object that was found damaged half-way.
    stalling.abort();
    stop.removeEventListener("abort", disarm);
    cancel();
  }
}

function classifyFinding({ finding, message }: InvalidSnapshotError): Verification {
  return finding === "foreign" ? { result: "foreign" } : { result: "damaged", finding, why: message };
}
