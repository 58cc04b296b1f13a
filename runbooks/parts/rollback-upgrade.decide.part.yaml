# Checks that a restore can work, and has the cluster's owner accept its loss.
steps:
  - id: other_storage
    title: A raft snapshot does not apply
    when: "!on_raft"
    say: >-
      The data is in ${nodes.storage} storage. A rollback needs its backup from before the upgrade, restored with its
      own tool while all nodes are down. Page the cluster's owner. Do not start ${inputs.version} on the current data.
    finish: stopped
  - id: known
    phase: Restore
    title: Is the cluster ID known?
    check: vault.identity
    expect: result.known
    otherwise:
      finish: stopped
      say: >-
        Without the cluster ID, sealwatch cannot tell the right snapshot from a wrong one. Set `clusters[].clusterId` in
        its configuration: your monitoring may have kept `cluster_id` of sys/health. Then reload sealwatch, and start
        this runbook again. Nothing was stopped.
      offer: self
  - id: held
    title: Is the snapshot intact?
    check: backup.snapshot
    with: { name: "${inputs.snapshot}" }
    expect: result.found
    otherwise:
      finish: stopped
      say: >-
        There is no intact `${inputs.snapshot}` in ${result.place}. Nothing was stopped. Start this runbook again with a
        snapshot from when ${inputs.version} was active. Without one, you can only fix the cluster on the new version.
      offer: self
  - id: alone
    title: Can `${inputs.node}` run alone?
    when: reads
    check: kubernetes.pod
    with: { node: "${inputs.node}" }
    expect: result.name == first_pod
    otherwise:
      finish: stopped
      say: >-
        The restore needs a node that runs alone, and a StatefulSet with one replica runs only `${first_pod}`. Start this
        runbook again with the node of that pod. Nothing was stopped.
      offer: self
  - { id: replication, title: "Does it replicate?", when: product != "openbao", check: vault.replication-peers }
  - id: loss
    title: Accept the loss of data
    ask:
      - No node with ${inputs.version} is active, so a rollback *loses every write since `${inputs.snapshot}`*.
      - when: has(left) && left.leader == ""
        say: "- If nodes are only stopped or sealed, abort this run: the runbook recover-cluster brings them back without a loss."
      - "- Credentials issued since then stay valid in databases and clouds, and will not be revoked."
      - "- Leases that have expired since then are revoked."
      - unless: held
        say: "- *The snapshot was not verified.* Run `sealwatch snapshot inspect ${inputs.snapshot}` first."
      - "- The cluster is down until it is unsealed with the keys of that time."
      - when: has(steps.replication) && steps.replication.secondaries != ""
        say: "- *The loss replicates to ${steps.replication.secondaries}.*"
      - when: has(steps.replication) && steps.replication.is_secondary
        say: "- *Do not continue while its replication primary is newer than ${inputs.version}.* Roll that back first."
      - when: inputs.version.contains("+ent") && !steps.?replication.?known.orValue(false)
        say: "- Replication is unknown. A primary's loss reaches its secondaries, and none may be older than its primary."
      - "The cluster's owner decides. Have a second person read this, then type: everything since the snapshot is lost"
    answer: { type: string, pattern: "everything since the snapshot is lost" }
    labels: { skip: Do not accept the loss }
  - id: agreed
    title: The loss was not accepted
    unless: loss
    say: Nothing was stopped. To restore the snapshot, start this runbook again and type the answer.
    offer: self
    finish: stopped
