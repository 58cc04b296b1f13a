import { readSnapshot, type VerifiedSnapshot } from "./read-snapshot.ts";
import { unpack, type Packing } from "./snapshot/unpack.ts";

/** Size and checksum are those of the snapshot inside. `packedIn` begins with the outermost layer. */
export type VerifiedBackup = VerifiedSnapshot & { readonly packedIn?: readonly Packing[] };

/** As `readSnapshot`, but also of a snapshot inside gzip, zstd or tar. `keep` gets the snapshot, as a server takes it. */
export async function readBackup(
  file: AsyncIterable<Uint8Array>,
  options: Parameters<typeof readSnapshot>[1],
): Promise<VerifiedBackup> {
  let packedIn: readonly Packing[] = [];
  const snapshot = await readSnapshot(
    unpack(file, options.signal, (layers) => (packedIn = layers)),
    options,
  );
  return packedIn.length === 0 ? snapshot : { ...snapshot, packedIn };
}
