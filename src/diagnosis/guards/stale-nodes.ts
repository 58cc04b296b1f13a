import type { Evaluation } from "../evaluation/evaluation.ts";
import { isNodeUnsealed } from "../facts/operations.ts";
import { isSeenClosed } from "../facts/seal-coverage.ts";
import { hasConfirmedLeader, viewOf } from "../observation/leader-status.ts";
import type { NodeView } from "../observation/observation.ts";
import { cutOffStandby } from "../problems/cut-off-standby.ts";
import { stalledStandby } from "../problems/stalled-standby.ts";

/** The nodes that may be unsealed without getting the leader's writes. A token that was revoked may still work there. */
export function findStaleNodes(evaluation: Evaluation): readonly string[] {
  const { nodes, topology, operations, leaderStatus, problems, consequences } = evaluation;
  const isClosed = (name: string): boolean => isSeenClosed(operations?.sealCoverage?.sightings ?? [], name);
  const lags = (name: string): boolean =>
    !hasConfirmedLeader(leaderStatus) ||
    topology.nonMembers.includes(name) ||
    topology.members.some((member) => member.name === name && member.health === "lost") ||
    [...problems, ...consequences].some(
      (found) => found.node === name && [cutOffStandby.name, stalledStandby.name].includes(found.name),
    );
  const isStale = (view: NodeView): boolean =>
    view.contact === "answers"
      ? view.membership !== "stranger" && isNodeUnsealed(view) && lags(view.name)
      : view.contact !== "closed" && !isClosed(view.name);
  const hidden = topology.members.filter(
    ({ name, health }) => viewOf(nodes, name) === undefined && health === "lost" && !isClosed(name),
  );
  return [...nodes.filter(isStale), ...hidden].map(({ name }) => name);
}
