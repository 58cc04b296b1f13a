# Begins again with empty nodes, after another node may have joined the temporary cluster.
steps:
  - id: others
    title: Which other nodes run?
    check: vault.other-nodes
    with: { node: "${inputs.node}", cluster_id: "${steps.throw_away.cluster_id}" }
  - id: origin
    title: Did the other nodes start empty?
    when: "!only_temporary"
    ask:
      - when: has(steps.others) && steps.others.unproven_names.size() > 0
        say: sealwatch cannot tell whose data is on ${steps.others.unproven_names}.
      - else: The nodes that started do not answer any more, so sealwatch cannot tell whose data they have.
      - A node that started on its old data directory loses less than the snapshot.
    answer: { type: enum, options: [old data, empty] }
    labels: { old data: One has its old data, empty: They started empty }
  - id: old_data
    title: An old node may be back
    when: '!only_temporary && steps.?origin.?answer.orValue("") != "empty"'
    say: >-
      *Do not wipe the node with the old data.* Stop `${inputs.node}` and every node that started empty, and move
      their raft data aside. Then start the runbook recover-cluster.
    offer: recover-cluster
    finish: stopped
  - id: stop_all
    title: Stop every node
    remedy: { kind: stop, outage: true, despite: [all] }
    manual: >-
      Another node may have joined the temporary cluster, and would then reject `${inputs.node}` after the restore.
      The restore begins again with empty nodes, which loses nothing. Keep the others from starting by themselves.
    textFirst: true
    commands:
      - { only: kubernetes, run: "${scaleCommand(0)}" }
      - else: ${stopCommand(started_nodes + [inputs.node])}
    watch: { check: vault.cluster-nodes, until: result.reachable == 0, every: 2s }
  - id: aside
    title: Empty the other nodes
    remedy:
      kind: wipe
      node: ${started_nodes}
      outage: true
      typed: true
      irreversible: You empty the raft directory of each node that started beside `${inputs.node}`.
    rollback: Put back what you moved aside, while the node is stopped.
    manual:
      - { when: started_nodes.size() > 0, say: "Move aside what is in the raft directory of ${started_nodes}." }
      - else: Move aside what is in the raft directory of each other node that was started.
      - warning: Do not start them until this run asks for it.
    labels: { done: They are empty }
    ifSkipped: A node that keeps the temporary cluster's data cannot join the rebuilt cluster.
names:
  started_nodes: steps.?others.?running_names.orValue([])
  only_temporary: started_nodes.size() > 0 && steps.others.unproven_names.size() == 0
