# Restores the snapshot into one node that runs alone.
steps:
  - id: kube
    phase: Restore
    title: Is the cluster on Kubernetes?
    summary: Stop the empty nodes, and start only the node that gets the snapshot.
    check: kubernetes.access
  - id: quiet
    title: Stop the empty nodes
    when: nodes.uninitialized > 0
    remedy: { kind: stop, node: "${nodes.uninitialized_nodes}" }
    manual: Stop the server on ${nodes.uninitialized_nodes}. A running empty node would join the temporary cluster.
    commands:
      - { only: kubernetes, run: "${scaleCommand(0)}" }
      - else: ${stopCommand(nodes.uninitialized_nodes)}
    watch: { check: vault.cluster-nodes, until: result.reachable == 0, every: 2s }
  - id: attempt
    repeat: { until: "!was_joined", max: 5 }
    steps:
      - id: first
        title: Start `${inputs.node}` empty
        remedy:
          kind: wipe
          node: ${inputs.node}
          outage: true
          typed: true
          irreversible: You empty the raft directory of `${inputs.node}`, and rebuild ${inputs.cluster} from the snapshot.
        rollback: >-
          Stop every node, and put back what you moved aside on `${inputs.node}`. That loses all writes since the restore.
          The snapshot is only read.
        manual:
          - First move aside whatever is left in the raft directory of `${inputs.node}`.
          - warning: "*Do not delete it.*"
          - Give it an empty directory, the binary, plugins, audit paths and the old configuration.
          - Block applications from it until this run ends. Then start it, and no other node.
          - only: kubernetes
            say: This starts only the pod ${kube.stateful_set}-0. If that is another node, abort and restore into that one.
        textFirst: true
        commands:
          - { when: kube.maintenance_annotation != "", run: "${scaleCommand(0)} && ${scaleCommand(1)}" }
          - elseWhen: kube.configured
            run: >-
              kubectl patch statefulset ${kube.stateful_set} -n ${kube.namespace} --type merge
              --patch '{"spec":{"persistentVolumeClaimRetentionPolicy":{"whenScaled":"Retain"}}}' &&
              kubectl scale statefulset ${kube.stateful_set} -n ${kube.namespace} --replicas=1
          - else: ${startCommand(inputs.node)}
        watch:
          check: vault.restore-target
          with:
            node: ${inputs.node}
            product: ${old_product}
            version: ${snapshot.version}
            seal: ${snapshot.seal}
          until: result.state != "silent" && (result.state != "empty" || result.unfit == "")
          every: 2s
      - id: alone
        title: Is it empty, and alone?
        check: vault.cluster-nodes
        expect: result.reachable == 1 && inputs.node in result.uninitialized_nodes
        otherwise:
          finish: stopped
          say:
            - when: not_empty.size() > 0
              say: >-
                *Do not initialize any node.* There is data on ${not_empty}. An old node that has come back loses less than
                the snapshot: start the runbook recover-cluster.
              offer: recover-cluster
            - say: A rebuild needs `${inputs.node}` running empty, and no other node running. Then start this runbook again.
              offer: self
      - { id: seal, title: Read the seal type, check: vault.seal-status, with: { node: "${inputs.node}" } }
      - id: throw_away
        title: Initialize `${inputs.node}` as a temporary cluster
        summary: Initialize that node as a temporary cluster.
        needs: alone
        remedy: { kind: unseal, node: "${inputs.node}", outage: true }
        manual:
          - Only a running cluster accepts a snapshot.
          - { only: auto-unseal, say: It unseals by itself. }
          - else: Unseal it yourself, with the one temporary key share that `init` prints.
          - Keep the output of `init` in your terminal. It is useless after the restore.
          - warning: Do not change `clusterId` if sealwatch reports this node as foreign until then.
        secrets: true
        commands:
          - only: auto-unseal
            run: ${program} operator init -address=${address} -recovery-shares=1 -recovery-threshold=1
          - else: ${program} operator init -address=${address} -key-shares=1 -key-threshold=1
          - { only: shamir, run: "${unsealCommand(inputs.node)}" }
        watch:
          check: vault.restore-target
          with: { node: "${inputs.node}" }
          until: result.state == "active" && result.cluster_id != ""
          every: 2s
      # With `retry_join` and auto-unseal, any node that starts joins the temporary cluster, and keeps its keys.
      - id: lone
        needs: throw_away
        stop:
          title: Is `${inputs.node}` still alone?
          check: vault.other-nodes
          with: { node: "${inputs.node}", cluster_id: "${steps.throw_away.cluster_id}" }
          when: result.running_names.size() > 0
          say: "*Do not go on with the restore.* `${inputs.node}` is no longer alone: ${result.running_names} started."
          every: 2s
          ends: block
        steps:
          - id: restore
            title: Restore the snapshot into `${inputs.node}`
            summary: Restore the snapshot into it. Do not restart the node until the restore is done.
            remedy:
              kind: discard
              node: ${inputs.node}
              typed: true
              follows: wipe
              irreversible: You rebuild ${inputs.cluster} from the snapshot. It loses all writes since the snapshot.
            rollback: The data that was moved aside can be put back while no node runs. The snapshot is only read.
            manual:
              - Enter the temporary root token at the prompt.
              - The long command raises the raft index, so that no old disk can pass as up to date.
              - The last command restores the snapshot, and needs `-force` because the snapshot has other keys.
              - { only: shamir, say: The node then seals itself. }
              - "*Do not restart the node* until this step ends: the command returns before the restore is done."
            secrets: true
            help: If a large upload fails, raise `max_request_duration` of the listener, and try again.
            commands:
              - unset VAULT_TOKEN BAO_TOKEN
              - ${program} login -no-print -address=${address}
              - ${raiseIndexCommand(old_index)} -address=${address}
              - VAULT_CLIENT_TIMEOUT=1h ${program} operator raft snapshot restore -force -address=${address} ${file}
            watch:
              check: vault.restore-target
              with: { node: "${inputs.node}" }
              until: result.state == "sealed" || is_restored
              every: 1s
              progress:
                - { when: result.state == "sealed" || is_restored, say: It has taken the snapshot. }
                - { elseWhen: result.cluster_id != "", say: It is still the temporary cluster. }
                - else: It does not report a cluster ID.
          - id: halt
            title: Stop `${inputs.node}` once
            summary: Restart the node once, and unseal it with the keys from the time of the snapshot.
            byHand:
              - { only: hosts, run: "${restartCommand(inputs.node)}" }
              - { only: shamir, run: "${unsealCommand(inputs.node)}" }
            needs: restore
            remedy: { kind: stop, node: "${inputs.node}", outage: true }
            manual:
              - warning: Do not touch its data.
              - only: auto-unseal
                say: It looks healthy, but still uses the temporary cluster's raft certificate, so other nodes may fail to join.
              - else: Until it has restarted, it may ask for one key share, and reject the right ones.
            secrets: true
            commands:
              - { only: kubernetes, run: '${deletePodCommand(kube.stateful_set + "-0")}' }
              - else: ${stopCommand(inputs.node)}
            labels: { skip: It has already restarted }
            ifSkipped: Without a restart after the restore, it may reject the old key shares, or other nodes may fail to join.
            watch:
              check: vault.restore-target
              with: { node: "${inputs.node}" }
              until: result.state == "silent"
              every: 1s
          - id: reopen
            title: Start `${inputs.node}` with the old keys
            needs: restore
            remedy: { kind: unseal, node: "${inputs.node}", outage: true }
            manual:
              - { only: auto-unseal, say: Once it runs it unseals by itself. }
              - else: Once it runs, the holders of the *original* key shares unseal it.
                warning: >-
                  Do not enter the temporary share: the last share then fails with `invalid key`, and all must be
                  entered again.
            commands:
              - { only: kubernetes, run: "kubectl get pods -n ${kube.namespace}" }
              - else: ${startCommand(inputs.node)}
              - { only: shamir, run: "${unsealCommand(inputs.node)}" }
            watch:
              check: vault.restore-target
              with: { node: "${inputs.node}" }
              until: result.state == "active" && is_restored
              every: 2s
              progress:
                - when: result.cluster_id != "" && !is_restored
                  say: "It is the temporary cluster again: the restore failed. Read its log, and restore once more."
                - { elseWhen: result.state == "silent", say: It is unreachable. }
                - elseWhen: result.state == "unsealed"
                  say: Unsealed, not active yet. If that lasts, check its log for a missing plugin or a failing audit device.
                - { elseWhen: result.state != "sealed", say: "It is ${result.state}." }
                - elseWhen: unseals_itself
                  say: >-
                    Sealed. If that lasts, its log says whether the `seal` block names the wrong key, or access to the key is
                    denied. A fix takes effect at its next start.
                - elseWhen: result.threshold == 1 && snapshot.threshold > 1
                  say: It asks for the temporary share until it has been restarted.
                - else: Unseal progress ${result.progress}/${result.threshold}
      - use: rebuild-from-snapshot.again
        summary: "If another node starts meanwhile: stop every node, empty the nodes again, and repeat the restore."
        when: was_joined
names:
  kube: steps.kube
  unseals_itself: steps.seal.auto_unseal
  was_joined: lone_interrupted
  old_index: "snapshot.served_index > snapshot.index ? snapshot.served_index : snapshot.index"
