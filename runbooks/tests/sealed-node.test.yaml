# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: sealed-node
inputs: { cluster: prod, node: vault-2 }
cluster: { faults: [{ seal: vault-2 }] }
tests:
  - name: key shares are entered in a terminal, the node catches up, and nobody is asked for a share
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ share: vault-2 }] }
      - { when: "each[0].key_shares", after: 40s, do: [{ share: vault-2 }] }
      - { when: "each[0].key_shares", after: 60s, do: [{ share: vault-2 }] }
    expect:
      outcome: resolved
      says: [Do not restart other nodes, Unseal progress 2/3, vault-2 has caught up]
      commands:
        - "bao operator unseal -address=https://vault-2.prod.example:8200"
      cluster: { leader: vault-0, sealed: [] }

  - name: a stopped node is started, and then unsealed
    cluster: { faults: [{ stop: vault-2 }] }
    changes:
      - { when: start_node, after: 20s, do: [{ start: vault-2 }] }
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }] }
    expect:
      outcome: resolved
      saysNot: [KMS]
      commands: [systemctl start openbao, "bao operator unseal -address=https://vault-2.prod.example:8200"]

  - name: a node that hangs is checked, and no key holder is woken
    cluster: { faults: [{ freeze: vault-2 }] }
    changes:
      - { when: cause, after: 20s, do: [{ thaw: vault-2 }] }
    expect: { neverReaches: [each.key_shares], outcome: resolved }

  - name: no node answers at all
    cluster: { faults: [{ stop: [vault-0, vault-1, vault-2] }] }
    changes:
      - { when: start_node, after: 20s, do: [{ start: [vault-0, vault-1, vault-2] }] }
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: [vault-0, vault-1, vault-2] }] }
    expect: { outcome: resolved, cluster: { sealed: [] } }

  - name: the node started without its data
    cluster: { faults: [{ empty: vault-2 }] }
    people:
      - { at: join_empty, abort: the wrong volume is mounted }
    expect:
      neverReaches: [each.key_shares]
      failures: [{ step: settle, reason: timeout }]
      outcome: aborted
      says: [Do not initialize it]

  - name: a node that was removed says so and is not unsealed
    cluster: { product: vault, faults: [{ expel: vault-2 }] }
    people:
      - { at: replace, answer: finish }
    expect:
      neverReaches: [each.key_shares, start_node]
      outcome: stopped
      says: [Do not start or unseal vault-2 with old data.]

  - name: OpenBao's removed node is not sealed, and that is no good news
    cluster: { faults: [{ expel: vault-2 }] }
    changes:
      - { when: stop_old, after: 20s, do: [{ stop: vault-2 }] }
    people:
      - { at: replace, answer: finish }
    expect:
      neverReaches: [each.key_shares, start_node]
      outcome: stopped
      says: [Do not start or unseal vault-2 with old data.]

  - name: OpenBao's removed node does not know it, so raft is asked before anybody is woken
    cluster: { faults: [{ expel: vault-2 }, { seal: vault-2 }] }
    people:
      - { at: replace, answer: finish }
    expect:
      neverReaches: [each.key_shares, start_node]
      outcome: stopped
      says: [Do not start or unseal vault-2 with old data.]

  - name: the node is not sealed any more
    cluster: { faults: [] }
    expect:
      reaches: [already]
      neverReaches: [each.key_shares]
      outcome: resolved
      says: [is not sealed any more]

  - name: it is not sealed, and too few others are unsealed
    cluster: { faults: [{ seal: vault-1 }, { stop: vault-0 }] }
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-1 }] }
      - { when: start_node, after: 20s, do: [{ start: vault-0 }, { unseal: vault-0 }] }
    expect: { outcome: resolved, cluster: { sealed: [] } }

  - name: an emergency seal is in force, so nothing is unsealed
    cluster:
      {
        runs: [{ runbook: acme-emergency, age: 40m, outcome: open, called: [vault.seal-cluster] }],
        faults: [{ seal: [vault-0, vault-1, vault-2] }],
      }
    expect:
      reaches: [deliberate]
      neverReaches: [each.key_shares]
      outcome: stopped
      says:
        - Sealed on purpose by bob at
        - Do not unseal.
        - lift the seal with reopen-after-seal
      saysNot:
        - "operator unseal"
      cluster: { sealed: [vault-0, vault-1, vault-2] }

  - name: an emergency seal has ended, and nobody has re-opened since
    cluster:
      {
        runs:
          [
            { runbook: emergency-seal, age: 2h, outcome: resolved, called: [vault.seal-cluster] },
            { runbook: reopen-after-seal, age: 3d, outcome: resolved },
          ],
        faults: [{ seal: [vault-0, vault-1, vault-2] }],
      }
    expect:
      reaches: [deliberate]
      neverReaches: [each.key_shares]
      outcome: stopped
      says:
        - Ask bob (earlier-0).

  - name: an emergency seal that only scaled the StatefulSet to 0 counts too
    cluster:
      runs: [{ runbook: emergency-seal, age: 2h, outcome: resolved, called: [kubernetes.scale-to-zero] }]
      faults: [{ seal: [vault-0, vault-1, vault-2] }]
    expect:
      reaches: [deliberate]
      neverReaches: [each.key_shares]
      outcome: stopped

  - name: an emergency seal without its call, or one re-opened since, stops nothing
    cluster:
      {
        runs:
          [
            { runbook: emergency-seal, age: 1h, outcome: open },
            { runbook: emergency-seal, age: 30d, outcome: resolved, called: [vault.seal-cluster] },
            { runbook: reopen-after-seal, age: 29d, outcome: resolved },
          ],
        faults: [{ seal: vault-2 }],
      }
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }] }
    expect:
      reaches: ["each[0].key_shares", done]
      outcome: resolved
      says: [Not through sealwatch]

  - name: a reopening is in charge, and leaves the node sealed until the tokens are revoked
    cluster:
      runs: [{ runbook: reopen-after-seal, age: 5m, outcome: open, task: Revoke these tokens }]
      faults: [{ seal: vault-2 }]
    expect: { neverReaches: [each.key_shares], outcome: stopped, says: [Revoke these tokens] }

  - name: an emergency seal is being re-opened right now
    cluster:
      {
        runs:
          [
            { runbook: emergency-seal, age: 2h, outcome: resolved, called: [vault.seal-cluster] },
            { runbook: reopen-after-seal, age: 5m, outcome: open, by: carol },
          ],
        faults: [{ seal: [vault-0, vault-1, vault-2] }],
      }
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }] }
    people: [{ at: "each[1].key_shares", abort: carol does the others }]
    expect:
      reaches: [each, "each[0].key_shares"]
      outcome: aborted
      says: [carol is reopening it. Unseal only when earlier-1 asks for it.]

  - name: "the key is disabled: it goes into the runbook of the key service, and sees the node return"
    cluster: { seal: awskms, faults: [{ kms: down }, { stop: vault-2 }, { start: vault-2 }] }
    changes:
      - { when: kms.returns, after: 5m, do: [{ kms: up }] }
    people:
      - { at: kms.state, answer: disabled }
      - { at: kms.freeze, confirm: true }
    expect:
      reaches: [kms, kms.seal, kms.metric, kms.returns, kms.back, done]
      neverReaches: [each, each.key_shares]
      outcome: resolved
      says: [aws kms encrypt --key-id KEY_ID, vault-2 has caught up]
      saysNot:
        - "key holders each run"
        - "unseals itself at startup"

  - name: a node that cannot get its key does not even start, and nobody takes it for lost
    cluster: { seal: transit, faults: [{ kms: down }, { stop: vault-2 }] }
    changes:
      - { when: kms.returns, after: 5m, do: [{ kms: up }, { start: vault-2 }] }
    people:
      - { at: kms.state, answer: unreachable }
      - { at: kms.freeze, confirm: true }
    expect:
      reaches: [kms.returns, done]
      outcome: resolved
      saysNot:
        - "lost-peer"

  - name: an old server names the type of its recovery keys, and its key service is asked for all the same
    cluster: { seal: awskms, sealSays: shamir, faults: [{ kms: down }, { stop: vault-2 }, { start: vault-2 }] }
    people:
      - { at: kms.state, abort: we do not know which service it is }
    expect:
      reaches: [kms, kms.seal, kms.metric]
      outcome: aborted
      saysNot:
        - "key holders each run"

  - name: "the key service works and somebody sealed the node by a call: it is restarted"
    cluster: { seal: gcpckms, faults: [{ seal: vault-2 }] }
    changes:
      - { when: "kms.restart[0].again", after: 1m, do: [{ stop: vault-2 }, { start: vault-2 }] }
    people:
      - { at: kms.state, answer: works }
    expect:
      reaches: ["kms.restart[0].again", done]
      failures: [{ step: kms.back, reason: timeout }]
      outcome: resolved

  - name: somebody else unsealed it in the meantime
    changes:
      - { when: "each[0].now", do: [{ unseal: vault-2 }] }
    expect:
      reaches: [done]
      neverReaches: [each.key_shares]
      outcome: resolved

  - name: somebody else unsealed it while the records were looked through
    changes:
      - { when: next, do: [{ unseal: vault-2 }] }
    expect:
      reaches: [done]
      outcome: resolved
      says: [vault-2 has caught up]

  - name: the node is lost in the middle, and comes back
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ stop: vault-2 }] }
      - { when: start_node, after: 20s, do: [{ start: vault-2 }, { unseal: vault-2 }] }
    expect: { outcome: resolved, cluster: { sealed: [] } }

  - name: it stays sealed
    people:
      - { at: "each[0].key_shares", skip: two holders sleep }
      - { at: go_on, answer: false }
    expect: { neverReaches: [done], outcome: stopped, cluster: { leader: vault-0, sealed: [vault-2] } }

  - name: a human's word does not end a step that the run can see
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }] }
    people:
      - { at: "each[0].key_shares", confirm: true, refused: not-now }
    expect:
      reaches: [done]
      outcome: resolved

  - name: a seal migration is finished with the old shares
    cluster: { faults: [{ migrate: vault-2 }] }
    changes:
      - { when: migration, after: 1m, do: [{ unseal: vault-2 }] }
    expect:
      reaches: [migration, done]
      neverReaches: [each]
      outcome: resolved
      says:
        - "A seal migration is pending"
      commands:
        - "bao operator unseal -migrate -address=https://vault-2.prod.example:8200"

  - name: a seal migration is left to its owner
    cluster: { faults: [{ migrate: vault-2 }] }
    people:
      - { at: migration, skip: its owner is at it }
      - { at: go_on, answer: false }
    expect: { outcome: stopped }

  - name: "all are sealed: node by node, with a leader from the second on, until all have caught up"
    cluster: { electionTakes: 5s, faults: [{ seal: [vault-0, vault-1, vault-2] }] }
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }] }
      - { when: "each[1].key_shares", after: 20s, do: [{ unseal: vault-0 }] }
      - { when: "each[2].key_shares", after: 20s, do: [{ unseal: vault-1 }] }
    expect:
      reaches: ["each[0].key_shares", "each[1].key_shares", "each[2].key_shares", done]
      outcome: resolved
      says: [Ask the key holders to stay]
      commands:
        - "bao operator unseal -address=https://vault-2.prod.example:8200"
        - "bao operator unseal -address=https://vault-0.prod.example:8200"
        - "bao operator unseal -address=https://vault-1.prod.example:8200"
      cluster: { sealed: [] }

  - name: all are sealed, and one stays so
    cluster: { faults: [{ seal: [vault-0, vault-1, vault-2] }] }
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }] }
      - { when: "each[1].key_shares", after: 20s, do: [{ unseal: vault-0 }] }
    people:
      - { at: "each[2].key_shares", skip: its disk is being replaced }
      - { at: go_on, answer: false }
    expect:
      reaches: ["each[0].key_shares", "each[1].key_shares", done]
      outcome: resolved
      says:
        - vault-1 is sealed
      cluster: { sealed: [vault-1] }

  - name: all are sealed, and the last that is unsealed is waited for until it has caught up
    cluster: { faults: [{ seal: [vault-0, vault-1, vault-2] }] }
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }] }
      - { when: "each[1].key_shares", after: 20s, do: [{ unseal: vault-0 }] }
      - { when: "each[2].key_shares", after: 20s, do: [{ unseal: vault-1 }, { lag: vault-1 }] }
      - { when: catch_up, after: 20s, do: [{ catchUp: vault-1 }] }
    expect:
      reaches: ["each[0].key_shares", "each[1].key_shares", "each[2].key_shares", done]
      outcome: resolved

  - name: all are sealed, and the first that is unsealed is no green end
    cluster: { faults: [{ seal: [vault-0, vault-1, vault-2] }] }
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }] }
    people:
      - { at: "each[1].key_shares", skip: not enough holders }
      - { at: "each[2].key_shares", skip: not enough holders }
      - { at: go_on, answer: false }
    expect:
      reaches: ["each[0].key_shares"]
      outcome: stopped
      says: ["vault-0, vault-1 are sealed"]

  - name: "raft is asked as soon as there is a leader: OpenBao's removed node is unsealed and is no member"
    cluster: { nodes: 5, faults: [{ expel: vault-2 }, { seal: [vault-2, vault-1, vault-3] }] }
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }] }
      - { when: "each[1].key_shares", after: 20s, do: [{ unseal: [vault-1, vault-3] }] }
      - { when: stop_old, after: 20s, do: [{ stop: vault-2 }] }
    people: [{ at: replace, answer: finish }]
    expect:
      reaches: ["each[0].key_shares", "each[1].key_shares"]
      outcome: stopped
      says: [outside raft]

  - name: the token may not read raft, so it says what was not verified
    cluster: { faults: [{ seal: vault-2 }, { deny: reading }] }
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }] }
    expect:
      reaches: ["each[0].key_shares", done]
      failures: [{ step: listed, reason: denied }]
      outcome: resolved
      says: [Whether it has caught up was not verified, "`clusters[].token`"]

  - name: a member is found by its address when raft has made up the ids, as HashiCorp's chart lets it
    cluster: { renamed: [vault-0, vault-1, vault-2] }
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }] }
    expect:
      reaches: ["each[0].key_shares", done]
      outcome: resolved
      says: [vault-2 has caught up]

  - name: which member it is cannot be told, so it says what was not verified
    cluster: { unmatched: [vault-2] }
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }] }
    expect:
      reaches: ["each[0].key_shares", done]
      failures: [{ step: listed, reason: refused }]
      outcome: resolved
      says:
        - "Whether it has caught up was not verified"
      saysNot:
        - "removed from raft"

  - name: the other nodes stop as it is unsealed, and are started
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }, { stop: [vault-0, vault-1] }] }
      - { when: start_node, after: 20s, do: [{ start: [vault-0, vault-1] }, { unseal: [vault-0, vault-1] }] }
    expect: { outcome: resolved, cluster: { sealed: [] } }

  - name: a single server without raft
    cluster: { storage: file, faults: [{ seal: vault-0 }] }
    inputs: { node: vault-0 }
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-0 }] }
    expect:
      reaches: ["each[0].key_shares", done]
      outcome: resolved
      says: [vault-0 is the active node]

  - name: on Kubernetes the pod is shown, and the shares are entered in it
    cluster:
      kubernetes: { log: ["core: vault is sealed", "raft: heartbeat"], events: { Unhealthy: Readiness probe failed } }
    changes: [{ when: "each[0].key_shares", do: [{ unseal: vault-2 }] }]
    expect:
      reaches: [pod, host, events, log, "each[0].key_shares", done]
      neverReaches: [crash]
      outcome: resolved
      says: ["core: vault is sealed"]
      saysNot: ["raft: heartbeat"]
      commands: [kubectl exec -it -n vault vault-2 -- bao operator unseal]

  - name: a pod that crashes is shown with the errors of its last run
    cluster: { faults: [{ stop: vault-2 }], kubernetes: { log: ["Error initializing storage: read-only file system"] } }
    people: [{ at: start_node, abort: its volume is read-only }]
    expect: { outcome: aborted, says: [CrashLoopBackOff, read-only file system] }

  - name: a load balancer answers while a node behind it is sealed
    cluster: { balancer: true, unconfigured: [vault-0, vault-1], faults: [{ seal: vault-1 }] }
    changes:
      - { when: inspect, after: 20s, do: [{ unseal: vault-1 }] }
    expect:
      reaches: [inspect]
      failures: [{ step: listed, reason: refused }]
      outcome: resolved
      cluster: { sealed: [] }

  - name: a node that stays sealed behind a load balancer is not resolved
    cluster: { balancer: true, unconfigured: [vault-0, vault-1], faults: [{ seal: vault-1 }] }
    people:
      - { at: inspect, skip: no access }
      - { at: gone, skip: its data is intact }
      - { at: go_on, answer: false }
    expect: { failures: [{ step: listed, reason: refused }], outcome: stopped, says: [vault-1 is not answering] }

  - name: on PostgreSQL one unsealed node serves, and the others are started
    cluster: { storage: postgresql, faults: [{ seal: vault-2 }, { stop: [vault-0, vault-1] }] }
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }] }
      - { when: start_node, after: 20s, do: [{ start: [vault-0, vault-1] }, { unseal: [vault-0, vault-1] }] }
    expect: { outcome: resolved, cluster: { sealed: [] } }

  - name: five nodes can lose one more, so there is no warning
    cluster: { nodes: 5 }
    changes: [{ when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }] }]
    expect: { neverReaches: [tolerance], outcome: resolved }

  - name: a stopped node that a recovery left out is not started
    cluster: { faults: [{ stop: [vault-1, vault-2] }, { recover: vault-0 }, { unseal: vault-0 }] }
    people:
      - { at: replace, answer: finish }
    expect:
      neverReaches: [each.key_shares, start_node]
      outcome: stopped

  - name: a sealed node that raft does not list is not unsealed along with a member
    cluster: { nodes: 5, faults: [{ expel: vault-4 }, { seal: [vault-2, vault-4] }] }
    changes: [{ when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }] }]
    people:
      - { at: replace, answer: finish }
    expect: { neverReaches: ["each[1].key_shares"], outcome: resolved, cluster: { sealed: [vault-4] } }

  - name: two nodes have exited without their transit server, and are started once it works
    cluster: { seal: transit, faults: [{ stop: vault-1 }, { kms: down }, { stop: vault-2 }] }
    changes:
      - { when: restore_kms, do: [{ kms: up }] }
      - { when: start_node, nth: 2, after: 20s, do: [{ start: [vault-1, vault-2] }] }
    people:
      - { at: start_node, skip: it does not start }
      - { at: works, answer: "no" }
      - { at: restore_kms, confirm: true }
    expect:
      neverReaches: [way]
      outcome: resolved
      says: [The KMS works.]
      saysNot: [they retry]
      commands: [systemctl start openbao]

  - name: a scheduled run names the next step, and ends by itself
    cluster: { seal: shamir, faults: [{ stop: [vault-1, vault-2] }] }
    expect: { outcome: stopped, reaches: [still_down], says: ["vault-1, vault-2"] }
    attended: false

  - name: a dry run ends by itself
    expect: { outcome: planned }
    dryRun: true
