import { z } from "zod";
import { toFailure } from "../../lib/failure.ts";
import { leadsSince } from "../../vocabulary/leadership.ts";
import { byReach, SEALING_ACTIONS, type Procedure } from "../../vocabulary/procedure.ts";
import { defineFact, type FactReads } from "./fact.ts";
import { viewOf } from "../observation/leader-status.ts";
import type { NodeView } from "../observation/observation.ts";
import { RunInCharge, type RecordedRun } from "../advice/recorded-run.ts";
import { CutRotation, updateCutRotation } from "./cut-rotation.ts";
import { MaintenanceState, updateMaintenance } from "./maintenance.ts";
import { SealCoverage, updateCoverage } from "./seal-coverage.ts";

const Operation = z.object({ run: z.string(), by: z.string(), at: z.number() });

export type Operation = z.infer<typeof Operation>;

const Seal = Operation.extend({
  /** Absent for a seal of the whole cluster. */
  node: z.string().optional(),
  until: z.number(),
  /** The open run that leads people through unsealing. */
  reopening: Operation.extend({
    /** `preparing`: clients may not be locked out yet. `active`: it has unsealed a quorum, and a node is active. */
    stage: z.enum(["preparing", "unsealing", "active"]).optional(),
  }).optional(),
  /**
   * `emergency`: the seal has closed a node to lock an attacker out, and only a reopening ends it. `rollback`: the nodes
   * were only stopped to replace their data.
   */
  purpose: z.enum(["emergency", "rollback"]).optional(),
  /** sealwatch made no call: people closed the nodes. */
  isByHand: z.boolean().optional(),
});

export type Seal = z.infer<typeof Seal>;

export const Operations = z.object({
  /** The seals in force, newest first. They are kept when their run is pruned or the store is unavailable. */
  seals: z.array(Seal),
  /** The ids of seals that have ended, but whose run is still being read. */
  lifted: z.array(z.string()),
  /** Set while the cluster is being sealed, is sealed or is being reopened. */
  sealCoverage: SealCoverage.optional(),
  upgrade: Operation.extend({
    version: z.string().optional(),
    isVersionRequired: z.boolean().optional(),
    isRollback: z.boolean().optional(),
  }).optional(),
  cutRotation: CutRotation.optional(),
  inCharge: RunInCharge.optional(),
  maintenance: MaintenanceState.optional(),
  /** The newest recovery that a run has led. It is `over` once a node was active after the run's end. */
  recovery: z.object({ run: z.string(), session: z.string(), status: z.enum(["open", "ended", "over"]) }).optional(),
  /** When a run last measured the latency as normal. */
  measuredFastAt: z.number().optional(),
  /** Runs that had ended by this time are accounted for. */
  readAt: z.number(),
  /** Why the runs could not be read at this poll. */
  unread: z.string().optional(),
});

export type Operations = z.infer<typeof Operations>;

type ObservationWithLeader = FactReads["observation"];

const NONE: Operations = { seals: [], lifted: [], readAt: 0 };

/** Runs are read from this much earlier, because another process with a different clock may have recorded a run. */
const OVERLAP_MS = 600_000;

/** The operations that people ran on the cluster through sealwatch, as far as they still matter. */
export const operations = defineFact<Operations>({
  policy: [],
  read: async ({ observation, runs }, before) => {
    const last = before?.value ?? NONE;
    const isFirstAndQuiet = last.readAt === 0 && last.seals.length === 0 && areAllUnsealed(observation);
    const since = isFirstAndQuiet ? observation.at : Math.min(last.readAt, observation.at);
    try {
      return updateOperations(observation, (await runs?.(since - OVERLAP_MS)) ?? [], last);
    } catch (error) {
      const endedSeals = last.seals.filter((seal) => isUnsealedAgain(seal, observation, true));
      const seals = last.seals.filter((seal) => !endedSeals.includes(seal));
      const lifted = [...last.lifted, ...endedSeals.map(idOf)];
      const sealCoverage = last.sealCoverage && updateCoverage(observation, last.sealCoverage.sightings);
      const maintenance = updateMaintenance(observation, undefined, last.maintenance);
      return { ...last, seals, lifted, sealCoverage, maintenance, unread: toFailure(error).message };
    }
  },
});

