# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: rollback-upgrade
inputs: { cluster: prod, version: 2.6.2, snapshot: before-2.7.2.snap, node: vault-0 }
cluster: { version: 2.7.2, snapshots: [before-2.7.2.snap] }
tests:
  - name: a new node leads, and the snapshot is restored on the old version, to the end
    changes: &restored
      - { when: stop_all, after: 4s, do: [{ stop: [vault-0, vault-1, vault-2] }] }
      - { when: first, after: 4s, do: [{ upgrade: { vault-0: 2.6.2 } }, { empty: vault-0 }] }
      - { when: throw_away, after: 4s, do: [{ initialize: vault-0 }] }
      - { when: restore, after: 4s, do: [{ restore: vault-0 }] }
      - { when: reopen, after: 4s, do: [{ stop: vault-0 }, { start: vault-0 }, { unseal: vault-0 }] }
      - when: join
        after: 4s
        do:
          - upgrade: { vault-1: 2.6.2 }
          - empty: vault-1
          - join: vault-1
          - unseal: vault-1
          - upgrade: { vault-2: 2.6.2 }
          - empty: vault-2
          - join: vault-2
          - unseal: vault-2
    people: &decided
      - { at: loss, answer: everything since the snapshot is lost }
      - { at: aside, answer: prod }
      - { at: aside, confirm: true }
      - { at: data, confirm: true }
    expect:
      outcome: resolved
      says: [Do not delete it, Do not stop the node, from the time of the snapshot, The cluster ID is unchanged]
      commands: ["./bao version | grep 'v2.6.2[ ,]' && systemctl stop openbao"]
      cluster: { leader: vault-0, members: [vault-0, vault-1, vault-2], sealed: [] }

  - name: a node that unseals itself needs no key holders, and is seen to stop after the restore
    cluster: { seal: awskms }
    changes:
      - { when: stop_all, after: 4s, do: [{ stop: [vault-0, vault-1, vault-2] }] }
      - { when: first, after: 4s, do: [{ upgrade: { vault-0: 2.6.2 } }, { empty: vault-0 }] }
      - { when: throw_away, after: 4s, do: [{ initialize: vault-0 }] }
      - { when: restore, after: 2s, do: [{ stop: vault-0 }] }
      - { when: restore, after: 6s, do: [{ start: vault-0 }, { restore: vault-0 }] }
      - { when: halt, after: 10s, do: [{ stop: vault-0 }] }
      - { when: reopen, after: 4s, do: [{ start: vault-0 }] }
      - when: join
        after: 4s
        do:
          [
            { upgrade: { vault-1: 2.6.2 } },
            { empty: vault-1 },
            { join: vault-1 },
            { upgrade: { vault-2: 2.6.2 } },
            { empty: vault-2 },
            { join: vault-2 },
          ]
    people: *decided
    expect:
      reaches: [restore, halt]
      outcome: resolved
      says: [The node stays unsealed, normal during a restore, stay sealed until it restarts]

  - name: another node starts before the restore, so the restore is withdrawn
    changes:
      - &all_stopped { when: stop_all, after: 4s, do: [{ stop: [vault-0, vault-1, vault-2] }] }
      - &first_empty { when: first, after: 4s, do: [{ upgrade: { vault-0: 2.6.2 } }, { empty: vault-0 }] }
      - { when: throw_away, after: 4s, do: [{ initialize: vault-0 }, { empty: vault-1 }] }
      - { when: stop_again, after: 4s, do: [{ stop: [vault-0, vault-1] }] }
    people:
      [
        { at: loss, answer: everything since the snapshot is lost },
        { at: aside, answer: prod },
        { at: aside, confirm: true },
      ]
    expect: { reaches: [stop_again, begin_again], neverReaches: [restore], outcome: stopped }

  - name: another node starts while the restore is open, and is left running
    changes:
      - *all_stopped
      - *first_empty
      - { when: throw_away, after: 4s, do: [{ initialize: vault-0 }] }
      - { when: restore, after: 4s, do: [{ empty: vault-1 }] }
    people:
      - { at: loss, answer: everything since the snapshot is lost }
      - { at: aside, answer: prod }
      - { at: aside, confirm: true }
      - { at: stop_again, skip: the owner looks first }
    expect: { reaches: [restore, begin_again], neverReaches: [reopen], outcome: stopped }

  - name: it was restarted too fast to be seen, and people say so
    cluster: { seal: awskms }
    changes:
      - { when: stop_all, after: 4s, do: [{ stop: [vault-0, vault-1, vault-2] }] }
      - { when: first, after: 4s, do: [{ upgrade: { vault-0: 2.6.2 } }, { empty: vault-0 }] }
      - { when: throw_away, after: 4s, do: [{ initialize: vault-0 }] }
      - { when: restore, after: 4s, do: [{ restore: vault-0 }] }
      - { when: halt, after: 2s, do: [{ stop: vault-0 }, { start: vault-0 }] }
    people:
      - { at: loss, answer: everything since the snapshot is lost }
      - { at: aside, answer: prod }
      - { at: aside, confirm: true }
      - { at: halt, after: 5s, skip: the pod was back at once }
      - { at: data, abort: the owner looks first }
    expect:
      reaches: [restore]
      neverReaches: [join]
      outcome: aborted

  - name: nobody answers and nobody knows which cluster it was, so nothing is restored
    cluster: { faults: [{ stop: [vault-0, vault-1, vault-2] }] }
    expect:
      neverReaches: [stop_all]
      outcome: stopped
      says: ["Set `clusters[].clusterId`", Nothing was stopped.]

  - name: an upgrade is open, and would go on after the rollback
    cluster: { runs: [{ runbook: upgrade, age: 5m, outcome: open }] }
    expect: { neverReaches: [versions], outcome: stopped, says: [sealwatch abort earlier-0] }

  - name: a dry run goes on beside an open upgrade
    dryRun: true
    cluster: { version: 2.6.2, runs: [{ runbook: upgrade, age: 5m, outcome: open }] }
    expect: { reaches: [versions], outcome: planned }

  - name: no node is newer, so there is nothing to go back from
    cluster: { version: 2.6.2 }
    expect: { reaches: [versions], neverReaches: [stop_all], outcome: resolved, says: [nothing to roll back] }

  - name: the snapshot of that name is not there, and nothing was stopped yet
    inputs: { snapshot: before-2.6.0.snap }
    expect:
      neverReaches: [stop_all]
      outcome: stopped
      says: ["There is no intact `before-2.6.0.snap` in the backups of a rehearsal. Nothing was stopped."]

  - name: the words must be typed, and whoever will not type them gives it up
    people:
      - { at: loss, answer: yes please, refused: answer }
      - { at: loss, abort: the owner says no }
    expect:
      neverReaches: [stop_all]
      outcome: aborted
      says: ["Versions: vault-0 2.7.2, vault-1 2.7.2, vault-2 2.7.2.", Any data that you moved aside is intact.]

  - name: the snapshot is of another cluster, which the nodes themselves say
    changes:
      - { when: stop_all, after: 4s, do: [{ stop: [vault-0, vault-1, vault-2] }] }
      - { when: first, after: 4s, do: [{ upgrade: { vault-0: 2.6.2 } }, { empty: vault-0 }] }
      - { when: throw_away, after: 4s, do: [{ initialize: vault-0 }] }
      - { when: restore, after: 4s, do: [{ restoreOther: vault-0 }] }
      - { when: reopen, after: 4s, do: [{ stop: vault-0 }, { start: vault-0 }, { unseal: vault-0 }] }
    people:
      - { at: loss, answer: everything since the snapshot is lost }
      - { at: aside, answer: prod }
      - { at: aside, confirm: true }
    expect:
      reaches: [restore, same]
      neverReaches: [data]
      outcome: stopped
      says: ["Wrong snapshot"]

  - name: the restored node falls silent before it says its id, which is no proof of a wrong snapshot
    changes:
      - { when: stop_all, after: 4s, do: [{ stop: [vault-0, vault-1, vault-2] }] }
      - { when: first, after: 4s, do: [{ upgrade: { vault-0: 2.6.2 } }, { empty: vault-0 }] }
      - { when: throw_away, after: 4s, do: [{ initialize: vault-0 }] }
      - { when: restore, after: 4s, do: [{ restore: vault-0 }] }
      - { when: reopen, after: 4s, do: [{ stop: vault-0 }, { start: vault-0 }, { unseal: vault-0 }] }
      - { when: same, do: [{ stop: vault-0 }] }
    people:
      - { at: loss, answer: everything since the snapshot is lost }
      - { at: aside, answer: prod }
      - { at: aside, confirm: true }
    expect:
      reaches: [restore, same]
      neverReaches: [data]
      outcome: stopped
      says: [it is unknown whether the snapshot was the right one]
      saysNot: [Wrong snapshot]

  - name: nobody types the words, so nothing is stopped
    people: [{ at: loss, skip: the owner said it on the phone }]
    expect:
      neverReaches: [stop_all]
      outcome: stopped
      says: ["Nothing was stopped."]

  - name: the key holders come late, and the others do not join, which is seen in the end
    changes:
      - { when: stop_all, after: 4s, do: [{ stop: [vault-0, vault-1, vault-2] }] }
      - { when: first, after: 4s, do: [{ upgrade: { vault-0: 2.6.2 } }, { empty: vault-0 }, { initialize: vault-0 }] }
      - { when: restore, do: [{ restore: vault-0 }] }
      - { when: led, after: 3m, do: [{ unseal: vault-0 }] }
    people:
      - { at: loss, answer: everything since the snapshot is lost }
      - { at: stop_all, after: 3s, skip: they are as good as stopped }
      - { at: first, after: 6s, skip: it is initialised already }
      - { at: restore, answer: prod }
      - { at: reopen, after: 6s, skip: they are on their way }
      - { at: led, after: 4m, retry: true }
      - { at: data, skip: nobody is here }
      - { at: join, after: 3s, skip: tomorrow }
    expect:
      reaches: [restore]
      failures: [{ step: led, reason: timeout }]
      outcome: stopped
      says: ["1 of 3 nodes run 2.6.2"]

  - name: nothing was restored at all, which the nodes themselves say
    changes:
      - { when: stop_all, after: 4s, do: [{ stop: [vault-0, vault-1, vault-2] }] }
      - { when: first, after: 4s, do: [{ upgrade: { vault-0: 2.6.2 } }, { empty: vault-0 }] }
      - { when: restore, do: [{ initialize: vault-0 }] }
    people:
      - { at: loss, answer: everything since the snapshot is lost }
      - { at: aside, answer: prod }
      - { at: aside, confirm: true }
      - { at: throw_away, after: 3s, skip: done }
      - { at: restore, after: 3s, skip: done }
    expect:
      reaches: [same]
      neverReaches: [reopen, data]
      outcome: stopped
      says: ["*Wrong snapshot*"]

  - name: an old node leads, so the new standby is emptied, and nothing is lost
    cluster: { version: 2.6.2, faults: [{ upgrade: { vault-1: 2.7.2 } }, { unseal: vault-1 }] }
    people: [{ at: "standbys[0].replace", answer: prod }]
    changes:
      - when: "standbys[0].replace"
        after: 4s
        do: [{ upgrade: { vault-1: 2.6.2 } }, { empty: vault-1 }, { join: vault-1 }]
      - { when: "standbys[0].unseal", after: 4s, do: [{ unseal: vault-1 }] }
    expect:
      reaches: ["standbys[0].replace"]
      neverReaches:
        [
          standbys.template,
          standbys.remove,
          standbys.volumes,
          standbys.delete,
          standbys.pod,
          standbys.restart,
          standbys.same_pod,
          standbys.replace_pod,
          standbys.rejoin,
          stop_all,
        ]
      outcome: resolved
      says: ["Do not delete the data", Nothing was lost.]
      cluster: { leader: vault-0, sealed: [] }

  - name: a new standby that unseals itself is left as it is, and that is said
    cluster: { seal: awskms, version: 2.6.2, faults: [{ upgrade: { vault-1: 2.7.2 } }] }
    changes: [{ when: "standbys[0].back", after: 1m, do: [{ lag: vault-2 }] }]
    people:
      - { at: "standbys[0].replace", answer: prod }
      - { at: "standbys[0].replace", skip: not now }
    expect:
      neverReaches: [standbys.unseal, stop_all]
      outcome: stopped
      says: ["Still newer: vault-1."]

  - name: a rebuilt standby that stays sealed is recovered before the other is touched
    cluster:
      { version: 2.6.2, faults: [{ upgrade: { vault-1: 2.7.2, vault-2: 2.7.2 } }, { unseal: [vault-1, vault-2] }] }
    changes:
      - { when: "standbys[0].replace", nth: 1, after: 4s, do: [{ upgrade: { vault-1: 2.6.2 } }] }
      - { when: "recovery.each[0].key_shares", after: 4s, do: [{ unseal: vault-1 }] }
      - { when: "standbys[0].replace", nth: 2, after: 4s, do: [{ upgrade: { vault-2: 2.6.2 } }, { unseal: vault-2 }] }
    people:
      [
        { at: "standbys[0].replace", answer: prod },
        { at: "standbys[0].unseal", after: 4s, skip: nobody wakes up },
        { at: "standbys[0].replace", answer: prod },
      ]
    expect:
      neverReaches: [stop_all, "standbys[1].replace"]
      failures: [{ step: "standbys[0].back", reason: timeout }]
      outcome: resolved

  - name: a stopped standby, which may have newer data, is started with the version that it has
    cluster: { seal: awskms, version: 2.6.2, faults: [{ upgrade: { vault-1: 2.7.2 } }, { stop: vault-1 }] }
    people: [{ at: "standbys[0].replace", answer: prod }]
    changes:
      - { when: recovery.start_node, after: 4s, do: [{ start: vault-1 }] }
      - {
          when: "standbys[0].replace",
          after: 4s,
          do: &rebuilt [{ upgrade: { vault-1: 2.6.2 } }, { empty: vault-1 }, { join: vault-1 }],
        }
    expect: { reaches: ["standbys[0].replace"], outcome: resolved, says: [Keep the version that is installed] }

  - name: an old node without a quorum needs no restore
    cluster: { seal: awskms, version: 2.6.2, faults: [{ stop: [vault-1, vault-2] }] }
    changes: [{ when: recovery.start_node, after: 4s, do: [{ start: [vault-1, vault-2] }] }]
    expect: { neverReaches: [loss], outcome: resolved, saysNot: [Nothing was lost] }

  - name: a rebuilt standby that exits is started again
    cluster: { version: 2.6.2, faults: [{ upgrade: { vault-1: 2.7.2 } }] }
    people: [{ at: "standbys[0].replace", answer: prod }]
    changes:
      - { when: "standbys[0].replace", after: 4s, do: *rebuilt }
      - { when: "standbys[0].unseal", after: 4s, do: [{ stop: vault-1 }] }
      - { when: recovery.start_node, after: 4s, do: [{ start: vault-1 }, { unseal: vault-1 }] }
    expect: { outcome: resolved }

  - name: one of two voters is not wiped
    cluster: { nodes: 2, seal: awskms, version: 2.6.2, faults: [{ upgrade: { vault-1: 2.7.2 } }, { lead: vault-0 }] }
    expect: { neverReaches: [standbys.replace], outcome: stopped, says: [cannot spare a voter] }

  - name: a lost quorum withdraws the change of the image
    cluster: { seal: awskms, version: 2.6.2, faults: [{ upgrade: { vault-1: 2.7.2 } }], kubernetes: { version: 2.7.2 } }
    changes: [{ when: image, after: 4s, do: [{ stop: [vault-0, vault-2] }] }]
    people: [{ at: recovery.start_node, abort: tomorrow }]
    expect: { neverReaches: [standbys.remove], outcome: aborted, says: [without its claim] }

  - name: the restored node exits twice, and the run still ends at full strength
    changes:
      - { when: stop_all, after: 4s, do: [{ stop: [vault-0, vault-1, vault-2] }] }
      - { when: first, after: 4s, do: [{ upgrade: { vault-0: 2.6.2 } }, { empty: vault-0 }] }
      - { when: throw_away, after: 4s, do: [{ initialize: vault-0 }] }
      - { when: restore, after: 4s, do: [{ restore: vault-0 }] }
      - { when: reopen, nth: 1, after: 4s, do: [{ stop: vault-0 }, { start: vault-0 }, { unseal: vault-0 }] }
      - { when: led, nth: 1, do: [{ stop: vault-0 }] }
      - { when: reopen, nth: 2, after: 4s, do: &back [{ start: vault-0 }, { unseal: vault-0 }] }
      - { when: join, after: 4s, do: [{ stop: vault-0 }] }
      - { when: last_recovery.start_node, after: 4s, do: *back }
      - when: last_recovery.joined
        nth: 1
        after: 4s
        do: [{ upgrade: { vault-1: 2.6.2 } }, { empty: vault-1 }, { join: vault-1 }, { unseal: vault-1 }]
      - when: last_recovery.joined
        nth: 2
        after: 4s
        do: [{ upgrade: { vault-2: 2.6.2 } }, { empty: vault-2 }, { join: vault-2 }, { unseal: vault-2 }]
    people:
      - { at: loss, answer: everything since the snapshot is lost }
      - { at: aside, answer: prod }
      - { at: aside, confirm: true }
      - { at: data, confirm: true }
      - { at: last_recovery.replace, answer: replace }
      - { at: last_recovery.joined, answer: prod }
      - { at: last_recovery.joined, answer: prod }
    expect: { outcome: resolved, cluster: { members: [vault-0, vault-1, vault-2], sealed: [] } }

  - name: pods that do not join after a restore keep the data that was moved aside
    cluster: { kubernetes: { version: 2.6.2, readOnly: true } }
    changes:
      - { when: stop_all, after: 4s, do: [{ kubernetes: { replicas: 0 } }] }
      - { when: first, do: [{ kubernetes: { replicas: 1 } }, { empty: vault-0 }] }
      - { when: throw_away, after: 4s, do: [{ initialize: vault-0 }] }
      - { when: restore, after: 4s, do: [{ restore: vault-0 }] }
      - { when: reopen, after: 4s, do: [{ kubernetes: { recreate: [vault-0] } }, { unseal: vault-0 }] }
    people:
      - { at: loss, answer: everything since the snapshot is lost }
      - { at: aside, answer: prod }
      - { at: aside, confirm: true }
      - { at: data, confirm: true }
      - { at: join, skip: they do not join }
      - { at: last_recovery.replace, answer: finish }
    expect: { outcome: stopped, says: [until you have copied out] }

  - name: a single server without raft
    cluster: { storage: file, snapshots: [] }
    expect:
      neverReaches: [stop_all]
      outcome: stopped
      says: [The data is in file storage]

  - name: an unavailable KMS is a warning, and does not block the way back
    cluster: { seal: awskms, faults: [{ kms: down }] }
    people: [{ at: loss, abort: the key service comes first }]
    expect:
      neverReaches: [stop_all]
      outcome: aborted
      says: [cannot unseal without the KMS]

  - name: on Kubernetes a standby leaves raft, loses its claim and then its pod, and joins empty
    cluster:
      { version: 2.6.2, faults: [{ upgrade: { vault-1: 2.7.2 } }, { unseal: vault-1 }], kubernetes: { version: 2.7.2 } }
    changes:
      - { when: image, after: 4s, do: [{ kubernetes: { version: 2.6.2 } }] }
      - { when: "standbys[0].rejoin", after: 4s, do: [{ join: vault-1 }] }
      - { when: "standbys[0].unseal", after: 4s, do: [{ unseal: vault-1 }] }
    people:
      - { at: "standbys[0].remove", by: [approver, second], approve: prod }
      - { at: "standbys[0].delete", by: [approver, second], approve: prod }
      - { at: "standbys[0].restart", by: approver, approve: true }
    expect:
      neverReaches: [standbys.replace, stop_all, "standbys[0].replace_pod"]
      calls: [vault.raft-remove-peer on vault-0, delete-claim data-vault-1, evict vault-1]
      gates:
        - { step: "standbys[0].remove", outcome: agreed }
        - { step: "standbys[0].delete", outcome: agreed }
        - { step: "standbys[0].restart", outcome: agreed }
      outcome: resolved
      says:
        - "Nothing was lost."
      saysNot: [systemctl, moved aside]

  - name: no standby is emptied while its new pod would run the new version
    cluster: { seal: awskms, version: 2.6.2, faults: [{ upgrade: { vault-1: 2.7.2 } }], kubernetes: { version: 2.7.2 } }
    people:
      - { at: image, skip: it is applied }
    expect:
      neverReaches: [stop_all]
      outcome: stopped
      says:
        - "`vault-1` was not wiped"

  - name: a standby that sealwatch does not remove keeps its claim, and people get the commands
    cluster: { seal: awskms, version: 2.6.2, faults: [{ upgrade: { vault-1: 2.7.2 } }], kubernetes: {} }
    changes:
      - { when: "standbys[0].remove", is: agreed, do: [{ deny: actions }] }
    people:
      - { at: "standbys[0].remove", reject: not yet }
      - { at: "standbys[0].remove", retry: true }
      - { at: "standbys[0].remove", expire: true }
      - { at: "standbys[0].remove", retry: true }
      - { at: "standbys[0].remove", by: [approver, second], approve: prod }
      - { at: "standbys[0].remove", retry: true }
      - { at: "standbys[0].remove", skip: we do it by hand }
      - { at: "standbys[0].replace_pod", answer: prod }
      - { at: "standbys[0].replace_pod", skip: tomorrow }
    expect:
      neverReaches: [standbys.replace, stop_all, "standbys[0].same_pod"]
      gates:
        - { step: "standbys[0].remove", outcome: rejected }
        - { step: "standbys[0].remove", outcome: expired }
        - { step: "standbys[0].remove", outcome: voided }
      failures:
        - { step: "standbys[0].remove", reason: refused }
        - { step: "standbys[0].remove", reason: refused }
        - { step: "standbys[0].remove", reason: refused }
        - { step: "standbys[0].remove", reason: refused }
      outcome: stopped
      says:
        - "Use your own token"
      commands: [bao operator raft remove-peer RAFT_ID]

  - name: a standby that leads by now is not left to people to empty
    cluster: { seal: awskms, version: 2.6.2, faults: [{ upgrade: { vault-1: 2.7.2 } }], kubernetes: {} }
    changes:
      - { when: "standbys[0].remove", do: [{ lead: vault-1 }] }
    people:
      - { at: loss, skip: the owner decides }
    expect:
      neverReaches: [image, stop_all]
      failures:
        - { step: "standbys[0].remove", reason: refused }
      outcome: stopped
      says:
        - "Do not wipe `vault-1`"

  - name: a pod whose claim sealwatch does not delete is not evicted
    cluster: { seal: awskms, version: 2.6.2, faults: [{ upgrade: { vault-1: 2.7.2 } }], kubernetes: {} }
    changes:
      - { when: "standbys[0].delete", is: agreed, do: [{ kubernetes: { deny: [delete persistentvolumeclaims] } }] }
    people:
      - { at: "standbys[0].remove", by: [approver, second], approve: prod }
      - { at: "standbys[0].delete", reject: not yet }
      - { at: "standbys[0].delete", retry: true }
      - { at: "standbys[0].delete", expire: true }
      - { at: "standbys[0].delete", retry: true }
      - { at: "standbys[0].delete", by: [approver, second], approve: prod }
      - { at: "standbys[0].delete", retry: true }
      - { at: "standbys[0].delete", skip: we do it by hand }
      - { at: "standbys[0].replace_pod", answer: prod }
      - { at: "standbys[0].replace_pod", abort: tomorrow }
    expect:
      neverReaches: [stop_all]
      calls: [vault.raft-remove-peer on vault-0]
      gates:
        - { step: "standbys[0].remove", outcome: agreed }
        - { step: "standbys[0].delete", outcome: rejected }
        - { step: "standbys[0].delete", outcome: expired }
        - { step: "standbys[0].delete", outcome: voided }
      failures:
        - { step: "standbys[0].delete", reason: refused }
        - { step: "standbys[0].delete", reason: refused }
        - { step: "standbys[0].delete", reason: refused }
        - { step: "standbys[0].delete", reason: refused }
      outcome: aborted
      says:
        - "The claim stays until"
      commands: [kubectl delete pvc data-vault-1 -n vault --wait=false]

  - name: people delete the pod that sealwatch does not evict
    cluster: { seal: awskms, version: 2.6.2, faults: [{ upgrade: { vault-1: 2.7.2 } }], kubernetes: {} }
    changes:
      - { when: "standbys[0].restart", is: agreed, do: [{ kubernetes: { deny: [create pods/eviction] } }] }
      - { when: "standbys[0].replace_pod", after: 4s, do: [{ kubernetes: { recreate: [vault-1] } }] }
    people:
      - { at: "standbys[0].remove", by: [approver, second], approve: prod }
      - { at: "standbys[0].delete", by: [approver, second], approve: prod }
      - { at: "standbys[0].restart", reject: not yet }
      - { at: "standbys[0].restart", retry: true }
      - { at: "standbys[0].restart", expire: true }
      - { at: "standbys[0].restart", retry: true }
      - { at: "standbys[0].restart", by: approver, approve: true }
      - { at: "standbys[0].restart", retry: true }
      - { at: "standbys[0].restart", skip: we do it by hand }
      - { at: "standbys[0].rejoin", skip: it joins later }
      - { at: "standbys[0].back", abort: tomorrow }
    expect:
      reaches: ["standbys[0].same_pod", "standbys[0].replace_pod"]
      neverReaches: [stop_all]
      calls: [vault.raft-remove-peer on vault-0, delete-claim data-vault-1]
      gates:
        - { step: "standbys[0].remove", outcome: agreed }
        - { step: "standbys[0].delete", outcome: agreed }
        - { step: "standbys[0].restart", outcome: rejected }
        - { step: "standbys[0].restart", outcome: expired }
        - { step: "standbys[0].restart", outcome: voided }
      failures:
        - { step: "standbys[0].restart", reason: refused }
        - { step: "standbys[0].restart", reason: refused }
        - { step: "standbys[0].restart", reason: refused }
        - { step: "standbys[0].restart", reason: refused }
      outcome: aborted
      commands: [kubectl delete pod vault-1 -n vault]

  - name: a pod that somebody else made anew is not restarted again
    cluster: { seal: awskms, version: 2.6.2, faults: [{ upgrade: { vault-1: 2.7.2 } }], kubernetes: {} }
    changes:
      - { when: "standbys[0].restart", do: [{ kubernetes: { recreate: [vault-1] } }] }
      - { when: "standbys[0].rejoin", after: 4s, do: [{ join: vault-1 }] }
    people:
      - { at: "standbys[0].remove", by: [approver, second], approve: prod }
      - { at: "standbys[0].delete", by: [approver, second], approve: prod }
      - { at: "standbys[0].restart", skip: it is refused }
    expect:
      reaches: ["standbys[0].same_pod"]
      neverReaches: [stop_all]
      calls: [vault.raft-remove-peer on vault-0, delete-claim data-vault-1]
      gates:
        - { step: "standbys[0].remove", outcome: agreed }
        - { step: "standbys[0].delete", outcome: agreed }
      failures:
        - { step: "standbys[0].restart", reason: refused }
      outcome: resolved
      says:
        - "Do not restart it again"

  - name: people get the last command when the API server goes away before the eviction
    cluster: { seal: awskms, version: 2.6.2, faults: [{ upgrade: { vault-1: 2.7.2 } }], kubernetes: {} }
    changes:
      - { when: "standbys[0].restart", do: [{ kubernetes: { api: down } }] }
    people:
      - { at: "standbys[0].remove", by: [approver, second], approve: prod }
      - { at: "standbys[0].delete", by: [approver, second], approve: prod }
      - { at: "standbys[0].restart", skip: it is away }
      - { at: "standbys[0].replace_pod", abort: tomorrow }
    expect:
      neverReaches: [stop_all]
      calls: [vault.raft-remove-peer on vault-0, delete-claim data-vault-1]
      gates:
        - { step: "standbys[0].remove", outcome: agreed }
        - { step: "standbys[0].delete", outcome: agreed }
      failures:
        - { step: "standbys[0].restart", reason: unreachable }
        - { step: "standbys[0].same_pod", reason: unreachable }
      outcome: aborted
      commands: [kubectl delete pod vault-1 -n vault]

  - name: a StatefulSet runs only its first pod alone, so another node is refused before anything is stopped
    inputs: { node: vault-1 }
    cluster: { kubernetes: {} }
    expect:
      neverReaches: [stop_all]
      outcome: stopped
      says:
        - "runs only `vault-0`"

  - name: on Kubernetes the run scales to 0, to 1, restarts that node, and scales up, with self-healing stopped meanwhile
    cluster: { kubernetes: { selfHealing: [argocd] } }
    changes:
      - { when: image_for_all, after: 4s, do: [{ kubernetes: { version: 2.6.2 } }] }
      - { when: first, do: [{ empty: vault-0 }] }
      - { when: throw_away, after: 4s, do: [{ initialize: vault-0 }] }
      - { when: restore, after: 4s, do: [{ restore: vault-0 }] }
      - { when: reopen, after: 4s, do: [{ unseal: vault-0 }] }
      - {
          when: join,
          after: 4s,
          do:
            [
              { empty: vault-1 },
              { join: vault-1 },
              { unseal: vault-1 },
              { empty: vault-2 },
              { join: vault-2 },
              { unseal: vault-2 },
            ],
        }
    people:
      - { at: loss, answer: everything since the snapshot is lost }
      - { at: stop_healing, by: approver, approve: true }
      - { at: scale_down, by: [approver, second], approve: prod }
      - { at: aside, answer: prod }
      - { at: aside, confirm: true }
      - { at: emptied, answer: true }
      - { at: scale_to_one, by: approver, approve: true }
      - { at: halt_pod, by: [approver, second], approve: prod }
      - { at: start_pod, by: approver, approve: true }
      - { at: data, confirm: true }
      - { at: scale_to_all, by: approver, approve: true }
      - { at: restore_healing, by: approver, approve: true }
    expect:
      reaches: [restore]
      neverReaches: [stop_all]
      calls: [stop-healer argocd, scale to 0, scale to 1, scale to 0, scale to 1, scale to 3, restore-healer argocd]
      gates:
        - { step: stop_healing, outcome: agreed }
        - { step: scale_down, outcome: agreed }
        - { step: scale_to_one, outcome: agreed }
        - { step: halt_pod, outcome: agreed }
        - { step: start_pod, outcome: agreed }
        - { step: scale_to_all, outcome: agreed }
        - { step: restore_healing, outcome: agreed }
      outcome: resolved
      says:
        - "Do not delete a claim"
      saysNot: [systemctl]

  - name: people scale by hand where sealwatch does not
    cluster: { kubernetes: { selfHealing: [argocd], version: 2.6.2 } }
    changes:
      - { when: scale_down, is: agreed, do: [{ kubernetes: { deny: [patch statefulsets/scale] } }] }
      - { when: stop_all, after: 4s, do: [{ kubernetes: { replicas: 0, deny: [] } }] }
      - { when: scale_to_one, is: agreed, do: [{ kubernetes: { deny: [patch statefulsets/scale] } }] }
      - { when: first, do: [{ kubernetes: { replicas: 1, deny: [] } }] }
      - { when: first, do: [{ empty: vault-0 }] }
      - { when: throw_away, after: 4s, do: [{ initialize: vault-0 }] }
      - { when: restore, after: 4s, do: [{ restore: vault-0 }] }
      - { when: halt_pod, is: agreed, do: [{ kubernetes: { deny: [patch statefulsets/scale] } }] }
      - { when: reopen, after: 4s, do: [{ kubernetes: { recreate: [vault-0], deny: [] } }, { unseal: vault-0 }] }
      - { when: scale_to_all, is: agreed, do: [{ kubernetes: { deny: [patch statefulsets/scale] } }] }
      - { when: join, do: [{ kubernetes: { replicas: 3, deny: [] } }] }
      - {
          when: join,
          after: 4s,
          do:
            [
              { empty: vault-1 },
              { join: vault-1 },
              { unseal: vault-1 },
              { empty: vault-2 },
              { join: vault-2 },
              { unseal: vault-2 },
            ],
        }
      - { when: restore_healing, is: agreed, do: [{ kubernetes: { deny: [patch applications] } }] }
    people:
      - { at: loss, answer: everything since the snapshot is lost }
      - { at: stop_healing, by: approver, approve: true }
      - { at: scale_down, reject: not yet }
      - { at: scale_down, retry: true }
      - { at: scale_down, expire: true }
      - { at: scale_down, retry: true }
      - { at: scale_down, by: [approver, second], approve: prod }
      - { at: scale_down, retry: true }
      - { at: scale_down, skip: we do it by hand }
      - { at: aside, answer: prod }
      - { at: aside, confirm: true }
      - { at: emptied, answer: true }
      - { at: scale_to_one, reject: not yet }
      - { at: scale_to_one, retry: true }
      - { at: scale_to_one, expire: true }
      - { at: scale_to_one, retry: true }
      - { at: scale_to_one, by: approver, approve: true }
      - { at: scale_to_one, retry: true }
      - { at: scale_to_one, skip: we do it by hand }
      - { at: halt_pod, reject: not yet }
      - { at: halt_pod, retry: true }
      - { at: halt_pod, expire: true }
      - { at: halt_pod, retry: true }
      - { at: halt_pod, by: [approver, second], approve: prod }
      - { at: halt_pod, retry: true }
      - { at: halt_pod, skip: we do it by hand }
      - { at: data, confirm: true }
      - { at: scale_to_all, reject: not yet }
      - { at: scale_to_all, retry: true }
      - { at: scale_to_all, expire: true }
      - { at: scale_to_all, retry: true }
      - { at: scale_to_all, by: approver, approve: true }
      - { at: scale_to_all, retry: true }
      - { at: scale_to_all, skip: we do it by hand }
      - { at: restore_healing, reject: not yet }
      - { at: restore_healing, retry: true }
      - { at: restore_healing, expire: true }
      - { at: restore_healing, retry: true }
      - { at: restore_healing, by: approver, approve: true }
      - { at: restore_healing, retry: true }
      - { at: restore_healing, skip: we do it by hand }
    expect:
      reaches: [restore]
      neverReaches: [image_for_all, start_pod]
      calls: [stop-healer argocd]
      gates:
        - { step: stop_healing, outcome: agreed }
        - { step: scale_down, outcome: rejected }
        - { step: scale_down, outcome: expired }
        - { step: scale_down, outcome: voided }
        - { step: scale_to_one, outcome: rejected }
        - { step: scale_to_one, outcome: expired }
        - { step: scale_to_one, outcome: voided }
        - { step: halt_pod, outcome: rejected }
        - { step: halt_pod, outcome: expired }
        - { step: halt_pod, outcome: voided }
        - { step: scale_to_all, outcome: rejected }
        - { step: scale_to_all, outcome: expired }
        - { step: scale_to_all, outcome: voided }
        - { step: restore_healing, outcome: rejected }
        - { step: restore_healing, outcome: expired }
        - { step: restore_healing, outcome: voided }
      failures:
        - { step: scale_down, reason: refused }
        - { step: scale_down, reason: refused }
        - { step: scale_down, reason: refused }
        - { step: scale_down, reason: refused }
        - { step: scale_to_one, reason: refused }
        - { step: scale_to_one, reason: refused }
        - { step: scale_to_one, reason: refused }
        - { step: scale_to_one, reason: refused }
        - { step: halt_pod, reason: refused }
        - { step: halt_pod, reason: refused }
        - { step: halt_pod, reason: refused }
        - { step: halt_pod, reason: refused }
        - { step: scale_to_all, reason: refused }
        - { step: scale_to_all, reason: refused }
        - { step: scale_to_all, reason: refused }
        - { step: scale_to_all, reason: refused }
        - { step: restore_healing, reason: refused }
        - { step: restore_healing, reason: refused }
        - { step: restore_healing, reason: refused }
        - { step: restore_healing, reason: refused }
      outcome: resolved
      says:
        - "Self-healing is still stopped."
      commands:
        - &scale_to_zero >-
          kubectl patch statefulset -n vault vault --type merge
          --patch '{"spec":{"persistentVolumeClaimRetentionPolicy":{"whenScaled":"Retain"}}}' &&
          kubectl scale statefulset -n vault vault --replicas=0

  - name: nothing is scaled while self-healing would undo it
    cluster: { kubernetes: { selfHealing: [argocd] } }
    changes:
      - { when: stop_healing, is: agreed, do: [{ kubernetes: { deny: [patch applications] } }] }
    people:
      - { at: loss, answer: everything since the snapshot is lost }
      - { at: image_for_all, skip: later }
      - { at: stop_healing, reject: not yet }
      - { at: stop_healing, retry: true }
      - { at: stop_healing, expire: true }
      - { at: stop_healing, retry: true }
      - { at: stop_healing, by: approver, approve: true }
      - { at: stop_healing, retry: true }
      - { at: stop_healing, skip: we do it by hand }
      - { at: scale_down, abort: Argo CD comes first }
    expect:
      neverReaches: [stop_all]
      gates:
        - { step: stop_healing, outcome: rejected }
        - { step: stop_healing, outcome: expired }
        - { step: stop_healing, outcome: voided }
      failures:
        - { step: stop_healing, reason: refused }
        - { step: stop_healing, reason: refused }
        - { step: stop_healing, reason: refused }
        - { step: stop_healing, reason: refused }
        - { step: scale_down, reason: refused }
      outcome: aborted
      says:
        - "would scale it up again"

  - name: people start the restored node where sealwatch only stopped it
    cluster: { kubernetes: { version: 2.6.2 } }
    changes:
      - { when: first, do: [{ empty: vault-0 }] }
      - { when: throw_away, after: 4s, do: [{ initialize: vault-0 }] }
      - { when: restore, after: 4s, do: [{ restore: vault-0 }] }
      - { when: start_pod, is: agreed, do: [{ kubernetes: { deny: [patch statefulsets/scale] } }] }
    people:
      - { at: loss, answer: everything since the snapshot is lost }
      - { at: scale_down, by: [approver, second], approve: prod }
      - { at: aside, answer: prod }
      - { at: aside, confirm: true }
      - { at: emptied, answer: true }
      - { at: scale_to_one, by: approver, approve: true }
      - { at: halt_pod, by: [approver, second], approve: prod }
      - { at: start_pod, reject: not yet }
      - { at: start_pod, retry: true }
      - { at: start_pod, expire: true }
      - { at: start_pod, retry: true }
      - { at: start_pod, by: approver, approve: true }
      - { at: start_pod, retry: true }
      - { at: start_pod, skip: we do it by hand }
      - { at: reopen, abort: the key holders come tomorrow }
    expect:
      reaches: [restore]
      neverReaches: [image_for_all, stop_healing, data]
      calls: [scale to 0, scale to 1, scale to 0]
      gates:
        - { step: scale_down, outcome: agreed }
        - { step: scale_to_one, outcome: agreed }
        - { step: halt_pod, outcome: agreed }
        - { step: start_pod, outcome: rejected }
        - { step: start_pod, outcome: expired }
        - { step: start_pod, outcome: voided }
      failures:
        - { step: start_pod, reason: refused }
        - { step: start_pod, reason: refused }
        - { step: start_pod, reason: refused }
        - { step: start_pod, reason: refused }
      outcome: aborted
      says:
        - "Start `vault-0` again."

  - name: no pod is started until people say that the data is moved aside
    cluster: { kubernetes: { version: 2.6.2 } }
    people:
      - { at: loss, answer: everything since the snapshot is lost }
      - { at: scale_down, by: [approver, second], approve: prod }
      - { at: aside, answer: prod }
      - { at: aside, skip: later }
      - { at: emptied, skip: later }
      - { at: first, abort: the data is still there }
    expect:
      neverReaches: [image_for_all, stop_healing, throw_away]
      says: [Do not start a node]
      calls: [scale to 0]
      gates:
        - { step: scale_down, outcome: agreed }
      outcome: aborted

  - name: a StatefulSet that would delete its claims is set to retain them before people scale it down
    cluster: { kubernetes: { version: 2.6.2, whenScaled: Delete } }
    people:
      - { at: loss, answer: everything since the snapshot is lost }
      - { at: scale_down, skip: it is refused }
      - { at: stop_all, abort: tomorrow }
    expect:
      failures: [{ step: scale_down, reason: refused }]
      outcome: aborted
      commands: [*scale_to_zero]

  - name: nothing is moved, scaled or restored after people skip the stop
    cluster: { kubernetes: { version: 2.6.2, whenScaled: Delete, readOnly: true } }
    people:
      - { at: loss, answer: everything since the snapshot is lost }
      - { at: stop_all, skip: later }
      - { at: first, skip: it runs }
    expect:
      neverReaches: [aside, restore]
      outcome: stopped
      says: [Do not start a node, Do not restore into `vault-0`]
      commands: [*scale_to_zero, kubectl exec -it vault-0 -n vault -- bao operator init -key-shares=1 -key-threshold=1]

  - name: nothing is restored into a node that cannot be checked
    changes: [{ when: temporary, do: [{ stop: vault-0 }] }]
    people:
      - { at: loss, answer: everything since the snapshot is lost }
      - { at: stop_all, skip: later }
      - { at: first, skip: it runs }
    expect: { neverReaches: [restore], outcome: stopped }

  - name: the loss of another node withdraws the order to wipe a standby, until that node is back
    cluster: { seal: awskms, version: 2.6.2, faults: [{ upgrade: { vault-1: 2.7.2 } }] }
    people: [{ at: "standbys[0].replace", answer: prod }, { at: "standbys[0].replace", answer: prod }]
    changes:
      - { when: "standbys[0].replace", nth: 1, after: 4s, do: [{ stop: vault-2 }] }
      - { when: recovery.start_node, after: 4s, do: [{ start: vault-2 }] }
      - { when: "standbys[0].replace", nth: 2, after: 4s, do: *rebuilt }
    expect: { neverReaches: [loss], outcome: resolved, says: [Do not wipe `vault-1`] }

  - name: once an upgraded node becomes active, only a restore is left
    cluster: { seal: awskms, version: 2.6.2, faults: [{ upgrade: { vault-1: 2.7.2, vault-2: 2.7.2 } }] }
    changes: [{ when: "standbys[0].replace", after: 4s, do: [{ lead: vault-2 }] }]
    people: [{ at: "standbys[0].replace", answer: prod }, { at: loss, skip: the owner decides }]
    expect: { outcome: stopped, says: [Do not wipe `vault-1`] }

  - name: on PostgreSQL a standby's pod is replaced, and no claim is deleted
    cluster:
      { storage: postgresql, seal: awskms, version: 2.6.2, faults: [{ upgrade: { vault-1: 2.7.2 } }], kubernetes: {} }
    changes: [{ when: "standbys[0].replace_pod", after: 4s, do: [{ kubernetes: { recreate: [vault-1] } }] }]
    expect: { outcome: resolved, commands: [kubectl delete pod vault-1 -n vault] }

  - name: a sealed node is unsealed, although none is newer
    cluster: { version: 2.6.2, faults: [{ seal: vault-2 }] }
    changes: [{ when: "recovery.each[0].key_shares", after: 4s, do: [{ unseal: vault-2 }] }]
    expect: { outcome: resolved }

  - name: the loss on a replication primary names its secondaries
    inputs: &enterprise { version: 2.1.0+ent }
    cluster: { product: vault, version: 2.2.0+ent, faults: [{ replication: primary }] }
    people: &declined [{ at: loss, abort: not now }]
    expect: { outcome: aborted, says: [DR secondaries (other)] }

  - name: a secondary is not rolled back before its primary
    inputs: *enterprise
    cluster: { product: vault, version: 2.2.0+ent, faults: [{ replication: secondary }] }
    people: *declined
    expect: { outcome: aborted, says: [primary is newer than 2.1.0+ent] }

  - name: nothing is rolled back while an operator runs
    cluster: { kubernetes: { owner: vault.vault.banzaicloud.com/vault } }
    people: [{ at: stop_operator, skip: no access }]
    expect: { neverReaches: [order], outcome: stopped }

  - name: an operator is stopped first, and gets the cluster back last
    cluster:
      {
        seal: awskms,
        version: 2.6.2,
        faults: [{ upgrade: { vault-1: 2.7.2 } }],
        kubernetes: { version: 2.7.2, owner: openbaocluster.openbao.org/vault },
      }
    changes:
      - { when: image, after: 4s, do: [{ kubernetes: { version: 2.6.2 } }] }
      - { when: "standbys[0].rejoin", after: 4s, do: [{ join: vault-1 }] }
    people:
      - { at: stop_operator, confirm: true }
      - { at: "standbys[0].remove", by: [approver, second], approve: prod }
      - { at: "standbys[0].delete", by: [approver, second], approve: prod }
      - { at: "standbys[0].restart", by: approver, approve: true }
      - { at: hand_back, confirm: true }
    expect:
      calls: [vault.raft-remove-peer on vault-0, delete-claim data-vault-1, evict vault-1]
      gates:
        - { step: "standbys[0].remove", outcome: agreed }
        - { step: "standbys[0].delete", outcome: agreed }
        - { step: "standbys[0].restart", outcome: agreed }
      says: ["system:masters"]
      saysNot: [helm]
      outcome: resolved

  - name: a rollback that leaves the operator stopped is not resolved
    cluster:
      {
        seal: awskms,
        version: 2.6.2,
        faults: [{ upgrade: { vault-1: 2.7.2 } }],
        kubernetes: { version: 2.7.2, owner: openbaocluster.openbao.org/vault },
      }
    changes:
      - { when: image, after: 4s, do: [{ kubernetes: { version: 2.6.2 } }] }
      - { when: "standbys[0].rejoin", after: 4s, do: [{ join: vault-1 }] }
    people:
      - { at: stop_operator, confirm: true }
      - { at: "standbys[0].remove", by: [approver, second], approve: prod }
      - { at: "standbys[0].delete", by: [approver, second], approve: prod }
      - { at: "standbys[0].restart", by: approver, approve: true }
      - { at: hand_back, skip: later }
    expect:
      calls: [vault.raft-remove-peer on vault-0, delete-claim data-vault-1, evict vault-1]
      gates:
        - { step: "standbys[0].remove", outcome: agreed }
        - { step: "standbys[0].delete", outcome: agreed }
        - { step: "standbys[0].restart", outcome: agreed }
      outcome: stopped

  - name: a pod that the resumed operator breaks is noticed
    cluster:
      {
        seal: awskms,
        version: 2.6.2,
        faults: [{ upgrade: { vault-1: 2.7.2 } }],
        kubernetes: { version: 2.7.2, owner: openbaocluster.openbao.org/vault },
      }
    changes:
      - { when: image, after: 4s, do: [{ kubernetes: { version: 2.6.2 } }] }
      - { when: "standbys[0].rejoin", after: 4s, do: [{ join: vault-1 }] }
      - { when: hand_back, do: [{ stop: vault-2 }] }
    people:
      - { at: stop_operator, confirm: true }
      - { at: "standbys[0].remove", by: [approver, second], approve: prod }
      - { at: "standbys[0].delete", by: [approver, second], approve: prod }
      - { at: "standbys[0].restart", by: approver, approve: true }
      - { at: hand_back, confirm: true }
      - { at: handed_back, after: 6m, abort: it stays down }
    expect:
      calls: [vault.raft-remove-peer on vault-0, delete-claim data-vault-1, evict vault-1]
      gates:
        - { step: "standbys[0].remove", outcome: agreed }
        - { step: "standbys[0].delete", outcome: agreed }
        - { step: "standbys[0].restart", outcome: agreed }
      failures: [{ step: handed_back, reason: timeout }]
      outcome: aborted

  - name: the operator gets a restored cluster back
    cluster: { kubernetes: { version: 2.6.2, owner: vault.vault.banzaicloud.com/vault } }
    changes: &operated_restore
      - { when: first, do: [{ empty: vault-0 }] }
      - { when: throw_away, after: 4s, do: [{ initialize: vault-0 }] }
      - { when: restore, after: 4s, do: [{ restore: vault-0 }] }
      - { when: reopen, after: 4s, do: [{ unseal: vault-0 }] }
      - {
          when: join,
          after: 4s,
          do:
            [
              { empty: vault-1 },
              { join: vault-1 },
              { unseal: vault-1 },
              { empty: vault-2 },
              { join: vault-2 },
              { unseal: vault-2 },
            ],
        }
    people:
      - { at: stop_operator, confirm: true }
      - { at: loss, answer: everything since the snapshot is lost }
      - { at: scale_down, by: [approver, second], approve: prod }
      - { at: aside, answer: prod }
      - { at: aside, confirm: true }
      - { at: emptied, answer: true }
      - { at: scale_to_one, by: approver, approve: true }
      - { at: halt_pod, by: [approver, second], approve: prod }
      - { at: start_pod, by: approver, approve: true }
      - { at: data, confirm: true }
      - { at: scale_to_all, by: approver, approve: true }
      - { at: hand_back_restored, confirm: true }
    expect:
      calls: [scale to 0, scale to 1, scale to 0, scale to 1, scale to 3]
      gates: &five_scalings
        - { step: scale_down, outcome: agreed }
        - { step: scale_to_one, outcome: agreed }
        - { step: halt_pod, outcome: agreed }
        - { step: start_pod, outcome: agreed }
        - { step: scale_to_all, outcome: agreed }
      outcome: resolved

  - name: a restore that leaves the operator stopped is not resolved
    cluster: { kubernetes: { version: 2.6.2, owner: vault.vault.banzaicloud.com/vault } }
    changes: *operated_restore
    people:
      - { at: stop_operator, confirm: true }
      - { at: loss, answer: everything since the snapshot is lost }
      - { at: scale_down, by: [approver, second], approve: prod }
      - { at: aside, answer: prod }
      - { at: aside, confirm: true }
      - { at: emptied, answer: true }
      - { at: scale_to_one, by: approver, approve: true }
      - { at: halt_pod, by: [approver, second], approve: prod }
      - { at: start_pod, by: approver, approve: true }
      - { at: data, confirm: true }
      - { at: scale_to_all, by: approver, approve: true }
      - { at: hand_back_restored, skip: later }
    expect:
      calls: [scale to 0, scale to 1, scale to 0, scale to 1, scale to 3]
      gates: *five_scalings
      outcome: stopped
