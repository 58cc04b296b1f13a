# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: kms-guard.part
cluster: { seal: transit }
inputs: { cluster: prod, node: vault-1, unfinished: Start again later. }
tests:
  - name: a Shamir seal needs no test
    cluster: { seal: shamir }
    expect: { outcome: resolved, neverReaches: [works] }

  - name: a KMS that passes its test lets the work go on
    people: [{ at: works, answer: "yes" }]
    expect: { outcome: resolved, says: [vault-1 restarts next.] }

  - name: a KMS that was restored lets the work go on
    people: [{ at: works, answer: "no" }, { at: restore_kms, confirm: true }]
    expect: { outcome: resolved }

  - name: a KMS that cannot be restored ends the run
    people: [{ at: works, answer: "no" }, { at: restore_kms, skip: its owner is asleep }]
    expect: { outcome: stopped, says: [Do not stop any node, Start again later.] }

  - name: a skipped test is no proof
    inputs: { node: "" }
    people: [{ at: works, skip: no time }]
    expect: { outcome: stopped, neverReaches: [restore_kms] }

  - name: can be aborted
    people: [{ at: works, abort: tomorrow }]
    expect: { outcome: aborted }
