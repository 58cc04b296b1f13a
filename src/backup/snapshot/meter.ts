import { NotWhole } from "./not-whole.ts";

const MIB = 1024 * 1024;

/** Ciphertext does not compress, so real snapshots unpack to little more than their size. */
const MAX_RATIO = 100;
const MAX_BYTES_OVER_RATIO = 32 * MIB;

/** Limits the packed bytes that unpack to next to nothing, such as empty blocks or members. */
const MAX_IDLE_BYTES = 2 * MIB;

export type Meter = { readonly countPacked: (bytes: number) => void; readonly countUnpacked: (bytes: number) => void };

/** Throws when one side runs away from the other. An ordinary stretch earns no credit for a later one. */
export function createMeter(format: string, mostIdle = MAX_IDLE_BYTES): Meter {
  let idle = 0;
  let overRatio = 0;
  return {
    countPacked: (bytes) => {
      overRatio = Math.max(0, overRatio - bytes * MAX_RATIO);
      idle += bytes;
      if (idle > mostIdle) throw new NotWhole("endless", `its ${format} goes on without any content`);
    },
    countUnpacked: (bytes) => {
      idle = Math.max(0, idle - bytes * 2);
      overRatio += bytes;
      if (overRatio > MAX_BYTES_OVER_RATIO)
        throw new NotWhole("endless", `it unpacks to more than ${MAX_RATIO} times its size`);
    },
  };
}
