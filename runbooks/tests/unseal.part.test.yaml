# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: unseal.part
inputs: { cluster: prod, node: vault-2 }
cluster: { faults: [{ seal: vault-2 }] }
tests:
  - name: the progress shows each share, and a reset
    changes:
      - { when: key_shares, after: 20s, do: [{ share: vault-2 }, { share: vault-2 }] }
      - { when: key_shares, after: 40s, do: [{ startOver: vault-2 }] }
      - { when: key_shares, after: 60s, do: [{ unseal: vault-2 }] }
    expect:
      outcome: resolved
      says: [3 of the 5 key holders, "Unseal progress 2/3, attempt ", Unseal progress 0/3]
      commands: ["bao operator unseal -address=https://vault-2.prod.example:8200"]

  - name: recovery keys cannot unseal, so nobody is asked
    cluster: { seal: awskms }
    expect: { neverReaches: [key_shares], outcome: resolved }

  - name: a node that is down takes no shares
    cluster: { faults: [{ stop: vault-2 }] }
    expect: { neverReaches: [key_shares], failures: [{ step: now, reason: unreachable }], outcome: resolved }

  - name: on Kubernetes the shares are entered in the pod
    cluster: { kubernetes: {} }
    people: [{ at: key_shares, skip: the key holders sleep }]
    expect: { outcome: resolved, commands: &in_pod [kubectl exec -it -n vault vault-2 -- bao operator unseal] }

  - name: the command is given although the pod cannot be read
    cluster: { kubernetes: { deny: [get pods] } }
    people: [{ at: key_shares, abort: tomorrow }]
    expect: { outcome: aborted, commands: *in_pod }
