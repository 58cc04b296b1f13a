import type { Finding } from "./finding.ts";

/** LeftOut is a part of the configuration that is wrong, and without which the program goes on. */
export type LeftOut = {
  /** What people call it: `cluster prod`, `slack`. */
  readonly part: string;
  /** The section that it belongs to, for instance `clusters` or `exporter.modules`. */
  readonly section: string;
  /** The name of a cluster that is left out as a whole: nobody watches it. */
  readonly cluster?: string | undefined;
  /** At least one. */
  readonly findings: readonly Finding[];
};
