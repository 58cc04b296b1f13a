# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: migration-unseal.part
inputs: { cluster: prod, node: vault-2, to: auto-unseal }
cluster: { faults: [{ reseal: { vault-2: transit } }] }
tests:
  - name: a node with a pending migration needs -migrate
    changes: [{ when: unseal, after: 5s, do: [{ unseal: vault-2 }] }]
    expect:
      outcome: resolved
      commands: ["bao operator unseal -migrate -address=https://vault-2.prod.example:8200"]
      saysNot: [Point of no return]

  - name: a migrated node needs no -migrate
    inputs: { to: shamir }
    cluster: { faults: [{ seal: vault-2 }] }
    people: [{ at: unseal, skip: later }]
    expect: { outcome: resolved, commands: ["bao operator unseal -address=https://vault-2.prod.example:8200"] }

  - name: on Kubernetes the shares are entered in the pod
    cluster: { kubernetes: {} }
    people: [{ at: unseal, abort: later }]
    expect: { outcome: aborted, commands: [kubectl exec -it -n vault vault-2 -- bao operator unseal -migrate] }
