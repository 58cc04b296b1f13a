import type { Maintenance } from "../facts/maintenance.ts";
import type { Evaluation, FoundProblem } from "./evaluation.ts";
import { canExplain } from "./explained-problems.ts";

/* Maintenance changes only who is alerted, and what the history records. Screens and guards see every problem. */

/** As long as `VaultNoActiveNode` waits. */
const HAND_OVER_MS = 60_000;

/** These follow from a missing node, but do not name it. */
const OF_REDUNDANCY: ReadonlySet<string> = new Set(["no-standby", "too-few-voters"]);

/** Undefined unless a run has taken a node down on purpose, and nothing has gone wrong. */
export function maintenanceOf({ operations }: Pick<Evaluation, "operations">): Maintenance | undefined {
  return operations?.maintenance?.current;
}

/** Whether the problem only says that the node in maintenance is down. An outage never does. */
export function isOfMaintenance({ name, node, traits }: FoundProblem, evaluation: Evaluation): boolean {
  const maintenance = maintenanceOf(evaluation);
  if (maintenance === undefined || traits?.impact === "outage") return false;
  const isOfNode = maintenance.nodes.includes(node ?? "") || (OF_REDUNDANCY.has(name) && maintenance.nodes.length > 0);
  return isOfNode && canExplain({ ...maintenance, explains: [] }, name);
}

/** Whether the node in maintenance has just stopped leading, and the other nodes are enough to take over. */
export function isHandingOver(evaluation: Evaluation): boolean {
  const { handOverAt, nodes = [] } = maintenanceOf(evaluation) ?? {};
  const { at, topology } = evaluation;
  return (
    handOverAt !== undefined && at - handOverAt < HAND_OVER_MS && topology.voters - nodes.length >= topology.needed
  );
}

/** The outages that every change of leader passes through, until a load balancer has found the new one. */
const OF_HAND_OVER: ReadonlySet<string> = new Set(["no-leader", "unseen-leader", "hanging-takeover", "balancer-down"]);

/** Whether planned work that goes as planned explains the problem. It then raises no alert and opens no incident. */
export function isPlanned(found: FoundProblem, evaluation: Evaluation): boolean {
  return isOfMaintenance(found, evaluation) || (OF_HAND_OVER.has(found.name) && isHandingOver(evaluation));
}
