# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: snapshot-destination.part
inputs: { cluster: prod }
tests:
  - name: asks nothing if there is a destination
    cluster: { snapshots: [] }
    expect: { neverReaches: [own_snapshot], outcome: resolved }

  - name: stops without one, and names the setting
    people: [{ at: own_snapshot, answer: no }]
    expect: { outcome: stopped, says: ["clusters[].backups"] }

  - name: continues if people take the snapshot
    people: [{ at: own_snapshot, answer: yes }]
    expect: { outcome: resolved }

  - name: leaves it to the snapshot's step after a skip
    people: [{ at: own_snapshot, skip: added meanwhile }]
    expect: { outcome: resolved }

  - name: can be aborted
    people: [{ at: own_snapshot, abort: tomorrow }]
    expect: { outcome: aborted }
