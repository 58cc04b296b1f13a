# Checks every node, and has people close those that are not sealed.
steps:
  - { id: after, phase: Verify, title: Check every node, check: vault.open-nodes }
  - id: scale_rest
    title: Stop the pods that are not sealed
    when: can_scale && !scales_first && set.replicas > 0 && may_be_open
    do: kubernetes.scale-to-zero
    with: { allow_partial: true }
    ifSkipped: The run goes on to have people stop those pods, which is the same outage. To leave them, abort the run.
    shows: Every pod was told to stop.
    meanwhile: >-
      *Before the scaling is approved, save the pods' logs:*
      `kubectl logs -n ${k8s.namespace} statefulset/${k8s.stateful_set} --all-pods --all-containers --timestamps
      --tail=-1 >> pods.log`
  # A node that opens while people close the others interrupts their task, and is closed in another round.
  - id: closing
    repeat: { until: "!has_opened", max: 20 }
    stop:
      check: run.superseded
      with: { by: reopening }
      when: result.found
      say: ${result.leader} is reopening ${inputs.cluster} in ${result.run_id}. Follow that run.
    steps:
      - id: after_rest
        title: Check every node again
        when: has(steps.scale_rest) || steps.closing.round > 1
        check: vault.open-nodes
      - id: opened
        title: A node is unsealed
        when: steps.closing.round > 1 && not_sealed.size() > 0
        loud: true
        say:
          - warning: "*The seal of ${inputs.cluster} is incomplete. Unsealed: ${not_sealed}.*"
          - Stolen tokens may work there.
      - id: close_open
        when: not_sealed.size() > 0
        stop:
          check: vault.open-nodes
          when: result.open_nodes.exists(name, !(name in not_sealed))
          say: &withdrawn "Unsealed now: ${result.open_nodes}. That comes first."
          ends: block
          every: 1s
        steps:
          - id: stop_open
            title: Close ${not_sealed}
            remedy: { kind: stop, outage: true, despite: [all] }
            manual:
              - when: is_unstarted
                warning: "*The seal was not made. Closing these nodes is a full outage.* To leave the cluster open, skip this."
              - "Still unsealed: ${not_sealed}."
              - { only: vault, say: Vault cannot seal a standby. }
              - { else: OpenBao serves reads even without a leader. }
              - when: unsealer != ""
                say: "*A seal does not last here:* `${unsealer}` unseals its pod. Stop the pods, or revoke its access to the key shares."
              - when: may_lose_data && !scaled && !pod_restart_seals
                warning: "*Do not scale to 0*, which may delete the data."
              - {
                  when: scaled,
                  say: "Scaling has not stopped it. Delete each such pod, or end its process on its host.",
                }
              - elseWhen: pod_restart_seals && !k8s.reads
                say: "Delete each such pod: it comes back sealed, unless a sidecar or an operator unseals it."
              - { elseWhen: pod_restart_seals, say: "Delete each such pod: it comes back sealed." }
              - { elseWhen: may_lose_data, say: Disable any KMS key first. Then delete each such pod. }
              - { elseWhen: k8s.configured, say: "Scale to 0. Delete a pod that stays, or end its process." }
              - { elseWhen: restart_seals, say: "Restart it on its host: it comes back sealed." }
              - else: Stop it on its host.
              - when: may_lose_data && set.replicas_with_data == 0
                say: "There is no data claim: *raft or file storage in a pod is deleted with it*, so copy that first."
              - when: is_owned && !scaled
                say: An admission policy that refused the scaling may refuse these too. Then have it lifted, or power off the pod's host.
              - Send SIGKILL if it hangs.
            textFirst: may_lose_data || is_unstarted
            ifSkipped: These nodes stay unsealed, so stolen tokens may work there. The run ends without a watch.
            commands:
              - { when: "!k8s.configured && restart_seals", run: "${restartCommand(not_sealed)}" }
              - { elseWhen: "!k8s.configured", run: "${stopCommand(not_sealed)}" }
              - elseWhen: "!scaled && !seal_lasts && !may_lose_data"
                run: ${scaleCommand(0)}
              - { only: kubernetes, run: "${deletePodCommand(not_sealed)}" }
            help: &other_ways
              - when: product != "vault"
                say: "`bao operator seal -address=NODE_URL` needs no leader, only a token that may update sys/seal."
              - only: hosts
                say: >-
                  If the nodes are pods: Kubernetes restarts one that exits or fails its liveness probe, until its StatefulSet has 0
                  replicas. Do not scale it while `persistentVolumeClaimRetentionPolicy.whenScaled` is `Delete`: that deletes the data.
            watch:
              check: vault.open-nodes
              until: "!result.open"
              every: 1s
              progress: &state
                - { when: result.open, say: "Unsealed: ${result.open_nodes}." }
                - { elseWhen: result.scaled_up, say: The StatefulSet is scaled up. }
                - { elseWhen: result.scale_unknown, say: "Kubernetes is unreachable, so sealwatch may miss a new pod." }
                - { elseWhen: 'result.blind_spot != "" && !scaled', say: "${result.blind_spot}" }
                - { else: No node reports unsealed. }
                - { when: result.silent > 0, say: "Unreachable: ${result.silent_nodes}." }
      - id: restarted
        title: Wait until they are back, sealed
        when: has(steps.stop_open) && restart_seals && !scaled
        wait: vault.open-nodes
        until: result.silent_nodes.all(name, name in steps.after.silent_nodes) || result.open
        every: 1s
        timeout: 30s
        onFailure: continue
      - { id: pods, title: Count the pods, only: kubernetes, check: kubernetes.stateful-set, onFailure: continue }
      - { id: closed, title: Check for unreachable nodes, check: vault.open-nodes }
      - id: close_silent
        when: unproven && !is_untouched
        stop:
          check: vault.open-nodes
          when: result.open_nodes.exists(name, !(name in left_open))
          say: *withdrawn
          ends: block
          every: 1s
        steps:
          - id: silent
            title: Stop the unreachable nodes
            remedy: { kind: stop, node: "${unseen_nodes}", outage: true, despite: [all] }
            manual:
              - when: hides_nodes
                say: sealwatch cannot see every node. Run `${program} status` on each host, and close those that are not sealed.
              - { elseWhen: steps.closed.silent > 0, say: "Unreachable: ${steps.closed.silent_nodes}." }
              - else: sealwatch finds no node.
              - >-
                A hung or cut-off node may still be unsealed. From each host's console, end the process (SIGKILL if frozen) or
                power the host off, and keep it from starting again.
              - { only: kubernetes, warning: "*Do not force-delete a Terminating pod*: its process keeps running." }
              - when: at_zero && has(set) && set.ordered
                say: This StatefulSet waits for pods that are not ready, so delete those yourself.
            commands:
              - { only: kubernetes, run: "kubectl get pods -n ${k8s.namespace} -o wide" }
              - { elseWhen: hides_nodes, run: '${stopCommand("")}' }
              - else: ${stopCommand(steps.closed.silent_nodes)}
              - { when: "k8s.configured && !at_zero && !may_lose_data", run: "${scaleCommand(0)}" }
            help: *other_ways
            ifSkipped: These nodes may be unsealed, so sealwatch keeps alerting that the seal is incomplete.
            labels: { done: I saw them stopped }
  - id: sealed
    title: Result
    when: "!is_untouched"
    say:
      - { when: "no_pods && !steps.closed.open", say: The StatefulSet is scaled to 0 and has no pod. }
      - { elseWhen: hides_nodes, say: sealwatch cannot verify that every node is sealed. }
      - else: ${steps.closed.shut} of ${steps.closed.expected} nodes report sealed.
      - { needs: silent, say: A person confirmed that the unreachable nodes are stopped. }
      - { elseWhen: unproven, warning: "Warning: the unreachable nodes may be unsealed." }
      - { when: unsealer != "" && !no_pods, warning: "*This does not last* while `${unsealer}` can unseal a pod." }
      - when: is_owned && !stops_operator
        say: This lasts only while ${k8s.operator} is stopped, which sealwatch cannot check.
      - needs: block
        say: >-
          The quota sealwatch-emergency still slows down ${mounted.mount}, whose tokens stay valid. Once the way in is
          closed: `${program} delete -address=${leader.address} sys/quotas/rate-limit/sealwatch-emergency`.
