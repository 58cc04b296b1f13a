import assert from "node:assert/strict";
import { gunzipSync, gzipSync } from "node:zlib";
import { InvalidSnapshotError, readSnapshot } from "../../../../src/backup/read-snapshot.ts";
import { inPieces, makeSnapshot, record, snapshotParts, tar } from "../../../backup/make-snapshot.ts";
import { fuzzerOf } from "../fuzz.ts";
import { mutateBytes } from "../mutate.ts";

const PACKED = makeSnapshot({ leases: 3, bytes: 200 });
const ARCHIVE = gunzipSync(PACKED);
const STATE = Buffer.concat([
  record("core/seal-config", Buffer.from('{"type":"shamir","secret_shares":5,"secret_threshold":3}')),
  record("core/recovery-config", Buffer.from('{"type":"shamir","secret_shares":5,"secret_threshold":3}')),
  record("sys/expire/id/database/creds/a", Buffer.alloc(20)),
]);
const { signal } = new AbortController();
const read = async (file: Buffer) => await readSnapshot(inPieces(file, 65_536), { signal });
const pack = (archive: Buffer): Buffer => gzipSync(archive, { level: 0 });
const { index, stateBytes } = await read(PACKED);

/**
 * Corrupts the gzip stream, the tar archive, or the records behind valid checksums. The damage must be detected, or
 * leave the content unchanged.
 */
export const snapshot = fuzzerOf({
  make: (dice) =>
    dice.pick([
      () => ({ isForged: false, file: mutateBytes(dice, PACKED) }),
      () => ({ isForged: false, file: pack(mutateBytes(dice, ARCHIVE)) }),
      () => ({ isForged: true, file: pack(tar(snapshotParts(mutateBytes(dice, STATE)))) }),
    ])(),
  read: async ({ file, isForged }) => {
    try {
      const found = await read(file);
      if (!isForged) assert.deepEqual([found.index, found.stateBytes], [index, stateBytes]);
      return true;
    } catch (error) {
      if (error instanceof InvalidSnapshotError) return false;
      throw error;
    }
  },
});
