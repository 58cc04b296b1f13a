# yaml-language-server: $schema=../docs/runbook.schema.json
id: kms-unavailable
aliases: [kms, hsm, kms down, auto-unseal broken, auto-unseal failed, transit seal]
title: The key service that unseals the cluster does not work
alerts: [VaultKmsUnavailable, VaultKmsKeyDisabled, VaultKmsKeyPendingDeletion, VaultSealBackendFailing]
meaning: >-
  With auto-unseal every node fetches its root key from a key service (a cloud KMS, an HSM, another Vault or OpenBao)
  when it starts. That service refuses or cannot be reached. Nodes that are unsealed hold the key in memory and go on.
impact: >-
  Clients notice nothing as long as no node restarts. Every node that restarts now stays sealed or does not start at
  all. When fewer than a majority are left, the cluster stops. Backups made meanwhile cannot be trusted.
verify: >-
  Every node says that it is unsealed and has caught up, and one of them leads. The active node's
  vault_seal_unreachable_time is 0 again: it tries the key service once a minute while that fails, and otherwise every
  10 minutes. sealwatch sees no fault in a key of `kmsKeys`. With several seals, read sys/seal-backend-status yourself:
  it must call each of them healthy.
byHand:
  - Do not restart any unsealed node. Pause rollouts and node drains.
  - Read the KMS error in a node's log, and call the key's owner.
  - Enable the key, cancel its deletion, or restore Vault's access to it.
  - "Do not wake the holders of recovery keys: those cannot unseal."
escalate: >-
  Wake the owner of the key: of the cloud account, the HSM, or the other cluster. If the key is destroyed or about to be
  deleted, also wake the owner of this cluster at once: the nodes that are still unsealed then hold the only copy of the
  data.
departs: >-
  The usual advice restarts the sealed node, then the others. But without the key service, every unsealed node that you
  restart is lost too. So this runbook never restarts an unsealed node, and restarts a sealed one only when the key
  service answers. The usual advice also reaches for the recovery keys. They cannot unseal: they only authorise
  operations of a running cluster, so their holders can sleep. And a backup taken now is no safety net: its seal needs
  the same key, and the server answers 200 with a file that cannot be restored.
rollback: >-
  None is needed. sealwatch's only change is to evict the pod of a node that is not unsealed, on Kubernetes. The new pod
  gets the same volumes.
owner: the maintainers of sealwatch
reviewed: 2026-12-26
drillEvery: 180d
inputs:
  cluster: { type: cluster, label: vault_cluster }
names:
  nodes: steps.look.nodes
  leader: steps.look.leader
  all_unsealed: nodes.unsealed == nodes.expected
  # What the service says of the key itself. Any other state may be true for sealwatch alone, so people are asked.
  key_faults: '["pending-deletion", "missing", "disabled", "unavailable"]'
  fault_seen: has(steps.key) && steps.key.state in key_faults
  # What people answer about the key service. If they skip the question, it counts as broken.
  key_works: has(steps.state) && steps.state.answer == "works"
  key_destroyed: (has(steps.state) && steps.state.answer == "destroyed") || (has(steps.gone) && steps.gone.answer)
  needs_repair: "!key_works && !key_destroyed"
  leader_misses_key: has(steps.metric) && steps.metric.max > 0.0
  node_came_back: steps.still.unsealed > nodes.unsealed
  on_kubernetes: steps.kube.configured
  in_namespace: steps.kube.namespace
  # A refusal of a transit server spans lines, which begin with "Code: " and "* ".
  key_service_lines: '"seal|kms|crypt|code: |* "'
  # These four are about one round of the step restart.
  may_restart: "!steps.now.unsealed && (steps.now.sealed || steps.others.majority)"
  pod_replaced: has(steps.same) && (!steps.same.found || steps.same.terminating || steps.same.uid != steps.pod.uid)
  restarted: has(steps.evict) || pod_replaced
  pod_name: steps.?pod.?name.orValue(node)
  # These two read the result of the step that uses them.
  seconds_without_key: int(result.max) / 1000
  not_unsealed: >-
    result.sealed_nodes + result.unreachable_nodes + result.unknown_nodes + result.uninitialized_nodes
    + result.removed_nodes
