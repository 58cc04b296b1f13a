# Resumes a migration that has begun, and checks that nodes, KMS and key holders are ready.
steps:
  - id: start
    phase: Check
    title: Read every node's seal
    summary: >-
      Check that every node is healthy, that every node can use the KMS key, and that the key holders can stay.
    check: vault.seal-migration
    with: &target { to: "${inputs.to}" }
    expect: result.types.filter(type, type != "shamir").size() <= 1
    otherwise:
      finish: stopped
      say: >-
        Do not restart any node: they have different KMS seals (${result.types}), and this runbook migrates only between
        Shamir and one KMS. Ask who changed their configuration.
  - { id: kube, title: "Is the cluster on Kubernetes?", check: kubernetes.access }
  - id: operated
    title: An operator runs this cluster
    when: steps.kube.owner != ""
    say: >-
      Do not change the seal in `${steps.kube.owner}` yet: ${steps.kube.operator} would restart the pods in its own order.
      Stop the operator with `${operatorCommand("stop")}`, and edit the nodes' configuration directly. Resume it once the owner has
      the new seal too.
    warning: true
  - id: pending
    title: Resume the pending migration
    forEach: steps.start.waiting_names
    as: node
    steps:
      - use: migration-unseal
        with: { to: "${inputs.to}", node: "${node}", irreversible: "${final_if_leaderless}" }
        ids: { unseal: resume }
  - id: rejoined
    title: Wait until they are back
    when: steps.start.waiting_names.size() > 0
    wait: vault.seal-migration
    with: *target
    every: 1s
    until: result.settled
    timeout: 2m
    onFailure: continue
  - id: ready
    title: Is the cluster healthy?
    check: vault.seal-migration
    with: *target
    expect: can_spare_a_node
    otherwise:
      finish: stopped
      say:
        - when: result.settled
          say: "Not now: a restart would cost the quorum. The cluster needs three voters first."
        - else: "Not now: ${result.waits_for}. Start a node that you stopped, then this runbook. For other faults, start the runbook diagnose."
          offer: diagnose
        - when: "!result.settled && result.migrated"
          say: The storage has the new seal. Do not start a node with the old configuration.
  - id: finished
    title: Was the migration finished?
    when: began_migrated && steps.ready.old_names.size() == 0
    ask: Every node already reports the seal ${steps.ready.types}. Has each restarted since, with no old `seal` stanza left?
    answer: { type: bool }
    labels: { "yes": "Yes, all of them", "no": "Not sure: restart each" }
  - id: needless
    title: Nothing to do
    needs: { finished: true }
    say: Nothing was changed.
    finish: resolved
  - id: problems
    title: Are restarts and a leader change safe?
    check: cluster.problems
    with: { despite: unfinished-seal-migration outdated-seal }
    expect: result.forbids.restart == "" && result.forbids.step_down == "" && result.is.open_ceremony != "there"
    otherwise:
      finish: stopped
      say:
        - "Not now: a migration restarts every node and changes the leader."
        - { when: result.is.open_ceremony == "there", say: A rekey or root token generation would lose its progress. }
        - ${result.forbidden} ${result.helps}
  - id: key
    title: Is the KMS key enabled?
    when: needs_key
    check: kms.keys
    expect: '!result.configured || (result.state == "enabled" && result.round_trip != "failed")'
    otherwise:
      finish: stopped
      say: "Not now: both directions need the KMS, and sealwatch could not see that the key works."
  - use: snapshot-destination
  - { id: replication, title: "Does it replicate?", only: vault, check: vault.replication-peers }
  - id: access
    title: Can the nodes use the KMS key?
    when: needs_key
    ask:
      - Did the key encrypt and decrypt today from *every* node, with that node's identity?
      - when: "!to_shamir"
        say: Is it protected against deletion? Losing it will mean losing the cluster and every new snapshot.
    answer: { type: bool }
    labels: { "yes": "Yes, verified", "no": "No, stop here" }
  - id: present
    title: Are the key holders here?
    when: needs_holders && !key_untested
    ask:
      - Can ${holders} of ${steps.ready.shares} stay until the end? Each enters a share more than once.
      - { when: to_shamir && !began_migrated, say: They need their *recovery keys*. }
    answer: { type: bool }
    labels: { "yes": They are here, "no": "No, stop here" }
  - id: unprepared
    title: Not ready
    when: key_untested || holders_absent
    say:
      - when: key_untested
        say: A node that cannot use the key does not come back. Try the key from every node first.
      - else: "Not now: without ${holders}, a restarted node stays sealed."
    finish: stopped
names:
  needs_key: "!(began_migrated && to_shamir)"
  key_untested: needs_key && !(has(steps.access) && steps.access.answer)
  needs_holders: to_shamir || !began_migrated
  holders_absent: needs_holders && !(has(steps.present) && steps.present.answer)
  final_if_leaderless: >-
    steps.start.leader != "" || steps.start.migrated ? "" : "This can migrate the seal at once. Without a leader no
    snapshot can be taken: do not continue without an earlier one, or a copy of the data directory made while stopped."
