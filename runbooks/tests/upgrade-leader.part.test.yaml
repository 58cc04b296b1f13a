# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: upgrade-leader.part
inputs: { cluster: prod, node: vault-0, version: 2.7.2 }
cluster: { version: 2.6.2, seal: awskms, faults: [{ upgrade: { vault-1: 2.7.2, vault-2: 2.7.2 } }] }
tests:
  - name: an upgraded node takes over
    people: [{ at: stop_leader, answer: continue }]
    changes: [{ when: stop_leader, after: 4s, do: [{ stop: vault-0 }] }]
    expect: { outcome: resolved, says: [Point of no return, audit files writable], cluster: { leader: vault-1 } }

  - name: people decline
    people: [{ at: stop_leader, answer: continue }, { at: stop_leader, skip: not tonight }]
    expect: { neverReaches: [took_over], outcome: stopped }

  - name: an old node is active after the eviction
    inputs: { evicted: true }
    expect: { neverReaches: [stop_leader], outcome: resolved, says: [Do not stop it now] }

  - name: recovery mode follows the stop and the copy, and the others join empty
    changes:
      - &outage { when: stop_leader, after: 4s, do: [{ stop: [vault-2, vault-0] }] }
      - &halted { when: halt_all, after: 4s, do: [{ stop: vault-1 }] }
      - &recovered { when: recover, after: 4s, do: [{ recover: vault-1 }] }
      - { when: "others[0].join_empty", after: 4s, do: [{ empty: vault-0 }, { join: vault-0 }] }
    people:
      - { at: stop_leader, answer: continue }
      - &unfixed { at: rescue, skip: It cannot be fixed on a node }
      - &stored { at: in_storage, answer: yes }
      - &copied { at: copy_data, answer: yes }
      - { at: recover, answer: continue }
      - { at: "others[0].join_empty", answer: prod }
      - { at: "others[1].join_empty", answer: prod }
      - { at: "others[1].join_empty", skip: tomorrow }
    expect: { failures: &late [{ step: elected, reason: timeout }], outcome: stopped, says: [Leave the others stopped] }

  - name: a node that runs again is not wiped
    changes: [*outage, *halted, *recovered, { when: former, do: [{ empty: [vault-0, vault-2] }] }]
    people: [{ at: stop_leader, answer: continue }, *unfixed, *stored, *copied, { at: recover, answer: continue }]
    expect: { failures: *late, neverReaches: [others.join_empty], outcome: stopped }

  - name: people recover a node by themselves, and the others join later
    people: [{ at: stop_leader, answer: continue }]
    changes: [*outage, { when: rescue, after: 4s, do: [{ recover: vault-1 }] }]
    expect: { failures: *late, outcome: stopped, says: [failure tolerance is 0] }

  - name: a leader that comes late withdraws the order to stop every node
    changes: [*outage, { when: halt_all, after: 4s, do: [{ start: vault-2 }] }]
    people: [{ at: stop_leader, answer: continue }, *unfixed, *stored]
    expect: { failures: *late, neverReaches: [recover], outcome: resolved, says: [Do not stop any node] }

  - name: no answer stops no node
    changes: [*outage]
    people: [{ at: stop_leader, answer: continue }, *unfixed, { at: in_storage, skip: no idea }]
    expect: { failures: *late, neverReaches: [halt_all], outcome: resolved, says: [No upgraded node took over] }

  - name: no recovery mode while nodes run
    changes: [*outage]
    people: [{ at: stop_leader, answer: continue }, *unfixed, *stored, { at: halt_all, skip: later }]
    expect: { failures: *late, neverReaches: [recover], outcome: resolved }

  - name: no recovery mode without a copy
    changes: [*outage, *halted]
    people: [{ at: stop_leader, answer: continue }, *unfixed, *stored, { at: copy_data, skip: no space }]
    expect: { failures: *late, neverReaches: [recover], outcome: stopped }

  - name: people give the recovery up
    changes: [*outage, *halted]
    people:
      [
        { at: stop_leader, answer: continue },
        *unfixed,
        *stored,
        *copied,
        { at: recover, answer: continue },
        { at: recover, skip: no key holders },
      ]
    expect: { failures: *late, outcome: stopped, says: [start the runbook rollback-upgrade] }

  - name: on Kubernetes the claims are retained before the scale-down
    inputs: { pod: vault-0 }
    cluster: { kubernetes: { version: 2.7.2, whenScaled: Delete } }
    changes: [*outage]
    people: [{ at: stop_leader, answer: continue }, *unfixed, *stored, { at: halt_all, abort: the owner decides }]
    expect:
      failures: *late
      outcome: aborted
      commands:
        - kubectl delete pod vault-0 -n vault
        - >-
          kubectl patch statefulset -n vault vault --type merge
          --patch '{"spec":{"persistentVolumeClaimRetentionPolicy":{"whenScaled":"Retain"}}}' &&
          kubectl scale statefulset -n vault vault --replicas=0

  - name: a runbook that resumes gets the turn back when a standby is lost
    inputs: { resumes: true }
    people: [{ at: stop_leader, answer: continue }]
    changes: [*outage]
    expect: { neverReaches: [rescue, took_over], outcome: resolved }
