import type { KeyState } from "./key.ts";
import type { KeyReading } from "./read.ts";
import type { KeyWatch } from "./watch.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { gauge, withSamples, type Collector, type FamilyDeclaration, type Sample } from "../../exporter/collector.ts";

const STATES: readonly KeyState[] = ["enabled", "disabled", "pending-deletion", "unavailable"];

const MEASURES: readonly (readonly [FamilyDeclaration, (reading: KeyReading, watch: KeyWatch) => readonly Sample[]])[] =
  [
    [
      gauge("sealwatch_kms_key_info", "1, with the key's provider: aws, gcp, azure, transit or pkcs11.", [
        "key",
        "provider",
      ]),
      (_, { provider }) => [{ labels: { provider }, value: 1 }],
    ],
    [
      gauge(
        "sealwatch_kms_key_read_success",
        "1 if the KMS reported the key's state when sealwatch last asked; 0 if not, and after a start until the first answer. Always a sample for every configured key.",
        ["key"],
      ),
      ({ description }) => [{ value: Number(description !== undefined) }],
    ],
    [
      gauge(
        "sealwatch_kms_key_failure_info",
        "Why the key's state is unknown, such as denied, not-found, unreachable or rate-limited. This is about sealwatch's own identity and network; a node's may differ.",
        ["key", "reason"],
      ),
      ({ failure }) => (failure === undefined ? [] : [{ labels: { reason: failure.reason }, value: 1 }]),
    ],
    [
      gauge(
        "sealwatch_kms_key_state",
        "1 for the state that the key is in, 0 for the others: enabled, disabled, pending-deletion, or unavailable (every other state, such as missing key material). Only an enabled key unseals. No sample while the state is unknown.",
        ["key", "state"],
      ),
      ({ description }) =>
        description === undefined || description.state === "unknown"
          ? []
          : STATES.map((state) => ({ labels: { state }, value: Number(description.state === state) })),
    ],
    [
      gauge(
        "sealwatch_kms_key_deletion_timestamp_seconds",
        "When the KMS will destroy the key, as a Unix time. No sample if it has set no time.",
        ["key"],
      ),
      ({ description }) => inSeconds(description?.deletionAt),
    ],
    [
      gauge(
        "sealwatch_kms_key_expiry_timestamp_seconds",
        "When the key (Azure) or its imported material (AWS) expires, as a Unix time. No sample if it does not.",
        ["key"],
      ),
      ({ description }) => inSeconds(description?.expiresAt),
    ],
    [
      gauge(
        "sealwatch_kms_key_last_rotation_timestamp_seconds",
        "When the key was last rotated, or else created, as a Unix time. AWS reports it only with `rotation: true`, and an HSM never.",
        ["key"],
      ),
      ({ description }) => inSeconds(description?.rotatedAt),
    ],
    [
      gauge(
        "sealwatch_kms_key_next_rotation_timestamp_seconds",
        "When the KMS will rotate the key, as a Unix time. No sample if it will not; AWS and Azure report it only with `rotation: true`.",
        ["key"],
      ),
      ({ description }) => inSeconds(description?.rotatesAt),
    ],
    [
      gauge(
        "sealwatch_kms_key_round_trip_success",
        "1 if the key encrypted and decrypted for sealwatch when it last tried, 0 if not. Only for an enabled key with `roundTrip: true`.",
        ["key"],
      ),
      ({ roundTrip }) => (roundTrip === undefined ? [] : [{ value: Number(roundTrip === "worked") }]),
    ],
    [
      gauge(
        "sealwatch_kms_key_round_trip_failure_info",
        "Why the round trip failed, such as denied or rate-limited. This is about sealwatch's own identity and network; a node's may differ.",
        ["key", "reason"],
      ),
      ({ roundTrip }) => (typeof roundTrip === "object" ? [{ labels: { reason: roundTrip.reason }, value: 1 }] : []),
    ],
  ];

function inSeconds(time: Timestamp | undefined): readonly Sample[] {
  return time === undefined ? [] : [{ value: time / 1000 }];
}

/** Needs no node, so it also reports when the whole cluster is sealed. A scrape only reads what the watches saw last. */
export function createKmsKeyCollector(watches: () => Promise<readonly KeyWatch[]>): Collector {
  return {
    name: "kms-key",
    help: "The keys of `clusters[].kmsKeys`, as their KMS describes them to sealwatch.",
    families: MEASURES.map(([declared]) => declared),
    policy: [],
    background: {
      start: () => void watches().then((all) => all.forEach((watch) => watch.start())),
      stop: async () => {
        for (const watch of await watches()) watch.stop();
      },
    },
    collect: async ({ cluster, note }) => {
      const own = (await watches()).filter((watch) => watch.cluster === cluster.name);
      for (const failure of own.flatMap((watch) => watch.failures())) note(failure);
      return MEASURES.map(([declared, read]) =>
        withSamples(
          declared,
          own.flatMap((watch) =>
            read(watch.reading(), watch).map(({ labels, value }) => ({ labels: { key: watch.key, ...labels }, value })),
          ),
        ),
      );
    },
  };
}
