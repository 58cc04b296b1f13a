# Restores the snapshot into one node that runs alone.
steps:
  - id: scale_to_one
    title: Start the first pod
    when: all_emptied
    do: kubernetes.scale-up
    with: { replicas: 1, emptied: true }
  - id: first
    title: Only `${inputs.node}` may run, and empty
    manual:
      - when: "!moved_aside"
        say: >-
          *Do not start a node*: not all are known to be stopped and empty, and ${inputs.version} may misread the newer
          data. Abort, and start this runbook again.
        offer: self
      - elseWhen: has(steps.scale_to_one)
        say: Kubernetes starts `${inputs.node}`.
      - else: Start `${inputs.node}`, and no other node.
      - when: moved_aside
        say: "Cut it off from databases and clouds if you can: the restore revokes the leases that have expired since."
    commands:
      - { needs: scale_to_one, run: "kubectl get pod ${first_pod} -n ${space}" }
      - { elseWhen: moved_aside && on_kubernetes, run: "${scaleCommand(1)}" }
      - { elseWhen: moved_aside, run: "${startCommand(inputs.node)}" }
    watch:
      check: vault.health
      with: &node { node: "${inputs.node}" }
      until: result.reachable && !result.initialized && result.version == inputs.version
      every: 2s
      progress:
        - { when: "!result.reachable", say: It is unreachable. }
        - { elseWhen: result.version != inputs.version, say: "It runs ${result.version}." }
        - { elseWhen: result.initialized, say: "It has data: that was not moved aside, or another node is running." }
        - else: It is empty.
  - { id: empty, title: Read its seal, check: vault.seal-status, with: *node }
  - id: throw_away
    title: Initialize `${inputs.node}` as a temporary cluster
    remedy: { kind: unseal, node: "${inputs.node}", outage: true }
    manual:
      - { only: shamir, say: Unseal it with the one key share that `init` prints. }
      - Keep the output of `init` in your terminal only. Its key share and root token are void after the restore.
    secrets: true
    commands:
      - only: kubernetes
        run: kubectl exec -it ${first_pod} -n ${space} -- ${program} operator init -${key_kind}-shares=1 -${key_kind}-threshold=1
      - else: ${program} operator init -address=${address} -${key_kind}-shares=1 -${key_kind}-threshold=1
      - { only: shamir, run: "${unsealCommand(inputs.node)}" }
    watch: { check: vault.health, with: *node, until: result.unsealed, every: 2s }
  - id: temporary
    title: Is `${inputs.node}` the temporary cluster?
    unless: first
    check: vault.restore-target
    with: *node
    expect: result.cluster_id != "" && result.cluster_id != steps.known.cluster_id
    otherwise:
      finish: stopped
      say: >-
        Do not restore into `${inputs.node}`: it was never seen empty, and may hold the only copy of the writes since
        the snapshot. Start this runbook again.
      offer: self
  # With `retry_join` and auto-unseal, any node that starts joins the temporary cluster, and keeps its keys.
  - id: lone
    stop:
      title: Is `${inputs.node}` still alone?
      check: vault.other-nodes
      with: *node
      when: leads_on && result.running_names.size() > 0
      say: "*Do not go on with the restore.* `${inputs.node}` is no longer alone: ${result.running_names} started."
      every: 2s
      ends: block
    steps:
      - id: restore
        title: Restore the snapshot into `${inputs.node}`
        remedy:
          kind: discard
          node: ${inputs.node}
          typed: true
          follows: wipe
          irreversible: You rebuild ${inputs.cluster} from the snapshot. It loses all writes since the snapshot.
        rollback: The data that was moved aside can be put back while no node runs. The snapshot is only read.
        manual:
          - First fetch `${inputs.snapshot}` from ${steps.?held.?place.orValue("where you keep it")}. Log in with the temporary root token, at the prompt.
          - The long command raises the raft index, so that no old disk can pass as up to date.
          - "*Do not stop the node* until this step has ended: the last command returns before the restore is done."
          - only: auto-unseal
            say: The node stays unsealed.
          - else: The node then seals itself, because the data has the old keys.
        textFirst: true
        secrets: true
        commands:
          - { only: kubernetes, run: "kubectl cp ${inputs.snapshot} ${first_pod}:/tmp/restore.snap -n ${space}" }
          - { only: kubernetes, run: "kubectl exec -it ${first_pod} -n ${space} -- ${program} login" }
          - else: ${program} login -address=${address}
          - { only: kubernetes, run: "kubectl exec ${first_pod} -n ${space} -- ${raiseIndexCommand(old_index)}" }
          - else: ${raiseIndexCommand(old_index)} -address=${address}
          - only: kubernetes
            run: kubectl exec -it ${first_pod} -n ${space} -- ${program} operator raft snapshot restore -force /tmp/restore.snap
          - else: ${program} operator raft snapshot restore -force -address=${address} ${inputs.snapshot}
        help:
          - "- `-force` is needed because the snapshot has other keys than the temporary cluster."
          - when: product != "vault"
            say: "- OpenBao 2.6 may report that it could not close the file. That is harmless."
        watch:
          check: vault.restore-target
          with: *node
          # A node does not answer while it restores, so that is no sign of the end.
          until: result.state == "sealed" || (result.state == "active" && result.cluster_id == steps.known.cluster_id)
          every: 1s
          progress:
            - { when: result.state == "silent", say: "It does not answer, which is normal during a restore." }
            - elseWhen: result.cluster_id in ["", steps.known.cluster_id]
              say: It is ${result.state}.
            - else: It is still the temporary cluster, or the snapshot is from another cluster.
  - id: not_alone
    when: lone_interrupted
    steps:
      - id: stop_again
        title: Stop every node
        remedy: { kind: stop, outage: true, despite: [all] }
        manual: >-
          Another node may have joined the temporary cluster, and would then reject `${inputs.node}` after the restore.
          Run this on every node, and keep the nodes from starting by themselves.
        textFirst: true
        commands: [{ only: kubernetes, run: "${scaleCommand(0)}" }, { else: '${stopCommand("")}' }]
        watch: { check: vault.cluster-nodes, until: result.reachable == 0, every: 2s }
      - id: begin_again
        title: The restore must begin again
        say:
          - With every node down, start this runbook again. It empties the nodes once more.
          - warning: "*Do not overwrite the data that you moved aside*: use a new folder this time."
        offer: self
        finish: stopped
  # Not an eviction: raft cannot spare its only voter, and a disruption budget does not give up a lone sealed pod.
  - { id: halt_pod, title: Stop the restored node once, when: acts && has(steps.restore), do: kubernetes.scale-to-zero }
  - id: start_pod
    title: Start the restored node again
    needs: halt_pod
    do: kubernetes.scale-up
    with: { replicas: 1, emptied: true }
  # With auto-unseal, the only sign of a restart is that the node stops answering.
  - id: halt
    title: Stop `${inputs.node}` once
    needs: restore
    only: auto-unseal
    unless: halt_pod
    remedy: { kind: stop, node: "${inputs.node}", outage: true }
    manual:
      - "`${inputs.node}` looks healthy, but nodes that join it stay sealed until it restarts."
      - warning: Do not touch its data.
    commands:
      - { only: kubernetes, run: "${deletePodCommand(inputs.node)}" }
      - else: ${stopCommand(inputs.node)}
    labels: { skip: It has restarted already }
    ifSkipped: Without a restart after the restore, it may reject the old key shares, or other nodes may fail to join.
    watch: { check: vault.restore-target, with: *node, until: result.state == "silent", every: 1s }
names:
  old_index: steps.?held.?index.orValue(0)
  key_kind: 'unseals_itself ? "recovery" : "key"'
