import { z } from "zod";
import { toFailure } from "../../lib/failure.ts";
import { leadsSince } from "../../lib/leadership.ts";
import { byReach, type Procedure } from "../../lib/procedure.ts";
import { defineFact, type FactReads } from "./fact.ts";
import { viewOf } from "../observation/leader-status.ts";
import type { NodeView } from "../observation/observation.ts";
import { RunInCharge, type RecordedRun } from "../advice/recorded-run.ts";

const Operation = z.object({ run: z.string(), by: z.string(), at: z.number() });

export type Operation = z.infer<typeof Operation>;

const Seal = Operation.extend({
  /** Absent for a seal of the whole cluster. */
  node: z.string().optional(),
  until: z.number(),
  /** The open run that leads people through unsealing. */
  reopening: Operation.optional(),
});

export type Seal = z.infer<typeof Seal>;

export const Operations = z.object({
  /** The seals in force, newest first. They are kept when their run is pruned or the store is unavailable. */
  seals: z.array(Seal),
  /** The ids of seals that have ended, but whose run is still being read. */
  lifted: z.array(z.string()),
  upgrade: Operation.extend({
    version: z.string().optional(),
    isVersionRequired: z.boolean().optional(),
    isRollback: z.boolean().optional(),
  }).optional(),
  inCharge: RunInCharge.optional(),
  /** The newest recovery that a run has led. It is `over` once a node was active after the run's end. */
  recovery: z.object({ run: z.string(), session: z.string(), status: z.enum(["open", "ended", "over"]) }).optional(),
  /** Runs that had ended by this time are accounted for. */
  readAt: z.number(),
  /** Why the runs could not be read at this poll. */
  unread: z.string().optional(),
});

export type Operations = z.infer<typeof Operations>;

type ObservationWithLeader = FactReads["observation"];

const NONE: Operations = { seals: [], lifted: [], readAt: 0 };
const SEALING: ReadonlySet<string> = new Set(["vault.seal-cluster", "vault.seal-node", "kubernetes.scale-to-zero"]);

/** Runs are read from this much earlier, because another process with a different clock may have recorded a run. */
const OVERLAP_MS = 600_000;

/** The operations that people ran on the cluster through sealwatch, as far as they still matter. */
export const operations = defineFact<Operations>({
  policy: [],
  read: async ({ observation, runs }, before) => {
    const last = before?.value ?? NONE;
    const since = areAllUnsealed(observation) ? observation.at : Math.min(last.readAt, observation.at);
    try {
      return updateOperations(observation, (await runs?.(since - OVERLAP_MS)) ?? [], last);
    } catch (error) {
      const endedSeals = last.seals.filter((seal) => isUnsealedAgain(seal, observation, true));
      const seals = last.seals.filter((seal) => !endedSeals.includes(seal));
      return { ...last, seals, lifted: [...last.lifted, ...endedSeals.map(idOf)], unread: toFailure(error).message };
    }
  },
});

function updateOperations(
  observation: ObservationWithLeader,
  runs: readonly RecordedRun[],
  last: Operations,
): Operations {
  const recorded = runs.flatMap(sealsOf);
  const older = last.seals.filter((seal) => runs.every(({ id }) => id !== seal.run));
  const open = runs.filter(({ outcome }) => outcome === "");
  const seals = [...recorded, ...older]
    .filter((seal) => !last.lifted.includes(idOf(seal)) && !runs.some((run) => hasLifted(run, seal)))
    .filter(
      (seal) =>
        !isUnsealedAgain(
          seal,
          observation,
          open.some(({ id }) => id === seal.run),
        ),
    )
    .map((seal) => ({ ...seal, reopening: operationOf(open.find((run) => reopens(run, seal))) }))
    .toSorted((left, right) => right.at - left.at);
  const lifted = recorded.map(idOf).filter((id) => seals.every((seal) => idOf(seal) !== id));
  const upgrading = open.find((run) => hasEntered(run, "upgrade") || hasEntered(run, "rollback"));
  const upgrade = operationOf(upgrading);
  return {
    seals,
    lifted,
    upgrade: upgrade && {
      ...upgrade,
      version: upgrading?.version,
      isVersionRequired: upgrading?.isVersionRequired,
      isRollback: upgrading && hasEntered(upgrading, "rollback"),
    },
    inCharge: runInCharge(open, seals),
    recovery: updateRecovery(observation, runs, last.recovery),
    readAt: observation.at,
  };
}

