import type { Evaluation } from "../diagnosis/evaluation/evaluate.ts";
import { gauge, withSamples, type Family } from "./collector.ts";

const MAX_SERIES = 200;

export const namespaceSealed = gauge(
  "sealwatch_namespace_sealed",
  `1 if this OpenBao namespace is sealed, 0 if not. At most ${MAX_SERIES} namespaces, the sealed ones first; none below a sealed one.`,
  ["vault_namespace"],
);

export function namespaceFamily(reading: Evaluation["namespaces"]): Family {
  const all = reading !== undefined && "value" in reading ? reading.value.all : [];
  const samples = all
    .filter(({ path, askedAt, isSealed }) => path !== "" && (askedAt !== undefined || isSealed === true))
    .map(({ path, isSealed }) => ({ labels: { vault_namespace: path.slice(0, -1) }, value: Number(isSealed) }));
  return withSamples(namespaceSealed, samples.toSorted((left, right) => right.value - left.value).slice(0, MAX_SERIES));
}
