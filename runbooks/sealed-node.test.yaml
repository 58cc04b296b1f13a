# yaml-language-server: $schema=../docs/runbook-test.schema.json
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
      path:
        [
          look,
          deliberate,
          answers,
          kube,
          has_data,
          seal,
          summary,
          membership,
          queue,
          each,
          "each[0].now",
          "each[0].key_shares",
          unsealed,
          after,
          election,
          led,
          listed,
          caught_up,
          others,
          done,
        ]
      outcome: resolved
      says:
        - "1 of 3 nodes sealed (vault-2), 0 unreachable. `vault-0` leads, so the cluster serves, but the next loss stops it: restart nothing."
        - "3 of the 5 holders of key shares each run this command"
        - "1 of 3 key shares entered, attempt "
        - "2 of 3 key shares entered, attempt "
        - "`vault-2` is unsealed and has caught up. `vault-0` leads. 3 of 3 nodes are unsealed."
      commands:
        - "bao operator unseal -address=https://vault-2.prod.example:8200"
      cluster: { leader: vault-0, sealed: [] }

  - name: somebody starts the unseal over, and the count with the sign of its attempt shows it
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ share: vault-2 }, { share: vault-2 }] }
      - { when: "each[0].key_shares", after: 40s, do: [{ startOver: vault-2 }] }
      - { when: "each[0].key_shares", after: 60s, do: [{ unseal: vault-2 }] }
    expect:
      reaches: ["each[0].key_shares", done]
      outcome: resolved
      says:
        - "2 of 3 key shares entered, attempt "
        - "0 of 3 key shares entered"
        - "If the attempt changes or the count falls back, the unsealing was reset"

  - name: with more nodes there is margin left
    cluster: { nodes: 5 }
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }] }
    expect:
      reaches: ["each[0].key_shares", done]
      outcome: resolved
      says:
        - "`vault-0` leads, so the cluster serves, and can lose 1 more."

  - name: the node does not answer, and people with key shares could not help
    cluster: { faults: [{ stop: vault-2 }] }
    expect:
      reaches: [neighbour, silent]
      neverReaches: [each.key_shares]
      outcome: stopped
      says:
        - "`vault-2` does not answer at all"
        - "The seal is Shamir: once the process runs again, key shares are needed; start this runbook then."

  - name: the node hangs, which is the same
    cluster: { faults: [{ freeze: vault-2 }] }
    expect:
      reaches: [silent]
      neverReaches: [each.key_shares]
      outcome: stopped
      says:
        - "`vault-2` does not answer at all"

  - name: no node answers at all
    cluster: { faults: [{ stop: [vault-0, vault-1, vault-2] }] }
    expect:
      reaches: [silent]
      neverReaches: [neighbour, each.key_shares]
      outcome: stopped
      says:
        - "No other node tells its seal."

  - name: the node answers again while another is asked
    cluster: { faults: [{ stop: vault-2 }] }
    changes:
      - { when: silent, do: [{ start: vault-2 }] }
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }] }
    expect:
      reaches: [neighbour, silent, "each[0].key_shares", done]
      outcome: resolved

  - name: the node answers not, nor does the other when it is asked
    cluster: { faults: [{ stop: vault-2 }] }
    changes:
      - { when: neighbour, do: [{ stop: [vault-0, vault-1] }] }
    expect:
      reaches: [silent]
      neverReaches: [each.key_shares]
      failures: [{ step: neighbour, reason: unreachable }]
      outcome: stopped
      says:
        - "No other node tells its seal."

  - name: the node started without its data
    cluster: { faults: [{ empty: vault-2 }] }
    expect:
      reaches: [has_data]
      neverReaches: [silent, each.key_shares]
      outcome: stopped
      says:
        - "`vault-2` is empty, not sealed"
        - "Do not initialise it"

  - name: a node that was removed says so and is not unsealed
    cluster: { product: vault, faults: [{ expel: vault-2 }] }
    expect:
      reaches: [member]
      neverReaches: [each.key_shares]
      outcome: stopped
      says:
        - "`vault-2` says that it was removed from the cluster."
        - "Do not unseal it."

  - name: OpenBao's removed node is not sealed, and that is no good news
    cluster: { faults: [{ expel: vault-2 }] }
    expect:
      reaches: [member]
      neverReaches: [each.key_shares]
      outcome: stopped
      says:
        - vault-2 was removed from prod and still answers reads
        - "Stop it at once: it serves old secrets."

  - name: OpenBao's removed node does not know it, so raft is asked before anybody is woken
    cluster: { faults: [{ expel: vault-2 }, { seal: vault-2 }] }
    expect:
      reaches: [seal, membership]
      neverReaches: [each.key_shares]
      outcome: stopped
      says:
        - "`vault-2` is sealed, but it is not a member any more: raft lists vault-0, vault-1."
        - "Do not unseal it"
      saysNot:
        - "holders of key shares each run"
      cluster: { sealed: [vault-2] }

  - name: the node is not sealed any more
    cluster: { faults: [] }
    expect:
      reaches: [seal, already]
      neverReaches: [each.key_shares, leaderless]
      outcome: resolved
      says:
        - "`vault-2` is not sealed any more, and a node leads."

  - name: the node was sealed again while it was looked at
    cluster: { faults: [] }
    changes:
      - { when: already, do: [{ seal: vault-2 }] }
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }] }
    expect:
      reaches: [already, "each[0].key_shares", done]
      outcome: resolved

  - name: it is not sealed, and yet nobody leads although enough are unsealed
    cluster: { electionTakes: 1h, faults: [{ stop: vault-0 }] }
    expect:
      reaches: [seal, leaderless]
      neverReaches: [each.key_shares]
      outcome: stopped
      says:
        - "2 of 3 nodes are unsealed, which is enough for an election"
        - "Other nodes name a leader at https://vault-0.prod.example:8200, which does not answer sealwatch"
        - "Wipe nothing, and remove or initialise no node."
      saysNot:
        - "data directory of every survivor"

  - name: it is not sealed, and too few others are unsealed
    cluster: { faults: [{ seal: vault-1 }, { stop: vault-0 }] }
    expect:
      reaches: [leaderless]
      neverReaches: [each.key_shares]
      outcome: stopped
      says:
        - "Only 1 of 3 nodes are unsealed, and 2 are needed. Sealed: vault-1; start this runbook for one of them."
        - "Wipe nothing, and remove or initialise no node."
      saysNot:
        - "8201"

  - name: it is not sealed, and the leader is seen again while it is looked at
    cluster: { faults: [{ isolate: vault-0 }] }
    changes:
      - { when: leaderless, do: [{ reconnect: vault-0 }] }
    expect:
      reaches: [leaderless, already]
      neverReaches: [each.key_shares]
      outcome: resolved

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
      says:
        - No emergency seal is in force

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
      reaches: [queue, each, "each[0].key_shares"]
      neverReaches: [membership]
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
      reaches: [kms, kms.seal, kms.metric, kms.enable, kms.returns, kms.back, kms.restart, done]
      neverReaches: [queue, each, each.key_shares]
      outcome: resolved
      says:
        - "RESTART NOTHING"
        - "aws kms describe-key --key-id KEY_ID"
        - "`vault-2` is unsealed and has caught up."
      saysNot:
        - "holders of key shares each run"
        - "Restart `vault-2`, this one only"

  - name: a node that cannot get its key does not even start, and nobody takes it for lost
    cluster: { seal: transit, faults: [{ kms: down }, { stop: vault-2 }] }
    changes:
      - { when: kms.returns, after: 5m, do: [{ kms: up }, { start: vault-2 }] }
    people:
      - { at: kms.state, answer: unreachable }
      - { at: kms.freeze, confirm: true }
    expect:
      reaches: [neighbour, kms.reach, kms.returns, done]
      neverReaches: [has_data, seal, membership]
      outcome: resolved
      says:
        - "`vault-2` does not answer. With this seal, a node that cannot get its key looks like that"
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
        - "holders of key shares each run"

  - name: "the key service works and somebody sealed the node by a call: it is restarted"
    cluster: { seal: gcpckms, faults: [{ seal: vault-2 }] }
    changes:
      - { when: "kms.restart[0].again", after: 1m, do: [{ stop: vault-2 }, { start: vault-2 }] }
    people:
      - { at: kms.state, answer: works }
    expect:
      reaches: ["kms.restart[0].others", "kms.restart[0].again", done]
      failures: [{ step: kms.back, reason: timeout }]
      outcome: resolved
      says:
        - "2 other nodes are unsealed, 2 are needed. `vault-2` is sealed, so its restart takes nothing from the cluster."

  - name: the shares were entered before the run looked
    changes:
      - { when: unsealed, after: 5s, do: [{ unseal: vault-2 }] }
    people:
      - { at: "each[0].key_shares", skip: they are entering them now }
    expect:
      reaches: [done]
      outcome: resolved

  - name: somebody else unsealed it in the meantime
    changes:
      - { when: "each[0].now", do: [{ unseal: vault-2 }] }
    expect:
      reaches: [done]
      neverReaches: [each.key_shares]
      outcome: resolved
      says:
        - "`vault-2` is unsealed by now."

  - name: somebody else unsealed it while the records were looked through
    changes:
      - { when: queue, do: [{ unseal: vault-2 }] }
    expect:
      reaches: [done]
      outcome: resolved
      says:
        - "`vault-2` is unsealed and has caught up."

  - name: the node is lost in the middle, and comes back
    changes:
      - { when: "each[0].now", do: [{ isolate: vault-2 }] }
      - { when: unsealed, after: 30s, do: [{ reconnect: vault-2 }, { unseal: vault-2 }] }
    expect:
      reaches: [done]
      failures: [{ step: "each[0].now", reason: unreachable }]
      outcome: resolved

  - name: it stays sealed
    people:
      - { at: "each[0].key_shares", skip: two holders sleep }
      - { at: unsealed, after: 3m, abort: tomorrow }
    expect:
      reaches: [membership]
      failures: [{ step: unsealed, reason: timeout }]
      outcome: aborted
      cluster: { leader: vault-0, sealed: [vault-2] }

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
      neverReaches: [queue, each]
      outcome: resolved
      says:
        - "A seal migration is pending"
      commands:
        - "bao operator unseal -migrate -address=https://vault-2.prod.example:8200"

  - name: a seal migration is left to its owner
    cluster: { faults: [{ migrate: vault-2 }] }
    people:
      - { at: migration, skip: its owner is at it }
      - { at: unsealed, after: 3m, abort: they will call us }
    expect:
      failures: [{ step: unsealed, reason: timeout }]
      outcome: aborted

  - name: it is unsealed, and nobody is elected although enough are unsealed
    cluster: { electionTakes: 1h, faults: [{ seal: vault-2 }, { stop: vault-0 }] }
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }] }
    expect:
      reaches: ["each[0].key_shares", led]
      failures: [{ step: election, reason: timeout }]
      outcome: stopped
      says:
        - "No node leads, so the cluster serves nothing. It needs 2 unsealed nodes, and has 1."
        - "Enough nodes are unsealed for an election, so check on every node the network on the cluster port (8201), the clock, and the disk"

  - name: "all are sealed: node by node, with a leader from the second on, until all have caught up"
    cluster: { electionTakes: 5s, faults: [{ seal: [vault-0, vault-1, vault-2] }] }
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }] }
      - { when: "each[1].key_shares", after: 20s, do: [{ unseal: vault-0 }] }
      - { when: "each[2].key_shares", after: 20s, do: [{ unseal: vault-1 }] }
    expect:
      reaches: ["each[0].key_shares", "each[1].key_shares", "each[2].key_shares", done]
      neverReaches: [membership]
      outcome: resolved
      says:
        - "ALL nodes are sealed (vault-0, vault-1, vault-2)."
        - "The cluster serves nothing until 2 nodes are unsealed"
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
    expect:
      reaches: ["each[0].key_shares", "each[1].key_shares", done]
      outcome: resolved
      says:
        - "Still sealed: vault-1. Start this runbook for one of them."
      cluster: { sealed: [vault-1] }

  - name: all are sealed, and the last that is unsealed does not catch up
    cluster: { faults: [{ seal: [vault-0, vault-1, vault-2] }] }
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }] }
      - { when: "each[1].key_shares", after: 20s, do: [{ unseal: vault-0 }] }
      - { when: "each[2].key_shares", after: 20s, do: [{ unseal: vault-1 }, { lag: vault-1 }] }
    expect:
      reaches: ["each[0].key_shares", "each[1].key_shares", "each[2].key_shares", done]
      failures: [{ step: "others[1].caught", reason: timeout }]
      outcome: resolved
      says:
        - "It is behind the leader"

  - name: all are sealed, and the first that is unsealed is no green end
    cluster: { faults: [{ seal: [vault-0, vault-1, vault-2] }] }
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }] }
    people:
      - { at: "each[1].key_shares", skip: not enough holders }
      - { at: "each[2].key_shares", skip: not enough holders }
    expect:
      reaches: ["each[0].key_shares", led]
      neverReaches: [election]
      outcome: stopped
      says:
        - "No node leads, so the cluster serves nothing. It needs 2 unsealed nodes, and has 0."
        - "1 of 3 nodes are unsealed, 2 are needed. Still sealed: vault-0, vault-1."

  - name: it is unsealed, and too few others are
    cluster: { faults: [{ seal: [vault-2, vault-1] }, { stop: vault-0 }] }
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }] }
    people:
      - { at: "each[1].key_shares", skip: not enough holders }
    expect:
      reaches: ["each[0].key_shares", led]
      outcome: stopped
      says:
        - "No answer from vault-0."

  - name: "raft is asked as soon as there is a leader: OpenBao's removed node is unsealed and is no member"
    cluster: { nodes: 5, faults: [{ expel: vault-2 }, { seal: [vault-2, vault-1, vault-3] }] }
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }] }
      - { when: "each[1].key_shares", after: 20s, do: [{ unseal: [vault-1, vault-3] }] }
    expect:
      reaches: ["each[0].key_shares", "each[1].key_shares", listed]
      outcome: stopped
      says:
        - "every member that raft lists is another configured node (vault-0, vault-1"

  - name: it lags behind, so it is not called done
    cluster: { faults: [{ seal: vault-2 }, { lag: vault-2 }] }
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }] }
    people:
      - { at: caught_up, after: 4m, abort: its disk is too slow }
    expect:
      reaches: ["each[0].key_shares"]
      failures: [{ step: caught_up, reason: timeout }]
      outcome: aborted
      says:
        - "It is behind the leader"

  - name: it lags behind and catches up
    cluster: { faults: [{ seal: vault-2 }, { lag: vault-2 }] }
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }] }
      - { when: caught_up, after: 1m, do: [{ catchUp: vault-2 }] }
    expect:
      reaches: ["each[0].key_shares", done]
      outcome: resolved

  - name: the token may not read raft, so it says what was not verified
    cluster: { faults: [{ seal: vault-2 }, { deny: reading }] }
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }] }
    expect:
      reaches: ["each[0].key_shares", done]
      neverReaches: [caught_up]
      failures: [{ step: membership, reason: denied }, { step: listed, reason: denied }]
      outcome: resolved
      says:
        - 'Whether it has caught up was not verified. The step "Does raft list it?" could not tell, and says why.'
        - "`clusters[].token`"

  - name: a member is found by its address when raft has made up the ids, as HashiCorp's chart lets it
    cluster: { renamed: [vault-0, vault-1, vault-2] }
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }] }
    expect:
      reaches: ["each[0].key_shares", done]
      outcome: resolved
      says:
        - "`vault-2` is unsealed and has caught up."

  - name: which member it is cannot be told, so it says what was not verified
    cluster: { unmatched: [vault-2] }
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }] }
    expect:
      reaches: ["each[0].key_shares", done]
      failures: [{ step: membership, reason: refused }, { step: listed, reason: refused }]
      outcome: resolved
      says:
        - "Whether it has caught up was not verified"
      saysNot:
        - "removed earlier"

  - name: the last nodes lose their leader again while it is looked for
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }] }
      - { when: led, do: [{ stop: [vault-0, vault-1] }] }
    expect:
      reaches: [membership, "each[0].key_shares", led]
      outcome: stopped
      says:
        - "`vault-2` is unsealed, but no node leads, so the cluster serves nothing yet."

  - name: enough others are unsealed, and yet nobody is elected
    cluster: { electionTakes: 1h, faults: [{ seal: vault-2 }, { freeze: vault-0 }, { thaw: vault-0 }] }
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-2 }] }
    expect:
      reaches: ["each[0].key_shares", led]
      failures: [{ step: election, reason: timeout }]
      outcome: stopped
      says:
        - "Enough nodes are unsealed for an election. If there is no leader in a minute"
        - "the network on the cluster port (8201), the clock, and the disk"

  - name: a single server without raft
    cluster: { storage: file, faults: [{ seal: vault-0 }] }
    inputs: { node: vault-0 }
    changes:
      - { when: "each[0].key_shares", after: 20s, do: [{ unseal: vault-0 }] }
    expect:
      reaches: ["each[0].key_shares", done]
      neverReaches: [membership]
      outcome: resolved
      says:
        [
          "No node leads, so the cluster serves nothing.",
          "`no raft here`",
          "`vault-0` is unsealed and has caught up. `vault-0` leads.",
        ]

  - name: on Kubernetes the pod is shown, and the shares are entered in it
    cluster:
      kubernetes: { log: ["core: vault is sealed", "raft: heartbeat"], events: { Unhealthy: Readiness probe failed } }
    changes: [{ when: "each[0].key_shares", do: [{ unseal: vault-2 }] }]
    expect:
      reaches: [pod, host, events, log, "each[0].its_pod", "each[0].key_shares", done]
      neverReaches: [crash]
      outcome: resolved
      says: ["core: vault is sealed", "Pod Unhealthy: Readiness probe failed", The first steps show its pod and its log]
      saysNot: ["raft: heartbeat"]
      commands: [kubectl exec -it -n vault vault-2 -- bao operator unseal]

  - name: a pod that crashes is shown with the errors of its last run
    cluster: { faults: [{ stop: vault-2 }], kubernetes: { log: ["Error initializing storage: read-only file system"] } }
    expect:
      reaches: [pod, host, events, crash, log, silent]
      neverReaches: [each.key_shares]
      outcome: stopped
      says: [CrashLoopBackOff, read-only file system, Look for the cause in the steps above.]

  - name: what the Role does not let sealwatch read is left out
    cluster: { faults: [{ stop: vault-2 }], kubernetes: {} }
    changes: [{ when: pod, is: ended, do: [{ kubernetes: { deny: [get pods, list events] } }] }]
    expect:
      reaches: [silent]
      neverReaches: [each.key_shares]
      failures:
        - { step: host, reason: denied }
        - { step: events, reason: denied }
        - { step: crash, reason: denied }
        - { step: log, reason: denied }
      outcome: stopped

  - name: the command for the shares is given although the pod cannot be read
    cluster: { kubernetes: { deny: [get pods] } }
    people: [{ at: "each[0].key_shares", abort: the holders come tomorrow }]
    expect:
      reaches: [events, membership]
      failures: [{ step: pod, reason: denied }, { step: "each[0].its_pod", reason: denied }]
      outcome: aborted
      commands: [kubectl exec -it -n vault vault-2 -- bao operator unseal]

  - name: a load balancer answers while a node behind it is sealed
    cluster: { balancer: true, unconfigured: [vault-0, vault-1], faults: [{ seal: vault-1 }] }
    expect: { outcome: stopped, says: ["`vault-2` is a load balancer or a proxy"] }

  - name: on PostgreSQL one unsealed node is enough
    cluster: { storage: postgresql, faults: [{ seal: vault-2 }, { stop: [vault-0, vault-1] }] }
    changes: [{ when: "each[0].key_shares", after: 1m, do: [{ unseal: vault-2 }] }]
    expect: { neverReaches: [listed], outcome: resolved, says: [It needs 1 unsealed node] }
