# yaml-language-server: $schema=../docs/runbook.schema.json
id: rolling-restart
aliases:
  [
    restart cluster,
    restart all nodes,
    reboot,
    reboot hosts,
    os patching,
    kernel update,
    configuration change,
    apply config,
    bounce,
  ]
title: Rolling restart
meaning: >-
  Every node must restart with the same version, for a changed configuration or a patched host. The standbys go first,
  one at a time, and the active node goes last.
impact: >-
  Failure tolerance is one lower while a node is down, and requests fail for seconds when the leader changes. Shamir
  needs the key holders for each node. With raft, one or two voters cannot spare a node, so they need an announced outage.
verify: Every node was seen to restart, and is unsealed and healthy. There is a leader, and every mount has loaded.
byHand:
  - say: Check that every node is healthy, and that the installed version is the one that runs.
  - say: "One standby at a time: make the change, restart, unseal, and wait until it is healthy."
    remedy: [restart, unseal]
  - say: Do the active node last, with SIGTERM.
    remedy: restart
escalate: If a node does not come back, undo the change there. Do not restart a second node. Page the cluster's owner.
departs: >-
  The usual advice is to make the leader step down first. SIGTERM hands over the leadership too, and needs no token. And
  a node that answers may still be the old process, so each restart must be seen before the next node's turn.
rollback: Undo the change on each node that has it, and start this runbook again.
owner: the maintainers of sealwatch
reviewed: 2027-01-09
drillEvery: 180d
lock: exclusive
explicit: true
foldChecks: true
inCharge: { procedure: rolling, fromPhase: Restart }
inputs:
  cluster: { type: cluster, label: vault_cluster }
  stable:
    type: duration
    default: 30s
    min: 1s
    max: 3m
    description: How long a node must stay healthy before you touch the next one.
steps:
  - use: rolling-checks
    phase: Check
    summary: Check that the cluster is healthy, that all nodes run one version, and that it can spare a node.
    byHand: ["${program} operator raft autopilot state"]
    with: { work: restart }
  - id: versions
    title: Do all nodes run one version?
    check: vault.versions
    expect: "!result.skew"
    otherwise:
      finish: stopped
      say: >-
        Do not restart now: the nodes run ${result.oldest} and ${result.newest}, so a new leader could finish an upgrade
        without a backup. First use the runbook upgrade or the runbook rollback-upgrade.
      offer: [upgrade, rollback-upgrade]
  - id: plan
    title: Can the cluster spare a node?
    check: vault.upgrade-order
    expect: result.settled && result.margin >= 1
    shows: { yes: "To restart, the active node last: ${result.remaining_names}.", no: "${result.health}." }
    otherwise:
      finish: stopped
      say:
        - when: "!result.settled"
          say: "Do not restart now: ${result.waits_for}."
        - else: >-
            Do not restart now: failure tolerance is 0 (${result.health}, ${result.quorum} needed), so each restart is an
            outage. Announce one, and then restart and unseal the nodes by hand.
  - point: before-restart
  - id: rolling
    phase: Restart
    title: Restart one node at a time
    summary: "For each node, the active node last:"
    forEach: steps.?plan.?remaining_names.orValue([])
    as: turn
    steps:
      # A standby that takes over loses its turn, and goes last.
      - id: attempt
        repeat: { until: has(steps.proof), max: 10 }
        steps:
          - use: restart-approach
            summary: >-
              Wait until every node is healthy. With auto-unseal, test the KMS. On Kubernetes, check that a new pod gets
              the same image.
          - id: can_lead
            title: May the leader change?
            when: node_is_leader
            check: cluster.problems
            expect: result.forbids.step_down == ""
            otherwise:
              finish: stopped
              say: "Do not restart `${node}` now. ${result.forbids.step_down} ${result.helps} ${steps.order.states}"
          - point: before-node
          - id: eviction_turn
            summary: "On Kubernetes: evict the node's pod."
            byHand: ["${deletePodCommand(node)}"]
            when: steps.kube.acts && steps.kube.owner == ""
            stop:
              check: vault.leader
              when: "!node_is_leader && result.node == node"
              say: "Do not restart `${node}` now: it has become the active node."
              ends: block
            steps:
              - { use: upgrade-pod, with: { node: "${node}", leader: "${node_is_leader}", shamir: "${shamir}" } }
          - use: restart-node
            summary: >-
              On hosts, make your change, and restart the server or reboot the host. Wait until the node is unsealed, has
              caught up, and stays healthy. If it does not, no other node is restarted.
            byHand:
              - { only: hosts, run: "${restartCommand(node)}" }
              - { only: shamir, run: "${unsealCommand(node)}" }
            when: "!eviction_turn_interrupted"
            with:
              node: ${node}
              leader: ${node_is_leader}
              process: ${steps.before.process}
              later: ${steps.order.remaining_names.filter(name, !(name in [node, steps.order.leader])).join(",")}
              version: ${steps.before.version}
              pod: ${steps.?current_pod.?name.orValue(node)}
              evicted: ${has(steps.restart)}
              shamir: ${shamir}
              threshold: ${steps.seal.threshold}
              address: ${steps.order.next_address}
              voters: ${steps.order.voters}
              stable: ${inputs.stable}
      - point: after-node
  - id: done
    phase: Verify
    title: Next steps
    summary: Verify that every node is healthy, and that every mount has loaded.
    byHand: ['${statusCommand("")}']
    say: Read and write a secret as a client. Check the audit log and the error rate.
goal:
  - check: vault.upgrade-order
    expect: result.settled && result.remaining_names.size() == 0
    timeout: 30s
    shows:
      yes: Every node has restarted and is healthy. `${result.leader}` is active.
      no:
        - { when: "!result.settled", say: "${result.waits_for}.", offer: recover-cluster }
        - else: ${result.remaining_names} did not restart.
        - ${result.states}
  - check: vault.mounts
    expect: result.failed.size() == 0
    shows: { yes: "${result.summary}", no: "${result.summary}" }
onCancel:
  steps:
    - { id: states, title: "In what state are the nodes?", check: vault.upgrade-order }
    - id: undo
      title: State of the restart
      say:
        - when: "!has(steps.states)"
          warning: sealwatch could not read the nodes. Do not restart one until `sealwatch status` says Healthy.
        - elseWhen: steps.states.settled
          say: ${steps.states.states}
        - else: "${steps.states.states} *Do not restart another node* until every node is healthy."
          warning: true
          offer: recover-cluster
names:
  # A team's steps at `before-node` and `after-node` may read `node`.
  node: steps.?order.?next.orValue("")
  node_is_leader: steps.?order.?next_is_leader.orValue(false)
  shamir: has(steps.seal) && !steps.seal.auto_unseal && steps.kube.unsealer == ""
