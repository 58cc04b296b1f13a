import type { Timestamp } from "../lib/clock.ts";
import type { Finding } from "../lib/finding.ts";

/** The last reload, while its errors stand. */
export type RefusedReload = {
  readonly at: Timestamp;
  /** What is in use instead. It quotes nothing from the files, so Slack may show it. */
  readonly effect: string;
  /** They quote the files, so they are only for people with a role. */
  readonly findings: readonly Finding[];
};
