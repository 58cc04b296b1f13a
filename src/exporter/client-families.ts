import type { Evaluation } from "../diagnosis/evaluation/evaluate.ts";
import { gauge, withSamples, withValue, type Family } from "./collector.ts";

const MAX_SERIES = 200;

const expiry = gauge(
  "sealwatch_expiry_timestamp_seconds",
  `Unix time when something that clients depend on stops working. dependency is issuer, role (a PKI role's TTL reaches past its issuer), crl, token, certificate, kms-key or license; subject is the mount, token, node or key; item is the issuer or role. At most ${MAX_SERIES}: first those that alerts watch, the earliest first.`,
  ["dependency", "subject", "item"],
);
const oldestRead = gauge(
  "sealwatch_expiry_read_timestamp_seconds",
  "Unix time of the oldest reading of a PKI mount or a token. They are read in turns.",
);
const success = gauge("sealwatch_canary_success", "1 if the canary's last try worked, 0 if not.", ["canary"]);
const duration = gauge("sealwatch_canary_duration_seconds", "How long the canary's last try took.", ["canary"]);

export const CLIENT_FAMILIES = [expiry, oldestRead, success, duration];

export function clientFamilies({ clients }: Evaluation): readonly Family[] {
  const { expiries = [], dependencies = [], canaries = [] } = clients ?? {};
  const isUnwatched = ({ kind, noticeMs }: (typeof expiries)[number]): number =>
    Number(noticeMs === undefined && (kind === "issuer" || kind === "crl"));
  const dates = expiries
    .toSorted((left, right) => isUnwatched(left) - isUnwatched(right))
    .slice(0, MAX_SERIES)
    .map(({ kind, subject, name, at }) => ({
      labels: { dependency: kind, subject, item: name },
      value: Math.floor(at / 1000),
    }));
  const readTimes = dependencies.flatMap(({ found }) => (found?.expiries === undefined ? [] : [found.at]));
  return [
    withSamples(expiry, dates),
    withValue(oldestRead, readTimes.length === 0 ? undefined : Math.floor(Math.min(...readTimes) / 1000)),
    withSamples(
      success,
      canaries.map(({ name, failures }) => ({ labels: { canary: name }, value: Number(failures === 0) })),
    ),
    withSamples(
      duration,
      canaries.map(({ name, tookMs }) => ({ labels: { canary: name }, value: tookMs / 1000 })),
    ),
  ];
}
