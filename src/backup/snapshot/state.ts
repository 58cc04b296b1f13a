import { countOf, fieldsOf, printable } from "./untrusted.ts";

/** The seal of a restored snapshot. */
export type SnapshotSeal = {
  /** `shamir`, `transit`, `awskms` … */
  readonly type: string;
  /** The key that encrypts the root key, as the seal names it. For `transit` that is only the key's version. */
  readonly keyId?: string;
  /** With `shamir` these count the shares that unseal. With any other type they count recovery keys, which do not. */
  readonly shares?: number;
  readonly threshold?: number;
};

/** All are absent if state.bin is not a sequence of records. */
export type StateFacts = {
  readonly records?: number;
  /** Of secrets and of tokens, in all namespaces. */
  readonly leases?: number;
  readonly seal?: SnapshotSeal;
};

const LEASE = /^(?:namespaces\/[^/]+\/)?sys\/expire\/id\//u;

const SEAL_CONFIG = "core/seal-config";
const RECOVERY_CONFIG = "core/recovery-config";
const ROOT_KEY = "core/hsm/barrier-unseal-keys";

/** Limits how much of one record is inspected. The records about the seal are far shorter, even with PGP keys in them. */
const MAX_HEAD_BYTES = 256 * 1024;

/**
 * Walks state.bin as it streams by. Each record is a varint length and a protobuf with a key (field 1) and a value
 * (field 2). The keys are confidential: they name mounts, roles and secrets, and never leave this file.
 */
export function createStateScanner(): { readonly push: (chunk: Buffer) => void; readonly end: () => StateFacts } {
  const sealRecords = new Map<string, Buffer | undefined>();
  let records = 0;
  let leases = 0;
  const splitter = createSplitter((head) => {
    const key = bytesField(head, 1)?.toString("latin1");
    if (key === undefined) return false;
    records += 1;
    if (LEASE.test(key)) leases += 1;
    else if (key === SEAL_CONFIG || key === RECOVERY_CONFIG || key === ROOT_KEY)
      sealRecords.set(key, bytesField(Buffer.from(head), 2));
    return true;
  });
  return {
    push: splitter.push,
    end: () => {
      if (!splitter.isAtEnd()) return {};
      const seal = sealOf(sealRecords);
      return { records, leases, ...(seal !== undefined && { seal }) };
    },
  };
}

/** Calls `visit` with the head of each record, which is valid only during the call, until it returns false. */
function createSplitter(visit: (head: Buffer) => boolean) {
  let isLost = false;
  /** The length of the record, as far as its varint was read; `factor` is 0 once it is complete. */
  let length = 0;
  let factor = 1;
  /** How much of the record has passed. A record that spans chunks is gathered in `spanning`. */
  let passed = 0;
  const spanning = Buffer.allocUnsafe(MAX_HEAD_BYTES);
  const readRecord = (part: Buffer): void => {
    const isAll = part.length === length;
    if (!isAll && passed < MAX_HEAD_BYTES) part.copy(spanning, passed);
    passed += part.length;
    if (passed < length) return;
    isLost = !visit(isAll ? part : spanning.subarray(0, length));
    length = 0;
    factor = 1;
    passed = 0;
  };
  const push = (chunk: Buffer): void => {
    for (let at = 0; at < chunk.length && !isLost;) {
      if (factor === 0) {
        const part = chunk.subarray(at, at + length - passed);
        at += part.length;
        readRecord(part);
      } else {
        const byte = chunk[at++] ?? 0;
        length += (byte & 127) * factor;
        factor = byte < 128 ? 0 : factor * 128;
        isLost = factor > 2 ** 32;
      }
    }
  };
  return { push, isAtEnd: () => !isLost && factor === 1 };
}

/** The seal's configuration is stored as plain JSON, because a sealed node must read it. */
function sealOf(sealRecords: ReadonlyMap<string, Buffer | undefined>): SnapshotSeal | undefined {
  const config = fieldsOf(sealRecords.get(SEAL_CONFIG));
  const type = config["type"];
  if (typeof type !== "string" || !/^[a-z][a-z0-9-]{0,31}$/u.test(type)) return undefined;
  const split = type === "shamir" ? config : fieldsOf(sealRecords.get(RECOVERY_CONFIG));
  const shares = countOf(split["secret_shares"]);
  const threshold = countOf(split["secret_threshold"]);
  // BlobInfo.key_info.key_id. SHA256SUMS.sealed names the newest key, but after a rotation the older one unseals.
  const keyId = printable(bytesField(bytesField(sealRecords.get(ROOT_KEY), 5), 3)?.toString("utf8"));
  return {
    type,
    ...(keyId !== undefined && { keyId }),
    ...(shares !== undefined && threshold !== undefined && { shares, threshold }),
  };
}

/** The first field with this number in a protobuf of varints and bytes; undefined if it is missing or truncated. */
function bytesField(message: Buffer | undefined, number: number): Buffer | undefined {
  if (message === undefined) return undefined;
  let at = 0;
  const varint = (): number => {
    let value = 0;
    for (let factor = 1; at < message.length; factor *= 128) {
      const byte = message[at++] ?? 0;
      value += (byte & 127) * factor;
      if (byte < 128) return value;
    }
    return Number.NaN;
  };
  while (at < message.length) {
    const tag = varint();
    const length = varint();
    if (tag % 8 === 0) continue;
    if (tag % 8 !== 2 || !(at + length <= message.length)) return undefined;
    if (tag === number * 8 + 2) return message.subarray(at, at + length);
    at += length;
  }
  return undefined;
}