function updateOperations(
  observation: ObservationWithLeader,
  runs: readonly RecordedRun[],
  last: Operations,
): Operations {
  const recorded = runs.flatMap((run) => sealsOf(run, last));
  const older = last.seals.filter((seal) => runs.every(({ id }) => id !== seal.run));
  const open = runs.filter(({ outcome }) => outcome === "");
  const standing = [...recorded, ...older]
    .filter((seal) => !last.lifted.includes(idOf(seal)) && !runs.some((run) => hasLifted(run, seal)))
    .filter(
      (seal) =>
        !isUnsealedAgain(
          seal,
          observation,
          open.some(({ id }) => id === seal.run),
        ),
    );
  const seals = standing
    .filter((seal) => !continuesSeal(seal, standing))
    .map((seal) => ({ ...seal, reopening: reopeningOf(seal, open, observation) }))
    .toSorted((left, right) => right.at - left.at);
  const lifted = recorded.map(idOf).filter((id) => seals.every((seal) => idOf(seal) !== id));
  const upgrading = open.find((run) => hasEntered(run, "upgrade") || hasEntered(run, "rollback"));
  const upgrade = operationOf(upgrading);
  const requests = open.flatMap(({ maintenance }) => maintenance ?? []);
  return {
    seals,
    lifted,
    sealCoverage: coverageOf(observation, runs, seals, last),
    upgrade: upgrade && {
      ...upgrade,
      version: upgrading?.version,
      isVersionRequired: upgrading?.isVersionRequired,
      isRollback: upgrading && hasEntered(upgrading, "rollback"),
    },
    cutRotation: updateCutRotation(observation, runs, last.cutRotation),
    inCharge: runInCharge(open, seals),
    maintenance: updateMaintenance(observation, requests, last.maintenance),
    recovery: updateRecovery(observation, runs, last.recovery),
    measuredFastAt: Math.max(0, ...runs.map(({ measuredFastAt = 0 }) => measuredFastAt)) || undefined,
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

function sealsOf(recorded: RecordedRun, last: Operations): readonly Seal[] {
  const { id: run, startedBy: by, calls, sealedByHandAt: since } = recorded;
  const called = calls
    .filter(({ action }) => SEALING_ACTIONS.has(action))
    .map(({ node, at, until }): Seal => ({ run, by, at, node, until }));
  if (hasEntered(recorded, "rollback")) return called.map((seal) => ({ ...seal, purpose: "rollback" }));
  if (!hasEntered(recorded, "sealing")) return called;
  if (called.length === 0 && since !== undefined)
    return [{ run, by, at: since, until: since, purpose: "emergency", isByHand: true }];
  const sightings = [...(recorded.sightings ?? []), ...(last.sealCoverage?.sightings ?? [])];
  const hasHeld = (seal: Seal): boolean =>
    last.seals.some((known) => idOf(known) === idOf(seal) && known.purpose === "emergency") ||
    sightings.some(({ state, at }) => state !== "running" && at >= seal.at);
  return called.map((seal) => (seal.node === undefined && hasHeld(seal) ? { ...seal, purpose: "emergency" } : seal));
}

/** A run that only resumes the watch of an earlier seal, or closes a node that was left, has not sealed the cluster. */
function continuesSeal({ isByHand, at }: Seal, seals: readonly Seal[]): boolean {
  return isByHand === true && seals.some((other) => other.purpose === "emergency" && other.at < at);
}

function reopeningOf(seal: Seal, open: readonly RecordedRun[], observation: ObservationWithLeader): Seal["reopening"] {
  const run = open.find((each) => reopens(each, seal));
  const reopening = operationOf(run);
  if (run?.charge?.isPreparing === true) return reopening && { ...reopening, stage: "preparing" };
  return reopening && { ...reopening, stage: observation.leaderStatus.by === "itself" ? "active" : "unsealing" };
}

function coverageOf(
  observation: ObservationWithLeader,
  runs: readonly RecordedRun[],
  seals: readonly Seal[],
  last: Operations,
): SealCoverage | undefined {
  const since = Math.min(
    ...seals.filter(({ node }) => node === undefined).map(({ at }) => at),
    ...runs
      .filter((run) => run.outcome === "" && (hasEntered(run, "sealing") || hasEntered(run, "reopening")))
      .map(({ startedAt }) => startedAt),
  );
  if (since === Infinity) return undefined;
  const ofRuns = runs.flatMap(({ sightings = [] }) => sightings).filter(({ at }) => at >= since);
  return updateCoverage(observation, [...(last.sealCoverage?.sightings ?? []), ...ofRuns]);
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
  if (seal.purpose === "emergency")
    return reopens(run, seal) && (run.outcome === "resolved" || run.mayAdmitClients === true);
  const isScaledUp = run.calls.some(({ action, at }) => action === "kubernetes.scale-up" && at >= seal.at);
  return (isScaledUp && seal.node === undefined) || (run.outcome === "resolved" && reopens(run, seal));
}

/**
 * An unsealed node does not end the seal of a cluster, because Vault cannot seal its last standbys. A leader that the
 * sealing call missed does not end it either, while the sealing run is still open. Nothing that the nodes do ends an
 * emergency seal: a supervisor or the attacker may have unsealed them.
 */
function isUnsealedAgain(
  { node, until, purpose }: Seal,
  observation: ObservationWithLeader,
  isRunOpen: boolean,
): boolean {
  const { at, nodes, leaderStatus } = observation;
  if (at < until || purpose === "emergency") return false;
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
