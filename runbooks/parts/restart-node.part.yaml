# One node restarts with the same version, and stays healthy. Otherwise the run ends, so that no second node follows.
explicit: true
inputs:
  node: { type: node, description: The node whose turn it is. }
  leader: { type: bool, default: false, description: It is the active node. }
  process: { type: string, pattern: ".*", default: "", description: Its `process` according to `vault.restarted`. }
  version: { type: string, pattern: ".*", default: "", description: The version that it runs. }
  pod: { type: string, pattern: ".*", default: POD, description: Its pod on Kubernetes. }
  later:
    {
      type: string,
      pattern: ".*",
      default: "",
      description: "The standbys whose turns follow, with commas between them.",
    }
  evicted: { type: bool, default: false, description: sealwatch has evicted that pod. }
  shamir: { type: bool, default: false, description: It needs key shares after a restart. }
  threshold: { type: int, description: How many key shares unseal it. }
  address: { type: string, pattern: ".*", description: Its API address. }
  voters: { type: int, description: How many voters the cluster has. }
  stable: { type: duration, description: How long it must stay healthy. }
steps:
  - { id: platform, title: "Is the cluster on Kubernetes?", check: kubernetes.access }
  - id: standby
    when: "!inputs.evicted"
    stop:
      check: vault.leader
      when: "!inputs.leader && result.node == inputs.node"
      say: "Do not restart `${inputs.node}` now: it has become the active node."
      every: 2s
      ends: block
    steps:
      - id: restart_node
        title: Restart ${role} `${inputs.node}`
        when: "!is_hidden"
        remedy: &restart { kind: restart, node: "${inputs.node}" }
        manual:
          - &once { only: kubernetes, say: "Delete the pod of `${inputs.node}` once." }
          - &every_node
            elseWhen: host_calls != "" && later.size() > 0
            say: Make your change on `${inputs.node}` and on ${later} now, because one approval restarts them all.
          - &change_first { elseWhen: 'host_calls != ""', say: "Make your change on `${inputs.node}` first." }
          - else: Make your change on `${inputs.node}`. Then restart the server, or reboot the host.
          - &outage { when: inputs.leader, say: "Requests fail for seconds, until a standby takes over." }
          - when: inputs.shamir
            say: It comes back sealed, so have ${count(inputs.threshold, "key holder")} ready.
          - &same_version
            when: '!steps.platform.reads && inputs.version != ""'
            say: It must come back with the same version, ${inputs.version}.
          - &kms {
              when: 'host_calls != "" && !inputs.shamir',
              warning: "First test the KMS: without it, a node stays sealed or exits at startup.",
            }
          - &only_one { warning: Do not touch other nodes. }
        textFirst: true
        commands:
          - &delete_pod { only: kubernetes, run: "${deletePodCommand(inputs.node)}" }
          - elseWhen: checks_binary
            run: ${program} version | grep ${version_pattern} && ${restartCommand(inputs.node)}
          - else: ${restartCommand(inputs.node)}
        upcoming: ["${restartCommand(later)}"]
        ifSkipped: &ends The run ends, and no other node is restarted.
        help:
          - &no_start "- It does not start: read `${logCommand(inputs.node)}`. Usually it refuses a setting. Undo that change."
          - &other_binary
            when: checks_binary
            say: "- The command prints nothing: the installed binary is not ${inputs.version}. Use the runbook upgrade for that."
        watch:
          check: vault.restarted
          with: &compared { node: "${inputs.node}", before: "${inputs.process}" }
          every: 1s
          until: result.restarted
          progress: &state
            - { when: result.restarted, say: It has restarted. }
            - { elseWhen: result.reachable, say: It has not restarted yet. }
            - else: It does not answer yet. After a reboot, that can take minutes.
      - id: stop_node
        title: Stop ${role} `${inputs.node}`
        when: is_hidden
        remedy: { kind: stop, node: "${inputs.node}" }
        manual:
          - *once
          - *every_node
          - *change_first
          - else: Make your change on `${inputs.node}`. Then stop the server, or reboot the host. The next step starts it.
          - *outage
          - *same_version
          - *kms
          - *only_one
        textFirst: true
        commands:
          - *delete_pod
          - elseWhen: checks_binary
            run: ${program} version | grep ${version_pattern} && ${stopCommand(inputs.node)}
          - &own_restart { elseWhen: only_restarts, run: "${restartCommand(inputs.node)}" }
          - else: ${stopCommand(inputs.node)}
        upcoming: ["${startCommand(inputs.node)}", "${stopCommand(later)}", "${startCommand(later)}"]
        ifSkipped: *ends
        help:
          - >-
            - sealwatch must see the node down, because a standby without a metrics listener does not report when it
            started. If you have restarted it, stop it once more.
          - *other_binary
        watch:
          check: vault.restarted
          with: *compared
          every: 1s
          # A server seals itself while it shuts down, so a sealed node may not have restarted.
          until: result.down
          progress: [{ when: result.reachable, say: It is still running. }, { else: It does not answer. }]
  - id: start_node
    title: Start `${inputs.node}`
    needs: stop_node
    remedy: *restart
    manual:
      - only: kubernetes
        say: The StatefulSet recreates the pod.
      - else: Run this on `${inputs.node}`, unless the server starts by itself after a reboot.
      - *only_one
    commands:
      - { only: kubernetes, run: "kubectl get pod ${inputs.pod} -n ${steps.platform.namespace}" }
      - *own_restart
      - else: ${startCommand(inputs.node)}
    labels: { skip: It does not start }
    ifSkipped: *ends
    help: *no_start
    watch:
      check: vault.restarted
      with: &was_down { node: "${inputs.node}", before: "${inputs.process}", was_down: true }
      every: 1s
      until: result.restarted
      progress: *state
  - id: started
    title: Wait for the new pod of `${inputs.node}`
    when: inputs.evicted
    wait: vault.restarted
    with: *compared
    until: result.restarted
    progress: *state
    every: 1s
    timeout: 10m
    help: *no_start
  - id: same_version
    when: has_restarted
    stop:
      title: Does `${inputs.node}` run the same version?
      check: vault.health
      with: { node: "${inputs.node}" }
      when: result.reachable && result.version != inputs.version
      every: 2s
      say:
        - >-
          `${inputs.node}` came back with ${result.version} instead of ${inputs.version}. *Do not restart another node.*
          To go on to a newer version, use the runbook upgrade. To go back, use the runbook rollback-upgrade.
        - { when: result.sealed, say: Do not unseal it until you have decided. }
      offer: [upgrade, rollback-upgrade]
    steps:
      - use: node-return
        with:
          node: ${inputs.node}
          pod: ${inputs.pod}
          shamir: ${inputs.shamir}
          threshold: ${inputs.threshold}
          address: ${inputs.address}
          voters: ${inputs.voters}
          stable: ${inputs.stable}
      # A node that was only sealed and unsealed has not read its configuration again.
      - { id: proof, title: "Is it another process?", needs: calm, check: vault.restarted, with: *was_down }
  - id: failed
    when: "!standby_interrupted && !steps.?proof.?restarted.orValue(false)"
    steps:
      - { id: left, title: "In what state are the nodes?", check: vault.upgrade-order, onFailure: continue }
      - id: unfinished
        title: The restart is not finished
        say:
          - "`${inputs.node}` was not seen to restart and stay healthy. *Do not restart another node.*"
          - { needs: left, say: "${steps.left.states}" }
          - when: "!steps.?left.?settled.orValue(false)"
            say: Read `${logCommand(inputs.node)}`, and undo any change that keeps it down.
            offer: recover-cluster
          - { say: "When every node is healthy, start this runbook again.", offer: self }
        finish: stopped
names:
  later: inputs.later.split(",").filter(name, name != "")
  role: 'inputs.leader ? "the active node" : "the standby"'
  # Such a node can restart and unseal between two polls, and leave no trace.
  is_hidden: inputs.process == "" && !inputs.shamir
  has_default_stop: host_calls == "" && stopCommand(inputs.node) == "systemctl stop " + service
  # The team has its own `commands.restart`, and no `commands.stop`.
  only_restarts: has_default_stop && restartCommand(inputs.node) != "systemctl restart " + service
  # Patching a host may have replaced the package's binary.
  checks_binary: '!steps.platform.configured && inputs.version != "" && has_default_stop && !only_restarts'
  version_pattern: '"v" + inputs.version + "[ ,]"'
  has_restarted: has(steps.restart_node) || has(steps.start_node) || has(steps.started)
