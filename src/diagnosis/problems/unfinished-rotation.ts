import { defineProblem, type ClusterState } from "../evaluation/problem.ts";
import { keepLeader, withHistory } from "../guards/outdated-nodes.ts";

const SEALS_ITSELF = "a standby without the new key would seal itself when it takes over";

/** The leader stores a new key first, and hands it to the standbys with a later write. An interrupted call skips that. */
export const unfinishedRotation = defineProblem({
  name: "unfinished-rotation",
  severity: "warning",
  traits: { doctorRule: "members" },
  says: "{node} of {cluster} may lack the current encryption key: a rotation was interrupted.",
  helps: "Start the runbook restart-standbys before the leader changes. Another rotation does not help.",
  forbids: { "step-down": SEALS_ITSELF },
  runbook: "restart-standbys",
  settlesMs: 0,
  find: (state) => {
    const { nodes = [], at = 0 } = state.last.operations?.value.cutRotation ?? {};
    return state.nodes
      .filter(({ name, status }) => nodes.includes(name) && status?.state !== "active")
      .filter(({ name }) => !hasReportedKey(state, name, at))
      .map(({ name }) => ({ node: name, ...keepLeader(withHistory(state), SEALS_ITSELF) }));
  },
});

/** OpenBao's standbys report their own key. Vault's forward the question to the leader. */
function hasReportedKey({ last }: ClusterState, name: string, since: number): boolean {
  const reads = last.standbyReads?.value;
  if (last.product?.value !== "openbao" || reads === undefined || reads.isOutOfReach === true) return false;
  return reads.readAt > since && reads.faults.every(({ node }) => node !== name);
}
