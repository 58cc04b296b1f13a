# yaml-language-server: $schema=../docs/runbook.schema.json
id: kms-unavailable
aliases: [kms, hsm, kms down, key service, auto-unseal broken, auto-unseal failed, transit seal]
title: Auto-unseal KMS unavailable
alerts: [VaultKmsUnavailable, VaultKmsKeyDisabled, VaultKmsKeyPendingDeletion, VaultSealBackendFailing]
meaning: The KMS, HSM or transit server that unseals the nodes denies access or is unreachable. Unsealed nodes keep working.
impact: A node that restarts stays sealed or does not start, which can cost the quorum. Do not trust snapshots taken now.
verify: >-
  Every node is unsealed, there is a leader, and the keys under `kmsKeys` are enabled. `vault_seal_unreachable_time` is 0:
  the active node tests its KMS every 10 minutes, and every minute while it fails. With several seals, check each in
  `sys/seal-backend-status`.
byHand:
  - say: Do not restart any unsealed node. Pause whatever restarts them.
    only: auto-unseal
  - say: Read the KMS error in a node's log, and call the key's owner.
    only: auto-unseal
  - say: Enable the key, cancel its deletion, or restore Vault's access to it.
    only: auto-unseal
  - say: "Do not wake the holders of recovery keys: those cannot unseal."
    only: auto-unseal
escalate: >-
  Wake the owner of the KMS key. If it is destroyed or pending deletion, also wake the cluster's owner at once: the
  unsealed nodes then hold the only readable copy of the data.
departs: >-
  The usual advice is to restart nodes, fetch recovery keys and take a snapshot. But without the KMS a restarted node stays
  sealed, recovery keys cannot unseal, and a snapshot is truncated. This runbook restarts only nodes that are not
  unsealed, and only once the KMS works.
rollback: None is needed. At most, sealwatch evicts the pod of a node that is not unsealed. Its volumes stay.
owner: the maintainers of sealwatch
reviewed: 2026-12-30
drillEvery: 180d
explicit: true
foldChecks: true
inputs:
  cluster: { type: cluster, label: vault_cluster }
names:
  nodes: steps.look.nodes
  leader: steps.look.leader
  all_unsealed: nodes.unsealed == nodes.expected
  on_kubernetes: steps.kube.configured
  # Older servers report `shamir` with auto-unseal too.
  provider: 'has(steps.seal) && steps.seal.type != "shamir" ? steps.seal.type : "unknown"'
  aws: provider in ["awskms", "unknown"]
  gcp: provider in ["gcpckms", "unknown"]
  azure: provider in ["azurekeyvault", "unknown"]
  transit: provider in ["transit", "unknown"]
  # States of the key itself. Any other may be true for sealwatch alone, so people are asked.
  key_faults: '["pending-deletion", "missing", "disabled", "unavailable"]'
  fault_seen: has(steps.key) && steps.key.state in key_faults
  answer: steps.?state.?answer.orValue("unknown")
  key_works: answer == "works"
  key_destroyed: answer == "destroyed" || (has(steps.gone) && steps.gone.answer)
  leader_misses_key: has(steps.metric) && steps.metric.max > 0.0
  node_came_back: steps.still.unsealed > nodes.unsealed
  # In each round of `restart`.
  pod_replaced: has(steps.same) && (!steps.same.found || steps.same.terminating || steps.same.uid != steps.pod.uid)
  restarted: has(steps.evict) || pod_replaced
  pod_name: steps.?pod.?name.orValue(node)
goal:
  - check: vault.cluster-nodes
    expect: result.unsealed == result.expected
    shows: { yes: Every node is unsealed., no: "only ${result.unsealed} of ${result.expected} nodes are unsealed." }
  - check: vault.leader
    expect: result.known
    shows: { yes: "${result.node} is the active node.", no: "${inputs.cluster} has no leader." }
  - check: cluster.problems
    # Without the active node's report, it takes a node that has unsealed itself, or a person's own test.
    expect: >-
      result.is.key_service_away != "there" && result.is.seal_backend_fails != "there"
      && (result.is.key_service_away == "not-there" || !all_unsealed || key_works || has(steps.told) || has(steps.heals))
    timeout: 90s
    shows: { yes: No node reports a KMS failure., no: the KMS was not seen to work. Do not restart any node. }
