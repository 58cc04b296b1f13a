import type { FailureReason } from "../../lib/failure.ts";
import { formatIsoTime } from "../../lib/iso-time.ts";
import type { KeyCondition } from "../../vocabulary/key-condition.ts";
import type { KeyReport } from "../../vocabulary/key-report.ts";
import type { KeyDescription, KeyIdentity, Provider } from "./key.ts";
import { failuresOf, type KeyReading } from "./read.ts";

export function reportOn({ name, provider, id }: KeyIdentity, reading: KeyReading): KeyReport {
  const { description, failure, roundTrip } = reading;
  const failures = failuresOf(reading);
  const condition = description?.state ?? (failure && BY_REASON[failure.reason]) ?? "unknown";
  const key = `Key ${name} (${SERVICES[provider]})`;
  const sentences = [
    description === undefined
      ? `${key} ${UNREAD[condition] ?? "is in an unknown state"}`
      : `${key} ${describeKey(description)}`,
    ...(roundTrip === "worked" ? ["It encrypted and decrypted for sealwatch"] : []),
    ...failures.map(({ message }) => `sealwatch ${message}`),
  ];
  return {
    name,
    provider,
    id,
    condition,
    deletionAt: description?.deletionAt,
    expiresAt: description?.expiresAt,
    roundTrip: typeof roundTrip === "object" ? "failed" : (roundTrip ?? "not-tried"),
    hasFailure: failures.length > 0,
    says: sentences.map((sentence) => `${sentence}.`).join(" "),
    command: description?.command,
  };
}

const SERVICES: Readonly<Record<Provider, string>> = {
  aws: "AWS KMS",
  gcp: "Google Cloud KMS",
  azure: "Azure Key Vault",
  transit: "transit",
  pkcs11: "PKCS#11",
};

const BY_REASON: Readonly<Partial<Record<FailureReason, KeyCondition>>> = {
  "not-found": "missing",
  denied: "denied",
  "rate-limited": "throttled",
  unreachable: "unreachable",
  timeout: "unreachable",
  sealed: "unavailable",
  uninitialized: "unavailable",
  "no-leader": "unavailable",
  "server-error": "unavailable",
};

const UNREAD: Readonly<Partial<Record<KeyCondition, string>>> = {
  missing: "was not found",
  denied: "is in an unknown state, because sealwatch is denied",
  throttled: "is in an unknown state, because its service throttles sealwatch",
  unreachable: "is in an unknown state, because sealwatch cannot reach its service",
  unavailable: "is in an unknown state, because its service does not work",
};

const STATES: Readonly<Record<KeyDescription["state"], string>> = {
  unknown: "is in an unknown state",
  enabled: "is enabled",
  disabled: "is disabled",
  "pending-deletion": "is pending deletion",
  unavailable: "cannot be used",
};

function describeKey({ state, deletionAt, expiresAt, rotatedAt, rotatesAt, remarks = [] }: KeyDescription): string {
  const times = [
    ["it will be destroyed at", deletionAt],
    ["its expiry is at", expiresAt],
    ["its key material dates from", state === "enabled" ? rotatedAt : undefined],
    ["its next rotation is at", state === "enabled" ? rotatesAt : undefined],
  ] as const;
  const dated = times.flatMap(([label, at]) => (at === undefined ? [] : [`${label} ${formatIsoTime(at)}`]));
  return [STATES[state], ...remarks, ...dated].join("; ");
}
