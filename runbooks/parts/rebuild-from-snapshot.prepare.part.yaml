# Finds the snapshot and all that it needs, and has the cluster's owner accept the loss.
steps:
  - { id: known, title: "Is the cluster ID known?", check: vault.identity }
  - id: snapshot
    phase: Prepare
    title: Find the last good snapshot (a large one takes minutes)
    summary: Find the last good snapshot, and collect its keys, its binary and its plugins.
    check: backup.last-good
    with: { name: "${inputs.snapshot}", destination: "${inputs.destination}" }
    onFailure: stop
    expect: result.found
    fold: false
    shows:
      both:
        - when: result.found
          say: "`${result.key}` in ${result.place} is intact: ${result.bytes} bytes, raft index ${result.index}."
        - else: No intact snapshot was found.
        - { when: result.caution != "", warning: "${result.caution}" }
        - { when: result.passed_over.size() > 0, warning: '*Skipped:* ${result.passed_over.join("; ")}.' }
        - { when: result.unread.size() > 0, warning: '*Could not be read:* ${result.unread.join("; ")}.' }
    otherwise:
      finish: stopped
      say:
        - { when: result.unread.size() > 0, say: A good snapshot may be among what could not be read. Fix that first. }
        - when: inputs.snapshot != ""
          say: Check the name `${inputs.snapshot}`, or leave it out to get the last good one.
        - say: >-
            If you have a snapshot elsewhere, or an encrypted one, put it as a plain `.snap` file into a destination of
            `clusters[].backups`. Then start this runbook again. Nothing was changed.
          offer: self
  - id: pin
    title: Tell sealwatch the cluster ID
    when: '!steps.known.known || !(snapshot.cluster_id in ["", steps.known.cluster_id])'
    manual:
      - when: steps.known.known
        warning: >-
          *The snapshot has another cluster ID than ${inputs.cluster} last had.* The restore brings back that other
          cluster, with its secrets and keys. Abort unless that is the cluster that you want.
      - when: snapshot.cluster_id != ""
        say: "First set `clusterId: ${snapshot.cluster_id}` for the cluster in sealwatch's configuration."
      - else: >-
          First find `cluster_id` in your monitoring or an old `status` output, and set it as `clusterId` in sealwatch's
          configuration. The rebuild also works without it.
      - Then reload sealwatch. The ID keeps its token away from the temporary cluster, and proves that the old one is back.
    textFirst: true
    secrets: true
    commands: [systemctl reload sealwatch]
    labels: { skip: Continue without the ID }
    ifSkipped: sealwatch may then send its token to the temporary cluster, and has less proof that the old one is back.
    watch:
      check: vault.identity
      until: result.known && snapshot.cluster_id in ["", result.cluster_id]
      every: 2s
      progress:
        [
          { when: result.known, say: "sealwatch expects the ID ${result.cluster_id}." },
          { else: The ID is not set yet. },
        ]
  - id: needs
    title: Collect what the snapshot needs
    manual:
      - when: snapshot.seal == "shamir" && snapshot.shares > 0
        say: >-
          1. *${snapshot.threshold} of the ${count(snapshot.shares, "key share")}* that were valid at ${then}. Shares
          from a later rekey do not open it. The new nodes need no `seal` block.
      - elseWhen: snapshot.seal == "" || snapshot.seal == "shamir"
        say: 1. *The key shares or the auto-unseal key* that the cluster had at ${then}, and its `seal` block, if any.
      - else: >-
          1. *The key of the `${snapshot.seal}` seal*, the same `seal` block, and the right to use that key. Recovery
          keys cannot replace it, and neither can a new key of the same name.
      - when: snapshot.seal == "transit" && snapshot.key_id != ""
        say: Its version `${snapshot.key_id}` must still decrypt.
      - elseWhen: snapshot.seal != "shamir" && snapshot.key_id != ""
        say: The snapshot calls that key `${snapshot.key_id}`.
      - when: snapshot.version != ""
        say: 2. The `${old_product}` binary, ideally ${snapshot.version}, and not older.
      - else: 2. The same product, ideally in the version of that time, and not older.
      - 3. Every external plugin of that time, for `plugin_directory`. Without one, a node may never become active.
      - 4. The audit devices' directories and sockets, writable at their old paths. Without them, requests fail.
      - 5. The nodes' configuration and TLS certificates, for the same addresses.
    secrets: true
    labels: { done: We have all of it }
  - id: loss
    title: What will be lost
    summary: Have the cluster's owner accept that everything since the snapshot is lost.
    say:
      - when: snapshot.time != ""
        warning: >-
          *Everything since ${then} is lost.* That was ${formatDuration(age(snapshot.time))} ago.
      - else: "*Everything since the snapshot is lost.* It does not say when it was taken."
        warning: true
      - when: snapshot.served_index > snapshot.index
        say: >-
          The cluster was last seen up at ${snapshot.served_time}, so at least
          ${count(snapshot.served_index - snapshot.index, "raft entry is", "raft entries are")} gone.
      - elseWhen: snapshot.served_index > 0
        say: The snapshot has all writes until ${snapshot.served_time}. How much came later is unknown.
      - else: How much was written since then is unknown. Prometheus may still have `sealwatch_backup_writes_at_risk`.
      - "- Newer secrets, policies and tokens are gone, and revoked tokens work again."
      - "- Newer credentials stay valid in databases and clouds, and nothing revokes them."
      - "- Leases that have expired since then are revoked, also in databases and clouds."
      - when: snapshot.unread.size() > 0
        warning: "- *A newer snapshot may exist* among what could not be read. If you can fix that, abort."
  - id: accept
    title: Does the cluster's owner accept this loss?
    ask: "Have a second person read what will be lost, then type: everything since the snapshot is lost"
    answer: { type: string, pattern: "everything since the snapshot is lost" }
    labels: { skip: Do not accept the loss }
  - id: not_accepted
    title: The loss was not accepted
    unless: accept
    say: The question was skipped, so nothing was changed. To rebuild, start this runbook again and type the answer.
    offer: self
    finish: stopped
  - id: fetch
    title: Fetch the snapshot
    summary: Fetch the snapshot, and compare its checksum.
    manual:
      - 1. Run the first command where sealwatch's configuration is. It verifies the snapshot again on its way.
      - 2. Copy `${file}` to the machine from which you will restore it. Keep it as secret as the cluster's disks.
      - 3. Confirm when the second command there prints sha256:${snapshot.sha256}.
    commands:
      - >-
        sealwatch snapshot fetch --cluster=${inputs.cluster} --from=${snapshot.destination} --snapshot=${snapshot.key}
        ${file}
      - sha256sum ${file}
    labels: { done: The checksum matches }
