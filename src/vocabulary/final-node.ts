/** A node as it was when a run ended. Runs store this. */
export type FinalNode = {
  readonly name: string;
  /** As in `status --json`. */
  readonly state: string;
  /** The state as people read it. */
  readonly word: string;
  /** For a node that does not respond, the version that it last reported. Empty if unknown. */
  readonly version: string;
  readonly isFailing?: true;
};
