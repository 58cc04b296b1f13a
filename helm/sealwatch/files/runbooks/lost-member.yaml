# yaml-language-server: $schema=../docs/runbook.schema.json
id: lost-member
title: Raft counts a machine that was replaced
alerts: [VaultVoteWithoutNode]
meaning: >-
  Raft lists a member that does not answer and is none of the configured nodes. Usually its successor joined under another
  id, and the old member was never removed. For a node that is configured, start lost-peer.
impact: >-
  Nothing fails yet, but its vote counts for the majority. With three nodes and one such member, three of four votes are
  needed: the next loss stops the cluster.
verify: >-
  Raft's configuration, read from the active node, does not list the member any more.
escalate: >-
  When you do not know the member's address, wake the owner of the cluster: it may be a node that is missing in sealwatch's
  configuration.
rollback: >-
  A removed member cannot be put back with the data it had. It joins again with an empty data directory.
owner: the maintainers of sealwatch
reviewed: 2026-12-25
drillEvery: 180d
inputs:
  cluster: { type: cluster, label: vault_cluster }
steps:
  - id: situation
    title: Look at all nodes
    check: vault.cluster-nodes
    shows: "${result.unsealed} of ${result.expected} nodes unsealed, ${result.sealed} sealed, ${result.unreachable} unreachable."
  - id: problems
    title: What is wrong?
    check: cluster.problems
    shows: '${result.count == 0 ? "No problem is known." : result.says}'
  - id: leader
    title: Is there a leader?
    check: vault.leader
    expect: result.known
    shows: '${result.known ? "`" + result.node + "` leads." : "No node leads."}'
    otherwise:
      finish: stopped
      say: No node leads, and only a leader removes members. Start the runbook no-leader.
  - id: members
    title: Which members are lost, and no configured node?
    check: vault.raft-peers
    expect: result.lost_members.size() > 0
    shows: '${result.lost_members.size() == 0 ? "None is known" : result.lost_members.map(m, m.id + " at " + m.address).join(", ")}. ${result.voters} voters, ${result.healthy_voters} healthy.'
    otherwise:
      finish: stopped
      say: >-
        Nothing was removed. ${result.unmatched_names.size() > 0 ? "It is not known which member of raft " + result.unmatched_names.join(", ") +
        " is: set clusters[].nodes[].raftNodeId first." : "Every member is a configured node, or was heard in the last 10 s. For a configured
        node that is lost, start the runbook lost-peer."}
  - id: gone
    title: Is the machine gone for good?
    manual: |-
      Look at the machine of `${steps.members.lost_members[0].id}` (${steps.members.lost_members[0].address}). sealwatch cannot ask it: it may be only sealed, or cut off.
      Can it come back with its data? Then abort, bring it back, and name it in clusters[].nodes.
      Confirm only if it is destroyed or was replaced, and cannot start again with its old data.
  - id: remove
    title: Remove it from raft
    do: vault.raft-remove-peer
    with: { node: "${steps.members.lost_members[0].id}" }
  - id: whole
    title: What the cluster can lose now
    check: vault.raft-peers
    shows: "${result.voters} voters, ${result.healthy_voters} healthy, ${result.quorum} needed."
  - id: next
    title: What comes next
    say: >-
      The cluster can lose ${steps.whole.margin} of its ${steps.whole.voters} voters. ${steps.whole.lost_members.size() > 0 ? "Still lost: " +
      steps.whole.lost_members.map(m, m.id).join(", ") + ". Start this runbook again: it removes one member a run."
      : "When you replace a machine, remove its member from raft as well."}
