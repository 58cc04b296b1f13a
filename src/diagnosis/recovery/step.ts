import { z } from "zod";

export const STEP_KINDS = [
  "done",
  "stay-sealed",
  "wait",
  "fix",
  "test-kms",
  "fix-kms",
  "inspect",
  "start",
  "unseal",
  "migrate",
  "stop",
  "restart",
  "remove",
  "rejoin",
  "copy-data",
  "stop-survivors",
  "peers-json",
  "snapshot",
  "restore",
  "ask-lost",
  "ask-rejoin",
  "ask-continue",
  "ask-recovery",
] as const;

export type StepKind = (typeof STEP_KINDS)[number];

/**
 * What a step is about, where its kind leaves that open:
 * - `wait` and `fix`: an `election`, a node's `startup`, `join` or `health`, the leader's test of the `kms`, or a `problem`.
 * - `start` and `ask-lost`: `quorum`, if the alternative is to go on without these nodes and their writes.
 * - `start`: `exit`, if the node's log shows that a start fails until its cause is fixed.
 * - `ask-continue`: `retry`, if no stronger step is left.
 */
export const SUBJECTS = ["election", "startup", "join", "health", "kms", "problem", "quorum", "exit", "retry"] as const;

export const RecoveryStep = z.object({
  kind: z.enum(STEP_KINDS),
  /** Empty if it concerns the whole cluster. */
  nodes: z.array(z.string()).readonly(),
  subject: z.enum(SUBJECTS).optional(),
  /** The name of the problem to fix. */
  problem: z.string().optional(),
});

export type RecoveryStep = Readonly<z.infer<typeof RecoveryStep>>;

export function isQuestion({ kind }: RecoveryStep): boolean {
  return kind === "test-kms" || kind.startsWith("ask-");
}

/** No further step follows it. */
export function isFinal({ kind }: RecoveryStep): boolean {
  return kind === "done" || kind === "stay-sealed" || kind === "restore";
}
