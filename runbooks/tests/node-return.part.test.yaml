# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: node-return.part
inputs: { cluster: prod, node: vault-1, version: 2.7.2, threshold: 3, address: ADDRESS, voters: 3, stable: 30s }
cluster: { seal: awskms }
tests:
  - name: it is unsealed and watched
    inputs: { shamir: true }
    cluster: &sealed { seal: shamir, faults: [{ seal: vault-1 }] }
    changes: [{ when: unseal, after: 4s, do: [{ unseal: vault-1 }] }]
    expect: { reaches: [calm], outcome: resolved, cluster: { sealed: [] } }

  - name: nobody unseals it
    inputs: { shamir: true }
    cluster: *sealed
    people: [{ at: unseal, skip: later }, { at: back, after: 6m, skip: later }]
    expect: { failures: [{ step: back, reason: timeout }], neverReaches: [calm], outcome: resolved }

  - name: it falls behind while it is watched
    changes: [{ when: calm, do: [{ lag: vault-1 }] }]
    people: [{ at: calm, after: 6m, abort: tomorrow }]
    expect: { failures: [{ step: calm, reason: timeout }], outcome: aborted }

  - name: the loss of another node ends the run
    changes: [{ when: calm, do: [{ stop: vault-2 }] }]
    expect: { outcome: stopped, says: [The cluster lost vault-2, vault-2 is unreachable] }

  - name: a runbook that resumes goes on when the node unseals itself
    inputs: { resumes: true }
    expect: { reaches: [auto_unseal, calm], outcome: resolved }

  - name: it gets the turn back when the node exits
    inputs: { resumes: true, shamir: true }
    cluster: *sealed
    changes: [{ when: unseal, after: 4s, do: [{ stop: vault-1 }] }]
    expect: { neverReaches: [back], outcome: resolved }

  - name: or when it does not unseal itself
    inputs: { resumes: true }
    cluster: { faults: [{ seal: vault-1 }] }
    expect: { failures: [{ step: auto_unseal, reason: timeout }], neverReaches: [back], outcome: resolved }
