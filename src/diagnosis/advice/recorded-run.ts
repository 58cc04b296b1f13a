import { z } from "zod";
import type { Timestamp } from "../../lib/clock.ts";
import { PROCEDURES, type Procedure } from "../../lib/procedure.ts";

/** The record of a run's effects on a cluster. Dry runs have no such record; drills do, because their calls are real. */
export type RecordedRun = {
  readonly id: string;
  readonly startedBy: string;
  readonly startedAt: Timestamp;
  /** `resolved`, `stopped`, `failed` or `aborted`; empty while it is open. */
  readonly outcome: string;
  /** The procedure of its own runbook, and of each included one that it has reached. */
  readonly procedures: readonly { readonly procedure: Procedure; readonly at: Timestamp }[];
  /** Set while it is open and has taken charge of the cluster. */
  readonly charge?: RecordedCharge | undefined;
  /** Its input `version`, or that of a runbook that it includes. */
  readonly version?: string | undefined;
  /** That version has been active, or is on every standby. */
  readonly isVersionRequired?: boolean | undefined;
  /** The last `session` of a recovery that it leads. */
  readonly recovery?: { readonly session: string; readonly at: Timestamp } | undefined;
  /** Without those that certainly had no effect. */
  readonly calls: readonly RecordedCall[];
};

export const RunInCharge = z.object({
  run: z.string(),
  procedure: z.enum(PROCEDURES),
  /** The problems that its runbooks say they cause. */
  explains: z.array(z.string()),
  since: z.number(),
  /** Of its runbook. */
  title: z.string(),
  leader: z.string(),
  /** The title of its current step. */
  task: z.string(),
  status: z.enum(["open", "approval", "paused", "failed"]),
  /** When its last step began, or a person last acted on it. */
  activeAt: z.number(),
  /** The nodes that it works on; absent if it has not named them. */
  nodes: z.array(z.string()).optional(),
});

export type RunInCharge = z.infer<typeof RunInCharge>;

export type RecordedCharge = Omit<RunInCharge, "run">;

export type RecordedCall = {
  readonly action: string;
  readonly node?: string | undefined;
  readonly at: Timestamp;
  /** When the run stopped waiting for its effect, or will at the latest. */
  readonly until: Timestamp;
};
