import { InvalidSnapshotError } from "./invalid-snapshot.ts";

const MIB = 1024 * 1024;

/** Ciphertext does not compress, so real snapshots unpack to little more than their size. */
const MAX_RATIO = 100;
const MAX_BYTES_OVER_RATIO = 32 * MIB;

/** Limits the packed bytes that unpack to next to nothing, such as empty blocks or members. */
const MAX_IDLE_BYTES = 2 * MIB;

export type CompressionMeter = {
  readonly countPacked: (bytes: number) => void;
  readonly countUnpacked: (bytes: number) => void;
};

/**
 * Throws when the ratio of unpacked to packed bytes is too high or too low. An ordinary stretch earns no credit for a
 * later one.
 */
export function createCompressionMeter(format: string, maxIdle = MAX_IDLE_BYTES): CompressionMeter {
  let idle = 0;
  let overRatio = 0;
  return {
    countPacked: (bytes) => {
      overRatio = Math.max(0, overRatio - bytes * MAX_RATIO);
      idle += bytes;
      if (idle > maxIdle) throw new InvalidSnapshotError("endless", `its ${format} goes on without any content`);
    },
    countUnpacked: (bytes) => {
      idle = Math.max(0, idle - bytes * 2);
      overRatio += bytes;
      if (overRatio > MAX_BYTES_OVER_RATIO)
        throw new InvalidSnapshotError("endless", `it unpacks to more than ${MAX_RATIO} times its size`);
    },
  };
}
