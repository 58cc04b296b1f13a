import { expect, it } from "@jest/globals";
import { groupByCause, singleAddressGaps } from "../../../src/diagnosis/evaluation/gaps.ts";
import { evaluateCluster, type Evaluation } from "../../../src/diagnosis/evaluation/evaluate.ts";
import { nonMember } from "../../../src/diagnosis/problems/non-member.ts";
import { voteWithoutNode } from "../../../src/diagnosis/problems/vote-without-node.ts";
import { toFailure, type Failure } from "../../../src/lib/failure.ts";
import { outOfReach } from "../../../src/vocabulary/out-of-reach.ts";
import { findActiveNode } from "../../../src/vault/active-node.ts";
import { buildClusterState } from "../cluster-state.ts";

const noLeader = await findActiveNode("prod", [], {}).then(toFailure, toFailure);
const oneAddress = toFailure(outOfReach("vault-0", "sys/metrics"));

/**
 * Evaluates two problems while the member list is unknown. One requires the list, and the other is uncertain without
 * it.
 */
function withoutMembers(unknown: Failure): Evaluation {
  const base = buildClusterState();
  const facts = { ...base.facts, members: { unknown } };
  return evaluateCluster([nonMember, { ...voteWithoutNode, needs: ["members"] }], { ...base, facts }, undefined)
    .evaluation;
}

it.each([
  ["no-active-node", noLeader],
  ["needs-node-address", oneAddress],
])("gives the reason %s whatever the message says", (reason, failure) => {
  expect(withoutMembers({ ...failure, message: "reworded" }).unknown).toMatchObject([{ reason }, { reason }]);
});

it.each([noLeader, oneAddress])("is not misled by an error that quotes the message of $subreason", ({ message }) => {
  const evaluation = withoutMembers({ reason: "server-error", retryable: false, message });

  expect(singleAddressGaps(evaluation)).toEqual([]);
  expect(groupByCause(evaluation.unknown)).toMatchObject([{ subjects: [nonMember.name, voteWithoutNode.name] }]);
});
