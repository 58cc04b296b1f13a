# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: recover-cluster
inputs: { cluster: prod }
tests:
  - name: a healthy cluster needs nothing
    expect: { outcome: resolved }

  - name: a rebuild is in charge, so no node is started
    cluster:
      runs: [{ runbook: rebuild-from-snapshot, age: 5m, outcome: open, task: Restore the snapshot }]
      faults: [{ stop: [vault-1, vault-2] }]
    expect:
      neverReaches: [start_node]
      outcome: stopped
      says: [bob leads, Restore the snapshot, sealwatch follow earlier-0]

  - name: two stopped nodes are started and unsealed
    cluster: { faults: [{ stop: [vault-1, vault-2] }] }
    changes:
      - { when: start_node, after: 10s, do: [{ start: [vault-1, vault-2] }] }
      - { when: "each[0].key_shares", after: 10s, do: [{ unseal: vault-1 }] }
      - { when: "each[1].key_shares", after: 10s, do: [{ unseal: vault-2 }] }
    expect: { outcome: resolved, neverReaches: [way], commands: [systemctl start openbao] }

  - name: after peers.json it leads back to three voters and a snapshot
    cluster: { faults: [{ stop: [vault-1, vault-2] }] }
    people:
      - { at: start_node, skip: it exits again }
      - { at: way, answer: "no" }
      - { at: copies, confirm: true }
      - { at: stop, answer: prod }
      - { at: replace, answer: replace }
      - { at: joined, answer: prod }
      - { at: joined, answer: prod }
      - { at: saved_by_hand, confirm: true }
    changes:
      - { when: stop, after: 10s, do: [{ stop: vault-0 }] }
      - { when: peers, after: 10s, do: [{ recover: vault-0 }] }
      - { when: "each[0].key_shares", after: 10s, do: [{ unseal: vault-0 }] }
      - { when: joined, nth: 1, after: 10s, do: [{ empty: vault-1 }, { join: vault-1 }, { unseal: vault-1 }] }
      - { when: joined, nth: 2, after: 10s, do: [{ empty: vault-2 }, { join: vault-2 }, { unseal: vault-2 }] }
    expect: { outcome: resolved, cluster: { members: [vault-0, vault-1, vault-2] } }

  - name: an abort during peers.json warns of the old data
    cluster: &no_quorum { faults: [{ stop: [vault-1, vault-2] }] }
    people:
      - { at: start_node, skip: it exits again }
      - { at: way, answer: "no" }
      - { at: copies, confirm: true }
      - { at: stop, answer: prod }
      - { at: peers, abort: the owner takes over }
    changes: [{ when: stop, after: 1s, do: [{ stop: vault-0 }] }]
    expect: { outcome: aborted, says: ["Do not start or unseal vault-1, vault-2 with old data."] }

  - name: it is not resolved while a node is left out
    cluster: { faults: [{ stop: vault-2 }, { expel: vault-2 }] }
    people: [{ at: replace, answer: finish }]
    expect: { outcome: stopped, says: [Not fixed], cluster: { members: [vault-0, vault-1] } }

  - name: without a token it says that the members are not verified
    cluster: { faults: [{ deny: reading }] }
    expect: { outcome: stopped, says: [cannot list the cluster's members] }

  - name: a scheduled run names the next step, and waits for nobody
    attended: false
    cluster: *no_quorum
    expect: { outcome: stopped, neverReaches: [start_node], says: ["Next: Start vault-1, vault-2."] }

  - name: a dry run shows the first step, and ends
    dryRun: true
    cluster: *no_quorum
    expect: { outcome: planned, reaches: [start_node], neverReaches: [way, each] }

  - name: nodes that came back with another cluster's data are not called recovered
    cluster: { faults: [{ seal: vault-2 }] }
    changes:
      - when: "each[0].key_shares"
        after: 10s
        do: [{ restoreOther: [vault-0, vault-1, vault-2] }, { unseal: [vault-0, vault-1, vault-2] }]
    expect: { outcome: stopped, says: [The cluster id of prod has changed, a snapshot of another cluster] }

  - name: a critical problem that outlasts the recovery is named, without the warnings beside it
    cluster:
      { seal: awskms, kmsKey: { state: pending-deletion }, faults: [{ ceremony: root token }, { stop: vault-2 }] }
    changes: [{ when: start_node, after: 10s, do: [{ start: vault-2 }] }]
    expect: { outcome: stopped, says: [Not fixed, deletion], saysNot: [root token] }

  - name: a warning does not keep it from being resolved
    cluster: { faults: [{ ceremony: root token }] }
    expect: { outcome: resolved }
