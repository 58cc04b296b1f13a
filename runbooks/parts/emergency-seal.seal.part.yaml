# Seals every node, or stops every pod where a seal would not last.
steps:
  - id: scale
    title: Stop every pod
    summary: >-
      On Kubernetes with auto-unseal, an unsealing sidecar or an operator: scale the StatefulSet to 0. Do not scale it
      if the data is not on volume claims.
    byHand: ["${scaleCommand(0)}"]
    when: scales_first
    do: kubernetes.scale-to-zero
    with: { allow_partial: true }
    ifSkipped: The run goes on to seal the nodes, which is *the same full outage*. To leave the cluster open, abort the run.
    shows: Every pod was told to stop.
    help: &more
      - when: scales_first && !shamir
        say: "- To keep the pods' memory as evidence, disable the KMS key, then reject and skip the scaling. The seal follows."
      - "- If the seal fails or hangs, skip it: the run then shows how to close each node."
      - "- Name the incident lead, and someone who tells the application owners."
      - when: leader.known
        say: >-
          - Only an unsealed cluster computes audit hashes, now or after reopening, as long as the device is not
          re-enabled. To search for a known value, find the device with `${program} audit list -address=${leader.address}`
          and run
          `read -rs VALUE && printf %s "$VALUE" | ${program} write -address=${leader.address} sys/audit-hash/DEVICE input=-`
      - when: has(seal) && !shamir
        say: "- Recovery keys do not unseal, but a new root token needs ${seal.threshold} of them."
      - when: leader.known
        say: "To list the attacker's tokens, log in as a Vault admin and run this as sealwatch's user, beside its configuration:\n```\n${program} print token | sealwatch audit-log search --cluster ${inputs.cluster} --token-file - --file AUDIT_LOG --accessor HASH_IN_THE_LOG --list leaked-${formatDate(now, \"HHmmss\")}\n```\n"
    meanwhile: &checklist
      - only: kubernetes
        say: |
          *Logs go with their pods, so save them now:*
          ```
          kubectl logs -n ${k8s.namespace} statefulset/${k8s.stateful_set} --all-pods --all-containers --timestamps --tail=-1 >> pods.log
          ```
      - when: unsealer != ""
        say: "*A seal does not last here:* `${unsealer}` unseals its pod. Stop the pods, or revoke its access to the key shares."
      - "Before it is closed, make sure that you can reopen it:"
      - { when: unsealer != "", say: "- Keep the stored key shares: they may be the only copy." }
      - elseWhen: shamir
        say: "- Phone ${seal.threshold} of the ${seal.shares} key holders: can they get their shares without this cluster?"
      - elseWhen: has(seal)
        say: "- Phone the owner of the `${seal.type}` key: can they log in without this cluster?"
      - { else: "- The seal type is unknown. Phone the key holders, or the owner of the KMS key." }
      - "- Fetch the passwords that reopening needs: VPN, bastion, pager."
      - { when: shamir, say: "- Switch off any job that enters key shares." }
      - else: >-
          - A restart undoes an auto-unseal node's seal. Disable the KMS key, unless another cluster uses it, or revoke
          the nodes' access to it. *Do not delete the key or schedule its deletion*: that destroys the data.
      - { when: seal_type == "awskms", say: "`aws kms disable-key --key-id KEY_ID`" }
      - when: seal_type == "gcpckms"
        say: "`gcloud kms keys versions disable VERSION --key KEY --keyring KEYRING --location LOCATION`"
      - when: seal_type == "azurekeyvault"
        say: "`az keyvault key set-attributes --vault-name VAULT --name KEY --enabled false`"
      - when: "!shamir && !k8s.configured"
        say: >-
          - Pause configuration management and supervisors: a sealed server may exit. For systemd, on every node (until
          its next reboot): `printf "[Service]\nRestart=no\n" | sudo install -D -m 644 /dev/stdin
          /run/systemd/system/${service}.service.d/90-incident.conf && sudo systemctl daemon-reload`
      - { only: kubernetes, say: "- Pause autoscalers, drains, node upgrades and whatever deploys." }
      - when: has(steps.healers) && to_suspend.size() > 0
        say: Suspend ${to_suspend} yourself.
      - { when: still_heals, say: "Suspend ${steps.healers.active} yourself." }
      - { when: "!shamir && has(set) && set.liveness_probe", say: The liveness probe may restart a sealed pod. }
      - when: product == "vault" && (!has(seal) || seal.version.contains("+"))
        say: >-
          - Enterprise performance secondaries keep serving, and each needs its own seal:
          `vault read sys/replication/performance/status` lists them.
      - "- Copy the audit logs off the nodes."
  - id: scale_by_hand
    title: Stop every pod
    when: must_close && may_be_undone && !k8s.acts && keeps_volumes
    remedy: { kind: stop, outage: true, despite: [all] }
    manual: >-
      A seal may be undone here within seconds. Scaling is a full outage. It deletes the pods' logs, including an audit
      log on stdout. Save them first:
      `kubectl logs -n ${k8s.namespace} statefulset/${k8s.stateful_set} --all-pods --all-containers --timestamps
      --tail=-1 >> pods.log`
    textFirst: true
    commands: ["${scaleCommand(0)}"]
    ifSkipped: The run seals the nodes instead, which is the same full outage.
    help: *checklist
    watch: { check: kubernetes.stateful-set, until: result.replicas == 0 && result.pods == 0, every: 1s }
  - id: elected
    title: Wait for a leader
    summary: "Otherwise: seal each active node in turn, until no standby takes over."
    byHand: ["${program} operator seal -address=NODE_ADDRESS"]
    when: must_close && !scaled_first && nodes.majority
    wait: vault.leader
    until: result.known
    every: 1s
    timeout: 20s
    onFailure: continue
    fold: true
  - { id: leader_now, title: Find the active node again, when: must_close && !scaled_first, check: vault.leader }
  - id: seal_all
    title: Seal every node
    when: can_seal
    do: vault.seal-cluster
    with: { cluster: "${inputs.cluster}", allow_partial: true }
    shows:
      - when: has(result.not_sealed) && result.not_sealed.size() > 0
        warning: "*Not sealed yet: ${result.not_sealed}.*"
      - else: The call has ended.
    ifSkipped: >-
      The run goes on to stop the nodes without this call, which is *the same full outage*. To leave the cluster open,
      abort the run.
    help: *more
    meanwhile: *checklist
  - id: without_gate
    when: must_close && !scales_first && !scaled_first && !can_seal
    steps:
      - id: no_gate
        title: No leader
        say: There is no leader, so sealwatch cannot revoke or seal. Closing the nodes is a full outage, and revokes nothing.
        warning: true
      - id: holders
        title: Prepare to close the nodes by hand
        manual: *checklist
        secrets: shamir
      - id: evidence
        title: Save the pods' logs
        only: kubernetes
        manual: Logs go with their pods, and so does an audit log on stdout.
        commands:
          - >-
            kubectl logs -n ${k8s.namespace} statefulset/${k8s.stateful_set} --all-pods --all-containers --timestamps
            --tail=-1 >> pods.log
        labels: { done: Saved, skip: No time }
        ifSkipped: Evidence that is not saved may be lost when the nodes stop.
names:
  seal_type: steps.?seal.?type.orValue("")
  to_suspend: steps.healers.unconfigured.filter(name, name != "an operator" || !has(steps.stop_operator))
  can_seal: has(steps.leader_now) && steps.leader_now.known