goal:
  - check: vault.open-nodes
    when: "!it_is_over"
    with: { scaled_to_zero: "${at_zero}" }
    expect: "!result.open && !result.scaled_up && !result.scale_unknown"
    shows:
      yes: No node reports unsealed.
      no: *state
    unverified:
      - when: hides_nodes || (!no_pods && result.blind_spot != "")
        say: >-
          sealwatch cannot see every node, so one may be unsealed. Run `${program} status` on each host. When you know
          what to revoke, start the runbook reopen-after-seal.
        offer: reopen-after-seal
  - check: vault.open-nodes
    when: "!it_is_over && unproven && !has(steps.silent)"
    expect: result.silent == 0 && result.expected > 0
    shows:
      yes: Every node is reachable.
      no: nobody has confirmed that the unreachable nodes are stopped, so they may be unsealed.
  - check: cluster.problems
    when: "!it_is_over && has(steps.silent)"
    expect: result.is.unverified_seal != "there"
    shows:
      yes: No unreachable node is known to run.
      no: [{ say: "${result.first_says} Stop it.", offer: self }]
  - check: kubernetes.stateful-set
    when: may_be_undone
    expect: unsealer == "" || (result.replicas == 0 && result.pods == 0)
    shows:
      yes: The StatefulSet has ${count(result.pods, "pod")}.
      no: [{ say: "the seal does not last while `${unsealer}` can unseal a pod. Stop the pods.", offer: self }]
    unverified:
      - when: is_owned && !stops_operator && !has(steps.stop_operator)
        say: Unless it is stopped, ${k8s.operator} may reopen the cluster.
        offer: self
  - check: kubernetes.self-healing
    when: (is_owned && k8s.operator_deployment != "") || (healers_unread && at_zero)
    expect: result.active.size() == 0
    shows:
      yes: Self-healing is off.
      no: [{ say: "${result.active} can reopen the cluster.", offer: self }]
  - check: kubernetes.access
    when: has(k8s) && (k8s.configured || k8s.in_pods) && !k8s.reads
    expect: result.owner == "" && result.unsealer == ""
    shows:
      yes: The StatefulSet has no operator or unsealing sidecar.
      no: [{ say: an operator or a sidecar may undo the seal. Start this runbook again to stop it., offer: self }]
    unverified:
      - when: "!result.reads"
        say: >-
          sealwatch could not check for an operator or a sidecar that undoes the seal. Look for them in the StatefulSet's
          `ownerReferences` and containers, and stop them.
      - { when: "!result.configured", say: "To let sealwatch check, set `clusters[].kubernetes`." }
      - { elseWhen: "!result.reads", say: Start this runbook again when sealwatch can read Kubernetes., offer: self }
names:
  restart_seals: product == "vault" && seal_lasts
  healers_unread: has(k8s) && k8s.reads && !has(steps.healers)
  pod_restart_seals: k8s.configured && seal_lasts
  may_be_open: steps.after.open || steps.after.silent > 0
  not_sealed: "has(steps.after_rest) ? steps.after_rest.open_nodes : steps.after.open_nodes"
  unproven: "hides_nodes || (!no_pods && (steps.closed.silent > 0 || steps.closed.expected == 0))"
  unseen_nodes: "hides_nodes ? [] : steps.closed.silent_nodes"
  left_open: "has(steps.stop_open) ? [] : not_sealed"
  has_opened: close_silent_interrupted || steps.closed.open_nodes.exists(name, !(name in left_open))
  is_unstarted: "!has(steps.seal_all) && !scaled && !has(steps.holders) && steps.closing.round == 1"
