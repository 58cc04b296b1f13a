# Changes the stolen secrets, and lets clients in again.
steps:
  - id: reopening
    repeat:
      until: "!admission_interrupted"
      max: 20
      remember:
        session: steps.?full_next.?session.orValue("")
        secrets_changed: string(secrets_are_changed)
        clients_in: string(clients_are_in)
    steps:
      - use: recovery-loop
        prefix: full_
        when: leads_on
        with: { reopening: true, session: "${steps.reopening.session}" }
      - id: admission
        phase: Reopen
        stop:
          check: cluster.next-step
          # The session knows which nodes people have chosen to leave.
          with: { session: '${steps.?full_next.?session.orValue("")}', outcome: withdrawn }
          when: leads_on && (is_blocked || needs_recovery)
          say: ${result.summary}
          ends: block
        steps:
          - id: serving
            title: Which node is active now?
            summary: Change the secrets and keys that the attacker may know.
            check: vault.leader
          - { id: keys, title: Read the seal type, check: vault.seal-status, with: { node: "${steps.serving.node}" } }
          - id: credentials
            title: Change what the attacker may know
            when: steps.reopening.secrets_changed != "true"
            manual:
              - |
                Before you let clients in:
                1. Change the secrets that they read, where those are used.
                2. Rotate the engines' root credentials: databases, cloud, LDAP, PKI roots and their certificates.
                3. Check for irrevocable leases.
                4. Rekey if key shares or recovery keys are in doubt. Older backups still need the old keys.
                5. Replace the tokens of sealwatch and your automation.
                6. Re-enable the audit devices for new HMAC keys only after your search: old hashes stop matching.
              - needs: keyring
                say: 7. If they had key shares or the KMS as well as the storage, treat every secret as read.
              - when: k8s.unsealer != ""
                say: After a rekey, store the new shares where `${k8s.unsealer}` reads them.
            textFirst: true
            secrets: true
            commands:
              - ${program} write -address=${steps.serving.address} -force database/rotate-root/NAME
              - >-
                ${program} operator ${rekey} -init -target=${rekey_target} -key-shares=${keys.shares}
                -key-threshold=${keys.threshold} -address=${steps.serving.address}
              - ${program} read -address=${steps.serving.address} sys/leases/count type=irrevocable
            help: |
              - Start with the most powerful secrets. Deleting one in Vault does not invalidate it.
              - Leases that expired during the seal are being revoked now, which takes a while.
              - From Vault 2.0, each key holder must log in to rekey. Lock the old keys away with their backups, or keep neither.
          - id: stale
            title: Could revoked tokens still work?
            summary: Stop each node that may be unsealed and does not follow the leader. Revoked tokens still work there.
            check: cluster.stale-nodes
          - id: stop_stale
            title: Stop ${steps.stale.nodes}
            when: steps.stale.nodes.size() > 0
            remedy: { kind: stop, node: "${steps.stale.nodes}", outage: true, despite: [all] }
            manual:
              - >-
                *Revoked tokens may still work on ${steps.stale.nodes}.* A hung or cut-off node stays unsealed, and misses
                the revocations. From each host's console, end the process (SIGKILL if frozen) or power the host off.
              - { only: kubernetes, warning: "*Do not force-delete a Terminating pod*: its process keeps running." }
            textFirst: true
            commands:
              - { only: kubernetes, run: "kubectl get pods -n ${k8s.namespace} -o wide" }
              - else: ${stopCommand(steps.stale.nodes)}
            labels: { done: I saw them stopped }
            ifSkipped: The run ends, and clients stay locked out.
          - id: none_stale
            title: Check those nodes again
            when: steps.stale.nodes.size() > 0
            check: cluster.stale-nodes
            expect: result.nodes.size() == 0
            otherwise:
              finish: stopped
              say: >-
                *Keep clients out*: revoked tokens may still work on ${result.nodes}. End the process there, and then
                start this runbook again.
              offer: self
          - id: let_in
            title: Let clients in again
            summary: Let clients in again, and resume what was paused. Take a snapshot.
            when: steps.reopening.clients_in != "true"
            manual:
              - when: k8s.acts
                say: 1. Resume what people paused. sealwatch restores what it stopped in the next step.
              - { elseWhen: k8s.configured, say: "1. Resume Argo CD, Flux, operators, autoscalers and pipelines." }
              - else: "1. Switch back on what you switched off: supervisors (command 1), start at boot, configuration management."
              - 2. Undo what keeps clients out, wherever you set it. They all reconnect at once.
              - 3. Watch the audit log for the attacker's return.
            commands:
              - only: kubernetes
                run: >-
                  kubectl patch service -n ${k8s.namespace} NAME --type merge --patch
                  '{"spec":{"selector":{"incident":null}}}'
              - else: >-
                  sudo rm -f /run/systemd/system/openbao.service.d/90-incident.conf
                  /run/systemd/system/vault.service.d/90-incident.conf && sudo systemctl daemon-reload
              - when: k8s.maintenance_annotation != ""
                run: kubectl annotate service -n ${k8s.namespace} NAME ${k8s.maintenance_annotation}-
              - { only: hosts, needs: cut_off, run: sudo nft delete table inet sealwatch }
          - id: proof
            title: Check that every node is unsealed
            check: vault.cluster-nodes
            expect: result.unsealed == result.expected && (!has(set) || result.unsealed >= wanted)
            otherwise:
              finish: stopped
              say:
                - ${result.unsealed} of ${result.expected} nodes are unsealed, so failure tolerance is reduced.
                - { when: result.sealed > 0, say: "Still sealed: ${result.sealed_nodes}." }
                - { when: result.unreachable > 0, say: "Unreachable: ${result.unreachable_nodes}." }
                - when: has(set) && result.expected < wanted
                  say: The StatefulSet should have ${count(wanted, "pod")}.
                - only: kubernetes
                  say: Self-healing that sealwatch stopped stays off. Start this runbook again when every node is unsealed.
                  offer: self
          # Last, because Argo CD and Flux also undo the change of a Service that keeps clients out.
          - { id: healers, title: Check self-healing, only: kubernetes, check: kubernetes.self-healing }
          - id: restore_healers
            title: Restore self-healing
            when: k8s.acts && has(steps.healers) && steps.healers.stopped.size() > 0
            do: kubernetes.restore-self-healing
            shows: Self-healing is on again.
names:
  # Scaled by hand, it may have fewer replicas than claims.
  wanted: >-
    has(steps.scale_by_hand) ? steps.scale_by_hand.replicas
    : has(steps.scale_up) ? set.replicas_with_data : set.replicas
  needs_recovery: '!result.is_final && (result.kind != "wait" || result.subject != "health")'
  keys: steps.keys
  rekey: 'product == "openbao" ? "rotate-keys" : "rekey"'
  rekey_target: 'keys.auto_unseal ? "recovery" : "barrier"'
