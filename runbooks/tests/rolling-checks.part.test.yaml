# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: rolling-checks.part
inputs: { cluster: prod, work: restart }
tests:
  - name: a healthy cluster passes
    expect: { reaches: [ceremonies], outcome: resolved }

  - name: a sealed node comes first
    cluster: { faults: [{ seal: vault-2 }] }
    expect: { outcome: stopped, says: ["Do not restart now: 2 of 3 nodes are unsealed"], saysNot: [upgrade] }

  - name: a problem forbids a new leader
    cluster: { faults: [{ audit: fails }] }
    expect: { reaches: [problems], outcome: stopped }

  - name: a key ceremony would lose its progress
    cluster: { faults: [{ ceremony: root token }] }
    expect: { reaches: [ceremonies], outcome: stopped }

  - name: it does not if the active node stays
    inputs: { leader: false }
    cluster: { faults: [{ ceremony: root token }] }
    expect: { neverReaches: [ceremonies], outcome: resolved }

  - name: can be aborted
    changes: [{ when: ceremonies, do: [{ stop: [vault-0, vault-1, vault-2] }] }]
    people: [{ at: ceremonies, abort: the cluster is down }]
    expect: { failures: [{ step: ceremonies, reason: no-leader }], outcome: aborted }
