# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: first-look
inputs: { cluster: prod }
cluster: { nodes: 3 }
tests:
  - name: a healthy cluster has a leader and no known problem
    expect:
      path: [problems, nodes, leader]
      outcome: resolved
      says: [No problem is known., "3 of 3 nodes unsealed, 0 sealed, 0 unreachable.", "`vault-0` is the leader."]

  - name: with two nodes down it says that no node leads
    cluster: { faults: [{ seal: vault-0 }, { stop: vault-1 }] }
    expect:
      reaches: [leader]
      outcome: resolved
      says: ["1 of 3 nodes unsealed, 1 sealed, 1 unreachable.", No leader.]
      saysNot: [No problem is known.]
