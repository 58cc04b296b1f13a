import type { Evaluation } from "../../diagnosis/evaluation/evaluation.ts";
import { defineFact } from "../../diagnosis/facts/fact.ts";
import type { PrefixSummary } from "./summary.ts";

/** The age of the secrets of `clusters[].clients.secrets`. */
export const secretAges = defineFact<readonly PrefixSummary[]>({
  policy: [],
  read: async (reads, before) => {
    const { clients } = reads.cluster;
    if (clients?.settings?.secrets?.[0] === undefined) return [];
    return await (await import("./read-ages.ts")).readAges(clients, reads, before);
  },
});

/** If this poll could not read the ages, the last known ones are returned with that failure as their gap. */
export function lastSecretAges({ state }: Pick<Evaluation, "state">): readonly PrefixSummary[] {
  if (state === undefined) return [];
  const reading = state.facts.secretAges;
  if ("value" in reading) return reading.value;
  const gap = { kind: "failed", why: reading.unknown.message } as const;
  return (state.last.secretAges?.value ?? []).map((each) => ({ ...each, gap }));
}
