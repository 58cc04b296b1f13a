# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: seal-migration
inputs: { cluster: prod, to: auto-unseal }
cluster: { snapshots: [] }
tests:
  - name: "Shamir becomes auto-unseal, standbys first, and every node then unseals itself"
    cluster: { kmsKey: { roundTrip: worked } }
    changes: &migration
      - { when: "prepare[0].configure", after: 2s, do: [{ reseal: { vault-1: shamir } }] }
      - { when: "prepare[0].configure", after: 1m, do: [{ reseal: { vault-1: transit } }] }
      - { when: "prepare[0].migrate", after: 2s, do: [{ unseal: vault-1 }] }
      - { when: "prepare[1].configure", after: 2s, do: [{ reseal: { vault-2: transit } }] }
      - { when: "prepare[1].migrate", after: 2s, do: [{ unseal: vault-2 }] }
      - { when: "restarts[0].stop", after: 2s, do: [{ stop: vault-0 }] }
      - { when: "restarts[0].start_again", after: 2s, do: [{ reseal: { vault-0: transit } }] }
      - { when: "restarts[1].stop", after: 2s, do: [{ stop: vault-2 }] }
      - { when: "restarts[1].start_again", after: 2s, do: [{ reseal: { vault-2: transit } }] }
      - { when: "restarts[2].stop", after: 2s, do: [{ stop: vault-1 }] }
      - { when: "restarts[2].start_again", after: 2s, do: [{ reseal: { vault-1: transit } }] }
    people:
      - { at: access, answer: true }
      - { at: present, answer: true }
      - { at: before, by: approver, approve: true }
      - { at: step_down, by: approver, approve: true }
      - { at: after, by: approver, approve: true }
    expect:
      reaches: ["prepare[1].migrate", "restarts[2].start_again"]
      neverReaches: [restarts.unseal]
      calls: [vault.snapshot-save on vault-0, vault.step-down on vault-0, vault.snapshot-save on vault-0]
      gates:
        - { step: before, outcome: agreed }
        - { step: step_down, outcome: agreed }
        - { step: after, outcome: agreed }
      outcome: resolved
      says: ["It started with the old configuration", "The key shares are recovery keys now", "even after a rekey"]
      commands:
        - "systemctl restart openbao"
        - "bao operator unseal -migrate -address=https://vault-1.prod.example:8200"

  - name: "a single node goes back to Shamir in an outage, and a snapshot that is left out at the end is missed aloud"
    inputs: { to: shamir }
    cluster: { nodes: 1, seal: transit }
    changes:
      - { when: "prepare[0].configure", after: 2s, do: [{ reseal: { vault-0: shamir } }] }
      - { when: "prepare[0].migrate", after: 2s, do: [{ unseal: vault-0 }] }
      - { when: "restarts[0].stop", after: 2s, do: [{ stop: vault-0 }] }
      - { when: "restarts[0].start_again", after: 2s, do: [{ start: vault-0 }] }
      - { when: "restarts[0].unseal", after: 2s, do: [{ unseal: vault-0 }] }
    people:
      - { at: access, answer: true }
      - { at: present, answer: true }
      - { at: before, by: approver, approve: true }
      - { at: "prepare[0].migrate", answer: continue }
      - { at: after, by: approver, reject: not now }
      - { at: after, retry: true }
      - { at: after, expire: true }
      - { at: after, after: 40m, skip: the nightly one follows }
    expect:
      reaches:
        [
          kept,
          "prepare[0].configure",
          "prepare[0].migrate",
          shares,
          "restarts[0].stop",
          "restarts[0].start_again",
          "restarts[0].unseal",
          done,
        ]
      neverReaches: [key_still, last_word, step_down]
      calls: [vault.snapshot-save on vault-0]
      gates:
        - { step: before, outcome: agreed }
        - { step: after, outcome: rejected }
        - { step: after, outcome: expired }
      failures:
        - { step: after, reason: refused }
        - { step: after, reason: refused }
      outcome: resolved
      says:
        [
          "Announce an outage",
          'add `disabled = "true"`',
          "The last share migrates the seal",
          "remove the whole `seal` stanza",
          "No snapshot with the new seal was taken",
          "Do not delete the KMS key",
        ]

  - name: nodes with different KMS seals are left alone
    cluster: { seal: transit, faults: [{ reseal: { vault-1: awskms } }] }
    expect:
      reaches: [start]
      neverReaches: [prepare.configure]
      outcome: stopped
      says: ["different KMS seals (awskms, transit)"]

  - name: "a node that waits for -migrate comes first, and without a snapshot no other is touched"
    cluster: { faults: [{ reseal: { vault-1: transit } }] }
    changes:
      - { when: "pending[0].resume", after: 2s, do: [{ unseal: vault-1 }] }
    people:
      - { at: access, answer: true }
      - { at: present, answer: true }
      - { at: before, by: approver, reject: not now }
      - { at: before, retry: true }
      - { at: before, expire: true }
      - { at: before, after: 40m, skip: no approver }
    expect:
      reaches: ["pending[0].resume", rejoined, key, unsaved]
      neverReaches: [prepare.configure]
      gates:
        - { step: before, outcome: rejected }
        - { step: before, outcome: expired }
      failures:
        - { step: before, reason: refused }
        - { step: before, reason: refused }
      outcome: stopped
      says: ["No snapshot was taken"]

  - name: "without a leader people hear that no snapshot can be taken, and a cluster that stays sealed is refused"
    cluster: { nodes: 1, faults: [{ reseal: { vault-0: transit } }] }
    people:
      - { at: "pending[0].resume", answer: continue }
      - { at: "pending[0].resume", skip: no key holder }
    expect:
      reaches: [ready]
      neverReaches: [prepare.configure]
      failures:
        - { step: rejoined, reason: timeout }
      outcome: stopped
      says: ["Point of no return", "no snapshot can be taken", "vault-0 is sealed"]

  - name: two voters cannot spare one
    cluster: { nodes: 2 }
    expect:
      reaches: [ready]
      neverReaches: [prepare.configure]
      outcome: stopped
      says: ["would cost the quorum"]

  - name: a migration that was finished needs nothing
    cluster: { seal: transit }
    people:
      - { at: finished, answer: true }
    expect:
      reaches: [needless]
      neverReaches: [prepare.configure]
      outcome: resolved
      says: ["Nothing was changed."]

  - name: key holders at work are not disturbed
    cluster: { faults: [{ ceremony: key shares }] }
    expect:
      reaches: [problems]
      neverReaches: [prepare.configure]
      outcome: stopped
      says: ["would lose its progress"]

  - name: a key that is about to be deleted is refused
    cluster: { kmsKey: { state: pending-deletion } }
    expect:
      neverReaches: [prepare.configure]
      outcome: stopped
      says: [is scheduled for deletion]

  - name: a key that cannot be read is refused
    cluster: { kmsKey: { state: denied } }
    expect:
      reaches: [key]
      neverReaches: [prepare.configure]
      outcome: stopped
      says:
        - "could not see that the key works"

  - name: a key that was not tried from the nodes is refused
    people:
      - { at: access, skip: no time }
    expect:
      reaches: [unprepared]
      neverReaches: [present, prepare.configure]
      outcome: stopped
      says:
        - "Try the key from every node first."

  - name: nothing begins without the key holders
    people:
      - { at: access, answer: true }
      - { at: present, skip: asleep }
    expect:
      reaches: [unprepared]
      neverReaches: [prepare.configure]
      outcome: stopped
      says:
        - "without 3 key holders, a restarted node stays sealed"

  - name: "the snapshot's gate notices a lost right, and an abort says that nothing was left"
    changes:
      - { when: before, is: gate, do: [{ deny: actions }] }
    people:
      - { at: access, answer: true }
      - { at: present, answer: true }
      - { at: before, by: approver, approve: true }
      - { at: before, retry: true }
      - { at: before, abort: no right }
    expect:
      reaches: [$cancel.undo]
      neverReaches: [unprepared, prepare.configure]
      gates:
        - { step: before, outcome: voided }
      failures:
        - { step: before, reason: refused }
        - { step: before, reason: refused }
      outcome: aborted
      says:
        - "No node is known to run with the new configuration."

  - name: "no second node is taken away while one stays sealed, and the leader stays"
    changes:
      - { when: "prepare[0].configure", after: 2s, do: [{ reseal: { vault-1: transit } }] }
    people:
      - { at: access, answer: true }
      - { at: present, answer: true }
      - { at: before, by: approver, approve: true }
      - { at: "prepare[0].migrate", skip: a share is lost }
      - { at: "prepare[1].next", after: 6m, skip: go on }
    expect:
      reaches: [kept, "prepare[0].configure", standing]
      neverReaches: [unprepared, restarts.stop]
      calls: [vault.snapshot-save on vault-0]
      gates:
        - { step: before, outcome: agreed }
      failures:
        - { step: "prepare[1].next", reason: timeout }
        - { step: prepared, reason: timeout }
      outcome: stopped
      says:
        - "Not ready: vault-1 is sealed."
        - "Do not let the leader step down yet"

  - name: a standby that was left out keeps the leader from stepping down
    cluster: { faults: [{ reseal: { vault-1: transit } }, { unseal: vault-1 }] }
    people:
      - { at: access, answer: true }
      - { at: present, answer: true }
      - { at: before, by: approver, approve: true }
      - { at: "prepare[0].configure", skip: later }
    expect:
      reaches: [kept, standing]
      neverReaches: [prepare.migrate, restarts.stop]
      calls: [vault.snapshot-save on vault-0]
      gates:
        - { step: before, outcome: agreed }
      outcome: stopped
      says:
        - "vault-1 is prepared for the new seal; vault-2 has the old seal"
        - "Do not let the leader step down yet"

  - name: a key that is disabled meanwhile keeps the leader from stepping down
    cluster:
      {
        kmsKey: {},
        faults:
          [
            { reseal: { vault-1: transit } },
            { unseal: vault-1 },
            { reseal: { vault-2: transit } },
            { unseal: vault-2 },
          ],
      }
    changes:
      - { when: kept, do: [{ kmsKey: { state: disabled } }] }
    people:
      - { at: access, answer: true }
      - { at: present, answer: true }
      - { at: before, by: approver, approve: true }
    expect:
      reaches: [kept, key_still]
      neverReaches: [prepare.configure, restarts.stop]
      calls: [vault.snapshot-save on vault-0]
      gates:
        - { step: before, outcome: agreed }
      outcome: stopped
      says:
        - "Do not stop `vault-0`"

  - name: without the step-down the migration does not end
    cluster:
      {
        faults:
          [
            { reseal: { vault-1: transit } },
            { unseal: vault-1 },
            { reseal: { vault-2: transit } },
            { unseal: vault-2 },
          ],
      }
    people:
      - { at: access, answer: true }
      - { at: present, answer: true }
      - { at: before, by: approver, approve: true }
      - { at: step_down, by: approver, reject: not now }
      - { at: step_down, retry: true }
      - { at: step_down, expire: true }
      - { at: step_down, after: 40m, skip: no approver }
      - { at: failed, skip: it never began }
    expect:
      reaches: [kept, last_word, ended]
      neverReaches: [restarts.stop]
      calls: [vault.snapshot-save on vault-0]
      gates:
        - { step: before, outcome: agreed }
        - { step: step_down, outcome: rejected }
        - { step: step_down, outcome: expired }
      failures:
        - { step: step_down, reason: refused }
        - { step: step_down, reason: refused }
        - { step: ending, reason: timeout }
      outcome: stopped
      says:
        - "The migration was not seen to end."
        - "Do not stop `vault-0`"
      saysNot:
        - "recovery keys now"

  - name: "a standby that is lost at the gate forbids the step-down, and an abort names the way back"
    cluster:
      {
        faults:
          [
            { reseal: { vault-1: transit } },
            { unseal: vault-1 },
            { reseal: { vault-2: transit } },
            { unseal: vault-2 },
          ],
      }
    changes:
      - { when: step_down, is: gate, do: [{ stop: vault-2 }] }
    people:
      - { at: access, answer: true }
      - { at: present, answer: true }
      - { at: before, by: approver, approve: true }
      - { at: step_down, by: approver, approve: true }
      - { at: step_down, retry: true }
      - { at: step_down, abort: vault-2 first }
    expect:
      reaches: [kept, last_word, $cancel.undo]
      neverReaches: [restarts.stop]
      calls: [vault.snapshot-save on vault-0]
      gates:
        - { step: before, outcome: agreed }
        - { step: step_down, outcome: voided }
      failures:
        - { step: step_down, reason: refused }
        - { step: step_down, reason: refused }
      outcome: aborted
      says:
        - "The migration is half done"
        - "under Rollback"

  - name: "after the migration the old leader comes first, and its old configuration is named before a share is entered"
    inputs: { to: shamir }
    cluster:
      {
        seal: transit,
        faults:
          [
            { reseal: { vault-1: shamir } },
            { unseal: vault-1 },
            { reseal: { vault-2: shamir } },
            { unseal: vault-2 },
            { lead: vault-1 },
          ],
      }
    changes:
      - { when: "restarts[0].stop", after: 2s, do: [{ stop: vault-0 }] }
      - { when: "restarts[0].start_again", after: 2s, do: [{ reseal: { vault-0: transit } }] }
    people:
      - { at: present, answer: true }
      - { at: "restarts[0].start_again", after: 2m, skip: later }
    expect:
      reaches: [shares, "restarts[0].stop", "restarts[0].back"]
      neverReaches: [key, access, before, kept, prepared]
      outcome: stopped
      says:
        - "with `-migrate` it would migrate the seal back"
        - "`vault-0` was not seen to come back"

  - name: a node that is not unsealed again proves nothing
    inputs: { to: shamir }
    cluster: { nodes: 1 }
    changes:
      - { when: "restarts[0].stop", after: 2s, do: [{ stop: vault-0 }] }
      - { when: "restarts[0].start_again", after: 2s, do: [{ start: vault-0 }] }
    people:
      - { at: finished, skip: not known }
      - { at: present, answer: true }
      - { at: "restarts[0].unseal", skip: later }
    expect:
      reaches: [shares, "restarts[0].stop", "restarts[0].start_again", "restarts[0].back"]
      outcome: stopped
      says:
        - "`vault-0` was not seen to come back"

  - name: a restart that is left out proves nothing
    cluster: { nodes: 1, seal: transit }
    people:
      - { at: finished, answer: false }
      - { at: access, answer: true }
      - { at: "restarts[0].stop", skip: later }
    expect:
      reaches: [key, shares, "restarts[0].back"]
      neverReaches: [present, restarts.start_again]
      outcome: stopped
      says:
        - "`vault-0` was not seen to come back"

  - name: no node is restarted while another is away
    cluster: { seal: transit }
    changes:
      - { when: shares, do: [{ stop: vault-2 }] }
    people:
      - { at: finished, answer: false }
      - { at: access, answer: true }
      - { at: "restarts[0].steady", after: 6m, skip: go on }
    expect:
      reaches: [shares, "restarts[0].back"]
      neverReaches: [restarts.stop]
      failures:
        - { step: "restarts[0].steady", reason: timeout }
      outcome: stopped
      says:
        - "Not ready: vault-2 is unreachable."

  - name: an end that could not be read restarts no node and proves nothing
    cluster: { seal: transit }
    changes:
      - { when: ended, do: [{ fail: { path: sys/storage/raft/configuration, with: "500" } }] }
      - { when: whole, do: [{ stop: vault-2 }] }
    people:
      - { at: finished, answer: false }
      - { at: access, answer: true }
      - { at: ended, skip: go on }
    expect:
      reaches: [proof]
      neverReaches: [shares]
      failures:
        - { step: ended, reason: server-error }
        - { step: whole, reason: timeout }
      outcome: stopped
      says:
        - "Not every node is proven to have the new seal"
      saysNot:
        - "recovery keys now"

  - name: "the last snapshot's gate notices a lost right, and an abort says that the seal is migrated"
    cluster: { nodes: 1, seal: transit }
    changes:
      - { when: "restarts[0].stop", after: 2s, do: [{ stop: vault-0 }] }
      - { when: "restarts[0].start_again", after: 2s, do: [{ start: vault-0 }] }
      - { when: after, is: gate, do: [{ deny: actions }] }
    people:
      - { at: finished, answer: false }
      - { at: access, answer: true }
      - { at: after, by: approver, approve: true }
      - { at: after, retry: true }
      - { at: after, abort: no right }
    expect:
      reaches: [shares, "restarts[0].stop", "restarts[0].start_again", $cancel.undo]
      gates:
        - { step: after, outcome: voided }
      failures:
        - { step: after, reason: refused }
        - { step: after, reason: refused }
      outcome: aborted
      says:
        - "The storage has the new seal."

  - name: after a failed migration, no second node is restarted while the first is sealed
    cluster:
      faults:
        &prepared [
          { reseal: { vault-1: transit } },
          { unseal: vault-1 },
          { reseal: { vault-2: transit } },
          { unseal: vault-2 },
        ]
    changes: [{ when: "retries[0].again", after: 2s, do: [{ reseal: { vault-1: transit } }] }]
    people:
      - &access { at: access, answer: true }
      - &present { at: present, answer: true }
      - &saved { at: before, by: approver, approve: true }
      - &rejected { at: step_down, by: approver, reject: it failed before }
      - &skipped { at: step_down, skip: it failed before }
      - &fixed { at: failed, answer: true }
      - { at: "retries[0].retry_unseal", skip: a share is lost }
      - { at: "retries[1].again", skip: it is withdrawn }
    expect:
      calls: [vault.snapshot-save on vault-0]
      gates: &gates [{ step: before, outcome: agreed }, { step: step_down, outcome: rejected }]
      failures: &stalled [{ step: step_down, reason: refused }, { step: ending, reason: timeout }]
      outcome: stopped
      says: ["Do not restart vault-2: prod would have no quorum"]

  - name: after a failed migration, a node that is down is restarted before one that votes
    cluster: { faults: *prepared }
    changes: [{ when: failed, do: [{ stop: vault-2 }] }]
    people: [*access, *present, *saved, *rejected, *skipped, *fixed, { at: "retries[0].again", abort: seen }]
    expect:
      calls: [vault.snapshot-save on vault-0]
      gates: *gates
      failures: *stalled
      outcome: aborted
      says: [Keep its configuration.]
      saysNot: [Do not restart vault-1]

  - name: a migration that ends late needs no retry, and on Kubernetes a restart deletes the pod
    cluster: { faults: *prepared, kubernetes: {} }
    changes: [{ when: failed, do: [{ lead: vault-1 }] }]
    people: [*access, *present, *saved, *rejected, *skipped, *fixed, { at: "restarts[0].stop", abort: seen }]
    expect:
      neverReaches: [retries.again]
      calls: [vault.snapshot-save on vault-0]
      gates: *gates
      failures: *stalled
      outcome: aborted
      commands: [kubectl delete pod vault-0 -n vault]

  - name: on Kubernetes the chart must not roll the pods
    cluster: { kubernetes: {} }
    people: [*access, *present, *saved, { at: "prepare[0].configure", abort: seen }]
    expect:
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: before, outcome: agreed }]
      outcome: aborted
      says: [OnDelete]
      commands: [kubectl delete pod vault-1 -n vault]

  - name: a migrated cluster that loses its leader has no node to retry
    cluster: { seal: transit }
    changes: [{ when: ending, do: [{ stop: [vault-0, vault-1] }] }]
    people: [{ at: finished, answer: false }, *access, *fixed]
    expect:
      neverReaches: [retries.again, restarts.stop]
      failures: [{ step: ending, reason: timeout }]
      outcome: stopped
      says: [There is no leader.]

  - name: a replication primary without a backup destination is migrated after a snapshot by hand
    cluster: { product: vault, version: 2.1.0+ent, snapshots: null, faults: [{ replication: primary }] }
    changes: *migration
    people:
      - { at: own_snapshot, answer: true }
      - { at: access, answer: true }
      - { at: present, answer: true }
      - { at: saved_by_hand, confirm: true }
      - { at: step_down, by: approver, approve: true }
    expect:
      calls: [vault.step-down on vault-0]
      gates: [{ step: step_down, outcome: agreed }]
      outcome: resolved
      says: [DR secondaries (other), take one now]

  - name: people are warned of an operator before anything changes
    cluster: { faults: [{ stop: vault-2 }], kubernetes: { owner: vault.vault.banzaicloud.com/vault } }
    expect: { reaches: [operated], outcome: stopped }
