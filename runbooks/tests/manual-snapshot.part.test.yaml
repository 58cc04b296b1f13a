# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: manual-snapshot.part
inputs: { cluster: prod, name: before.snap }
tests:
  - name: says that the file is not verified
    people: [{ at: saved_by_hand, confirm: true }]
    expect: { outcome: resolved, says: [sealwatch does not see the file] }

  - name: leaves a skip to the runbook
    people: [{ at: saved_by_hand, skip: no token }]
    expect: { outcome: resolved }

  - name: can be aborted
    people: [{ at: saved_by_hand, abort: tomorrow }]
    expect: { outcome: aborted }
