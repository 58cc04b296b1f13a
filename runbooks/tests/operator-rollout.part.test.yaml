# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: operator-rollout.part
inputs: { cluster: prod, version: 2.7.2, nodes: 3, stable: 5s }
cluster: { version: 2.6.2, kubernetes: { owner: safe.example.org/vault, version: 2.7.2 } }
tests:
  - name: without a sidecar the key holders are asked, and a stall ends when the rollout moves
    changes:
      - { when: replaced, after: 4s, do: [{ kubernetes: { recreate: [vault-2] } }] }
      - { when: shares_entered, after: 4s, do: [{ unseal: vault-2 }] }
      - {
          when: stalled,
          after: 4s,
          do: [{ kubernetes: { recreate: [vault-1, vault-0] } }, { unseal: [vault-1, vault-0] }],
        }
    expect: { outcome: resolved, failures: [{ step: replaced, reason: timeout }], reaches: [shares_entered, stalled] }

  - name: the watch ends if nobody unseals
    changes: [{ when: replaced, after: 4s, do: [{ kubernetes: { recreate: [vault-2] } }] }]
    people: [{ at: shares_entered, skip: no key holder }]
    expect: { outcome: resolved, neverReaches: [stalled] }

  - name: a lost quorum is reported without waiting for the timeout
    changes: [{ when: replaced, after: 4s, do: [{ stop: [vault-1, vault-2] }] }]
    people: [{ at: stalled, skip: recover it }]
    expect: { outcome: resolved, failures: [], says: [no quorum] }

  - name: it is aborted
    people: [{ at: replaced, abort: not now }]
    expect: { outcome: aborted }