goal:
  - check: vault.cluster-nodes
    expect: result.unsealed == result.expected
    shows:
      yes: Every node is unsealed.
      no:
        - when: result.sealed > 0
          say: "still sealed: ${result.sealed_nodes}."
        - else: only ${result.unsealed} of ${result.expected} nodes are unsealed.
  - check: vault.leader
    expect: result.known
    shows:
      yes: "`${result.node}` is active."
      no: ${inputs.cluster} has no leader.
  - check: cluster.problems
    expect: result.is.key_service_away != "there"
    # The active node tries its KMS once a minute.
    timeout: 90s
    shows:
      yes: No node reports a KMS failure.
      no: ${inputs.cluster} still cannot use its KMS. Do not restart any node.
steps:
  - id: look
    title: Take a first look
    include: first-look
  - id: seal
    title: Read the seal
    when: nodes.unsealed + nodes.sealed > 0
    check: vault.seal-status
    with: { node: "${(nodes.unsealed_nodes + nodes.sealed_nodes)[0]}" }
    onFailure: continue
    expect: result.auto_unseal
    shows:
      yes: Seal `${result.type}`, which unseals by itself.
      no: Seal `${result.type}`.
    otherwise:
      finish: stopped
      say: >-
        This cluster has a Shamir seal: people with key shares unseal it, not a key service. If a node is sealed, start
        the runbook sealed-node.
  - id: metric
    fold: false
    title: What does the active node say of its key service?
    when: leader.known
    check: vault.metric
    # On HashiCorp's Vault the series of a single seal goes on telling an outage that is over.
    with: { name: vault_seal_unreachable_time, labels: 'seal_wrapper_name=""' }
    onFailure: continue
    shows:
      - when: "!result.found"
        say: It has not tried the key service yet. It tries every 10 minutes, and reports nothing before the first time.
      - elseWhen: result.max > 0.0
        say: It has not been able to use the key service for ${seconds_without_key} s.
      - else: The key service worked at its last try, within the last 10 minutes.
      - when: '!result.found && product == "vault"'
        say: A new leader tries at once.
  - id: warning
    title: Restart nothing
    say:
      - RESTART NOTHING that is unsealed, and let no automation do it.
      - when: nodes.unsealed > 0
        say: >-
          ${nodes.unsealed} of ${count(nodes.expected, "node is", "nodes are")} unsealed (${nodes.unsealed_nodes}),
          ${count(nodes.quorum, "is", "are")} needed.
      - else: No node is known to be unsealed, and the cluster needs ${nodes.quorum} of ${nodes.expected}.
      - when: nodes.margin > 0
        say: The cluster can lose ${nodes.margin} more, and each restart loses one.
      - elseWhen: nodes.majority
        say: The next one that restarts stops the cluster.
      - else: Without a majority, the cluster serves nothing until enough nodes come back.
      - Recovery keys cannot unseal. Do not wake their holders.
  - id: key
    title: What does sealwatch see of the key?
    check: kms.keys
    expect: "!(result.state in key_faults)"
    shows:
      both: ${result.says}
    otherwise: { say: Do not count on a node unsealing with it. }
  - id: kube
    title: Is the cluster on Kubernetes?
    check: kubernetes.access
    shows: ${result.summary}.
  - id: logs
    title: Read the logs of the nodes that are not unsealed, and the leader's
    when: steps.kube.reads
    forEach: nodes.sealed_nodes + nodes.unreachable_nodes + nodes.unsealed_nodes.filter(n, n == leader.node)
    as: node
    steps:
      - id: log
        fold: false
        title: What does `${node}` log of its seal?
        check: kubernetes.logs
        with: { node: "${node}", pattern: "${key_service_lines}", lines: 6 }
        onFailure: continue
        shows:
          - when: result.count > 0
            say: |
              ```
              ${result.lines.join("\n")}
              ```
          - elseWhen: "!result.found"
            say: There is no log, because its pod is missing or has not started.
          - else: No line of the last 15 minutes names the seal or the key service.
  - id: how
    title: How to ask the key service
    say:
      - |
        Ask it with the *node's own* identity, from the node's machine or pod: your own rights prove nothing.
      - when: "!has(steps.seal)"
        say: "No node answers: the seal stanza of the server's configuration names the service and the key."
      - elseWhen: steps.seal.type == "awskms"
        say: |-
          - `aws sts get-caller-identity`
          - `aws kms describe-key --key-id KEY_ID` (look at KeyState)
          - `aws kms encrypt --key-id KEY_ID --plaintext dGVzdA==`
      - elseWhen: steps.seal.type == "gcpckms"
        say: |-
          - `gcloud auth list`
          - `gcloud kms keys versions list --key KEY --keyring RING --location LOCATION` (look at the state)
      - elseWhen: steps.seal.type == "azurekeyvault"
        say: |-
          - `az account show`
          - `az keyvault key show --vault-name VAULT --name KEY` (is it enabled, and when does it expire?)
          - `az keyvault key list-deleted --vault-name VAULT`
      - elseWhen: steps.seal.type == "transit"
        say: |-
          - `vault status -address=KMS_ADDRESS` (is it sealed?)
          - `vault token lookup`, with the token of the seal stanza (has it expired?)
          - `vault write transit/encrypt/KEY plaintext=dGVzdA==`, with the same token

          If that server is OpenBao, type `bao` instead of `vault`.
      - else: >-
          Seal `${steps.seal.type}`: the seal stanza of the configuration names the key. Encrypt something with it.
  - id: state
    title: What does the key service say?
    when: "!fault_seen"
    ask:
      - What does the key service say?
      - when: has(steps.logs)
        say: The logs above may tell.
      - elseWhen: on_kubernetes
        say: "The node's log tells too: `kubectl logs -n ${in_namespace} POD`."
      - else: "The node's log tells too: `journalctl -u ${service} -n 200` or `kubectl logs POD`."
      - |-
        - `denied`: it answers, and refuses.
        - `unreachable`: it does not answer (network, DNS, clock, an outage), or it is sealed itself.
        - `destroyed`: the key cannot be brought back.
    answer: { type: enum, options: [disabled, deletion-pending, denied, unreachable, destroyed, works, unknown] }
  - id: restarters
    fold: false
    title: What could restart a pod by itself?
    when: steps.kube.reads && !key_works
    check: kubernetes.stateful-set
    onFailure: continue
    shows:
      - when: result.rolling
        say: "*The strategy is `RollingUpdate`*: a change of the pod template restarts the pods."
      - else: The strategy is `OnDelete`, so a change of the pod template restarts no pod.
      - when: result.liveness_probe
        say: "*The servers have a liveness probe.* Removing it changes the pod template."
      - else: The servers have no liveness probe.
      - when: result.managers.size() > 0
        say: The StatefulSet seems to be managed by ${result.managers}.
  - id: freeze
    title: Freeze what restarts nodes by itself
    when: "!key_works"
    manual:
      - Nothing may restart a node that is still unsealed, not even by accident. Go through this list, and confirm.
      - >-
        1. Kubernetes: no drain, no eviction, no node upgrade; pause the cluster autoscaler. A PodDisruptionBudget of
        `maxUnavailable: 0` for the servers stops evictions.
      - >-
        2. No rollout: pause the pipeline, Argo CD or Flux for this release. A changed ConfigMap or Secret may roll the
        pods too.
      - "3. Liveness probes: one that fails on a sealed or slow node restarts it. If yours does, switch it off now."
      - "4. Machines: pause the autoscaling group, unattended upgrades and the reboots after them."
      - "5. Configuration management (Ansible, Puppet, Chef, Salt): stop the agents on these machines."
      - when: product == "openbao"
        say: >-
          6. Backups: keep the old ones, and stop the rotation that deletes them. The job seems to work, but what it
          stores now cannot be restored: OpenBao answers 200 and sends 10 bytes.
      - else: >-
          6. Backups: keep the old ones, and stop the rotation that deletes them. The job seems to work, but what it
          stores now cannot be restored: a snapshot may have nearly its usual size and lack its end, as `tar -tzf FILE`
          shows.
      - "7. Tell everybody in the channel: no restart, no upgrade, no seal of any node, until this run says so."
    commands:
      - when: on_kubernetes
        run: kubectl get pdb,pods -n ${in_namespace} -o wide
      - else: kubectl get pdb,pods -n NAMESPACE -o wide
      - kubectl get nodes
  - id: enable
    title: Enable the key
    when: has(steps.state) && steps.state.answer == "disabled"
    say: |-
      Ask first who disabled the key, and why: it may have been an emergency stop. Then enable it:
      - AWS: `aws kms enable-key --key-id KEY_ID`
      - Google: `gcloud kms keys versions enable VERSION --key KEY --keyring RING --location LOCATION`
      - Azure: `az keyvault key set-attributes --vault-name VAULT --name KEY --enabled true`
      - Transit: look at the key's `min_decryption_version`
  - id: undelete
    title: Stop the deletion
    when: has(steps.state) && steps.state.answer == "deletion-pending"
    say: |-
      Look up when the key will be deleted, tell the owner of this cluster, and stop the deletion now:
      - AWS: `aws kms cancel-key-deletion --key-id KEY_ID`, then `aws kms enable-key --key-id KEY_ID`
      - Google: `gcloud kms keys versions restore VERSION --key KEY --keyring RING --location LOCATION`, then `enable`
      - Azure: `az keyvault key recover --vault-name VAULT --name KEY`
  - id: permit
    title: Give the rights back
    when: has(steps.state) && steps.state.answer == "denied"
    say: |-
      The nodes' identity needs the rights to encrypt, decrypt and describe this key. See what changed last:
      - AWS: the key policy, IAM, grants, service control policies
      - Google: the roles cryptoKeyEncrypterDecrypter and viewer
      - Azure: the permissions wrapKey, unwrapKey, get
      - Transit: has the token of the seal stanza expired? May it update encrypt and decrypt? Does the key still exist?
  - id: reach
    title: Find out why the nodes cannot reach it
    when: has(steps.state) && steps.state.answer == "unreachable"
    say: >-
      From the node, check the DNS name of the endpoint, the route, firewall, proxy and VPC endpoint. Check its clock: a
      skew of minutes is refused as a bad signature. Look at your quota and at the provider's status page. With transit,
      the other cluster may be sealed or stopped.
  - id: key_back
    title: Bring the key back
    when: fault_seen
    manual:
      - when: steps.key.state == "pending-deletion" && steps.key.deletion_time != ""
        say: >
          *Key `${steps.key.key}` will be destroyed at ${steps.key.deletion_time}*, and with it all that it seals,
          backups too. Tell the owner of this cluster, and have the key's owner stop the deletion now.
      - elseWhen: steps.key.state == "pending-deletion"
        say: >
          *Key `${steps.key.key}` will be destroyed*, and with it all that it seals, backups too. Its service names no
          time. Tell the owner of this cluster, and have the key's owner stop the deletion now.
      - elseWhen: steps.key.state == "disabled"
        say: >
          Key `${steps.key.key}` is disabled. Ask first who disabled it, and why: it may have been an emergency stop.
          Then have its owner enable it.
      - elseWhen: steps.key.state == "missing"
        say: >
          Key `${steps.key.key}` was not found. See first that the seal stanza names `${steps.key.key_id}` too, in the
          same place. If so, have its owner bring back *the very same key*, or its alias: a new key of that name
          decrypts nothing.
      - else: >
          Key `${steps.key.key}` cannot be used, or its service is sealed or fails. Have its owner repair what sealwatch
          saw above.
      - when: steps.key.command != ""
        say: |
          ```
          ${steps.key.command}
          ```
      - >-
        This step ends by itself when sealwatch sees every key enabled. Choose *Skip* if the key cannot be brought back,
        or if the nodes do not use it.
    watch:
      check: kms.keys
      until: result.state == "enabled"
      progress:
        - ${result.says}
        - when: result.command != "" && result.command != steps.key.command
          say: "Next: `${result.command}`"
      every: 10s
  - id: gone
    title: Is the key destroyed?
    when: fault_seen && !has(steps.key_back) && steps.key.state in ["missing", "unavailable"]
    ask: Does the key's owner say that the nodes' key is destroyed, and cannot be brought back?
    answer: { type: bool }
  - id: agrees
    title: Does the active node say so too?
    when: key_works && leader_misses_key
    wait: vault.metric
    with: { name: vault_seal_unreachable_time, labels: 'seal_wrapper_name=""' }
    until: result.found && result.max == 0.0
    progress:
      - when: result.max > 0.0
        say: "No: it has not been able to use the key service for ${seconds_without_key} s. It tries every minute."
      - elseWhen: result.found
        say: Yes.
      - else: It does not tell.
    every: 10s
    timeout: 2m
  - id: rescue
    title: Save what is still unsealed
    when: key_destroyed
    manual:
      - |
        Get a second opinion first: a key that waits for its deletion, or is disabled, is *not* destroyed.
      - If it is destroyed, the unsealed nodes hold the only readable copy, in memory, until they restart.
      - when: nodes.unsealed > 0
        say: ${count(nodes.unsealed, "node is", "nodes are")} unsealed (${nodes.unsealed_nodes}).
      - else: No node is known to be unsealed.
      - "1. Protect these machines: no reboot, no host maintenance, no memory pressure."
      - when: leader.known
        say: >-
          2. `${leader.node}` leads: export *now*, into a place as safe as this one. Take the most important secrets
          first: KV mounts, PKI keys where they are exportable, transit keys, the configuration of auth methods, and
          policies.
      - else: >-
          2. No node leads, so nothing can be read. Bring back the network and the processes that are still unsealed;
          restart none of them.
      - "3. Copying files or snapshots saves nothing: they need the destroyed key. So do all your backups."
      - 4. Build a new cluster with a new seal, and import into it. A migration of the seal needs the old key too.
      - Secrets go from terminal to terminal, never through Slack. Confirm when you have exported all that you can.
  - id: returns
    title: Watch for its return
    when: needs_repair && !all_unsealed
    manual:
      - when: has(steps.key_back)
        say: The key is enabled for sealwatch; the nodes have yet to show that they can use it.
      - else: Repair the key service.
      - >
        Restart nothing: nodes that are starting try again every 5 s and unseal by themselves, and a supervisor starts
        those that gave up.
      - |
        This step ends by itself when the first node is back.
      - >-
        Does the key service work, and still no node comes back? A node that was sealed by a call, or whose process
        ended, does not come back by itself. Choose *Skip*, and write what the key service answered.
    watch:
      check: vault.cluster-nodes
      until: result.unsealed > nodes.unsealed
      progress: >-
        ${result.unsealed} of ${count(result.expected, "node")} unsealed, ${result.sealed} sealed, ${result.unreachable}
        unreachable; ${result.quorum} needed
  - id: heals
    title: Watch for its return
    when: needs_repair && all_unsealed && leader_misses_key
    manual:
      - when: has(steps.key_back)
        say: The key is enabled for sealwatch; the nodes have yet to show that they can use it.
      - else: Repair the key service.
      - |
        Every node is unsealed, so clients need not notice anything.
        `${leader.node}` tries the key service every minute. This step ends by itself when that works.
      - >-
        There is one reason to restart: the token or the credential in the seal stanza has ended. A server reads it only
        at its start. In that case:
      - 1. Prove that the new one encrypts and decrypts.
      - 2. Write it into the configuration of every node.
      - 3. Restart one standby at a time, and the leader last. Stop if a node does not unseal itself.
    watch:
      check: vault.metric
      with: { name: vault_seal_unreachable_time, labels: 'seal_wrapper_name=""' }
      until: result.found && result.max == 0.0
      progress:
        - when: "!result.found"
          say: not known
        - elseWhen: result.max > 0.0
          say: not usable for ${seconds_without_key} s
        - else: usable again
      every: 15s
  - id: told
    title: Say when it works
    when: needs_repair && all_unsealed && !leader_misses_key
    manual:
      - when: has(steps.key_back)
        say: The key is enabled for sealwatch, which does not prove that the nodes can use it.
      - else: Repair the key service.
      - when: has(steps.metric) && steps.metric.found
        say: |
          Every node is unsealed, and the active node has not noticed the fault yet: only you can tell when it works.
      - else: |
          Every node is unsealed, and no metric says how the key service is: only you can tell when it works.
      - Confirm when it encrypts *and* decrypts with the node's own identity.
  - id: back
    title: Do the nodes come back by themselves?
    when: "!key_destroyed && !all_unsealed"
    wait: vault.cluster-nodes
    until: result.unsealed == result.expected
    progress: >-
      ${result.unsealed} of ${count(result.expected, "node")} unsealed, ${result.sealed} sealed, ${result.unreachable}
      unreachable.
    every: 2s
    timeout: 20s
    onFailure: continue
  - id: still
    title: Which are not back?
    check: vault.cluster-nodes
    shows:
      - when: result.unsealed == result.expected
        say: Every node is unsealed.
      - else: "Not unsealed: ${not_unsealed}."
  - id: works
    title: Does the key service work now?
    when: needs_repair && steps.still.unsealed < steps.still.expected && !node_came_back
    ask: |-
      No node came back by itself, so nothing proves that the key service works. A restart helps only if it does.
      Did it encrypt *and* decrypt with the node's own identity, just now?
    answer: { type: bool }
  - id: restart
    title: Restart what does not come back, one at a time
    when: "!key_destroyed && (key_works || node_came_back || (has(steps.works) && steps.works.answer))"
    forEach: steps.still.sealed_nodes + steps.still.unreachable_nodes
    as: node
    steps:
      # Read before the node's health, so that an eviction can only hit the pod that was seen not to be unsealed.
      - id: pod
        title: How is the pod of `${node}`?
        when: steps.kube.reads
        check: kubernetes.pod
        with: { node: "${node}" }
        onFailure: continue
        shows: ${result.summary}.
      - id: now
        title: Is `${node}` still not unsealed?
        check: vault.health
        with: { node: "${node}" }
        expect: "!result.unsealed"
        shows:
          yes:
            - when: result.sealed
              say: It is sealed.
            - elseWhen: result.reachable
              say: It answers, but has no data or was removed.
            - else: It does not answer.
          no: It is back.
        otherwise: { say: "`${node}` is unsealed by now: do not touch it." }
      - id: others
        title: What is left without `${node}`?
        when: "!steps.now.unsealed"
        check: vault.cluster-nodes
        expect: steps.now.sealed || result.majority
        shows:
          both:
            - >-
              ${count(result.unsealed, "other node is", "other nodes are")} unsealed,
              ${count(result.quorum, "is", "are")} needed.
            - when: steps.now.sealed
              say: "`${node}` is sealed, so its restart takes nothing from the cluster."
        otherwise:
          say: >-
            Do not restart `${node}`: it does not answer sealwatch, but may be unsealed and needed. Look at its machine
            first. If its process does not run, start it.
      - id: budget
        title: May its pod be evicted?
        when: may_restart && steps.kube.acts && has(steps.pod) && steps.pod.found && !steps.pod.terminating
        check: kubernetes.disruption-budget
        with: { node: "${node}" }
        onFailure: continue
        shows:
          - when: result.allows
            say: "Yes: ${result.why}."
          - else: "No: ${result.why}."
      - id: evict
        title: Restart the pod of `${node}`
        when: has(steps.budget) && steps.budget.allows
        do: kubernetes.restart-pod
        with: { node: "${node}", uid: "${steps.pod.uid}", unsealed: false }
      - id: same
        fold: false
        title: Is it still the same pod?
        when: may_restart && has(steps.pod) && !has(steps.evict)
        check: kubernetes.pod
        with: { node: "${node}" }
        onFailure: continue
        shows:
          - when: result.found && !result.terminating && result.uid == steps.pod.uid
            say: Yes.
          - else: No, so do not restart it again. ${result.summary}.
      - id: again
        title: Restart `${node}`
        when: may_restart && !restarted
        remedy: { kind: restart, node: "${node}" }
        manual:
          - when: has(steps.budget) && !steps.budget.allows
            say: >
              sealwatch does not evict the pod, because ${steps.budget.why}. `kubectl delete pod` ignores the budget, so
              that decision is yours.
          - when: has(steps.pod) && !has(steps.same)
            say: >
              sealwatch cannot see the pod now. Look at its age first, and do not delete a pod that was just made anew.
          - when: on_kubernetes
            say: >-
              Delete the pod of `${node}`, this one only. The new pod gets the StatefulSet's present image, so make sure
              that no upgrade is waiting there.
          - else: Restart `${node}`, this one only, through its supervisor.
          - >
            ${count(steps.others.unsealed, "other node is", "other nodes are")} unsealed,
            ${count(steps.others.quorum, "is", "are")} needed.
          - >-
            It fetches its key while it starts and unseals by itself; then this step ends. If that takes more than a
            minute, the key service does not work for *this* node: read its log, and restart no other node.
        commands:
          - when: "!on_kubernetes"
            run: ${restartCommand(node)}
          - when: on_kubernetes
            run: kubectl delete pod ${pod_name} -n ${in_namespace}
          - else: kubectl delete pod ${node} -n NAMESPACE
        watch:
          check: vault.health
          with: { node: "${node}" }
          until: result.unsealed
          progress:
            - when: result.unsealed
              say: unsealed
            - elseWhen: result.sealed
              say: still sealed
            - else: does not answer
          every: 2s
      - id: unseals
        title: Does `${node}` unseal itself in its new pod?
        when: restarted
        wait: vault.cluster-nodes
        until: node in result.unsealed_nodes
        progress:
          - when: node in result.unsealed_nodes
            say: It is unsealed.
          - elseWhen: node in result.sealed_nodes
            say: It is sealed.
          - else: It does not serve yet.
        every: 2s
        timeout: 3m
        onFailure: continue
      - id: new_log
        fold: false
        title: What does its new pod log of the seal?
        when: restarted && !has(steps.unseals)
        check: kubernetes.logs
        with: { node: "${node}", pattern: "${key_service_lines}", lines: 6 }
        onFailure: continue
        shows:
          - when: result.count > 0
            say: |
              ```
              ${result.lines.join("\n")}
              ```
          - elseWhen: "!result.found"
            say: There is no log, because its pod is missing or has not started.
          - else: No line of the last 15 minutes names the seal or the key service.
      - id: halt
        title: Restart no other node
        when: restarted && !has(steps.unseals)
        say: >-
          `${node}` was not seen to unseal itself after its restart. Either the key service does not work for it, or its
          pod does not start: `kubectl describe pod ${pod_name} -n ${in_namespace}` tells. Restart no other node, and
          start this runbook again when that is repaired.
        finish: stopped
  - id: end
    title: Are all nodes unsealed?
    check: vault.cluster-nodes
    expect: result.unsealed == result.expected && !key_destroyed
    shows:
      both: ${result.unsealed} of ${count(result.expected, "node")} unsealed.
    otherwise:
      finish: stopped
      say:
        - when: key_destroyed
          say: >-
            The key is destroyed. Keep every unsealed node running (${result.unsealed_nodes}) until the new cluster
            serves, and keep the freeze.
        - else: >-
            Not unsealed: ${not_unsealed}. The cluster needs ${count(result.quorum, "unsealed node")}, and has
            ${result.unsealed} of ${result.expected}.
        - when: has(steps.works) && !steps.works.answer
          say: The key service does not work, so no restart was offered.
        - when: "!key_destroyed"
          say: >-
            Keep the freeze, restart no node that is unsealed, and start this runbook again when the key service
            answers.
  - id: key_end
    title: What does sealwatch see of the key now?
    when: "!has(steps.key) || steps.key.configured"
    check: kms.keys
    # A key that was at fault and can no longer be read is not repaired.
    expect: result.state == "enabled" || (!(result.state in key_faults) && (!fault_seen || has(steps.key_back)))
    shows:
      both: ${result.says}
    otherwise:
      finish: stopped
      say: >-
        Every node is unsealed, but sealwatch does not see the key enabled, so a node that restarts may not come back.
        Restart nothing, and start this runbook again. If the nodes do not use this key, correct `kmsKeys` in
        sealwatch's configuration.
  - id: leads
    title: Does a node lead?
    wait: vault.leader
    until: result.known
    progress:
      - when: result.known
        say: "`${result.node}` leads."
      - else: No node leads yet. An election takes some seconds.
    timeout: 1m
  - id: verify
    title: Have they caught up?
    forEach: nodes.sealed_nodes + nodes.unreachable_nodes
    as: node
    steps:
      - id: caught_up
        title: Has `${node}` caught up?
        wait: vault.caught-up
        with: { node: "${node}" }
        until: result.caught_up && result.healthy
        progress:
          - when: result.caught_up
            say: It has caught up.
          - else: It is behind the leader.
          - when: "!result.healthy"
            say: Autopilot does not call it healthy yet.
        timeout: 3m
        onFailure: continue
  - id: done
    title: What comes next
    say:
      - Every node is unsealed, and `${steps.leads.node}` leads.
      - 1. Undo the freeze.
      - >-
        2. Make a backup, and check that its archive ends with SHA256SUMS.sealed. Do not trust the backups that were
        made while the key service was away.
      - 3. Find out what changed on the key, its rights or its network.
      - "4. Protect the key: switch on deletion protection, and add an alert on the key's own audit log."
