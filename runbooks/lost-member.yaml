# yaml-language-server: $schema=../docs/runbook.schema.json
id: lost-member
aliases: [stale peer, ghost voter, replaced node]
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
byHand:
  - Compare `vault operator raft list-peers` with your machines.
  - Have the machine's owner confirm that it is gone for good.
  - "Only then, and with all other voters healthy, remove it: `vault operator raft remove-peer NODE_ID`"
escalate: >-
  When you do not know the member's address, wake the owner of the cluster: it may be a node that is missing in sealwatch's
  configuration.
rollback: >-
  A removed member cannot be put back with the data it had. It joins again with an empty data directory.
owner: the maintainers of sealwatch
reviewed: 2026-12-26
drillEvery: 180d
inputs:
  cluster: { type: cluster, label: vault_cluster }
names:
  leader: steps.look.leader
  lost: steps.members.lost_members[0]
  still_lost: steps.whole.lost_members.map(member, member.id)
goal:
  - check: vault.raft-configuration
    expect: "!(lost.id in result.ids)"
    shows:
      yes: "`${lost.id}` is removed."
      no: "`${lost.id}` is still a member of raft."
steps:
  - id: look
    title: Take a first look
    include: first-look
  - id: leaderless
    title: No node leads
    when: "!leader.known"
    say: No node leads, and only a leader removes members. Start the runbook no-leader.
    finish: stopped
  - id: members
    title: Which members are lost, and no configured node?
    check: vault.raft-peers
    expect: result.lost_members.size() > 0
    shows:
      yes:
        - ${result.lost_members.map(member, member.id + " at " + member.address)}.
        - ${count(result.voters, "voter")}, ${result.healthy_voters} healthy.
      no: None is known. ${count(result.voters, "voter")}, ${result.healthy_voters} healthy.
    otherwise:
      finish: stopped
      say:
        - Nothing was removed.
        - when: result.unmatched_names.size() > 0
          say: "It is not known which member of raft ${result.unmatched_names} is: set clusters[].nodes[].raftNodeId first."
        - else: >-
            Every member is a configured node, or was heard in the last 10 s. For a configured node that is lost, start
            the runbook lost-peer.
  - id: gone
    title: Is the machine gone for good?
    manual: |-
      Look at the machine of `${lost.id}` (${lost.address}). sealwatch cannot ask it: it may be only sealed, or cut off.
      Can it come back with its data? Then abort, bring it back, and name it in clusters[].nodes.
      Confirm only if it is destroyed or was replaced, and cannot start again with its old data.
  - id: remove
    title: Remove it from raft
    do: vault.raft-remove-peer
    with: { node: "${lost.id}" }
  - id: whole
    title: What the cluster can lose now
    check: vault.raft-peers
    shows: ${count(result.voters, "voter")}, ${result.healthy_voters} healthy, ${result.quorum} needed.
  - id: next
    title: What comes next
    say:
      - The cluster can lose ${steps.whole.margin} of its ${count(steps.whole.voters, "voter")}.
      - when: still_lost.size() > 0
        say: "Still lost: ${still_lost}. Start this runbook again: each run removes one member."
      - else: When you replace a machine, remove its member from raft as well.