steps:
  - { id: look, phase: Diagnose, title: Check the cluster, include: first-look }
  - id: seal
    title: Read the seal type
    when: nodes.unsealed + nodes.sealed > 0
    check: vault.seal-status
    with: { node: "${(nodes.unsealed_nodes + nodes.sealed_nodes)[0]}" }
    onFailure: continue
    expect: result.auto_unseal
    otherwise:
      finish: stopped
      say: "This cluster has a Shamir seal. For a sealed node, start the runbook sealed-node."
      offer: sealed-node
  - id: metric
    title: Can the active node use the KMS?
    when: leader.known
    check: vault.metric
    # On Vault, the series of a named seal keeps reporting an outage that is over.
    with: &metric { name: vault_seal_unreachable_time, labels: 'seal_wrapper_name=""' }
    onFailure: continue
    fold: true
    shows: &last_test
      - { when: "!result.found", say: The active node has not tested the KMS yet. }
      - { elseWhen: result.max > 0.0, say: "KMS failing for ${int(result.max) / 1000} s; retested every minute." }
      - else: The KMS passed the active node's last test, up to 10 minutes ago.
  - id: key
    title: Read the KMS key
    check: kms.keys
    expect: "!(result.state in key_faults)"
    otherwise: { say: Recovery keys cannot unseal. }
  - { id: kube, title: Is the cluster on Kubernetes?, check: kubernetes.access }
  - id: logs
    title: Read the logs
    when: steps.kube.reads
    forEach: nodes.sealed_nodes + nodes.unreachable_nodes + nodes.unsealed_nodes.filter(n, n == leader.node)
    as: node
    steps:
      - id: log
        title: Log of `${node}`
        check: kubernetes.logs
        # A transit server's error spans lines, which begin with "Code: " and "* ".
        with: &seal_lines { node: "${node}", pattern: "seal|kms|crypt|code: |* ", lines: 6 }
        onFailure: continue
        fold: false
        shows: &lines
          - { when: result.count > 0, say: "```\n${result.lines.join('\\n')}\n```" }
          - { elseWhen: result.found, say: Nothing about the seal in the last 15 minutes. }
          - else: "No log: the pod is missing or has not started."
  - id: state
    title: Test the KMS key
    when: "!fault_seen"
    ask:
      - Do not restart unsealed nodes.
      - { when: leader_misses_key, say: The active node cannot use the KMS. }
      - "Test the key from a node, with the node's own identity:"
      - when: provider == "awskms"
        say: "```\naws kms encrypt --key-id KEY_ID --plaintext dGVzdA==\n```"
      - elseWhen: provider == "gcpckms"
        say: "```\ngcloud kms keys versions list --key KEY --keyring RING --location LOCATION\n```"
      - elseWhen: provider == "azurekeyvault"
        say: "```\naz keyvault key show --vault-name VAULT --name KEY\n```"
      - elseWhen: provider == "transit"
        say: "```\n${program} write -address=KMS_ADDRESS transit/encrypt/KEY plaintext=dGVzdA==\n```"
      - else: encrypt something with the key that its `seal` stanza names.
      - { when: provider == "transit", say: Use the token of the `seal` stanza. }
      - What is the result?
    answer: { type: enum, options: [disabled, deletion-pending, denied, unreachable, destroyed, works, unknown] }
    labels:
      disabled: Key disabled
      deletion-pending: Pending deletion
      denied: Access denied
      unreachable: Unreachable or sealed
      destroyed: Destroyed for good
      works: It works
      unknown: Not sure
    help: &help
      - "- The `seal` stanza names the key. Do not wake the holders of recovery keys: those cannot unseal."
      - { when: on_kubernetes, say: "- Read the error: `kubectl logs -n ${steps.kube.namespace} POD`" }
      - else: "- Read the error: `journalctl -u ${service} -n 200`"
      - {
          when: aws,
          say: "- Identity: `aws sts get-caller-identity`. KeyState: `aws kms describe-key --key-id KEY_ID`",
        }
      - { when: gcp, say: "- Identity: `gcloud auth list`" }
      - when: azure
        say: "- Identity: `az account show`. Has the key expired? Deleted keys: `az keyvault key list-deleted --vault-name VAULT`"
      - when: transit
        say: >-
          - Is the transit server sealed? `${program} status -address=KMS_ADDRESS`. Has the stanza's token expired? Run
          `${program} token lookup` with it, against that server.
      - >-
        - Expired credential in the stanza: test that a new one encrypts and decrypts, and put it in every node's
        configuration. A node reads it only at startup, so escalate: the cluster's owner must decide on a rolling restart.
        That is safe only one standby at a time, the active node last, and while each unseals itself.
  - id: broken
    phase: Fix KMS
    when: "!key_works"
    steps:
      - id: restarters
        title: What could restart a pod?
        when: steps.kube.reads
        check: kubernetes.stateful-set
        onFailure: continue
      - id: freeze
        title: Pause automatic restarts
        manual:
          - "Tell your team: a node that restarts now stays sealed."
          - { when: on_kubernetes, say: "Pause rollouts, drains, node upgrades and the autoscaler." }
          - else: Pause deployments, autoscaling, unattended upgrades and configuration management.
          - when: has(steps.restarters) && steps.restarters.managers.size() > 0
            say: Pause ${steps.restarters.managers} for this release.
          - when: has(steps.restarters) && steps.restarters.rolling
            say: "Do not change the pod template, probes included: `RollingUpdate` would restart the pods."
          - when: has(steps.restarters) && steps.restarters.liveness_probe
            say: The liveness probe may restart a slow node.
          - "Pause backup rotation too: snapshots taken now cannot be restored."
        commands:
          - { when: on_kubernetes, run: "kubectl get pdb,pods -n ${steps.kube.namespace} -o wide" }
          - { when: on_kubernetes, run: kubectl get nodes }
        labels: { done: Paused }
        help:
          - "- Do not upgrade or seal a node either. On the hosts, pause reboots and Ansible, Puppet, Chef or Salt."
          - >-
            - Pods: a PodDisruptionBudget with `maxUnavailable: 0` blocks evictions. Pause Argo CD or Flux; a changed
            ConfigMap or Secret may roll the pods too. Remove a liveness probe that fails on sealed or slow nodes only under
            the update strategy `OnDelete`; running pods keep it.
          - { when: product == "openbao", say: "- Backups seem to work, but OpenBao answers 200 and sends 10 bytes." }
          - else: "- Backups seem to work and have nearly their usual size, but `tar -tzf FILE` shows them truncated."
  - id: key_back
    title: Restore the KMS key
    when: fault_seen
    manual:
      - when: steps.key.state == "pending-deletion"
        say: &undelete Have the key's owner cancel the deletion now, and tell the cluster's owner. Data and backups are lost with the key.
      - elseWhen: steps.key.state == "disabled"
        say: &enable "First ask who disabled the key: it may be an emergency stop. Then have its owner enable it."
      - elseWhen: steps.key.state == "missing"
        say: >-
          First check that the `seal` stanza names `${steps.key.key_id}` too, in the same location. Have its owner restore
          that key or its alias. Do not create a new key: it decrypts nothing.
      - else: Key `${steps.key.key}` is unusable, or its KMS is sealed or failing. Have its owner fix that.
      - { when: steps.key.deletion_time != "", say: "*Deadline: ${steps.key.deletion_time}.*" }
      - { when: steps.key.command != "", say: "```\n${steps.key.command}\n```" }
    labels: { skip: Key is lost or unused }
    ifSkipped: The run stops waiting for this key. No node that needs it can unseal.
    watch:
      check: kms.keys
      until: result.state == "enabled"
      progress:
        - ${result.says}
        - { when: result.command != "" && result.command != steps.key.command, say: "Next: `${result.command}`" }
      every: 10s
  - id: gone
    title: Is the key destroyed?
    when: fault_seen && !has(steps.key_back) && steps.key.state in ["missing", "unavailable"]
    ask: Does the key's owner confirm that the nodes' key is destroyed, and cannot be restored?
    answer: { type: bool }
    labels: { "yes": Destroyed for good, "no": Not confirmed }
  - id: agrees
    title: Wait until the active node can use the KMS
    when: key_works && leader_misses_key
    wait: vault.metric
    with: *metric
    until: &usable result.found && result.max == 0.0
    progress: *last_test
    help: *help
    every: 10s
    timeout: 2m
  - id: rescue
    title: Export the secrets
    when: key_destroyed
    manual:
      - "Get a second opinion first: a key that is disabled or pending deletion can be restored."
      - when: nodes.unsealed > 0
        say: "*Do not restart ${nodes.unsealed_nodes}*: the only readable copy depends on their memory."
      - when: leader.known
        say: Export from `${leader.node}` now, most important secrets first, to equally safe storage and never through Slack.
      - else: Without a leader nothing can be read. Restore the network between any nodes that are still unsealed.
      - Snapshots, file copies and a seal migration all need the destroyed key.
    labels: { done: Exported }
    help:
      - "- Export KV mounts, exportable PKI and transit keys, the configuration of auth methods, and policies."
      - "- Protect these machines from reboots, host maintenance and memory pressure."
  - id: repair
    when: "!key_works && !key_destroyed"
    # One task with three proofs: a node unseals itself, the active node's test passes, or a person tests the key.
    steps:
      - id: returns
        title: Restore KMS access
        when: "!all_unsealed"
        manual: &fix
          - { when: has(steps.key_back), say: The key is enabled. That does not yet prove that the nodes can use it. }
          - { elseWhen: answer == "disabled", say: *enable }
          - { elseWhen: answer == "deletion-pending", say: *undelete }
          - {
              elseWhen: answer == "denied",
              say: "Let the nodes' identity encrypt, decrypt and describe the key again.",
            }
          - elseWhen: answer == "unreachable"
            say: >-
              From a node, check DNS, route, firewall, proxy, VPC endpoint and clock skew. Check your quota and the
              provider's status page.
          - else: Send the KMS error in a node's log to the key's owner.
          - { when: aws && answer == "denied", say: "AWS: check key policy, IAM, grants and service control policies." }
          - { when: gcp && answer == "denied", say: "Google: check the roles cryptoKeyEncrypterDecrypter and viewer." }
          - { when: azure && answer == "denied", say: "Azure: check the permissions wrapKey, unwrapKey and get." }
          - {
              when: transit && answer == "denied",
              say: "Transit: check the token's expiry and policy, and that the key exists.",
            }
          - { when: transit && answer == "disabled", say: "Transit: check the key's `min_decryption_version`." }
          - { when: transit && answer == "unreachable", say: A transit server may be sealed or stopped. }
          - { when: "!all_unsealed", say: "Do not restart nodes: they retry every 5 s." }
          - { elseWhen: "!leader_misses_key", say: Confirm once it encrypts and decrypts with a node's own identity. }
        textFirst: answer == "disabled" && !has(steps.key_back)
        secrets: transit && answer == "denied"
        commands: &fix_commands
          - { when: aws && answer == "deletion-pending", run: aws kms cancel-key-deletion --key-id KEY_ID }
          - { when: 'aws && answer in ["deletion-pending", "disabled"]', run: aws kms enable-key --key-id KEY_ID }
          - when: gcp && answer == "deletion-pending"
            run: gcloud kms keys versions restore VERSION --key KEY --keyring RING --location LOCATION
          - when: gcp && answer in ["deletion-pending", "disabled"]
            run: gcloud kms keys versions enable VERSION --key KEY --keyring RING --location LOCATION
          - { when: azure && answer == "deletion-pending", run: az keyvault key recover --vault-name VAULT --name KEY }
          - when: azure && answer == "disabled"
            run: az keyvault key set-attributes --vault-name VAULT --name KEY --enabled true
        labels: { skip: "Fixed, but no node unseals" }
        ifSkipped: The run takes the KMS as working, and may ask you to restart the sealed nodes.
        help: *help
        watch: { check: vault.cluster-nodes, until: result.unsealed > nodes.unsealed }
      - id: heals
        title: Restore KMS access
        when: all_unsealed && leader_misses_key
        manual: *fix
        textFirst: answer == "disabled" && !has(steps.key_back)
        secrets: transit && answer == "denied"
        commands: *fix_commands
        help: *help
        watch: { check: vault.metric, with: *metric, until: *usable, progress: *last_test, every: 15s }
      - id: told
        title: Restore KMS access
        when: all_unsealed && !leader_misses_key
        manual: *fix
        textFirst: answer == "disabled" && !has(steps.key_back)
        secrets: transit && answer == "denied"
        commands: *fix_commands
        labels: { done: It works }
        help: *help
  - id: back
    phase: Unseal
    title: Wait for auto-unseal
    when: "!key_destroyed && !all_unsealed"
    wait: vault.cluster-nodes
    until: result.unsealed == result.expected
    every: 2s
    timeout: 20s
    onFailure: continue
    fold: true
  - { id: still, title: Which nodes are not back?, check: vault.cluster-nodes }
  - id: works
    title: Does the KMS work now?
    when: "!key_works && !key_destroyed && steps.still.unsealed < steps.still.expected && !node_came_back"
    ask: >-
      A node that was sealed through the API, or has exited, does not come back by itself. A restart helps only if the KMS
      works. Did it just encrypt and decrypt with the node's own identity?
    answer: { type: bool }
    labels: { "yes": It works, "no": It still fails }
  - id: restart
    title: Restart the nodes that are not back
    when: "!key_destroyed && (key_works || node_came_back || (has(steps.works) && steps.works.answer))"
    forEach: (steps.still.sealed_nodes + steps.still.unreachable_nodes).filter(n, !(n in steps.still.non_member_names))
    as: node
    steps:
      # Read before the node's health, so that an eviction can only hit the pod that was seen not to be unsealed.
      - id: pod
        title: Read the pod of `${node}`
        when: steps.kube.reads
        check: kubernetes.pod
        with: &node { node: "${node}" }
        onFailure: continue
      - { id: now, title: "Is `${node}` unsealed by now?", check: vault.health, with: *node }
      - id: others
        title: Can the cluster spare `${node}`?
        when: "!steps.now.unsealed"
        check: vault.cluster-nodes
        expect: steps.now.sealed || result.majority
        otherwise:
          say: >-
            Do not restart `${node}`: it may be unsealed, and the quorum needs ${result.quorum} nodes. Check its machine,
            and start the server if it is stopped.
      - id: safe
        when: has(steps.others) && (steps.now.sealed || steps.others.majority)
        steps:
          - id: budget
            title: May its pod be evicted?
            when: steps.kube.acts && has(steps.pod) && steps.pod.found && !steps.pod.terminating
            check: kubernetes.disruption-budget
            with: *node
            onFailure: continue
          - id: evict
            title: Restart the pod of `${node}`
            when: has(steps.budget) && steps.budget.allows
            do: kubernetes.restart-pod
            with: { node: "${node}", uid: "${steps.pod.uid}", unsealed: false }
          - id: same
            title: Is it still the same pod?
            when: has(steps.pod) && !has(steps.evict)
            check: kubernetes.pod
            with: *node
            onFailure: continue
          - id: again
            title: Restart `${node}`
            when: "!restarted"
            remedy: { kind: restart, node: "${node}" }
            manual:
              - when: has(steps.budget) && !steps.budget.allows
                say: "Your decision: ${steps.budget.why}, and this command ignores that."
              - when: has(steps.pod) && !has(steps.same)
                say: Check the pod's age first.
                warning: Do not delete a pod that was just replaced.
              - {
                  when: on_kubernetes,
                  say: "Make sure that no upgrade is pending: the new pod gets the StatefulSet's image.",
                }
              - "`${node}` unseals itself at startup."
              - warning: Do not restart other nodes.
            textFirst: on_kubernetes
            commands:
              - { when: on_kubernetes, run: "kubectl delete pod ${pod_name} -n ${steps.kube.namespace}" }
              - else: ${restartCommand(node)}
            help: "Still sealed after a minute: the KMS does not work for this node. Read its log."
            watch: { check: vault.health, with: *node, until: result.unsealed, every: 2s }
      - id: unseals
        title: Wait until `${node}` unseals itself in its new pod
        when: restarted
        wait: vault.cluster-nodes
        until: node in result.unsealed_nodes
        every: 2s
        timeout: 3m
        onFailure: continue
      - id: stays_sealed
        when: restarted && !has(steps.unseals)
        steps:
          - {
              id: new_log,
              title: Its log,
              check: kubernetes.logs,
              with: *seal_lines,
              onFailure: continue,
              fold: false,
              shows: *lines,
            }
          - id: halt
            title: It did not unseal
            say: >-
              `${node}` was not seen to unseal itself. Do not restart other nodes. Check its KMS access and
              `kubectl describe pod ${pod_name} -n ${steps.kube.namespace}`, then start this runbook again.
            offer: self
            finish: stopped
  - id: end
    phase: Verify
    title: Are all nodes unsealed?
    check: vault.cluster-nodes
    expect: result.unsealed == result.expected && !key_destroyed
    otherwise:
      finish: stopped
      say:
        - when: key_destroyed
          say: The key is destroyed. Import the secrets into a new cluster with a new seal.
        - elseWhen: result.non_member_names.size() > 0
          say: "Do not start ${result.non_member_names} with old data: a node that raft does not list rejoins only empty."
        - else: Not every node is unsealed. Start this runbook again when the KMS works.
          offer: self
        - Keep every unsealed node running until then, and automatic restarts paused.
  - id: key_end
    title: Is the KMS key enabled?
    when: "!has(steps.key) || steps.key.configured"
    check: kms.keys
    # A key that was at fault and can no longer be read is not fixed.
    expect: result.state == "enabled" || (!(result.state in key_faults) && (!fault_seen || has(steps.key_back)))
    otherwise:
      finish: stopped
      say: >-
        Do not restart any node: sealwatch does not see the key enabled. Start this runbook again, or correct `kmsKeys` if
        the nodes do not use this key.
      offer: self
  - { id: leads, title: Wait for a leader, wait: vault.leader, until: result.known, timeout: 1m }
  - id: verify
    title: Have the nodes caught up?
    forEach: nodes.sealed_nodes + nodes.unreachable_nodes
    as: node
    steps:
      - id: caught_up
        title: Wait until `${node}` has caught up
        wait: vault.caught-up
        with: *node
        until: result.caught_up && result.healthy
        timeout: 3m
        onFailure: continue
  - id: done
    title: If the KMS was down
    say:
      - { when: has(steps.freeze), say: Resume what you paused. }
      - warning: Do not trust snapshots from that time. Take a new one, and check that it ends with `SHA256SUMS.sealed`.
      - { when: "!key_works", say: "Find out what changed, and give the key deletion protection and an audit alert." }
      - { elseWhen: "!all_unsealed", say: "Find out why a node was sealed: search the audit log for `sys/seal`." }
