# Leads a cluster from any state back to full strength. Each round reads the next step, and shows the task for its kind.
explicit: true
inputs:
  goal: { type: enum, options: [full-strength, leader], default: full-strength, description: Where it ends. }
  node: { type: string, pattern: ".*", default: "", description: It goes first in a step on several nodes. }
  suspects:
    type: enum
    options: [nothing, node, quorum]
    default: nothing
    description: What is asked about before a start.
  spare: { type: string, pattern: ".*", default: "", description: A node that stays down while there is a leader. }
  version: { type: string, pattern: ".*", default: "", description: The version that is being installed. }
  reopening: { type: bool, default: false, description: A seal on purpose may be lifted during a reopening. }
  kms_works: { type: bool, default: false, description: A person has just tested or restored the KMS. }
  fixes_election: { type: bool, default: true, description: "If not, it ends at an election that fails." }
  session: { type: string, pattern: ".*", default: "", description: The last `session` of a recovery to resume. }
steps:
  - id: k8s
    title: Is the cluster on Kubernetes?
    summary: Read the state of every node. Take the first step below that applies, and repeat that until all are healthy.
    byHand: ['${statusCommand("")}']
    check: kubernetes.access
  - id: recovery
    repeat:
      until: is_over || !attended
      max: 80
      remember:
        session: steps.?next.?session.orValue("")
        answer: 'was_no ? "no" : answered ? "yes" : ""'
        outcome: 'confirmed || seen ? "yes" : was_withdrawn ? "withdrawn" : skip_is_no ? "no" : "skipped"'
    steps:
      - id: next
        title: What is the next step?
        check: cluster.next-step
        fold: true
        with:
          session: "${steps.recovery.round == 1 ? inputs.session : steps.recovery.session}"
          outcome: '${steps.recovery.round == 1 ? "withdrawn" : last_outcome}'
          goal: ${inputs.goal}
          node: ${inputs.node}
          suspects: ${inputs.suspects}
          spare: ${inputs.spare}
          version: ${inputs.version}
          reopening: ${inputs.reopening}
          kms_works: ${inputs.kms_works}
      - id: current
        when: attended && !is_over
        stop:
          title: Does the step still apply?
          check: cluster.next-step
          with: { session: "${next.session}" }
          when: result.progress != "pending" && !awaits_shares || (result.version != next.version && kind == "start")
          say: ${result.summary}
          every: 3s
          ends: block
        steps:
          - use: recovery-loop.cause
            summary: "If a node logs an error or the KMS fails: fix that first. Do not restart an unsealed node."
            byHand: ['${logCommand("")}']
          - use: recovery-loop.start
            summary: >-
              If a node is down: start it with its data. It is lost only if its machine or its data is gone for good.
            byHand: [{ only: hosts, run: '${startCommand("")}' }]
          - use: recovery-loop.update
            summary: >-
              If a newer version has been active, or the seal was migrated: give a node that version or seal before you
              start or unseal it.
          - use: recovery-loop.unseal
            summary: >-
              If a node is sealed, and not on purpose: the key holders unseal it. If it hangs, restart only that node.
            byHand: ['${unsealCommand("")}']
          - use: recovery-loop.replace
            summary: >-
              If a node is lost and there is a leader: remove the node from raft, and let it join again with an empty
              data directory.
            byHand:
              - ${program} operator raft remove-peer NODE_ID
              - '${rejoinCommand("", "")}'
          - use: recovery-loop.quorum
            summary: >-
              If too many nodes are lost for a quorum, and the cluster's owner accepts that the newest writes may be
              lost: copy the survivors' data, stop them, and start them with `peers.json`. Then take a snapshot.
  - use: recovery-loop.ending
    summary: >-
      If no node has the data any more: do not initialize any node. Check the mounts, and then go on with the runbook
      `rebuild-from-snapshot`.
    when: has(next) && !hands_back
names:
  next: steps.next
  kind: next.kind
  election_fails: next.subject == "election" && !next.recovering && (kind == "fix" || !attended)
  hands_back: "!inputs.fixes_election && election_fails"
  is_over: "!has(next) || next.is_final || hands_back"
  in_pods: steps.k8s.configured
  for_quorum: next.subject == "quorum"
  ports: next.cluster_ports.join(" ")
  needs_shares: "!next.auto_unseal"
  # When people bring back a lost quorum, one task starts the nodes and unseals them.
  also_unseals: for_quorum && needs_shares && !has_version && next.seal_change == ""
  awaits_shares: also_unseals && result.awaits_shares
  has_version: next.version != ""
  install_first: has_version && !in_pods
  needs_binary: install_first && verifyCommand("", next.version) != ""
  image_first: in_pods && updateImageCommand(next.least_version) != ""
  # Only its kubelet ends a pod, so an eviction on such a host never finishes.
  host_is_down: has(steps.pod_host) && steps.pod_host.troubles.exists(trouble, trouble in ["silent", "gone"])
  pod_runs: has(steps.old_pod) && steps.old_pod.found && !steps.old_pod.terminating
  # That takes two approvers, and the eviction here has one.
  lifts_seal: inputs.reopening && inputs.goal == "leader" && next.leader == ""
  may_evict: steps.k8s.acts && pod_runs && !host_is_down && !lifts_seal
  # How the round ended. Other tasks are judged by their effect.
  agreed: steps.?works.?answer.or(steps.?go_on.?answer).or(steps.?keep_recovering.?answer)
  choice: steps.?way.?answer.or(steps.?replace.?answer).or(steps.?start_node.?answer).or(steps.?reported.?answer).orValue("")
  confirmed: true in [has(steps.reported), has(steps.relapsed), has(steps.restore_kms), has(steps.gone), has(steps.copies), has(steps.stop), has(steps.new_snapshot), has(steps.saved_by_hand)]
  seen: true in [has(steps.settle), has(steps.catch_up), has(steps.start_node), has(steps.bring_back), has(steps.remove), has(steps.peers)]
  was_no: '!agreed.orValue(true) || choice in ["yes", "finish", "gone", "restart"]'
  answered: true in [has(steps.works), has(steps.go_on), has(steps.keep_recovering), has(steps.way), has(steps.replace)]
  last_outcome: 'steps.recovery.answer != "" ? steps.recovery.answer : steps.recovery.outcome'
  was_withdrawn: current_interrupted || has(steps.join_empty)
  # Skipping the question about a lost quorum gives up no node: people are asked to start them.
  skip_is_no: has(next) && kind == "ask-lost" && for_quorum
