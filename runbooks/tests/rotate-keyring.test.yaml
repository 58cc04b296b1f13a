# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: rotate-keyring
inputs: { cluster: prod }
cluster: { nodes: 2 }
tests:
  - name: the key is rotated, and OpenBao's standby loads it
    people: [&approved { at: rotate, by: approver, approve: true }]
    expect:
      reaches: [each.stored, each.loaded]
      gates: &agreed [{ step: rotate, outcome: agreed }]
      calls: &rotation [vault.rotate-keyring on vault-0]
      outcome: resolved
      says:
        - No key share or recovery key has changed.
        - The key term is 2.
        - bao write -address=https://vault-0.prod.example:8200 sys/rotate/config interval=4320h
      saysNot: [Another operator]

  - name: the term moves while people decide, and the run does not rotate a second time
    cluster: { product: vault, nodes: 1, storage: file, seal: awskms }
    changes: [{ when: rotate, is: gate, do: [{ keyring: rotated }] }]
    people: [*approved]
    expect:
      reaches: [done]
      neverReaches: [each.loaded]
      gates: [{ step: rotate, outcome: voided }]
      failures: &refused [{ step: rotate, reason: refused }]
      outcome: resolved
      says:
        - One rotation is enough.
        - vault write -address=https://vault-0.prod.example:8200 sys/rotate/config interval=4320h

  - name: the call's answer is lost, and Vault's standbys cannot be asked for their key
    cluster: { product: vault, faults: [{ fail: { path: sys/rotate, with: drop-after-effect } }] }
    people: [*approved]
    expect:
      reaches: [cut_off]
      neverReaches: [each.loaded]
      gates: *agreed
      calls: *rotation
      outcome: stopped
      says: [Start the runbook restart-standbys]
      saysNot: [every node has it]

  - name: an earlier rotation was interrupted, so the key is not rotated again
    cluster:
      product: vault
      runs: [{ runbook: rotate-keyring, age: 1m, outcome: stopped, called: [vault.rotate-keyring], interrupted: true }]
    expect: { reaches: [interrupted], neverReaches: [rotate], outcome: stopped }

  - name: a node is sealed
    cluster: { nodes: 3, faults: [{ seal: vault-2 }] }
    expect:
      reaches: [unwell]
      outcome: stopped
      says: ["Sealed: vault-2. Start the runbook recover-cluster."]

  - name: a node stops after the first look
    cluster: { nodes: 3 }
    changes: [{ when: peers, do: [{ stop: vault-2 }] }]
    expect:
      reaches: [peers]
      neverReaches: [unwell]
      outcome: stopped
      says: ["Not healthy: vault-2."]

  - name: a node lags
    cluster: { faults: [{ lag: vault-1 }] }
    expect:
      reaches: ["standbys[0].lag"]
      outcome: stopped
      says: [vault-1 has not caught up, Nothing was rotated]

  - name: the approver says no
    cluster: &alone { nodes: 1 }
    people: [{ at: rotate, by: approver, reject: not during the freeze }]
    expect:
      reaches: [new_key]
      gates: [{ step: rotate, outcome: rejected }]
      failures: *refused
      outcome: stopped
      says: [The key was not rotated.]

  - name: no approver comes
    cluster: *alone
    people: [{ at: rotate, expire: true }]
    expect:
      reaches: [new_key]
      gates: [{ step: rotate, outcome: expired }]
      failures: *refused
      outcome: stopped

  - name: key holders are making new shares
    cluster: { nodes: 1, faults: [{ ceremony: key shares }] }
    expect:
      reaches: [new_key]
      failures: *refused
      outcome: stopped
      says: [key holders are making key shares now]

  - name: a standby falls behind during the rotation
    changes: [{ when: rotate, is: answered, do: [{ lag: vault-1 }] }]
    people: [*approved, { at: "each[0].stored", skip: its disk hangs, after: 3m }]
    expect:
      reaches: ["each[0].unseen"]
      neverReaches: ["each[0].loaded"]
      gates: *agreed
      calls: *rotation
      failures: [{ step: "each[0].stored", reason: timeout }]
      outcome: stopped
      says: ["`vault-1` may lack it", Start the runbook diagnose]
      saysNot: [It would seal itself]

  - name: the key is rotated, and OpenBao's standby is sealed before it loads it
    changes: [{ when: "each[0].loaded", do: [{ seal: vault-1 }] }]
    people: [*approved, { at: "each[0].loaded", abort: it is sealed, after: 3m }]
    expect:
      gates: *agreed
      calls: *rotation
      failures: [{ step: "each[0].loaded", reason: timeout }]
      outcome: aborted

  - name: the leader stops right after the rotation
    cluster: *alone
    changes: [{ when: led, do: [{ stop: vault-0 }] }]
    people: [*approved, { at: led, abort: the cluster is down }]
    expect:
      gates: *agreed
      calls: *rotation
      failures: [{ step: led, reason: refused }]
      outcome: aborted
