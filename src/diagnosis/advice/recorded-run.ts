import { z } from "zod";
import type { Timestamp } from "../../lib/clock.ts";
import { PROCEDURES, type Procedure } from "../../vocabulary/procedure.ts";
import type { MaintenanceRequest } from "../facts/maintenance.ts";

/** The record of a run's effects on a cluster. Dry runs have no such record; drills do, because their calls are real. */
export type RecordedRun = {
  readonly id: string;
  readonly startedBy: string;
  readonly startedAt: Timestamp;
  /** `resolved`, `stopped`, `failed` or `aborted`; empty while it is open. */
  readonly outcome: string;
  /** The procedures of the run's own runbook, and of each included runbook that the run has reached. */
  readonly procedures: readonly { readonly procedure: Procedure; readonly at: Timestamp }[];
  /** Set while the run is open and in charge of the cluster. */
  readonly charge?: RecordedCharge | undefined;
  /** Set while the run is open, and has taken a node down on purpose. */
  readonly maintenance?: MaintenanceRequest | undefined;
  /** The input `version` of the run, or of a runbook that the run includes. */
  readonly version?: string | undefined;
  /** A node with that version has been active, or every standby runs that version. */
  readonly isVersionRequired?: boolean | undefined;
  /** The last `session` output of a recovery that the run leads. */
  readonly recovery?: { readonly session: string; readonly at: Timestamp } | undefined;
  /** When the run last measured the latency, if it was normal then. */
  readonly measuredFastAt?: Timestamp | undefined;
  /** The run's calls, except those that certainly had no effect. */
  readonly calls: readonly RecordedCall[];
  /** What the run has seen of the nodes' seals, and what people have confirmed there. */
  readonly sightings?: readonly Sighting[];
  /** When people began to close nodes by hand, or the run began to watch a cluster that was closed already. */
  readonly sealedByHandAt?: Timestamp | undefined;
  /** The run has found no node left on which a revoked token could work. */
  readonly mayAdmitClients?: boolean;
  /** The nodes that had restarted when the run last read `vault.restarted` for them. */
  readonly restartedNodes?: readonly string[];
  /** When the run last called a rotation of the encryption key that got no answer, and may have taken effect. */
  readonly cutRotationAt?: Timestamp | undefined;
  /** The nodes that people have restarted, or that have reported the new key, each with the start of that step. */
  readonly keyringLoads?: readonly { readonly node: string; readonly at: Timestamp }[];
};

export const Sighting = z.object({
  /** Absent for every node, including those that sealwatch cannot see. */
  node: z.string().optional(),
  /** A `running` node is unsealed, or may be. */
  state: z.enum(["running", "sealed", "stopped"]),
  at: z.number(),
});

export type Sighting = z.infer<typeof Sighting>;

export const RunInCharge = z.object({
  run: z.string(),
  procedure: z.enum(PROCEDURES),
  /** The problems that the run's runbooks declare that they cause. */
  explains: z.array(z.string()),
  since: z.number(),
  /** The title of the run's runbook. */
  title: z.string(),
  leader: z.string(),
  /** The title of the run's current step. */
  task: z.string(),
  status: z.enum(["open", "approval", "paused", "failed"]),
  /** The step has `failed` because nobody knows whether its call took effect. It cannot be skipped. */
  isOutcomeUnknown: z.boolean().optional(),
  /** The run is still in the first of its runbook's phases. */
  isPreparing: z.boolean().optional(),
  /** When the run's last step began, or a person last acted on the run. */
  activeAt: z.number(),
  /** The nodes that the run works on; absent if the run has not named them. */
  nodes: z.array(z.string()).optional(),
});

export type RunInCharge = z.infer<typeof RunInCharge>;

export type RecordedCharge = Omit<RunInCharge, "run">;

export type RecordedCall = {
  readonly action: string;
  readonly node?: string | undefined;
  readonly at: Timestamp;
  /** When the run stopped waiting for the call's effect, or when it will stop at the latest. */
  readonly until: Timestamp;
};
