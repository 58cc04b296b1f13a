import type { Expiry } from "../clients/expiry.ts";
import type { Evaluation } from "../evaluation/evaluation.ts";
import type { PrefixListing } from "../rotation/list-secrets.ts";

export type ExpiryList = {
  readonly cluster: string;
  readonly expiries: readonly Expiry[];
  /** What the list lacks, and why. */
  readonly gaps: readonly string[];
  /** No read has failed. A missing permission is only a gap. */
  readonly isComplete: boolean;
};

export function buildExpiryList(evaluation: Evaluation, secrets: readonly PrefixListing[]): ExpiryList {
  const { cluster, clients } = evaluation;
  return {
    cluster,
    expiries: [clients, ...secrets].flatMap((source) => source?.expiries ?? []),
    gaps: [...gapsOf(evaluation), ...secrets.flatMap(gapOfPrefix)],
    isComplete: clients?.unread === undefined && secrets.every(({ gap }) => gap === undefined || gap.kind === "denied"),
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

function gapOfPrefix({ prefix, gap }: PrefixListing): readonly string[] {
  return gap === undefined ? [] : [`the secrets in ${prefix} are not checked: ${gap.why}`];
}
