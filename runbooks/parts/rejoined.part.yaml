# Waits until a node is unsealed, the cluster has a leader, and the node is a member that has caught up.
explicit: true
inputs:
  node: { type: node, description: The node that returns. }
steps:
  - id: unsealed
    title: Wait until `${inputs.node}` is unsealed
    wait: vault.health
    with: &node { node: "${inputs.node}" }
    until: result.unsealed
    timeout: 2m
  - { id: after, title: Check all nodes again, check: vault.cluster-nodes }
  - id: election
    title: Wait for a leader
    when: after.majority
    wait: vault.leader
    until: result.known
    timeout: 1m
    onFailure: continue
  - id: led
    title: Is there a leader?
    check: vault.leader
    expect: result.known
    otherwise:
      finish: stopped
      say:
        - "Not fixed: there is no leader. ${after.unsealed_voters} unsealed, ${after.quorum} needed."
        - when: after.sealed > 0
          say: "Still sealed: ${after.sealed_nodes}."
        - { say: Do not wipe any node. Start the runbook no-leader., offer: no-leader }
  - id: listed
    title: Is it a raft member?
    when: after.ha != "lock"
    check: vault.raft-peers
    with: *node
    onFailure: continue
    expect: result.peer_known
    otherwise:
      finish: stopped
      say: >-
        `${inputs.node}` was removed from raft (members: ${result.voter_names}), so it can only serve old secrets. Keep
        clients away from it. It can rejoin only with empty raft data. Do not wipe any other node.
  - id: caught_up
    title: Wait until `${inputs.node}` has caught up
    needs: listed
    wait: vault.caught-up
    with: *node
    until: result.caught_up && result.healthy
    timeout: 3m
names:
  after: steps.after
