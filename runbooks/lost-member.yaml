# yaml-language-server: $schema=../docs/runbook.schema.json
id: lost-member
aliases: [stale peer, ghost voter, replaced node]
title: Raft counts a machine that was replaced
alerts: [VaultVoteWithoutNode]
meaning: >-
  Raft lists an unreachable member that is none of the configured nodes. Usually its replacement joined under another
  ID, and the old member was never removed. For a configured node, start the runbook lost-peer.
impact: Nothing fails yet, but it counts toward quorum. With three nodes and one such member, the next failure is an outage.
verify: The raft configuration on the active node no longer lists the member.
byHand:
  - say: Compare `vault operator raft list-peers` with your machines.
  - say: Have the machine's owner confirm that it is gone for good.
  - say: "Only then, and with all other voters healthy, remove it: `vault operator raft remove-peer NODE_ID`"
    remedy: remove
escalate: If you do not recognize the member's address, wake the cluster's owner. It may be a node that sealwatch does not know.
rollback: A removed member cannot rejoin with its old data. It joins again with an empty data directory.
owner: the maintainers of sealwatch
reviewed: 2026-12-30
drillEvery: 180d
explicit: true
foldChecks: true
inputs:
  cluster: { type: cluster, label: vault_cluster }
names:
  lost: steps.members.lost_members[0]
  still_lost: steps.whole.lost_members.map(member, member.id)
goal:
  - check: vault.raft-configuration
    expect: "!(lost.id in result.ids)"
    shows:
      yes: "`${lost.id}` is removed."
      no: "`${lost.id}` is still a member of raft."
steps:
  - { id: look, phase: Check, title: Check the cluster, include: first-look }
  - id: leaderless
    title: No leader
    when: "!steps.look.leader.known"
    say: Only a leader can remove a member, and there is none. Start the runbook no-leader.
    offer: no-leader
    finish: stopped
  - id: members
    title: Is there a lost member that is not configured?
    check: vault.raft-peers
    expect: result.lost_members.size() > 0
    otherwise:
      finish: stopped
      say:
        - Nothing was removed.
        - when: result.unmatched_names.size() > 0
          say: "It is not known which member of raft ${result.unmatched_names} is: set clusters[].nodes[].raftNodeId first."
        - else: Every member is a configured node, or was heard in the last 10 s. For a lost node, start the runbook lost-peer.
          offer: lost-peer
  - id: gone
    phase: Remove
    title: Is `${lost.id}` gone for good?
    manual: |-
      Check the machine at ${lost.address}. sealwatch cannot ask it, and it may only be sealed or disconnected.
      If it can come back with its data, abort, bring it back, and add it to clusters[].nodes.
      Confirm only if it is destroyed or replaced, and cannot start again with its old data.
    labels: { done: It is gone for good }
  - id: remove
    title: Remove `${lost.id}` from raft
    do: vault.raft-remove-peer
    with: { node: "${lost.id}" }
  - { id: whole, phase: Verify, title: Read the failure tolerance, check: vault.raft-peers }
  - id: next
    title: What comes next
    say:
      - 'Failure tolerance: ${steps.whole.margin}, with ${count(steps.whole.voters, "voter")}.'
      - when: still_lost.size() > 0
        say: "Still lost: ${still_lost}. Start this runbook again: each run removes one member."
        offer: self
      - else: When you replace a machine, remove its member from raft as well.
