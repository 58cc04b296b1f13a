import type { Damage, Flaw } from "../../backup/listing.ts";
import type { Verification, VerifiedListing } from "../../backup/verified-listing.ts";
import type { BackupWatch } from "../../backup/watch.ts";
import { mayBeUnfinished, writesAtRisk } from "../../vocabulary/backups.ts";
import type { Timestamp } from "../../lib/clock.ts";
import {
  activeProbe,
  counter,
  gauge,
  withSamples,
  type CollectContext,
  type Family,
  type FamilyDeclaration,
  type Sample,
} from "../collector.ts";

const LABELS = ["destination"];

type Result = Exclude<Verification["result"], "damaged"> | Damage["finding"] | "no-snapshot";

/** A record, so that the compiler demands a line for each new finding. */
const RESULTS: Readonly<Record<Result, string>> = {
  verified: "intact by its checksums",
  pending: "being read, or possibly still being written",
  budget: "not read, because of `verify.budget`",
  unreadable: "sealwatch may not or could not read it",
  foreign: "encrypted or packed again",
  empty: "holds nothing",
  truncated: "incomplete",
  corrupt: "fails a checksum",
  "trailing-data": "has more after its end",
  endless: "unpacks without end",
  unsealed: "lacks SHA256SUMS.sealed",
  "no-snapshot": "text, such as an error page",
};

const result = gauge(
  "sealwatch_backup_verification_result",
  `1 for what is known of the newest object, also one that does not count as a backup, 0 for every other result: ${Object.entries(
    RESULTS,
  )
    .map(([name, meaning]) => `${name} (${meaning})`)
    .join(", ")}. No sample without an object, nor where verification is off.`,
  [...LABELS, "result"],
);
const evaluatedAt = gauge(
  "sealwatch_backup_verification_timestamp_seconds",
  "When this replica last found an object intact, corrupt or foreign by reading it, as a Unix time; 0 if never since its start.",
  LABELS,
);
const readBytes = counter(
  "sealwatch_backup_verification_read_bytes_total",
  "Bytes that this replica has read for verification, failed reads included.",
  LABELS,
);
const budget = gauge(
  "sealwatch_backup_verification_budget_bytes",
  "Bytes that each replica may read for verification per day (UTC), from the configuration. No sample where verification is off.",
  LABELS,
);
const raftIndex = gauge(
  "sealwatch_backup_raft_index",
  "The last raft entry in the newest backup. No sample until that backup is verified.",
  LABELS,
);
const atRisk = gauge(
  "sealwatch_backup_writes_at_risk",
  "Raft entries that a restore of the newest backup would lose: the active node's committed index minus the backup's. The server's own housekeeping writes entries too. No sample until that backup is verified, without an active node, or if the backup's index is higher, as that of another cluster may be.",
  LABELS,
);
const sealInfo = gauge(
  "sealwatch_backup_seal_info",
  "1, with the seal that a restore of the newest backup needs, and its key where the snapshot names one. No sample until that backup is verified.",
  [...LABELS, "seal_type", "key_id"],
);

export const VERIFICATION_FAMILIES = [result, evaluatedAt, readBytes, budget, raftIndex, atRisk, sealInfo];

export async function verificationFamilies(
  watches: readonly BackupWatch[],
  context: CollectContext,
): Promise<Family[]> {
  const committedIndex = watches.some((watch) => verifiedAt(watch)) ? await readCommittedIndex(context) : undefined;
  const now = context.clock.now();
  const entries = watches.flatMap((watch) => {
    const { destination, verifier } = watch;
    if (verifier === undefined) return [];
    return [{ destination, listing: watch.state().listing, usage: verifier.usage(), snapshot: verifiedAt(watch) }];
  });
  type DestinationEntry = (typeof entries)[number];
  const family = (
    declared: FamilyDeclaration,
    read: (entry: DestinationEntry) => readonly Sample[] | number | undefined,
  ) =>
    withSamples(
      declared,
      entries.flatMap((entry) => {
        const found = read(entry) ?? [];
        const samples: readonly Sample[] = typeof found === "number" ? [{ value: found }] : found;
        return samples.map(({ labels, value }) => ({ labels: { destination: entry.destination, ...labels }, value }));
      }),
    );
  return [
    family(result, ({ listing }) => {
      const found = listing && resultOf(listing, now);
      return found && Object.keys(RESULTS).map((name) => ({ labels: { result: name }, value: Number(name === found) }));
    }),
    family(evaluatedAt, ({ usage }) => (usage.evaluatedAt ?? 0) / 1000),
    family(readBytes, ({ usage }) => usage.readBytes),
    family(budget, ({ usage }) => usage.budgetBytes),
    family(raftIndex, ({ snapshot }) => snapshot?.index),
    family(atRisk, ({ snapshot }) => writesAtRisk(committedIndex, snapshot?.index)),
    family(sealInfo, ({ snapshot }) => {
      const seal = snapshot?.seal;
      return seal && [{ labels: { seal_type: seal.type, key_id: seal.keyId ?? "" }, value: 1 }];
    }),
  ];
}

/** Needs no token. Without an active node it is unknown, which is no failure of this collector. */
async function readCommittedIndex(context: CollectContext): Promise<number | undefined> {
  const active = await activeProbe(context).catch(() => undefined);
  return active?.leader?.raftCommittedIndex;
}

/** What the newest backup holds; undefined until it is verified. */
function verifiedAt({ state }: BackupWatch): Extract<Verification, { result: "verified" }> | undefined {
  const verification = state().listing?.verification;
  return verification?.result === "verified" ? verification : undefined;
}

/** The results that follow from the size or the first and last bytes, without a full read. */
const RESULT_BY_FLAW: Readonly<Record<Flaw, Result>> = {
  empty: "empty",
  "too-small": "truncated",
  "cut-off": "truncated",
  "no-snapshot": "no-snapshot",
  damaged: "corrupt",
};

function resultOf({ brokenSince: [broken] = [], verification }: VerifiedListing, now: Timestamp): Result | undefined {
  if (broken === undefined) return verification?.result;
  return mayBeUnfinished(broken, now) ? "pending" : (broken.damage?.finding ?? RESULT_BY_FLAW[broken.flaw]);
}
