# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: rebuild-from-snapshot
inputs: { cluster: prod, node: vault-0 }
cluster: { backup: 5h, votesAfter: 1s }
tests:
  - name: all nodes are lost, and the cluster is rebuilt from the snapshot before a damaged one
    cluster: &damaged { snapshots: &held [monday.snap, tuesday.snap], damagedSnapshots: [wednesday.snap] }
    changes:
      # After the first look, so that sealwatch has seen the cluster and knows its id.
      - &lost { when: lost, do: [{ stop: [vault-0, vault-1, vault-2] }] }
      - &started { when: first, after: 1s, do: [{ empty: vault-0 }] }
      - &initialised { when: throw_away, after: 1s, do: [{ initialize: vault-0 }] }
      - &restored { when: restore, after: 1s, do: [{ restore: vault-0 }] }
      - &halted { when: halt, do: [{ stop: vault-0 }] }
      - &reopened { when: reopen, after: 1s, do: [{ start: vault-0 }, { unseal: vault-0 }] }
      - &joined
        when: join
        after: 1s
        do: [{ empty: [vault-1, vault-2] }, { join: [vault-1, vault-2] }, { unseal: [vault-1, vault-2] }]
      - { when: backup, is: gate, do: [{ lead: vault-1 }] }
    people:
      - &gone { at: gone, answer: the old data is gone }
      - { at: needs, confirm: true }
      - &accepted { at: accept, answer: everything since the snapshot is lost }
      - { at: fetch, confirm: true }
      - { at: first, answer: prod }
      - { at: data, confirm: true }
      - { at: old_disks, confirm: true }
      - { at: rekey, confirm: true }
      - { at: backup, approve: true }
      - { at: backup, approve: true }
    expect:
      gates: [{ step: backup, outcome: voided }, { step: backup, outcome: agreed }]
      calls: [vault.snapshot-save on vault-1]
      outcome: resolved
      commands: [sealwatch snapshot fetch --cluster=prod --from=nightly --snapshot=tuesday.snap prod-30.snap]
      cluster: { members: [vault-0, vault-1, vault-2], sealed: [] }
      says:
        - "Unreachable is not lost"
        - "*Skipped:* nightly: wednesday.snap is"
        - "*Everything since 2025-12-31T19:00:00Z is lost.* That was 5h"
        - "It has the old cluster ID"

  - name: sealwatch never saw the cluster, the other nodes stay away, and no new snapshot is taken
    cluster: { snapshots: *held, seal: awskms, faults: [{ stop: [vault-0, vault-1, vault-2] }, { empty: vault-0 }] }
    changes:
      - { when: quiet, do: [{ stop: vault-0 }] }
      - *started
      - *initialised
      - *restored
      - *halted
      - { when: reopen, do: [{ start: vault-0 }] }
      - { when: audit, do: [{ audit: fails }] }
      - { when: data, do: [{ audit: works }] }
      - { when: backup, is: gate, after: 40m, do: [{ deny: actions }] }
    people:
      - *gone
      - { at: pin, skip: the id is nowhere }
      - { at: needs, skip: we have it }
      - *accepted
      - { at: fetch, skip: the file is there }
      - { at: first, answer: prod }
      - { at: data, skip: later }
      - { at: old_disks, skip: they are out of reach }
      - { at: join, skip: the machines come tomorrow }
      - { at: backup, reject: not of one node }
      - { at: backup, retry: true }
      - { at: backup, expire: true }
      - { at: backup, after: 15m, retry: true }
      - { at: backup, skip: tomorrow }
    expect:
      reaches: [quiet, first, throw_away, restore, halt, reopen, unfinished]
      gates: [{ step: backup, outcome: rejected }, { step: backup, outcome: expired }]
      failures:
        - { step: audit, reason: timeout }
        - { step: voters, reason: timeout }
        - { step: backup, reason: refused }
        - { step: backup, reason: refused }
        - { step: backup, reason: refused }
      outcome: stopped
      says:
        - "How much was written since then is unknown"
        - sealwatch cannot tell whether
        - "*sealwatch could not read with its token.*"
        - Not every node is known to be a healthy voter.
        - No new snapshot was taken.

  - name: the snapshot has another cluster ID than the known one, and the restore waits until sealwatch has that ID
    cluster: &former { snapshots: *held, snapshotClusterId: former-id }
    changes:
      - *lost
      - { when: pin, after: 10s, do: [{ clusterId: mistyped-id }] }
      - { when: pin, after: 20s, do: [{ clusterId: former-id }] }
      - *started
      - *initialised
      - *restored
      - *halted
      - *reopened
      - *joined
    people:
      - *gone
      - { at: needs, confirm: true }
      - *accepted
      - { at: fetch, confirm: true }
      - { at: first, answer: prod }
      - { at: data, confirm: true }
      - { at: old_disks, confirm: true }
      - { at: rekey, confirm: true }
      - { at: backup, approve: true }
    expect:
      reaches: [pin, needs]
      neverReaches: [repin]
      gates: &agreed [{ step: backup, outcome: agreed }]
      calls: &saved [vault.snapshot-save on vault-0]
      outcome: resolved
      says: [The snapshot has another cluster ID, "`clusterId: former-id`", "It has the old cluster ID, former-id."]

  - name: the other cluster ID is not set before the restore, so the run asks for it again afterwards
    cluster: *former
    changes:
      - *lost
      - *started
      - *initialised
      - *restored
      - *halted
      - *reopened
      - { when: repin, after: 1s, do: [{ clusterId: former-id }] }
      - *joined
    people:
      - *gone
      - { at: pin, skip: later }
      - { at: needs, confirm: true }
      - *accepted
      - { at: fetch, confirm: true }
      - { at: first, answer: prod }
      - { at: data, confirm: true }
      - { at: old_disks, confirm: true }
      - { at: rekey, skip: the key holders are asleep }
      - { at: backup, approve: true }
    expect: { reaches: [pin, same, repin], gates: *agreed, calls: *saved, outcome: resolved }

  - name: the other cluster ID is never set, so sealwatch does not use its token at the restored node
    cluster: { snapshots: [monday.snap], snapshotClusterId: former-id }
    changes:
      - { when: lost, do: [{ stop: [vault-0, vault-1, vault-2] }] }
      - { when: first, after: 1s, do: [{ empty: vault-0 }] }
      - { when: throw_away, after: 1s, do: [{ initialize: vault-0 }] }
      - { when: restore, after: 1s, do: [{ restore: vault-0 }] }
      - { when: halt, do: [{ stop: vault-0 }] }
      - { when: reopen, after: 1s, do: [{ start: vault-0 }, { unseal: vault-0 }] }
    people:
      - { at: gone, answer: the old data is gone }
      - { at: pin, skip: later }
      - { at: needs, confirm: true }
      - { at: accept, answer: everything since the snapshot is lost }
      - { at: fetch, confirm: true }
      - { at: first, answer: prod }
      - { at: repin, skip: no access to the configuration }
      - { at: data, abort: tomorrow }
    expect: { failures: [{ step: audit, reason: timeout }], outcome: aborted }

  - name: the snapshot of another cluster was restored, which its id shows
    cluster: { snapshots: *held }
    changes:
      - *lost
      - { when: first, do: [{ empty: vault-0 }] }
      - { when: throw_away, do: [{ initialize: vault-0 }] }
      - { when: restore, do: [{ restoreOther: vault-0 }] }
      - *halted
      - { when: reopen, do: [{ start: vault-0 }, { unseal: vault-0 }] }
    people:
      &prepared [
        *gone,
        { at: needs, confirm: true },
        *accepted,
        { at: fetch, confirm: true },
        { at: first, answer: prod },
      ]
    expect:
      reaches: [first, throw_away, restore, halt, reopen, same]
      neverReaches: [data]
      outcome: stopped
      says: ["*This is not the cluster that `tuesday.snap` should bring back.*"]

  - name: old nodes come back with their data, so nothing is initialised
    cluster: { snapshots: *held, seal: awskms, faults: [{ stop: [vault-0, vault-1, vault-2] }] }
    changes: [{ when: pin, do: [{ start: [vault-1, vault-2] }] }, { when: first, do: [{ empty: vault-0 }] }]
    people: *prepared
    expect:
      reaches: [pin, first, alone]
      neverReaches: [throw_away]
      outcome: stopped
      says: ["*Do not initialize any node.* There is data on vault-1, vault-2."]

  - name: every step of the restore is skipped, and the run does not call that a rebuild
    cluster: { snapshots: *held, faults: [{ stop: [vault-0, vault-2] }, { empty: vault-1 }] }
    changes: [{ when: alone, do: [{ stop: vault-1 }, { empty: vault-0 }] }]
    people:
      - *gone
      - { at: pin, skip: later }
      - { at: needs, confirm: true }
      - *accepted
      - { at: fetch, confirm: true }
      - { at: quiet, skip: done }
      - { at: first, answer: prod }
      - { at: first, skip: done }
      - { at: throw_away, skip: done }
    expect:
      reaches: [same]
      outcome: stopped
      says: [It is not known whether the restore worked.]
      neverReaches: [restore, halt, data]

  - name: a node leads, so there is nothing to rebuild
    cluster: { faults: [{ stop: vault-2 }] }
    expect:
      {
        reaches: [lost],
        neverReaches: [needs],
        outcome: stopped,
        says: ["`vault-0` is active, so the cluster is not lost.", lost-peer],
      }

  - name: the nodes are only sealed
    cluster: { faults: [{ seal: [vault-0, vault-1] }, { stop: vault-2 }] }
    expect: { reaches: [lost], neverReaches: [needs], outcome: stopped, says: ["Start the runbook recover-cluster."] }

  - name: one node has its data, and that loses less
    cluster: { faults: [{ stop: [vault-0, vault-1] }] }
    expect:
      {
        reaches: [lost],
        neverReaches: [needs],
        outcome: stopped,
        says: [The data on vault-2 is probably newer, recover-cluster],
      }

  - name: silent nodes are not lost until a person says so
    cluster: { faults: [{ isolate: [vault-0, vault-1, vault-2] }] }
    people: [{ at: gone, answer: "yes", refused: answer }, { at: gone, skip: they do not answer }]
    expect: { reaches: [not_gone], neverReaches: [needs], outcome: stopped, says: [the old data may still exist] }

  - name: the snapshot that was asked for is damaged, and no other is taken in its place
    inputs: { snapshot: wednesday.snap }
    cluster: *damaged
    changes: [*lost]
    people: [*gone]
    expect:
      reaches: [snapshot]
      neverReaches: [needs]
      outcome: stopped
      says: [No intact snapshot was found., wednesday.snap is damaged, leave it out to get the last good one]

  - name: a person finds the old disks, and aborts
    changes: [*lost]
    people: [{ at: gone, abort: the volumes still exist }]
    expect: { reaches: [$cancel.left], neverReaches: [needs], outcome: aborted, says: [No node was initialized.] }

  - name: sealwatch knows of no backups
    changes: [*lost]
    people: [*gone]
    expect:
      neverReaches: [needs]
      failures: [{ step: snapshot, reason: refused }]
      outcome: failed
      says: ["it has no backup destination; add one to clusters[].backups"]

  - name: the loss is not accepted
    cluster: { snapshots: *held }
    changes: [*lost]
    people: [*gone, { at: needs, confirm: true }, { at: accept, skip: the owner is asleep }]
    expect:
      reaches: [not_accepted]
      neverReaches: [fetch]
      outcome: stopped
      says: ["The question was skipped, so nothing was changed."]

  - name: another node starts while the restore is open, so the restore is withdrawn and begins again
    cluster: { snapshots: *held }
    changes:
      - *lost
      - *started
      - *initialised
      - { when: restore, after: 1s, do: [{ empty: vault-1 }] }
      - { when: stop_all, after: 1s, do: [{ stop: [vault-0, vault-1] }] }
    people:
      - *gone
      - { at: needs, confirm: true }
      - *accepted
      - { at: fetch, confirm: true }
      - { at: first, answer: prod }
      - { at: aside, answer: prod }
      - { at: aside, confirm: true }
      - { at: first, answer: prod }
      - { at: first, abort: it begins again from here }
    expect: { reaches: [stop_all, aside], neverReaches: [halt, origin], outcome: aborted }

  - name: the other node is neither stopped nor emptied, so the restore does not begin again
    cluster: { snapshots: *held }
    changes:
      - *lost
      - *started
      - *initialised
      - { when: restore, after: 1s, do: [{ empty: vault-1 }] }
    people:
      - *gone
      - { at: needs, confirm: true }
      - *accepted
      - { at: fetch, confirm: true }
      - { at: first, answer: prod }
      - { at: stop_all, skip: not now }
      - { at: aside, answer: prod }
      - { at: aside, skip: not now }
    expect: { reaches: [stop_all, aside], neverReaches: [halt], outcome: stopped }

  - name: nobody says whose data the other node has, so it is not wiped
    cluster: { snapshots: *held }
    changes:
      - *lost
      - *started
      - { when: throw_away, after: 1s, do: [{ start: vault-1 }, { initialize: vault-0 }] }
    people:
      - *gone
      - { at: needs, confirm: true }
      - *accepted
      - { at: fetch, confirm: true }
      - { at: first, answer: prod }
      - { at: origin, skip: we do not know }
    expect: { reaches: [old_data], neverReaches: [restore, aside], outcome: stopped }

  - name: an old node comes back before the restore, and is not wiped
    cluster: { snapshots: *held }
    changes:
      - *lost
      - *started
      - { when: throw_away, after: 1s, do: [{ start: vault-1 }, { initialize: vault-0 }] }
    people:
      - *gone
      - { at: needs, confirm: true }
      - *accepted
      - { at: fetch, confirm: true }
      - { at: first, answer: prod }
      - { at: origin, answer: old data }
    expect: { reaches: [old_data], neverReaches: [restore, aside], outcome: stopped }

  - name: a node whose restore was not seen to end is not stopped
    cluster: { snapshots: *held }
    changes: [*lost, *started, *initialised]
    people:
      - *gone
      - { at: needs, confirm: true }
      - *accepted
      - { at: fetch, confirm: true }
      - { at: first, answer: prod }
      - { at: restore, skip: it takes too long }
    expect: { neverReaches: [halt, data], outcome: stopped }

  - name: a node that is left sealed after the restore is not called rebuilt
    cluster: { snapshots: *held }
    changes: [*lost, *started, *initialised, *restored]
    people:
      - *gone
      - { at: needs, confirm: true }
      - *accepted
      - { at: fetch, confirm: true }
      - { at: first, answer: prod }
      - { at: halt, skip: later }
      - { at: reopen, skip: the key holders are asleep }
    expect: { neverReaches: [data], outcome: stopped, says: [It is not known whether the restore worked.] }

  - name: nothing is initialized unless the node was seen empty and alone
    cluster: { snapshots: *held }
    changes:
      - *lost
      - *started
      - { when: alone, do: [{ certificate: { vault-0: ended } }] }
      - { when: seal, do: [{ certificate: { vault-0: good } }] }
    people:
      - *gone
      - { at: needs, confirm: true }
      - *accepted
      - { at: fetch, confirm: true }
      - { at: first, answer: prod }
      - { at: alone, skip: it was empty a moment ago }
    expect: { neverReaches: [throw_away, restore], failures: [{ step: alone, reason: refused }], outcome: stopped }

  - name: on Kubernetes every scale-down retains the claims
    cluster: { snapshots: *held, kubernetes: {} }
    changes:
      - { when: lost, do: [{ empty: [vault-0, vault-1, vault-2] }] }
      - { when: quiet, after: 1s, do: [{ stop: [vault-0, vault-1, vault-2] }] }
    people:
      - *gone
      - { at: needs, confirm: true }
      - *accepted
      - { at: fetch, confirm: true }
      - { at: first, answer: prod }
      - { at: first, abort: the old volumes were found }
    expect:
      outcome: aborted
      commands:
        - sealwatch snapshot fetch --cluster=prod --from=nightly --snapshot=tuesday.snap prod-30.snap
        - sha256sum prod-30.snap
        - kubectl patch statefulset -n vault vault --type merge --patch '{"spec":{"persistentVolumeClaimRetentionPolicy":{"whenScaled":"Retain"}}}' && kubectl scale statefulset -n vault vault --replicas=0
        - kubectl patch statefulset vault -n vault --type merge --patch '{"spec":{"persistentVolumeClaimRetentionPolicy":{"whenScaled":"Retain"}}}' && kubectl scale statefulset vault -n vault --replicas=1

  - name: a cluster on PostgreSQL is not rebuilt from a raft snapshot
    cluster: { storage: postgresql, faults: [{ empty: [vault-0, vault-1, vault-2] }] }
    expect: { neverReaches: [gone], outcome: stopped, says: [Restore that from its own backup.] }
