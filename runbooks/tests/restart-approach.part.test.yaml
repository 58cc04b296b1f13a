# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: restart-approach.part
inputs: { cluster: prod }
tests:
  - name: a standby is next
    expect: { reaches: [before], neverReaches: [set], outcome: resolved, says: [vault-1 is running] }

  - name: a node that stays behind ends the run
    cluster: { faults: [{ lag: vault-2 }] }
    expect: { failures: [{ step: steady, reason: timeout }], neverReaches: [before], outcome: stopped }

  - name: a KMS that fails ends the run
    cluster: { seal: awskms }
    people: [{ at: works, answer: "no" }, { at: restore_kms, skip: its owner is asleep }]
    expect: { neverReaches: [before], outcome: stopped, says: ["vault-0 is active, and was not seen to restart"] }

  - name: a pod that keeps its image may go
    cluster: { kubernetes: {} }
    expect: { reaches: [set, before], outcome: resolved }

  - name: a pod that would get a newer image stays
    cluster: { kubernetes: { version: 2.8.0 } }
    expect: { outcome: stopped, says: [would come back with, "2.8.0"] }

  - name: a pod that would get an older image stays
    cluster: { kubernetes: { version: 2.6.2 } }
    expect: { outcome: stopped, says: [would come back with, "2.6.2", "kubectl "] }

  - name: can be aborted
    cluster: { seal: awskms }
    people: [{ at: works, abort: tomorrow }]
    expect: { outcome: aborted }
