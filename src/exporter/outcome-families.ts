import { pathOf } from "../diagnosis/facts/outcomes.ts";
import type { Evaluation } from "../diagnosis/evaluation/evaluate.ts";
import type { MountOutcomes } from "../diagnosis/outcomes/client-outcomes.ts";
import { counter, withSamples, withValue, type Family, type FamilyDeclaration } from "./collector.ts";

const MAX_MOUNTS = 50;

const successes = counter(
  "sealwatch_mount_successes_total",
  `Logins, leases or certificates that this mount gave out on the active node while sealwatch watched. At most ${MAX_MOUNTS} mounts: those that fail now, then the busiest.`,
  ["mount"],
);
const failures = counter(
  "sealwatch_mount_failures_total",
  "Attempts at the same mounts that gave nothing. Other reads and updates of an engine with leases may count too, on OpenBao always.",
  ["mount"],
);
const refused = counter(
  "sealwatch_requests_refused_total",
  "Requests that the active node refused before they reached a mount, while sealwatch watched: for their token, a rate limit quota, or a path without a mount.",
);

export const OUTCOME_FAMILIES: readonly FamilyDeclaration[] = [successes, failures, refused];

export function outcomeFamilies(reading: Evaluation["outcomes"]): readonly Family[] {
  if (reading === undefined || !("value" in reading)) return [];
  const shown = Object.entries(reading.value.mounts)
    .toSorted(([, left], [, right]) => Number(fails(right)) - Number(fails(left)) || usage(right) - usage(left))
    .slice(0, MAX_MOUNTS);
  const samples = (count: "ok" | "failed") =>
    shown.map(([key, { counts }]) => ({ labels: { mount: pathOf(reading.value, key) }, value: counts[count] }));
  return [
    withSamples(successes, samples("ok")),
    withSamples(failures, samples("failed")),
    withValue(refused, reading.value.refused),
  ];
}

function fails({ outage, errors }: MountOutcomes): boolean {
  return outage.streak !== undefined || errors.streak !== undefined;
}

function usage({ counts }: MountOutcomes): number {
  return counts.ok + counts.failed;
}
