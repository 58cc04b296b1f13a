import type { Expiry } from "../clients/expiry.ts";
import type { Evaluation } from "../evaluation/evaluation.ts";

export type ExpiryList = {
  readonly cluster: string;
  readonly expiries: readonly Expiry[];
  /** What the list lacks, and why. */
  readonly gaps: readonly string[];
  /** No read has failed. A missing permission is only a gap. */
  readonly isComplete: boolean;
};

/** `further` has the lists of the features. */
export function buildExpiryList(evaluation: Evaluation, further: readonly Omit<ExpiryList, "cluster">[]): ExpiryList {
  const { cluster, clients } = evaluation;
  return {
    cluster,
    expiries: [clients, ...further].flatMap((source) => source?.expiries ?? []),
    gaps: [...gapsOf(evaluation), ...further.flatMap(({ gaps }) => gaps)],
    isComplete: clients?.unread === undefined && further.every(({ isComplete }) => isComplete),
  };
}

function gapsOf({ clients }: Evaluation): readonly string[] {
  const gaps = (clients?.dependencies ?? []).flatMap(({ subject, found }) => {
    if (found?.gap === undefined) return [];
    return found.gap === "denied"
      ? [`the roles of ${subject} are not checked; \`sealwatch doctor\` says what to add to the policy`]
      : [`${subject} has more issuers or roles than are read`];
  });
  return [...(clients?.unread === undefined ? [] : [`the list is incomplete: ${clients.unread}`]), ...gaps];
}
