# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: reopen-after-seal
inputs: { cluster: prod }
cluster:
  shares: 3
  threshold: 2
  faults: [{ seal: [vault-0, vault-1, vault-2] }]
  leases: [database/creds/readonly/a, database/creds/readonly/b]
  lists: [{ name: leaked-ci, tokens: 2, unresolved: 1 }]
tests:
  - name: a stopped node is brought back before a frozen one, whose restart the diagnosis would forbid
    cluster: { seal: awskms, faults: [{ seal: vault-0 }, { freeze: vault-1 }, { stop: vault-2 }] }
    changes: [{ when: "first[0].start", after: 4s, do: [{ stop: vault-0 }, { start: vault-0 }] }]
    people:
      - { at: findings, confirm: true }
      - { at: storage, answer: "no" }
      - { at: cut_off, confirm: true }
      - { at: "first[1].start", abort: enough for today }
    expect:
      outcome: aborted
      failures: [{ step: "first[1].seal", reason: unreachable }]
      says: [vault-2 is unreachable]
      saysNot: [Do not restart vault-1]

  - name: a majority is unsealed by the holders, what was misused is revoked, the key is rotated, and then the rest is opened
    changes:
      - { when: "first[0].shares", after: 1m, do: [{ share: vault-0 }] }
      - { when: "first[0].shares", after: 2m, do: [{ share: vault-0 }] }
      - { when: "first[1].shares", after: 1m, do: [{ unseal: vault-1 }] }
      - { when: "rest[0].open", after: 1m, do: [{ unseal: vault-2 }] }
    people:
      - { at: findings, confirm: true }
      - { at: storage, answer: "yes" }
      - { at: cut_off, confirm: true }
      - { at: which_list, answer: leaked-ci }
      - { at: prefix, answer: database/creds/readonly }
      - { at: revoke_list, by: [approver, second], approve: prod }
      - { at: revoke_prefix, by: [approver, second], approve: prod }
      - { at: by_hand, confirm: true }
      - { at: rotate, by: approver, approve: true }
      - { at: credentials, confirm: true }
      - { at: let_in, confirm: true }
    expect:
      neverReaches: ["first[2].shares", standbys]
      calls:
        - vault.revoke-list on vault-1
        - vault.revoke-list on vault-1
        - vault.revoke-prefix on vault-1
        - vault.rotate-keyring on vault-1
      gates:
        - { step: revoke_list, danger: destructive, approvals: 2, outcome: agreed }
        - { step: revoke_prefix, danger: destructive, approvals: 2, outcome: agreed }
        - { step: rotate, danger: disruptive, approvals: 1, outcome: agreed }
      outcome: resolved
      says: ["Do not unseal until you know", "treat every secret as read"]
      saysNot: [has revoked nothing, Restart]
      cluster: { leader: vault-1, sealed: [] }

  - name: the rotation's answer is lost, and the standbys may lack the key
    cluster: { faults: &lost [{ fail: { path: sys/rotate, with: drop-after-effect } }] }
    changes:
      - { when: "standbys[0].reload", do: [{ stop: vault-1 }, { start: vault-1 }] }
      - { when: "standbys[0].standby_key_shares", after: 5s, do: [{ unseal: vault-1 }] }
    people:
      - { at: findings, confirm: true }
      - { at: storage, answer: "yes" }
      - { at: cut_off, confirm: true }
      - { at: which_list, answer: none }
      - { at: prefix, answer: none }
      - { at: by_hand, confirm: true }
      - { at: rotate, by: approver, approve: true }
      - { at: "standbys[0].reload", confirm: true }
      - { at: "standbys[1].reload", skip: tomorrow }
      - { at: credentials, confirm: true }
      - { at: let_in, confirm: true }
    expect:
      reaches: [done]
      neverReaches: [first.seal, first.shares, listed, revoke_list, revoke_prefix, rest.open]
      calls: [vault.rotate-keyring on vault-0]
      gates: [{ step: rotate, outcome: agreed }]
      outcome: resolved
      says: ["`vault-1` may lack the new key", "Do not move the leadership"]

  - name: a restarted standby stays down, so the next restart is withheld
    cluster: { faults: *lost, kubernetes: {} }
    changes: [{ when: "standbys[0].reload", do: [{ stop: vault-1 }] }]
    people:
      - { at: findings, confirm: true }
      - { at: storage, answer: "yes" }
      - { at: cut_off, confirm: true }
      - { at: which_list, answer: none }
      - { at: prefix, answer: none }
      - { at: by_hand, confirm: true }
      - { at: rotate, by: approver, approve: true }
      - { at: "standbys[0].reload", confirm: true }
      - { at: "standbys[0].rejoined", after: 4m, skip: it stays down }
      - { at: "standbys[1].reload", abort: vault-1 first }
    expect:
      calls: [vault.rotate-keyring on vault-0]
      gates: [{ step: rotate, outcome: agreed }]
      outcome: aborted
      failures:
        [{ step: "standbys[0].standby_now", reason: unreachable }, { step: "standbys[0].rejoined", reason: timeout }]
      says: [Do not restart vault-2]

  - name: a single node has no standby that could lack the key
    cluster: { faults: *lost, nodes: 1 }
    people:
      - { at: findings, confirm: true }
      - { at: storage, answer: "yes" }
      - { at: cut_off, confirm: true }
      - { at: which_list, answer: none }
      - { at: prefix, answer: none }
      - { at: by_hand, confirm: true }
      - { at: rotate, by: approver, approve: true }
      - { at: credentials, abort: tomorrow }
    expect:
      calls: [vault.rotate-keyring on vault-0]
      gates: [{ step: rotate, outcome: agreed }]
      outcome: aborted
      neverReaches: [standbys.reload]

  - name: every gate is said no to, expires, and is voided, before it is agreed
    cluster: { nodes: 5, faults: [] }
    changes:
      - { when: revoke_list, is: agreed, do: [{ seal: vault-0 }] }
      - { when: revoke_prefix, is: agreed, do: [{ seal: vault-1 }] }
      - { when: by_hand, do: [{ unseal: [vault-0, vault-1] }] }
      - { when: rotate, is: agreed, do: [{ seal: vault-2 }] }
      - { when: still, do: [{ unseal: vault-2 }] }
    people:
      - { at: findings, confirm: true }
      - { at: storage, answer: "yes" }
      - { at: cut_off, confirm: true }
      - { at: which_list, answer: leaked-ci }
      - { at: prefix, answer: database/creds/readonly }
      - { at: revoke_list, by: approver, reject: not that one }
      - { at: revoke_list, retry: true }
      - { at: revoke_list, expire: true }
      - { at: revoke_list, retry: true }
      - { at: revoke_list, by: [approver, second], approve: prod }
      - { at: revoke_list, by: [approver, second], approve: prod }
      - { at: revoke_prefix, by: approver, reject: not that one }
      - { at: revoke_prefix, retry: true }
      - { at: revoke_prefix, expire: true }
      - { at: revoke_prefix, retry: true }
      - { at: revoke_prefix, by: [approver, second], approve: prod }
      - { at: revoke_prefix, by: [approver, second], approve: prod }
      - { at: by_hand, confirm: true }
      - { at: rotate, reject: later }
      - { at: rotate, retry: true }
      - { at: rotate, expire: true }
      - { at: rotate, retry: true }
      - { at: rotate, by: approver, approve: true }
      - { at: rotate, by: approver, approve: true }
      - { at: credentials, confirm: true }
      - { at: let_in, confirm: true }
    expect:
      reaches: [listed, done]
      calls:
        - vault.revoke-list on vault-1
        - vault.revoke-list on vault-1
        - vault.revoke-prefix on vault-2
        - vault.rotate-keyring on vault-0
      gates:
        - { step: revoke_list, outcome: rejected }
        - { step: revoke_list, outcome: expired }
        - { step: revoke_list, outcome: voided }
        - { step: revoke_list, outcome: agreed }
        - { step: revoke_prefix, outcome: rejected }
        - { step: revoke_prefix, outcome: expired }
        - { step: revoke_prefix, outcome: voided }
        - { step: revoke_prefix, outcome: agreed }
        - { step: rotate, outcome: rejected }
        - { step: rotate, outcome: expired }
        - { step: rotate, outcome: voided }
        - { step: rotate, outcome: agreed }
      failures:
        - { step: revoke_list, reason: refused }
        - { step: revoke_list, reason: refused }
        - { step: revoke_prefix, reason: refused }
        - { step: revoke_prefix, reason: refused }
        - { step: rotate, reason: refused }
        - { step: rotate, reason: refused }
      outcome: resolved

  - name: nodes that unseal themselves are started one by one, and nothing is named to be revoked
    cluster: { seal: awskms }
    changes:
      - { when: "first[0].start", after: 1m, do: [{ stop: vault-0 }, { start: vault-0 }] }
      - { when: "first[1].start", after: 1m, do: [{ stop: vault-1 }, { start: vault-1 }] }
      - { when: "rest[0].open", after: 1m, do: [{ stop: vault-2 }, { start: vault-2 }] }
    people:
      - { at: findings, confirm: true }
      - { at: storage, answer: "no" }
      - { at: cut_off, confirm: true }
      - { at: which_list, answer: none }
      - { at: prefix, answer: none }
      - { at: by_hand, confirm: true }
      - { at: credentials, confirm: true }
      - { at: let_in, confirm: true }
    expect:
      reaches: ["first[0].start", "first[1].start", "rest[0].open", done]
      neverReaches: [first.shares, listed, revoke_list, revoke_prefix, keyring, rotate]
      outcome: resolved
      says: ["Restart only `vault-0`", "sealwatch has revoked nothing"]
      cluster: { leader: vault-1, sealed: [] }

  - name: processes that were stopped are started, sealed or not
    cluster: { seal: awskms, faults: [{ stop: [vault-0, vault-1, vault-2] }] }
    changes:
      - { when: "first[0].start", after: 1m, do: [{ start: [vault-0, vault-1] }] }
      - { when: "rest[0].open", after: 1m, do: [{ start: vault-2 }] }
    people:
      - { at: findings, confirm: true }
      - { at: storage, skip: nobody knows yet }
      - { at: cut_off, skip: the machines have no network }
      - { at: which_list, skip: nobody knows }
      - { at: prefix, skip: nobody knows }
      - { at: by_hand, skip: nothing is left }
      - { at: credentials, skip: tomorrow }
      - { at: let_in, skip: tomorrow }
    expect:
      reaches: ["first[0].start", "rest[0].open", proof]
      failures: [{ step: "first[0].seal", reason: unreachable }, { step: "rest[0].its_seal", reason: unreachable }]
      outcome: stopped
      says: ["`vault-0` is unreachable. Start only this node."]

  - name: it is open already, so the revocations come at once
    cluster: { faults: [] }
    people:
      - { at: findings, skip: no time }
      - { at: storage, answer: "no" }
      - { at: cut_off, confirm: true }
      - { at: which_list, answer: not-made }
      - { at: listed, retry: true }
      - { at: listed, skip: it cannot be made }
      - { at: prefix, answer: database }
      - { at: revoke_prefix, skip: then by hand }
      - { at: by_hand, confirm: true }
      - { at: credentials, confirm: true }
      - { at: let_in, confirm: true }
    expect:
      reaches: [proof]
      neverReaches: [revoke_list, keyring, rotate]
      failures:
        [{ step: listed, reason: refused }, { step: listed, reason: refused }, { step: revoke_prefix, reason: refused }]
      outcome: stopped
      says:
        [
          "Already unsealed: vault-0, vault-1, vault-2",
          "is missing or empty",
          "skipped revoking the list not-made, revoking database",
        ]

  - name: the tokens may not do it, and the people do it by hand
    cluster: { lists: [{ name: old, tokens: 0, ended: 2 }], faults: [{ seal: vault-2 }, { deny: actions }] }
    people:
      - { at: findings, confirm: true }
      - { at: storage, answer: "yes" }
      - { at: cut_off, confirm: true }
      - { at: which_list, answer: old }
      - { at: prefix, answer: none }
      - { at: revoke_list, skip: they are gone }
      - { at: by_hand, confirm: true }
      - { at: rotate, skip: by hand }
      - { at: "rest[0].open", skip: it stays closed as evidence }
      - { at: "full_each[0].full_key_shares", skip: it stays closed as evidence }
      - { at: full_go_on, answer: false }
      - { at: credentials, confirm: true }
      - { at: let_in, confirm: true }
    expect:
      reaches: [proof]
      neverReaches: [first.seal, first.shares, revoke_prefix]
      failures: [{ step: revoke_list, reason: refused }, { step: rotate, reason: refused }]
      outcome: stopped
      says: ["Still sealed: vault-2"]

  - name: nobody comes with shares, so no node leads
    people:
      - { at: findings, confirm: true }
      - { at: storage, answer: "yes" }
      - { at: cut_off, confirm: true }
      - { at: "first[0].shares", skip: they are asleep }
      - { at: "first[1].shares", skip: they are asleep }
      - { at: "first[2].shares", skip: they are asleep }
      - { at: "quorum_each[0].quorum_key_shares", abort: not tonight }
    expect:
      reaches: ["first[0].seal", "first[1].seal", "first[2].seal", $cancel.left]
      neverReaches: [by_hand]
      outcome: aborted
      says: ["No node reports unsealed"]

  - name: a machine that does not come back is left for later
    cluster: { seal: awskms, nodes: 5, faults: [{ seal: [vault-0, vault-1, vault-2, vault-3] }, { stop: vault-4 }] }
    changes:
      - {
          when: "first[1].start",
          after: 1m,
          do: [{ stop: [vault-0, vault-1, vault-2] }, { start: [vault-0, vault-1, vault-2] }],
        }
      - { when: still, is: ended, do: [{ stop: vault-3 }, { start: vault-3 }] }
    people:
      - { at: findings, confirm: true }
      - { at: storage, answer: "no" }
      - { at: cut_off, confirm: true }
      - { at: "first[0].start", skip: the next one first }
      - { at: which_list, answer: none }
      - { at: prefix, answer: none }
      - { at: by_hand, confirm: true }
      - { at: "rest[1].open", skip: its disk is evidence }
      - { at: full_start_node, skip: its disk is evidence }
      - { at: full_works, skip: its disk is evidence }
      - { at: credentials, confirm: true }
      - { at: let_in, confirm: true }
    expect:
      reaches: ["first[1].start", proof]
      failures: [{ step: "rest[1].its_seal", reason: unreachable }]
      outcome: stopped
      says: ["Unreachable: vault-4"]

  - name: the firewall locks sealwatch out, and an abort names the undo
    changes: [{ when: cut_off, do: [{ isolate: vault-1 }] }]
    people:
      - { at: findings, confirm: true }
      - { at: storage, answer: "no" }
      - { at: cut_off, confirm: true }
      - { at: "first[0].shares", abort: not tonight }
    expect: { outcome: aborted, says: [no longer reaches vault-1, nft delete table inet sealwatch] }

  - name: an abort before the firewall has nothing to undo
    people: [{ at: findings, abort: not tonight }]
    expect: { outcome: aborted, saysNot: [nft] }

  - name: a load balancer hides a node that is still sealed
    cluster: { balancer: true, unconfigured: [vault-1, vault-2], faults: [{ seal: vault-2 }] }
    changes: [{ when: full_inspect, after: 5s, do: [{ unseal: vault-2 }] }]
    people:
      - { at: findings, confirm: true }
      - { at: storage, answer: "no" }
      - { at: cut_off, confirm: true }
      - { at: which_list, answer: none }
      - { at: prefix, answer: none }
      - { at: by_hand, confirm: true }
      - { at: credentials, confirm: true }
      - { at: let_in, confirm: true }
    expect: { outcome: stopped, says: ["Not verified: sealwatch cannot see the nodes behind"] }

  - name: a single server without raft
    cluster: { storage: file, faults: [{ seal: vault-0 }] }
    changes:
      - { when: "first[0].shares", after: 1m, do: [{ unseal: vault-0 }] }
    people:
      - { at: findings, confirm: true }
      - { at: storage, answer: "no" }
      - { at: cut_off, confirm: true }
      - { at: which_list, answer: none }
      - { at: prefix, answer: none }
      - { at: by_hand, confirm: true }
      - { at: credentials, confirm: true }
      - { at: let_in, confirm: true }
    expect:
      reaches: ["first[0].seal", "first[0].shares", done]
      neverReaches: [keyring, rotate]
      outcome: resolved
      says: ["Take a snapshot"]

  - name: a StatefulSet without a pod is scaled up by two people, and self-healing comes back last
    cluster: { seal: awskms, faults: [], kubernetes: { replicas: 0, selfHealing: [argocd], healing: stopped } }
    people:
      - { at: findings, confirm: true }
      - { at: storage, answer: "no" }
      - { at: cut_off, confirm: true }
      - { at: scale_up, by: [approver, second], approve: true }
      - { at: which_list, answer: none }
      - { at: prefix, answer: none }
      - { at: by_hand, confirm: true }
      - { at: credentials, confirm: true }
      - { at: let_in, confirm: true }
      - { at: restore_healers, by: approver, approve: true }
    expect:
      reaches: [set, "first[0].answers", "first[1].answers", "first[2].answers", healers, done]
      neverReaches: [first.seal, first.shares, scale_by_hand, "first[0].pod"]
      calls: [scale to 3, restore-healer argocd]
      gates:
        - { step: scale_up, approvals: 2, outcome: agreed }
        - { step: restore_healers, outcome: agreed }
      outcome: resolved
      says: ["every node opens at once", "Self-healing is on again"]
      saysNot: [systemd]
      cluster: { sealed: [] }

  - name: people scale it themselves and enter the shares in the pods, and self-healing stays stopped
    cluster: { faults: [], kubernetes: { replicas: 0, selfHealing: [argocd], healing: stopped } }
    changes:
      - { when: scale_up, is: agreed, do: [{ kubernetes: { deny: [patch statefulsets/scale] } }] }
      - { when: scale_by_hand, after: 5s, do: [{ kubernetes: { replicas: 3 } }] }
      - { when: "first[0].shares", after: 5s, do: [{ unseal: [vault-0, vault-1] }] }
      - { when: "rest[0].open", after: 5s, do: [{ unseal: vault-2 }] }
      - { when: restore_healers, is: agreed, do: [{ kubernetes: { deny: [patch applications] } }] }
    people:
      - { at: findings, confirm: true }
      - { at: storage, answer: "no" }
      - { at: cut_off, confirm: true }
      - { at: scale_up, by: approver, reject: not yet }
      - { at: scale_up, retry: true }
      - { at: scale_up, expire: true }
      - { at: scale_up, retry: true }
      - { at: scale_up, by: [approver, second], approve: true }
      - { at: scale_up, retry: true }
      - { at: scale_up, skip: we do it by hand }
      - { at: which_list, answer: none }
      - { at: prefix, answer: none }
      - { at: by_hand, confirm: true }
      - { at: credentials, confirm: true }
      - { at: let_in, confirm: true }
      - { at: restore_healers, by: approver, reject: not yet }
      - { at: restore_healers, retry: true }
      - { at: restore_healers, expire: true }
      - { at: restore_healers, retry: true }
      - { at: restore_healers, by: approver, approve: true }
      - { at: restore_healers, retry: true }
      - { at: restore_healers, skip: we do it by hand }
    expect:
      reaches:
        [scale_by_hand, "first[0].seal", "first[0].pod", "first[0].shares", "rest[0].its_pod", "rest[0].open", done]
      neverReaches: ["rest[0].its_pod_now"]
      gates:
        - { step: scale_up, outcome: rejected }
        - { step: scale_up, outcome: expired }
        - { step: scale_up, outcome: voided }
        - { step: restore_healers, outcome: rejected }
        - { step: restore_healers, outcome: expired }
        - { step: restore_healers, outcome: voided }
      failures:
        - { step: scale_up, reason: refused }
        - { step: scale_up, reason: refused }
        - { step: scale_up, reason: refused }
        - { step: scale_up, reason: refused }
        - { step: restore_healers, reason: refused }
        - { step: restore_healers, reason: refused }
        - { step: restore_healers, reason: refused }
        - { step: restore_healers, reason: refused }
      outcome: resolved
      commands:
        - sealwatch audit-log search --file AUDIT_LOG --paths
        - kubectl get services,networkpolicies -n vault
        - kubectl patch service -n vault NAME --type merge --patch '{"spec":{"selector":{"incident":"closed"}}}'
        - kubectl get services -n vault -o wide
        - kubectl scale statefulset -n vault vault --replicas=3
        - kubectl exec -it -n vault vault-0 -- bao operator unseal
      says: ["Still suspended: Argo CD"]

  - name: with readOnly people get the command, and a pod that never comes is not waited for without end
    cluster: { faults: [], kubernetes: { replicas: 0, readOnly: true } }
    changes: [{ when: "first[0].seal", do: [&away { kubernetes: { api: down } }] }]
    people:
      - { at: findings, confirm: true }
      - { at: storage, answer: "no" }
      - { at: cut_off, confirm: true }
      - { at: scale_by_hand, skip: a colleague does it }
      - { at: "first[0].start", abort: not tonight }
    expect:
      reaches: [set, $cancel.left]
      neverReaches: [first.shares, by_hand]
      failures:
        - { step: "first[0].answers", reason: timeout }
        - { step: "first[0].seal", reason: unreachable }
        - { step: "first[0].pod", reason: unreachable }
      outcome: aborted
      says: ["Kubernetes restarts it by itself"]

  - name: sealed pods are restarted; while the budget forbids that, people delete them
    cluster: { seal: awskms, kubernetes: {} }
    changes:
      - { when: "first[0].start", after: 5s, do: [{ kubernetes: { recreate: [vault-0], maxUnavailable: none } }] }
    people:
      - { at: findings, confirm: true }
      - { at: storage, answer: "no" }
      - { at: cut_off, confirm: true }
      - { at: "first[1].restart", by: [approver, second], approve: true }
      - { at: which_list, answer: none }
      - { at: prefix, answer: none }
      - { at: by_hand, confirm: true }
      - { at: "rest[0].its_restart", by: approver, approve: true }
      - { at: credentials, confirm: true }
      - { at: let_in, confirm: true }
    expect:
      reaches:
        [
          set,
          "first[0].pod",
          "first[0].budget",
          "first[0].start",
          "first[1].pod",
          "first[1].budget",
          "first[1].start",
          "rest[0].its_pod",
          "rest[0].open",
          healers,
          done,
        ]
      neverReaches: ["first[0].pod_now", "first[1].pod_now", "rest[0].its_pod_now"]
      calls: [evict vault-1, evict vault-2]
      gates:
        - { step: "first[1].restart", approvals: 2, outcome: agreed }
        - { step: "rest[0].its_restart", approvals: 1, outcome: agreed }
      outcome: resolved
      commands:
        - sealwatch audit-log search --file AUDIT_LOG --paths
        - kubectl get services,networkpolicies -n vault
        - kubectl patch service -n vault NAME --type merge --patch '{"spec":{"selector":{"incident":"closed"}}}'
        - kubectl get services -n vault -o wide
        - kubectl delete pod vault-0 -n vault
        - kubectl describe pod -n vault vault-1
      says: ["`vault-2` has a new pod"]
      cluster: { sealed: [] }

  - name: a pod that somebody else has replaced is not restarted again
    cluster: { seal: awskms, faults: [{ seal: [vault-1, vault-2] }], kubernetes: { maxUnavailable: none } }
    changes:
      - { when: "first[0].restart", is: agreed, do: [{ kubernetes: { recreate: [vault-1] } }] }
      - { when: "rest[0].its_restart", is: agreed, do: [{ kubernetes: { recreate: [vault-2] } }] }
    people:
      - { at: findings, confirm: true }
      - { at: storage, answer: "no" }
      - { at: cut_off, confirm: true }
      - { at: "first[0].restart", by: approver, reject: not yet }
      - { at: "first[0].restart", retry: true }
      - { at: "first[0].restart", expire: true }
      - { at: "first[0].restart", retry: true }
      - { at: "first[0].restart", by: [approver, second], approve: true }
      - { at: "first[0].restart", retry: true }
      - { at: "first[0].restart", skip: it was replaced }
      - { at: which_list, answer: none }
      - { at: prefix, answer: none }
      - { at: by_hand, confirm: true }
      - { at: "rest[0].its_restart", by: approver, reject: not yet }
      - { at: "rest[0].its_restart", retry: true }
      - { at: "rest[0].its_restart", expire: true }
      - { at: "rest[0].its_restart", retry: true }
      - { at: "rest[0].its_restart", by: approver, approve: true }
      - { at: "rest[0].its_restart", retry: true }
      - { at: "rest[0].its_restart", skip: it was replaced }
      - { at: credentials, confirm: true }
      - { at: let_in, confirm: true }
    expect:
      reaches: ["first[0].pod_now", "first[0].start", "rest[0].its_pod_now", "rest[0].open", done]
      gates:
        - { step: "first[0].restart", outcome: rejected }
        - { step: "first[0].restart", outcome: expired }
        - { step: "first[0].restart", outcome: voided }
        - { step: "rest[0].its_restart", outcome: rejected }
        - { step: "rest[0].its_restart", outcome: expired }
        - { step: "rest[0].its_restart", outcome: voided }
      failures:
        - { step: "first[0].restart", reason: refused }
        - { step: "first[0].restart", reason: refused }
        - { step: "first[0].restart", reason: refused }
        - { step: "first[0].restart", reason: refused }
        - { step: "rest[0].its_restart", reason: refused }
        - { step: "rest[0].its_restart", reason: refused }
        - { step: "rest[0].its_restart", reason: refused }
        - { step: "rest[0].its_restart", reason: refused }
      outcome: resolved
      says: ["`vault-1` has a new pod, which unseals itself. Do not restart it again."]
      saysNot: [Restart only]

  - name: whenever the API server goes away, people get the command
    cluster:
      {
        seal: awskms,
        nodes: 5,
        faults: [{ seal: [vault-1, vault-2, vault-3, vault-4] }],
        kubernetes: { maxUnavailable: none },
      }
    changes:
      - { when: "first[0].budget", do: [*away] }
      - { when: "first[0].start", after: 5s, do: [{ kubernetes: { api: up, recreate: [vault-1] } }] }
      - { when: "first[1].restart", do: [*away] }
      - { when: "first[1].start", after: 5s, do: [{ kubernetes: { api: up, recreate: [vault-2] } }] }
      - { when: "rest[0].its_pod", do: [*away] }
      - { when: "rest[0].open", after: 5s, do: [{ kubernetes: { api: up, recreate: [vault-3] } }] }
      - { when: "rest[1].its_restart", do: [*away] }
    people:
      - { at: findings, confirm: true }
      - { at: storage, answer: "no" }
      - { at: cut_off, confirm: true }
      - { at: "first[1].restart", skip: the API server is away }
      - { at: which_list, answer: none }
      - { at: prefix, answer: none }
      - { at: by_hand, confirm: true }
      - { at: "rest[1].its_restart", skip: the API server is away }
      - { at: "rest[1].open", abort: not tonight }
    expect:
      reaches: ["first[0].start", "first[1].start", "rest[0].open", $cancel.left]
      neverReaches: [credentials]
      failures:
        - { step: "first[0].budget", reason: unreachable }
        - { step: "first[1].restart", reason: unreachable }
        - { step: "first[1].pod_now", reason: unreachable }
        - { step: "rest[0].its_pod", reason: unreachable }
        - { step: "rest[1].its_restart", reason: unreachable }
        - { step: "rest[1].its_pod_now", reason: unreachable }
      outcome: aborted
      says: ["Restart only `vault-1`", "Restart only `vault-4`"]

  - name: nodes that exit while key holders are asked are started, before and after the first leader
    cluster: { faults: [{ seal: [vault-0, vault-1, vault-2] }] }
    changes:
      - { when: "first[0].shares", after: 5s, do: [{ stop: vault-0 }] }
      - { when: "first[1].shares", after: 5s, do: [{ stop: vault-1 }] }
      - { when: "first[2].shares", after: 5s, do: [{ unseal: vault-2 }] }
      - { when: quorum_start_node, after: 5s, do: [{ start: [vault-0, vault-1] }] }
      - { when: "quorum_each[0].quorum_key_shares", after: 5s, do: [{ unseal: vault-0 }] }
      - { when: "rest[0].open", after: 5s, do: [{ stop: vault-1 }] }
      - { when: full_start_node, after: 5s, do: [{ start: vault-1 }, { unseal: vault-1 }] }
    people:
      - &findings { at: findings, confirm: true }
      - &storage { at: storage, answer: "no" }
      - &cut_off { at: cut_off, confirm: true }
      - &no_list { at: which_list, answer: none }
      - &no_prefix { at: prefix, answer: none }
      - &by_hand { at: by_hand, confirm: true }
      - &credentials { at: credentials, confirm: true }
      - &let_in { at: let_in, confirm: true }
    expect: { reaches: [quorum_start_node, by_hand, "rest[0].open", full_start_node], outcome: resolved }

  - name: a failing KMS is restored before the first leader
    cluster: { seal: awskms, nodes: 1, faults: [{ seal: vault-0 }, { kms: down }] }
    changes:
      - { when: quorum_restore_kms, do: [{ kms: up }] }
      - { when: "quorum_restart[0].quorum_again", after: 5s, do: [{ stop: vault-0 }, { start: vault-0 }] }
    people:
      - *findings
      - *storage
      - *cut_off
      - { at: "first[0].start", skip: it stays sealed }
      - { at: quorum_works, answer: false }
      - { at: quorum_restore_kms, confirm: true }
      - *no_list
      - *no_prefix
      - *by_hand
      - *credentials
      - *let_in
    expect: { failures: [{ step: quorum_settle, reason: timeout }], outcome: resolved }

  - name: an empty node is replaced after the revocations, and before clients return
    cluster: { faults: [{ empty: vault-2 }, { seal: [vault-0, vault-1] }] }
    changes:
      - { when: "first[0].shares", after: 5s, do: [{ unseal: [vault-0, vault-1] }] }
      - { when: full_joined, after: 5s, do: [{ empty: vault-2 }, { join: vault-2 }, { unseal: vault-2 }] }
    people:
      - *findings
      - *storage
      - *cut_off
      - *no_list
      - *no_prefix
      - *by_hand
      - { at: full_join_empty, skip: it does not join }
      - { at: full_gone, confirm: true }
      - { at: full_remove, by: [approver, second], approve: prod }
      - { at: full_replace, answer: replace }
      - { at: full_joined, answer: prod }
      - *credentials
      - *let_in
    expect:
      calls: [vault.raft-remove-peer on vault-0]
      gates: [{ step: full_remove, outcome: agreed }]
      failures: [{ step: full_settle, reason: timeout }]
      outcome: resolved

  - name: what was answered and revoked is not asked for again after a recovery
    cluster: { seal: awskms, faults: [] }
    changes:
      - { when: revoke_prefix, is: ended, nth: 1, do: &outage [{ stop: [vault-1, vault-2] }] }
      - { when: quorum_start_node, after: 5s, do: &back [{ start: [vault-1, vault-2] }] }
      - { when: let_in, is: ended, nth: 1, do: *outage }
      - { when: full_start_node, after: 5s, do: *back }
    people:
      - *findings
      - *storage
      - *cut_off
      - *no_list
      - { at: prefix, answer: database/creds/readonly }
      - { at: revoke_prefix, by: [approver, second], approve: prod }
      - *by_hand
      - *credentials
      - *let_in
    expect:
      calls: [vault.revoke-prefix on vault-0]
      gates: [{ step: revoke_prefix, outcome: agreed }]
      outcome: resolved
      saysNot: [has revoked nothing]

  - name: a quorum that is lost during the election is recovered
    cluster: { faults: [] }
    changes: [{ when: led, do: *outage }]
    people: [*findings, *storage, *cut_off, { at: quorum_start_node, abort: not tonight }]
    expect: { failures: [{ step: led, reason: timeout }], outcome: aborted }

  - name: no standby is restarted without a leader
    cluster: { faults: *lost }
    changes: [{ when: "standbys[0].reload", after: 5s, do: *outage }]
    people:
      - *findings
      - { at: storage, answer: "yes" }
      - *cut_off
      - *no_list
      - *no_prefix
      - *by_hand
      - { at: rotate, by: approver, approve: true }
      - { at: full_start_node, abort: not tonight }
    expect:
      calls: [vault.rotate-keyring on vault-0]
      gates: [{ step: rotate, outcome: agreed }]
      neverReaches: ["standbys[1].reload"]
      outcome: aborted

  - name: a sidecar unseals without the key holders, and the operator is resumed last
    cluster:
      &bank_vaults {
        faults: [],
        kubernetes: { replicas: 0, owner: vault.vault.banzaicloud.com/vault, unsealer: bank-vaults },
      }
    changes: [{ when: by_sidecar, after: 5s, do: [{ unseal: [vault-0, vault-1, vault-2] }] }]
    people:
      - { at: findings, confirm: true }
      - { at: storage, answer: "no" }
      - { at: cut_off, confirm: true }
      - { at: scale_up, by: [approver, second], approve: true }
      - { at: which_list, answer: none }
      - { at: prefix, answer: none }
      - { at: by_hand, confirm: true }
      - { at: credentials, confirm: true }
      - { at: let_in, confirm: true }
      - { at: resume_operator, confirm: true }
    expect:
      {
        neverReaches: [first.shares],
        calls: [scale to 3],
        gates: [{ step: scale_up, outcome: agreed }],
        outcome: resolved,
      }

  - name: the key holders stand in for a sidecar that fails, and a stopped operator is not resolved
    cluster: *bank_vaults
    changes: [{ when: "first[0].shares", after: 5s, do: [{ unseal: [vault-0, vault-1, vault-2] }] }]
    people:
      - { at: findings, confirm: true }
      - { at: storage, answer: "no" }
      - { at: cut_off, confirm: true }
      - { at: scale_up, by: [approver, second], approve: true }
      - { at: which_list, answer: none }
      - { at: prefix, answer: none }
      - { at: by_hand, confirm: true }
      - { at: credentials, confirm: true }
      - { at: let_in, confirm: true }
      - { at: resume_operator, skip: later }
    expect:
      calls: [scale to 3]
      gates: [{ step: scale_up, outcome: agreed }]
      failures: [{ step: by_sidecar, reason: timeout }]
      says: [normally unseals its pod]
      outcome: stopped

  - name: clients stay out beside a frozen node that nobody stops
    cluster: &frozen { faults: [{ freeze: vault-2 }] }
    people:
      - &found { at: findings, confirm: true }
      - &no_storage { at: storage, answer: "no" }
      - &cut_off { at: cut_off, confirm: true }
      - &no_list { at: which_list, answer: none }
      - &no_prefix { at: prefix, answer: none }
      - &revoked { at: by_hand, confirm: true }
      - &no_cause { at: full_cause, skip: its host is away }
      - &go_on { at: full_go_on, answer: false }
      - &changed { at: credentials, confirm: true }
      - { at: stop_stale, skip: its host is away }
    expect:
      neverReaches: [let_in]
      failures: &unreachable [{ step: "rest[0].its_seal", reason: timeout }]
      outcome: stopped
      says: [revoked tokens may still work on vault-2]

  - name: an abort beside a frozen node does not say how to let clients in
    cluster: *frozen
    people: [*found, *no_storage, *cut_off, { at: which_list, abort: tomorrow }]
    expect:
      {
        outcome: aborted,
        says: [revoked tokens may still work on vault-2],
        saysNot: ["To let clients in again, on every node"],
      }

  - name: clients come in once the frozen node is stopped
    cluster: *frozen
    changes: [{ when: stop_stale, do: [{ stop: vault-2 }] }]
    people:
      - *found
      - *no_storage
      - *cut_off
      - *no_list
      - *no_prefix
      - *revoked
      - *no_cause
      - *go_on
      - *changed
      - { at: stop_stale, confirm: true }
      - { at: let_in, confirm: true }
    expect: { failures: *unreachable, outcome: stopped, says: [2 of 3 nodes are unsealed] }

  - name: a new seal ends the reopening
    changes: [{ when: "first[0].shares", after: 5s, do: [{ otherRun: sealing }] }]
    people: [*found, *no_storage, *cut_off]
    expect: { outcome: stopped, says: [bob is sealing prod again, start this runbook again] }
