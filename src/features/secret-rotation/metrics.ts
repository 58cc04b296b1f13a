import type { Evaluation } from "../../diagnosis/evaluation/evaluation.ts";
import { gauge, withSamples, type Family } from "../../exporter/collector.ts";
import { lastSecretAges } from "./fact.ts";

const secretCount = gauge(
  "sealwatch_secrets",
  "Secrets of each prefix of `clients.secrets` by state: overdue for rotation, current, or unknown. A folder or mount that was not read counts as one unknown.",
  ["prefix", "state"],
);
const secretsChecked = gauge(
  "sealwatch_secrets_checked",
  "1 if the prefix has secrets and all are known. With 0, a count of no overdue secrets says nothing; `sealwatch doctor` says why.",
  ["prefix"],
);
const misconfigured = gauge(
  "sealwatch_prefix_misconfigured",
  "1 for each prefix of `clients.secrets` that is mistyped, empty, too large or denied. `sealwatch expiry` says why.",
  ["prefix"],
);
const SECRET_STATES = ["overdue", "current", "unknown"] as const;

export const ROTATION_FAMILIES = [secretCount, secretsChecked, misconfigured];

export function rotationFamilies(evaluation: Evaluation): readonly Family[] {
  const secrets = lastSecretAges(evaluation);
  return [
    withSamples(
      secretCount,
      secrets.flatMap((each) =>
        SECRET_STATES.map((state) => ({ labels: { prefix: each.prefix, state }, value: each[state] })),
      ),
    ),
    withSamples(
      secretsChecked,
      secrets.map(({ prefix, gap }) => ({ labels: { prefix }, value: Number(gap === undefined) })),
    ),
    withSamples(
      misconfigured,
      secrets.filter(({ isMisconfigured }) => isMisconfigured).map(({ prefix }) => ({ labels: { prefix }, value: 1 })),
    ),
  ];
}
