# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: upgrade
inputs: { cluster: prod, version: 2.7.2, snapshot: before-2.7.2.snap }
cluster: { version: 2.6.2, snapshots: [] }
tests:
  - name: an upgrade that somebody gave up after the first standby is finished, the leader last, and all of it is proven
    cluster: { faults: [{ upgrade: { vault-1: 2.7.2 } }, { unseal: vault-1 }] }
    changes:
      - { when: "rolling[0].swap", after: 4s, do: [{ upgrade: { vault-2: 2.7.2 } }] }
      - { when: "rolling[0].unseal", after: 4s, do: [{ unseal: vault-2 }] }
      - { when: "rolling[1].stop_leader", after: 4s, do: [{ stop: vault-0 }] }
      - { when: "rolling[1].swap_leader", after: 4s, do: [{ upgrade: { vault-0: 2.7.2 } }] }
      - { when: "rolling[1].unseal", after: 4s, do: [{ unseal: vault-0 }] }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, approve: true }
      - { at: "rolling[1].stop_leader", answer: continue }
    expect:
      reaches: [mounts]
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, danger: reversible, outcome: agreed }]
      outcome: resolved
      says:
        - "Already at 2.7.2: vault-1."
        - "*every* release after 2.6.2, up to 2.7.2"
        - Have 3 key holders ready
        - Point of no return
        - Do not use `step-down`
        - Keep `before-2.7.2.snap`
      commands: ["./bao version | grep 'v2.7.2[ ,]' && systemctl stop openbao && install -m 0755 ./bao /usr/bin/"]
      cluster: { leader: vault-1, sealed: [] }

  - name: a rollback is open, so nothing is upgraded
    cluster: { runs: [{ runbook: rollback-upgrade, age: 5m, outcome: open }] }
    expect: { neverReaches: [rehearsed], outcome: stopped, says: [sealwatch follow earlier-0] }

  - name: all are upgraded already
    inputs: { version: 2.6.2 }
    expect: { reaches: [needed], neverReaches: [rehearsed], outcome: resolved, says: [Every node is at 2.6.2 already.] }

  - name: nodes that unseal themselves need no key holders, and a deleted pod comes back upgraded at once
    cluster: &leaderIsLeft { seal: awskms, faults: [{ upgrade: { vault-1: 2.7.2 } }, { upgrade: { vault-2: 2.7.2 } }] }
    changes:
      - { when: "rolling[0].stop_leader", after: 4s, do: [{ upgrade: { vault-0: 2.7.2 } }] }
    people: &prepared
      - { at: rehearsed, confirm: true }
      - { at: snapshot, approve: true }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[0].stop_leader", answer: continue }
    expect:
      reaches: ["rolling[0].stop_leader", "rolling[0].swap_leader"]
      neverReaches: [rolling.swap, rolling.unseal]
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      outcome: resolved
      says: ["Every node runs 2.7.2"]
      saysNot: [key holders ready, key holders run]

  - name: a new node of HashiCorp's leads already, so a snapshot taken now would be no way back, and no leader is shut down
    inputs: { version: 1.21.2 }
    cluster:
      {
        product: vault,
        version: 1.21.1,
        seal: awskms,
        faults: [{ upgrade: { vault-1: 1.21.2 } }, { stop: vault-0 }, { start: vault-0 }],
      }
    changes:
      - { when: "rolling[0].swap", after: 4s, do: [{ upgrade: { vault-0: 1.21.2 } }] }
      - { when: "rolling[1].swap", after: 4s, do: [{ upgrade: { vault-2: 1.21.2 } }] }
    people:
      - { at: rehearsed, skip: no copy can be had }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[1].works", answer: "yes" }
    expect:
      reaches: ["rolling[0].swap", "rolling[1].swap"]
      neverReaches:
        [
          snapshot,
          rolling.can_lead,
          rolling.stop_leader,
          rolling.elected,
          rolling.took_over,
          rolling.new_leads,
          rolling.swap_leader,
        ]
      outcome: resolved
      says: ["`vault-1` is already active with 1.21.2"]
      commands:
        - "./vault version | grep 'v1.21.2[ ,]' && systemctl stop vault && install -m 0755 ./vault /usr/bin/"
        - setcap cap_ipc_lock=+ep /usr/bin/vault
      cluster: { leader: vault-1 }

  - name: nobody wants the snapshot, so it is said that there is no way back, and the run is given up
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, reject: the disk there is small }
      - { at: snapshot, skip: the nightly one must do }
      - { at: "rolling[0].swap", abort: not without a snapshot }
    expect:
      neverReaches: [rolling.stop_leader]
      gates: [{ step: snapshot, outcome: rejected }]
      failures: [{ step: snapshot, reason: refused }]
      outcome: aborted
      says: [This run took no backup, All nodes run the same version.]

  - name: the name of the snapshot is taken, which is said before anybody is asked
    cluster: { snapshots: [before-2.7.2.snap] }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, abort: another name is wanted }
    expect:
      neverReaches: [rolling.swap]
      failures: [{ step: snapshot, reason: refused }]
      outcome: aborted
      says: ["before-2.7.2.snap is there already: choose another name"]

  - name: nobody comes for the snapshot, and then the leader changes under the approval
    cluster: { seal: awskms }
    changes: [{ when: snapshot, is: agreed, do: [{ upgrade: { vault-0: 2.6.2 } }] }]
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, expire: true }
      - { at: snapshot, retry: true }
      - { at: snapshot, approve: true }
      - { at: snapshot, abort: somebody restarts nodes }
    expect:
      neverReaches: [rolling.swap]
      gates:
        [{ step: snapshot, outcome: expired }, { step: snapshot, outcome: voided }, { step: snapshot, outcome: voided }]
      failures: [{ step: snapshot, reason: refused }]
      outcome: aborted

  - name: a second node dies while the first is stopped; both are started, and the same run finishes
    inputs: { stable: 2s }
    cluster: { seal: awskms }
    changes:
      - { when: "rolling[0].swap", after: 4s, do: [{ stop: [vault-1, vault-2] }] }
      - {
          when: "rolling[0].recovery.start_node",
          after: 4s,
          do: [{ upgrade: { vault-1: 2.7.2 } }, { start: vault-2 }, { lead: vault-0 }],
        }
      - { when: "rolling[1].swap", after: 4s, do: [{ upgrade: { vault-2: 2.7.2 } }] }
      - { when: "rolling[2].stop_leader", after: 4s, do: [{ upgrade: { vault-0: 2.7.2 } }] }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, approve: true }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[1].works", answer: "yes" }
      - { at: "rolling[2].works", answer: "yes" }
      - { at: "rolling[2].stop_leader", answer: continue }
    expect:
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      outcome: resolved
      says: [prod is down, "Run this on vault-1, vault-2", even if it is not 2.7.2, Keep `before-2.7.2.snap`]
      saysNot: [this runbook again]

  - name: of five, one more may be lost, and the turn begins again after the recovery
    inputs: { stable: 2s }
    cluster: { nodes: 5, seal: awskms }
    changes:
      - { when: "rolling[0].swap", after: 4s, do: [{ stop: [vault-1, vault-2] }] }
      - { when: "rolling[0].recovery.start_node", after: 4s, do: [{ start: [vault-1, vault-2] }] }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, approve: true }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[0].swap", after: 1m, abort: enough for tonight }
    expect:
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      outcome: aborted
      reaches: ["rolling[0].stays_healthy"]
      neverReaches: ["rolling[1].swap"]
      saysNot: [prod is down]

  - name: a node that only we cannot reach is waited for
    inputs: { stable: 2s }
    cluster: { seal: awskms }
    changes:
      - { when: "rolling[0].swap", after: 4s, do: [{ isolate: vault-2 }, { upgrade: { vault-1: 2.7.2 } }] }
      - { when: "rolling[0].recovery.start_node", after: 4s, do: [{ reconnect: vault-2 }] }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, approve: true }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[1].works", answer: "yes" }
      - { at: "rolling[1].swap", abort: enough for tonight }
    expect:
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      outcome: aborted
      says: ["At 2.7.2: vault-1.", Versions are mixed]

  - name: another node is lost while the new one is watched
    inputs: { stable: 2s }
    cluster: { seal: awskms }
    changes:
      - { when: "rolling[0].swap", after: 4s, do: [{ upgrade: { vault-1: 2.7.2 } }] }
      - { when: "rolling[0].calm", do: [{ stop: vault-2 }] }
      - { when: "rolling[0].recovery.start_node", after: 4s, do: [{ start: vault-2 }] }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, approve: true }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[1].works", answer: "yes" }
      - { at: "rolling[1].swap", abort: enough for tonight }
    expect:
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      outcome: aborted
      says: [Run this on vault-2]

  - name: a node stays behind, and none is touched until it has caught up
    inputs: { stable: 2s }
    cluster: { seal: awskms }
    changes:
      - { when: plan, do: [{ lag: vault-1 }] }
      - { when: "rolling[0].recovery.cause", after: 4s, do: [{ catchUp: vault-1 }] }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, approve: true }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[0].swap", abort: enough for tonight }
    expect:
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      outcome: aborted
      reaches: ["rolling[0].recovery.cause"]

  - name: an old node takes over from the leader, and gets its turn in a second pass
    inputs: { stable: 2s }
    cluster: *leaderIsLeft
    changes:
      - { when: "rolling[0].stop_leader", after: 4s, do: [{ upgrade: { vault-1: 2.6.2 } }, { stop: vault-0 }] }
      - { when: "rolling[0].swap_leader", after: 4s, do: [{ upgrade: { vault-0: 2.7.2 } }] }
      - { when: "proof", do: [{ lead: vault-2 }] }
      - { when: "rolling[0].swap", after: 4s, do: [{ upgrade: { vault-1: 2.7.2 } }] }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, approve: true }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[0].stop_leader", answer: continue }
      - { at: "rolling[0].works", answer: "yes" }
    expect:
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      outcome: resolved
      says: [An old node took over, Do not stop it now]

  - name: people do not stop the active node, so nothing is installed on it
    cluster: *leaderIsLeft
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, approve: true }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[0].stop_leader", answer: continue }
      - { at: "rolling[0].stop_leader", skip: later }
    expect:
      neverReaches: [rolling.took_over, rolling.swap_leader]
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      outcome: stopped
      says: ["`vault-0` was not upgraded."]

  - name: somebody upgrades the leader meanwhile, and the turn that is left over does nothing
    cluster: { seal: awskms, faults: [{ upgrade: { vault-1: 2.7.2 } }] }
    changes:
      - { when: "rolling[0].swap", after: 4s, do: [{ upgrade: { vault-2: 2.7.2 } }] }
      - { when: "rolling[0].calm", do: [{ upgrade: { vault-0: 2.7.2 } }] }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, approve: true }
      - { at: "rolling[0].works", answer: "yes" }
    expect:
      reaches: ["rolling[0].swap"]
      neverReaches: [rolling.stop_leader]
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      outcome: resolved

  - name: somebody finished it while the notes were read
    cluster: { seal: awskms }
    changes:
      - when: rehearsed
        do: [{ upgrade: { vault-1: 2.7.2 } }, { upgrade: { vault-2: 2.7.2 } }, { upgrade: { vault-0: 2.7.2 } }]
    people: [{ at: rehearsed, confirm: true }, { at: snapshot, approve: true }]
    expect:
      neverReaches: [rolling.seal, rolling.back]
      calls: [vault.snapshot-save on vault-1]
      gates: [{ step: snapshot, outcome: agreed }]
      outcome: resolved

  - name: nobody unseals the new standby, so nothing else is touched
    inputs: { stable: 2s }
    cluster: {}
    changes:
      - { when: "rolling[0].swap", after: 4s, do: [{ upgrade: { vault-1: 2.7.2 } }] }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, approve: true }
      - { at: "rolling[0].unseal", skip: nobody wakes up }
      - { at: "rolling[0].recovery.each[0].key_shares", abort: enough for tonight }
    expect:
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      outcome: aborted
      says: [Versions are mixed]
      cluster: { sealed: [vault-1] }

  - name: a standby that nobody upgraded is not taken for one
    cluster: { seal: awskms }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, approve: true }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[0].swap", skip: it is done I think }
      - { at: "rolling[0].back", after: 6m, abort: it is not }
    expect:
      neverReaches: [rolling.unseal]
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      failures: [{ step: "rolling[0].back", reason: timeout }]
      outcome: aborted
      says: [All nodes run the same version.]

  - name: OpenBao 2.7 does not load a mount whose plugin was said to be there
    cluster: { faults: [{ mount: ldap }] }
    changes:
      - when: rehearsed
        do: [{ upgrade: { vault-0: 2.7.2, vault-1: 2.7.2, vault-2: 2.7.2 } }, { unseal: [vault-0, vault-1, vault-2] }]
    people:
      - { at: plugins, answer: yes }
      - { at: rehearsed, after: 1m, confirm: true }
      - { at: snapshot, approve: true }
    expect:
      calls: [vault.snapshot-save on vault-1]
      gates: [{ step: snapshot, outcome: agreed }]
      outcome: stopped
      says: [auth/ldap/ did not load on 2.7.2]

  - name: OpenBao 2.7 runs everywhere, and a second run still finds the mount that did not load
    cluster: { version: 2.7.2, faults: [{ mount: ldap }] }
    expect: { outcome: stopped, says: ["Not fixed: auth/ldap/ did not load."] }

  - name: the old leader stays until a problem that forbids a change of the leader is fixed
    inputs: { stable: 2s }
    cluster: *leaderIsLeft
    changes:
      - { when: "rolling[0].can_lead", do: [{ audit: fails }] }
      - { when: "rolling[0].recovery.cause", after: 4s, do: [{ audit: works }] }
      - { when: "rolling[0].stop_leader", after: 4s, do: [{ upgrade: { vault-0: 2.7.2 } }] }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, approve: true }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[0].stop_leader", answer: continue }
    expect:
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      outcome: resolved
      reaches: ["rolling[0].recovery.cause"]

  - name: a standby dies with the old leader, which is started only with the new version
    inputs: { stable: 2s }
    cluster: *leaderIsLeft
    changes:
      - { when: "rolling[0].stop_leader", after: 4s, do: [{ stop: [vault-2, vault-0] }] }
      - { when: "rolling[0].recovery.start_node", after: 4s, do: [{ start: vault-2 }, { upgrade: { vault-0: 2.7.2 } }] }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, approve: true }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[0].stop_leader", answer: continue }
    expect:
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      outcome: resolved
      says: [Do not start any version but 2.7.2]
      neverReaches: [rolling.rescue]

  - name: leadership moves before the leader is stopped, so it is upgraded as a standby
    inputs: { stable: 2s }
    cluster: *leaderIsLeft
    changes:
      - { when: "rolling[0].stop_leader", after: 4s, do: [{ lead: vault-1 }] }
      - { when: "rolling[0].swap", after: 4s, do: [{ upgrade: { vault-0: 2.7.2 } }] }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, approve: true }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[0].stop_leader", answer: continue }
    expect:
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      outcome: resolved
      neverReaches: [rolling.swap_leader]

  - name: the standby whose turn it is becomes active, so another goes first
    inputs: { stable: 2s }
    cluster: { seal: awskms }
    changes:
      - { when: "rolling[0].swap", after: 4s, do: [{ lead: vault-1 }] }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, approve: true }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[0].swap", after: 1m, abort: enough for tonight }
    expect:
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      outcome: aborted
      says: [on the standby `vault-0`]

  - name: nodes are down at the start, and before the backup, the plan and a turn
    inputs: { stable: 2s }
    cluster: { seal: awskms, faults: [{ upgrade: { vault-1: 2.7.2, vault-2: 2.7.2 } }, { stop: vault-2 }] }
    changes:
      - { when: "first_recovery.start_node", after: 4s, do: [{ start: vault-2 }] }
      - { when: "saving_stop", do: [{ stop: vault-2 }] }
      - { when: "backup_recovery.start_node", after: 4s, do: [{ start: vault-2 }] }
      - { when: "planning_stop", do: [{ stop: vault-2 }] }
      - { when: "last_recovery.start_node", after: 4s, do: [{ start: vault-2 }] }
      - { when: "rolling[0].queue_stop", do: [{ stop: vault-2 }] }
      - { when: "rolling[0].recovery.start_node", after: 4s, do: [{ start: vault-2 }] }
      - { when: "rolling[0].stop_leader", after: 4s, do: [{ upgrade: { vault-0: 2.7.2 } }] }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, approve: true }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[0].stop_leader", answer: continue }
    expect:
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      outcome: resolved

  - name: a problem that is left after a recovery is judged by the upgrade
    cluster:
      seal: awskms
      runs: [{ runbook: rotate-keyring, age: 1m, outcome: failed, called: [vault.rotate-keyring], interrupted: true }]
      faults: [{ upgrade: { vault-1: 2.7.2, vault-2: 2.7.2 } }, { stop: vault-2 }]
    changes: [{ when: "first_recovery.start_node", after: 4s, do: [{ start: vault-2 }] }]
    expect: { reaches: [first_recovery, problems], outcome: stopped, says: [Do not upgrade now] }

  - name: a node dies before the checklist, and again before the proof
    inputs: { stable: 2s }
    cluster: *leaderIsLeft
    changes:
      - { when: "checklist_stop", do: [{ stop: vault-2 }] }
      - { when: "first_recovery.start_node", after: 4s, do: [{ start: vault-2 }] }
      - { when: "rolling[0].stop_leader", after: 4s, do: [{ upgrade: { vault-0: 2.7.2 } }] }
      - { when: "verification_stop", do: [{ stop: vault-2 }] }
      - { when: "last_recovery.start_node", after: 4s, do: [{ start: vault-2 }] }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, approve: true }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[0].stop_leader", answer: continue }
    expect:
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      outcome: resolved
      reaches: [mounts]

  - name: a dry run ends by itself while a node is down
    dryRun: true
    cluster: { faults: [{ stop: vault-2 }] }
    expect: { outcome: planned, says: [vault-2] }

  - name: a dry run plans every node
    dryRun: true
    expect: { outcome: planned, reaches: ["rolling[0].swap"] }

  - name: on Kubernetes the rollout is paused, again after helm put it back, and the pods are evicted, the leader last
    cluster: { faults: [{ upgrade: { vault-1: 2.7.2 } }, { unseal: vault-1 }], kubernetes: { strategy: RollingUpdate } }
    changes:
      - { when: image, after: 4s, do: [{ kubernetes: { version: 2.7.2, strategy: RollingUpdate } }] }
      - { when: "rolling[0].unseal", after: 4s, do: [{ unseal: vault-2 }] }
      - { when: "rolling[1].unseal", after: 4s, do: [{ unseal: vault-0 }] }
    people:
      - { at: pause, by: approver, approve: true }
      - { at: rehearsed, confirm: true }
      - { at: snapshot, by: approver, approve: true }
      - { at: "rolling[0].pause_again", by: approver, approve: true }
      - { at: "rolling[0].restart", by: approver, approve: true }
      - { at: "rolling[1].restart", by: approver, approve: true }
      - { at: resume, by: approver, approve: true }
    expect:
      reaches: ["rolling[0].unseal", "rolling[1].unseal"]
      neverReaches:
        [rolling.stop_leader, rolling.swap_leader, "rolling[1].on_delete", "rolling[0].on_delete", "rolling[0].new_pod"]
      calls:
        [pause-rollout, vault.snapshot-save on vault-0, pause-rollout, evict vault-2, evict vault-0, resume-rollout]
      gates:
        - { step: pause, outcome: agreed }
        - { step: snapshot, outcome: agreed }
        - { step: "rolling[0].pause_again", outcome: agreed }
        - { step: "rolling[0].restart", outcome: agreed }
        - { step: "rolling[1].restart", outcome: agreed }
        - { step: resume, outcome: agreed }
      outcome: resolved
      says:
        - Kubernetes is replacing
        - a rollback loses every write
        - "Every node runs 2.7.2"
      saysNot: [systemctl]

  - name: on Kubernetes people do by hand what is rejected, not approved in time, or not in the Role
    cluster:
      {
        seal: awskms,
        faults: [{ upgrade: { vault-1: 2.7.2, vault-2: 2.7.2 } }],
        kubernetes: { version: 2.7.2, strategy: RollingUpdate },
      }
    changes:
      - { when: pause, is: agreed, do: [{ kubernetes: { deny: [patch statefulsets] } }] }
      - { when: "rolling[0].pause_again", do: [{ kubernetes: { deny: [] } }] }
      - { when: "rolling[0].pause_again", is: agreed, do: [{ kubernetes: { deny: [patch statefulsets] } }] }
      - { when: "rolling[0].on_delete", after: 4s, do: [{ kubernetes: { strategy: OnDelete, paused: true } }] }
      - { when: "rolling[0].restart", is: agreed, do: [{ kubernetes: { deny: [create pods/eviction] } }] }
      - { when: "rolling[0].stop_leader", after: 4s, do: [{ kubernetes: { recreate: [vault-0] } }] }
      - { when: resume, is: agreed, do: [{ kubernetes: { deny: [patch statefulsets] } }] }
    people:
      - { at: pause, by: approver, approve: true }
      - { at: pause, retry: true }
      - { at: pause, skip: we do it by hand }
      - { at: rehearsed, confirm: true }
      - { at: snapshot, by: approver, approve: true }
      - { at: "rolling[0].pause_again", reject: not yet }
      - { at: "rolling[0].pause_again", retry: true }
      - { at: "rolling[0].pause_again", expire: true }
      - { at: "rolling[0].pause_again", retry: true }
      - { at: "rolling[0].pause_again", by: approver, approve: true }
      - { at: "rolling[0].pause_again", retry: true }
      - { at: "rolling[0].pause_again", skip: we do it by hand }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[0].restart", by: approver, approve: true }
      - { at: "rolling[0].restart", retry: true }
      - { at: "rolling[0].restart", skip: we do it by hand }
      - { at: "rolling[0].stop_leader", answer: continue }
      - { at: resume, reject: not yet }
      - { at: resume, retry: true }
      - { at: resume, expire: true }
      - { at: resume, retry: true }
      - { at: resume, by: approver, approve: true }
      - { at: resume, retry: true }
      - { at: resume, skip: we do it by hand }
    expect:
      reaches: ["rolling[0].same_pod", "rolling[0].same_turn", "rolling[0].stop_leader", "rolling[0].swap_leader"]
      neverReaches: [image, rolling.started, rolling.unseal]
      calls: [vault.snapshot-save on vault-0]
      gates:
        - { step: pause, outcome: voided }
        - { step: snapshot, outcome: agreed }
        - { step: "rolling[0].pause_again", outcome: rejected }
        - { step: "rolling[0].pause_again", outcome: expired }
        - { step: "rolling[0].pause_again", outcome: voided }
        - { step: "rolling[0].restart", outcome: voided }
        - { step: resume, outcome: rejected }
        - { step: resume, outcome: expired }
        - { step: resume, outcome: voided }
      failures:
        - { step: pause, reason: refused }
        - { step: pause, reason: refused }
        - { step: "rolling[0].pause_again", reason: refused }
        - { step: "rolling[0].pause_again", reason: refused }
        - { step: "rolling[0].pause_again", reason: refused }
        - { step: "rolling[0].pause_again", reason: refused }
        - { step: "rolling[0].restart", reason: refused }
        - { step: "rolling[0].restart", reason: refused }
        - { step: resume, reason: refused }
        - { step: resume, reason: refused }
        - { step: resume, reason: refused }
        - { step: resume, reason: refused }
      outcome: resolved
      says:
        - "The StatefulSet keeps the update strategy `OnDelete`."
      saysNot: [systemctl]

  - name: a pod that somebody else made anew while its gate was open is not restarted again
    cluster: { seal: awskms, faults: [{ upgrade: { vault-1: 2.7.2 } }], kubernetes: { version: 2.7.2 } }
    changes:
      - { when: "rolling[0].restart", is: gate, do: [{ kubernetes: { recreate: [vault-2] } }] }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, by: approver, approve: true }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[0].restart", by: approver, approve: true }
      - { at: "rolling[0].restart", skip: it is refused }
      - { at: "rolling[1].works", answer: "yes" }
      - { at: "rolling[1].restart", abort: enough for tonight }
    expect:
      reaches: ["rolling[0].same_pod"]
      neverReaches: [rolling.swap]
      calls: [vault.snapshot-save on vault-0]
      gates:
        - { step: snapshot, outcome: agreed }
        - { step: "rolling[0].restart", outcome: voided }
        - { step: "rolling[1].restart", outcome: voided }
      failures:
        - { step: "rolling[0].restart", reason: refused }
      outcome: aborted
      says:
        - "Do not restart it again."

  - name: nor is a pod that was made anew just before the run read it
    cluster: { seal: awskms, faults: [{ upgrade: { vault-1: 2.7.2 } }], kubernetes: { version: 2.7.2 } }
    changes:
      - { when: "rolling[0].pod", do: [{ kubernetes: { recreate: [vault-2] } }] }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, by: approver, approve: true }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[1].works", answer: "yes" }
      - { at: "rolling[1].restart", abort: enough for tonight }
    expect:
      neverReaches: [rolling.swap]
      calls: [vault.snapshot-save on vault-0]
      gates:
        - { step: snapshot, outcome: agreed }
        - { step: "rolling[1].restart", outcome: voided }
      outcome: aborted
      says:
        - "has the StatefulSet's image already"

  - name: a standby that leads by now is not left to people to restart, also while the API server is away
    cluster:
      { seal: awskms, faults: [{ upgrade: { vault-1: 2.7.2 } }], kubernetes: { version: 2.7.2, maxUnavailable: 0 } }
    changes:
      - { when: "rolling[0].same_pod", do: [{ kubernetes: { api: down } }, { lead: vault-2 }] }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, by: approver, approve: true }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[0].budget", after: 3m, skip: the budget is wrong }
      - { at: "rolling[0].restart", skip: we delete it }
      - { at: "rolling[0].template", abort: the API server is unreachable }
    expect:
      reaches: ["rolling[0].same_turn"]
      neverReaches: [rolling.swap]
      calls: [vault.snapshot-save on vault-0]
      gates:
        - { step: snapshot, outcome: agreed }
      failures:
        - { step: "rolling[0].budget", reason: timeout }
        - { step: "rolling[0].restart", reason: refused }
        - { step: "rolling[0].same_pod", reason: unreachable }
        - { step: "rolling[0].template", reason: unreachable }
      outcome: aborted
      says:
        - "forbids the eviction"
        - "Do not restart `vault-2` now."

  - name: no pod is restarted while the StatefulSet has the image of another version
    cluster: { seal: awskms, faults: [{ upgrade: { vault-1: 2.7.2 } }], kubernetes: {} }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, by: approver, approve: true }
      - { at: image, skip: it is applied }
    expect:
      neverReaches: [rolling.swap]
      calls: [vault.snapshot-save on vault-0]
      gates:
        - { step: snapshot, outcome: agreed }
      outcome: stopped
      says:
        - "it would come back with 2.6.2"

  - name: an installation that only reads gives people the commands
    cluster:
      {
        seal: awskms,
        faults: [{ upgrade: { vault-1: 2.7.2 } }],
        kubernetes: { version: 2.7.2, strategy: RollingUpdate, readOnly: true },
      }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, by: approver, approve: true }
      - { at: "rolling[0].on_delete", skip: later }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[0].swap", abort: tomorrow }
    expect:
      neverReaches: [rolling.budget, rolling.stop_leader, "rolling[0].announce", "rolling[0].same_pod"]
      calls: [vault.snapshot-save on vault-0]
      gates:
        - { step: snapshot, outcome: agreed }
      outcome: aborted
      says:
        - "bypasses the disruption budget"
        - "any pod that is recreated is upgraded"
      saysNot: [systemctl]

  - name: a new pod that does not start is shown with the end of its log
    cluster:
      {
        seal: awskms,
        faults: [{ upgrade: { vault-1: 2.7.2 } }],
        kubernetes: { version: 2.7.2, broken: [vault-2], log: [unknown setting] },
      }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, by: approver, approve: true }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[0].restart", by: approver, approve: true }
      - { at: "rolling[0].recovery.start_node", abort: we go back }
    expect:
      neverReaches: [rolling.same_pod]
      calls: [vault.snapshot-save on vault-0, evict vault-2]
      gates:
        - { step: snapshot, outcome: agreed }
        - { step: "rolling[0].restart", outcome: agreed }
      failures:
        - { step: "rolling[0].started", reason: timeout }
      outcome: aborted
      says:
        - "CrashLoopBackOff"
        - "unknown setting"

  - name: on PostgreSQL the storage is backed up, then the standby is upgraded, then the leader
    cluster: { storage: postgresql, nodes: 2 }
    changes: &two_nodes
      - { when: "rolling[0].swap", after: 4s, do: [{ upgrade: { vault-1: 2.7.2 } }, { unseal: vault-1 }] }
      - { when: "rolling[1].stop_leader", after: 4s, do: [{ stop: vault-0 }] }
      - { when: "rolling[1].swap_leader", after: 4s, do: [{ upgrade: { vault-0: 2.7.2 } }, { unseal: vault-0 }] }
    people:
      - { at: rehearsed, confirm: true }
      - { at: storage_backup, confirm: true }
      - { at: "rolling[1].stop_leader", answer: continue }
    expect:
      calls: []
      outcome: resolved
      says: ["last: vault-1, vault-0."]
      saysNot: [autopilot, took no backup]

  - name: on Consul the backup is left out
    cluster: { storage: consul, nodes: 2 }
    changes: *two_nodes
    people:
      - { at: rehearsed, confirm: true }
      - { at: storage_backup, skip: its snapshot agent has just run }
      - { at: "rolling[1].stop_leader", answer: continue }
    expect: { outcome: resolved, says: [A rollback needs a backup of consul] }

  - name: the order to stop the leader is withdrawn while a standby is down, and comes back with it
    cluster: *leaderIsLeft
    changes:
      - { when: "rolling[0].stop_leader", after: 4s, do: [{ stop: vault-2 }] }
      - { when: "rolling[0].stop_leader", after: 1m, do: [{ start: vault-2 }] }
      - { when: "rolling[0].stop_leader", after: 2m, do: [{ stop: vault-0 }] }
      - { when: "rolling[0].swap_leader", after: 4s, do: [{ upgrade: { vault-0: 2.7.2 } }] }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, approve: true }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[0].stop_leader", answer: continue }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[0].stop_leader", answer: continue }
    expect:
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      outcome: resolved
      says: [Point of no return, Run this on vault-2]
      saysNot: [An old node took over]

  - name: the former leader does not start at first
    inputs: { stable: 2s }
    cluster: *leaderIsLeft
    changes:
      - { when: "rolling[0].stop_leader", after: 4s, do: [{ stop: vault-0 }] }
      - { when: "rolling[0].recovery.start_node", after: 4s, do: [{ upgrade: { vault-0: 2.7.2 } }] }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, approve: true }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[0].stop_leader", answer: continue }
      - { at: "rolling[0].swap_leader", skip: it exits again }
    expect:
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      outcome: resolved
      says: [Do not start any version but 2.7.2]

  - name: people skip the last standby, so the upgrade is not finished
    inputs: { stable: 2s }
    cluster: *leaderIsLeft
    changes:
      - { when: "plan", do: [{ lead: vault-1 }] }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, approve: true }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[0].swap", skip: later }
      - { at: "rolling[0].back", skip: later }
    expect:
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      outcome: stopped
      says: [The upgrade is not finished.]

  - name: the snapshot gets a name by itself, and the stop depends on the new binary
    inputs: { snapshot: "" }
    people: [{ at: rehearsed, confirm: true }, { at: snapshot, approve: true }, { at: "rolling[0].swap", abort: later }]
    expect:
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      outcome: aborted
      says: [into before-upgrade-20]
      commands: ["./bao version | grep 'v2.7.2[ ,]' && systemctl stop openbao && install -m 0755 ./bao /usr/bin/"]

  - name: without a backup destination, a skipped snapshot is not taken for a backup
    cluster: { snapshots: null }
    people:
      - { at: own_snapshot, answer: yes }
      - { at: rehearsed, confirm: true }
      - { at: saved_by_hand, skip: no token }
      - { at: "rolling[0].swap", abort: later }
    expect: { neverReaches: [snapshot], outcome: aborted, says: [This run took no backup] }

  - name: a scheduled run stops at a node that stays behind
    attended: false
    inputs: { stable: 2s }
    cluster: { seal: awskms }
    changes:
      - { when: "plan", do: [{ lag: vault-2 }] }
    people: [{ at: rehearsed, confirm: true }, { at: snapshot, by: approver, approve: true }]
    expect:
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      outcome: stopped
      failures: [{ step: "rolling[0].steady", reason: timeout }]
      says: [Do not stop another node]

  - name: a scheduled run finishes an upgrade without a last recovery
    attended: false
    cluster: { faults: [{ upgrade: { vault-1: 2.7.2, vault-2: 2.7.2 } }, { unseal: [vault-1, vault-2] }] }
    changes:
      - { when: "rolling[0].stop_leader", after: 4s, do: [{ stop: vault-0 }] }
      - { when: "rolling[0].swap_leader", after: 4s, do: [{ upgrade: { vault-0: 2.7.2 } }] }
      - { when: "rolling[0].unseal", after: 4s, do: [{ unseal: vault-0 }] }
    people:
      [
        { at: rehearsed, confirm: true },
        { at: snapshot, by: approver, approve: true },
        { at: "rolling[0].stop_leader", answer: continue },
      ]
    expect:
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      neverReaches: [pass_health, last_recovery]
      outcome: resolved

  - name: a scheduled run recovers nothing
    attended: false
    cluster: { faults: [{ stop: vault-2 }] }
    expect: { neverReaches: [first_recovery], outcome: stopped, says: ["Unreachable: vault-2."] }

  - name: quorum is lost while the StatefulSet is read
    inputs: { stable: 2s }
    cluster: { seal: awskms, faults: [{ upgrade: { vault-1: 2.7.2 } }], kubernetes: { version: 2.7.2 } }
    changes:
      - { when: "rolling[0].strategy_stop", do: [{ stop: [vault-1, vault-2] }] }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, approve: true }
      - { at: "rolling[0].recovery.start_node", abort: enough for tonight }
    expect:
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      outcome: aborted
      neverReaches: [rolling.order]

  - name: an eviction is withdrawn when another node dies
    inputs: { stable: 2s }
    cluster: { seal: awskms, faults: [{ upgrade: { vault-1: 2.7.2 } }], kubernetes: { version: 2.7.2 } }
    changes:
      - { when: "rolling[0].restart", after: 4s, do: [{ stop: vault-1 }] }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, approve: true }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[0].recovery.start_node", abort: enough for tonight }
    expect:
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }, { step: "rolling[0].restart", outcome: voided }]
      outcome: aborted
      says: [vault-1 is not listening]

  - name: a node is sealed right after a recovery
    inputs: { stable: 2s }
    cluster: { seal: awskms }
    changes:
      - { when: "rolling[0].swap", after: 4s, do: [{ stop: vault-2 }] }
      - { when: "rolling[0].recovery.start_node", after: 4s, do: [{ start: vault-2 }] }
      - { when: "rolling[0].after_recovery_stop", do: [{ seal: vault-2 }] }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, approve: true }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[0].recovery.works", abort: enough for tonight }
    expect:
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      outcome: aborted
      neverReaches: [rolling.stays_healthy]

  - name: a scheduled run waits in vain for a node after a change of the leader
    attended: false
    inputs: { stable: 2s }
    cluster: { seal: awskms }
    changes:
      - { when: "rolling[0].swap", after: 4s, do: [{ lead: vault-1 }] }
      - { when: "rolling[0].stays_healthy", do: [{ lag: vault-2 }] }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, by: approver, approve: true }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[0].stays_healthy", after: 4m10s, abort: tomorrow }
    expect:
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      outcome: aborted
      failures: [{ step: "rolling[0].stays_healthy", reason: timeout }]

  - name: the new image has the old binary
    inputs: { stable: 2s }
    cluster: { seal: awskms, faults: [{ upgrade: { vault-1: 2.7.2 } }], kubernetes: { version: 2.7.2 } }
    changes:
      - { when: "rolling[0].pod", do: [{ kubernetes: { recreate: [vault-2] } }] }
      - { when: "rolling[0].stays_healthy", do: [{ upgrade: { vault-2: 2.6.2 } }] }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, approve: true }
      - { at: "rolling[0].works", answer: "yes" }
    expect:
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      outcome: stopped
      says: [does not report 2.7.2]

  - name: the KMS fails while the node in hand is down
    inputs: { stable: 2s }
    cluster: *leaderIsLeft
    changes:
      - { when: "rolling[0].stop_leader", after: 4s, do: [{ stop: vault-0 }] }
      - { when: "rolling[0].swap_leader", after: 4s, do: [{ kms: down }] }
      - { when: "rolling[0].recovery.restore_kms", do: [{ kms: up }] }
      - { when: "rolling[0].recovery.restore_kms", after: 4s, do: [{ upgrade: { vault-0: 2.7.2 } }] }
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, approve: true }
      - { at: "rolling[0].works", answer: "yes" }
      - { at: "rolling[0].stop_leader", answer: continue }
      - { at: "rolling[0].swap_leader", after: 10s, skip: it exits again }
      - { at: "rolling[0].recovery.start_node", skip: it exits again }
      - { at: "rolling[0].recovery.works", answer: no }
      - { at: "rolling[0].recovery.restore_kms", after: 10s, confirm: true }
    expect:
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      outcome: resolved

  - name: an operator's rollout is watched, and nothing is paused or evicted
    cluster:
      {
        kubernetes:
          &operated { owner: vault.vault.banzaicloud.com/vault, unsealer: bank-vaults, strategy: RollingUpdate },
      }
    changes:
      - { when: owner_version, after: 4s, do: [{ kubernetes: { version: 2.7.2, recreate: [vault-2] } }] }
      - { when: replaced, after: 8s, do: [{ unseal: vault-2 }] }
      - {
          when: replaced,
          after: 20s,
          do: [{ kubernetes: { recreate: [vault-1, vault-0] } }, { unseal: [vault-1, vault-0] }],
        }
    people: [{ at: rehearsed, confirm: true }, { at: snapshot, approve: true }]
    expect:
      reaches: [operated, mounts]
      neverReaches: [pause, image, rolling, stalled, shares_entered, last_recovery]
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      saysNot: [helm, OnDelete]
      outcome: resolved

  - name: an operator's rollout that stalls is not resolved, and a rollback is offered
    cluster: { kubernetes: *operated }
    changes: [{ when: owner_version, after: 4s, do: [{ kubernetes: { version: 2.7.2 } }] }]
    people: [{ at: rehearsed, confirm: true }, { at: snapshot, approve: true }, { at: stalled, skip: it hangs }]
    expect:
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      failures: [{ step: replaced, reason: timeout }]
      says: [rollback-upgrade]
      outcome: stopped

  - name: no rollout is awaited if the operator was not given the version
    cluster: { kubernetes: *operated }
    people: [{ at: rehearsed, confirm: true }, { at: snapshot, approve: true }, { at: owner_version, skip: not today }]
    expect:
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      neverReaches: [replaced]
      outcome: stopped

  - name: a node that was restarted without the installation is not unsealed
    changes: [{ when: "rolling[0].swap", after: 4s, do: [{ stop: vault-1 }, { start: vault-1 }] }]
    people:
      - { at: rehearsed, confirm: true }
      - { at: snapshot, approve: true }
      - { at: "rolling[0].swap", after: 1m, abort: the package is missing }
    expect:
      neverReaches: [rolling.unseal]
      calls: [vault.snapshot-save on vault-0]
      gates: [{ step: snapshot, outcome: agreed }]
      outcome: aborted
      says: ["It came back with 2.6.2, so 2.7.2 is not installed there"]