function updateRecovery(
  { leaderStatus }: ObservationWithLeader,
  runs: readonly RecordedRun[],
  last: Operations["recovery"],
): Operations["recovery"] {
  const [newest] = runs
    .flatMap(({ id, outcome, recovery }) => (recovery === undefined ? [] : { ...recovery, run: id, outcome }))
    .toSorted((left, right) => right.at - left.at);
  const { run, session } = newest ?? last ?? {};
  if (run === undefined || session === undefined) return undefined;
  if (newest?.outcome === "") return { run, session, status: "open" };
  const isOver = leaderStatus.by === "itself" || (last?.run === run && last.status === "over");
  return { run, session, status: isOver ? "over" : "ended" };
}

function sealsOf({ id: run, startedBy: by, calls }: RecordedRun): readonly Seal[] {
  return calls.filter(({ action }) => SEALING.has(action)).map(({ node, at, until }) => ({ run, by, at, node, until }));
}

function idOf({ run, at }: Seal): string {
  return `${run} ${at}`;
}

function operationOf(run: RecordedRun | undefined): Operation | undefined {
  return run && { run: run.id, by: run.startedBy, at: run.startedAt };
}

/** If several runs have taken charge, the one whose procedure may take more nodes down wins, and then the latest. */
function runInCharge(open: readonly RecordedRun[], seals: readonly Seal[]): RunInCharge | undefined {
  // SAFETY: nobody is sent to a procedure that began before another run sealed the cluster.
  const isOverruled = ({ run, since }: RunInCharge): boolean =>
    seals.some((seal) => seal.node === undefined && seal.run !== run && seal.at > since);
  return open
    .flatMap(({ id, charge }) => (charge === undefined ? [] : { ...charge, run: id }))
    .filter((charge) => !isOverruled(charge))
    .toSorted((left, right) => byReach(left, right) || right.since - left.since)[0];
}

function hasEntered({ procedures }: RecordedRun, wanted: Procedure): boolean {
  return procedures.some(({ procedure }) => procedure === wanted);
}

/**
 * Whether the run reopens this seal. A rollback reopens its own seal, because it stops and starts the cluster in one
 * run.
 */
function reopens({ id, procedures }: RecordedRun, seal: Seal): boolean {
  return procedures.some(({ procedure, at }) =>
    procedure === "rollback" ? id === seal.run : procedure === "reopening" && at >= seal.at,
  );
}

function hasLifted(run: RecordedRun, seal: Seal): boolean {
  const isScaledUp = run.calls.some(({ action, at }) => action === "kubernetes.scale-up" && at >= seal.at);
  return (isScaledUp && seal.node === undefined) || (run.outcome === "resolved" && reopens(run, seal));
}

/**
 * An unsealed node does not end the seal of a cluster, because Vault cannot seal its last standbys. A leader that the
 * sealing call missed does not end it either, while the sealing run is still open.
 */
function isUnsealedAgain({ node, until }: Seal, observation: ObservationWithLeader, isRunOpen: boolean): boolean {
  const { at, nodes, leaderStatus } = observation;
  if (at < until) return false;
  if (node !== undefined)
    return areAllUnsealed(observation) || nodes.some((view) => view.name === node && isNodeUnsealed(view));
  if (leaderStatus.by !== "itself") return false;
  const electedAt = leadsSince({ leader: viewOf(nodes, leaderStatus.node)?.status?.leader }) ?? 0;
  return !isRunOpen || electedAt > until || areAllUnsealed(observation);
}

export function isNodeUnsealed({ status }: NodeView): boolean {
  return status?.state === "active" || status?.state === "standby" || status?.state === "unsealed";
}

export function areAllUnsealed({ nodes, leaderStatus, expectedNodes }: ObservationWithLeader): boolean {
  return leaderStatus.by === "itself" && nodes.length >= expectedNodes && nodes.every(isNodeUnsealed);
}
