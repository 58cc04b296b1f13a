# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: rolling-restart
inputs: { cluster: prod, stable: 2s }
tests:
  - name: with key shares, each standby is restarted and unsealed, and then the active node
    changes:
      - &first { when: "rolling[0].restart_node", after: 4s, do: [{ stop: vault-1 }, { start: vault-1 }] }
      - &first_open { when: "rolling[0].unseal", after: 4s, do: [{ unseal: vault-1 }] }
      - &second { when: "rolling[1].restart_node", after: 4s, do: [{ stop: vault-2 }, { start: vault-2 }] }
      - &second_open { when: "rolling[1].unseal", after: 4s, do: [{ unseal: vault-2 }] }
      - &last { when: "rolling[2].restart_node", after: 4s, do: [{ stop: vault-0 }, { start: vault-0 }] }
      - &last_open { when: "rolling[2].unseal", after: 4s, do: [{ unseal: vault-0 }] }
    expect:
      outcome: resolved
      says: ["`vault-0`. Then restart the server, or reboot the host. Requests fail", Every node has restarted]
      cluster: { leader: vault-1, sealed: [] }

  - name: five Vault nodes with auto-unseal are each seen down, one of them for a long reboot
    cluster: { product: vault, nodes: 5, seal: awskms }
    changes:
      - { when: "rolling[0].stop_node", after: 4s, do: [{ stop: vault-1 }] }
      - { when: "rolling[0].start_node", after: 1m, do: [{ start: vault-1 }] }
      - { when: "rolling[1].stop_node", after: 4s, do: [{ stop: vault-2 }] }
      - { when: "rolling[1].start_node", after: 4s, do: [{ start: vault-2 }] }
      - { when: "rolling[2].stop_node", after: 4s, do: [{ stop: vault-3 }] }
      - { when: "rolling[2].start_node", after: 4s, do: [{ start: vault-3 }] }
      - { when: "rolling[3].stop_node", after: 4s, do: [{ stop: vault-4 }] }
      - { when: "rolling[3].start_node", after: 4s, do: [{ start: vault-4 }] }
      - { when: "rolling[4].stop_node", after: 4s, do: [{ stop: vault-0 }] }
      - { when: "rolling[4].start_node", after: 4s, do: [{ start: vault-0 }] }
    people:
      - &kms_0 { at: "rolling[0].works", answer: "yes" }
      - &kms_1 { at: "rolling[1].works", answer: "yes" }
      - &kms_2 { at: "rolling[2].works", answer: "yes" }
      - { at: "rolling[3].works", answer: "yes" }
      - { at: "rolling[4].works", answer: "yes" }
    expect: { neverReaches: [rolling.restart_node, rolling.unseal], outcome: resolved }

  - name: a standby that takes over during its turn goes last
    changes:
      - { when: "rolling[0].restart_node", after: 4s, do: [{ lead: vault-1 }] }
      - { when: "rolling[0].restart_node", after: 15s, do: [{ stop: vault-0 }, { start: vault-0 }] }
      - { when: "rolling[0].unseal", after: 4s, do: [{ unseal: vault-0 }] }
      - *second
      - *second_open
      - { when: "rolling[2].restart_node", after: 4s, do: [{ stop: vault-1 }, { start: vault-1 }] }
      - { when: "rolling[2].unseal", after: 4s, do: [{ unseal: vault-1 }] }
    expect: { outcome: resolved, says: ["`vault-1`. Then restart the server, or reboot the host. Requests fail"] }

  - name: a restarted node that takes over is not restarted again
    changes:
      - *first
      - *first_open
      - { when: "rolling[0].proof", do: [{ lead: vault-1 }] }
      - { when: "rolling[1].restart_node", after: 4s, do: [{ stop: vault-0 }, { start: vault-0 }] }
      - { when: "rolling[1].unseal", after: 4s, do: [{ unseal: vault-0 }] }
      - { when: "rolling[2].restart_node", after: 4s, do: [{ stop: vault-2 }, { start: vault-2 }] }
      - { when: "rolling[2].unseal", after: 4s, do: [{ unseal: vault-2 }] }
    expect: { outcome: resolved, saysNot: [Requests fail], cluster: { leader: vault-1 } }

  - name: a bad configuration reaches no second node
    changes: [&down { when: "rolling[0].restart_node", after: 4s, do: [{ stop: vault-1 }] }]
    people: [{ at: "rolling[0].restart_node", after: 20s, skip: it does not start }]
    expect: { neverReaches: ["rolling[1].order"], outcome: stopped, says: [Do not restart another node] }

  - name: an abort says in what state each node is left
    changes: [*first, *first_open, { when: "rolling[1].restart_node", after: 4s, do: [{ stop: vault-2 }] }]
    people: [{ at: "rolling[1].restart_node", after: 10s, abort: tomorrow }]
    expect:
      outcome: aborted
      says:
        - vault-0 is active, and was not seen to restart.
        - vault-1 is unsealed, and has restarted.
        - vault-2 is unreachable, and was not seen to restart.

  - name: a problem that forbids a new leader spares the active node
    changes: [*first, *first_open, *second, *second_open, { when: "rolling[2].can_lead", do: [{ audit: fails }] }]
    expect: { neverReaches: ["rolling[2].restart_node"], outcome: stopped }

  - name: a node that is lost at the very end is not resolved
    changes:
      [
        *first,
        *first_open,
        *second,
        *second_open,
        *last,
        *last_open,
        { when: "rolling[2].proof", do: [{ stop: vault-2 }] },
      ]
    expect: { outcome: stopped, says: [vault-2 is unreachable] }

  - name: on Kubernetes each pod is evicted, the active node's last
    cluster: &pods { seal: awskms, kubernetes: {} }
    people:
      - *kms_0
      - { at: "rolling[0].restart", by: approver, approve: true }
      - *kms_1
      - { at: "rolling[1].restart", by: approver, approve: true }
      - *kms_2
      - { at: "rolling[2].restart", by: approver, approve: true }
    expect:
      calls: [evict vault-1, evict vault-2, evict vault-0]
      gates:
        - { step: "rolling[0].restart", outcome: agreed }
        - { step: "rolling[1].restart", outcome: agreed }
        - { step: "rolling[2].restart", outcome: agreed }
      neverReaches: [rolling.restart_node]
      outcome: resolved
      saysNot: [Point of no return]

  - name: the eviction of a standby that takes over is withdrawn
    cluster: { kubernetes: {} }
    changes: [{ when: "rolling[0].restart", is: gate, do: [{ lead: vault-1 }] }]
    people: [{ at: "rolling[0].restart", after: 1m, abort: tomorrow }]
    expect:
      gates: [{ step: "rolling[0].restart", outcome: voided }, { step: "rolling[0].restart", outcome: voided }]
      outcome: aborted
      says: [it has become the active node, the pod of vault-0]

  - name: with read-only access, people delete the pod
    cluster: { kubernetes: { readOnly: true } }
    changes: [{ when: "rolling[0].restart_node", after: 4s, do: [{ kubernetes: { recreate: [vault-1] } }] }]
    people: [{ at: "rolling[0].unseal", abort: tomorrow }]
    expect:
      outcome: aborted
      commands: [kubectl delete pod vault-1 -n vault]
      says: ["vault-1 is sealed, and has restarted"]

  - name: a pending image would make it an upgrade
    cluster: { kubernetes: { version: 2.8.0 } }
    expect: { neverReaches: [rolling.restart], outcome: stopped, says: [use the runbook upgrade] }

  - name: mixed versions would make it an upgrade
    cluster: { seal: awskms, faults: [{ upgrade: { vault-1: 2.8.0 } }] }
    expect: { neverReaches: [plan], outcome: stopped }

  - name: one node needs an announced outage
    cluster: { nodes: 1 }
    expect: { neverReaches: [rolling], outcome: stopped, says: [failure tolerance is 0] }

  - name: so do two
    cluster: { nodes: 2 }
    expect: { neverReaches: [rolling], outcome: stopped, says: ["2 voters, 2 healthy, 2 needed"] }

  - name: two nodes on Consul can spare one
    cluster: { nodes: 2, storage: consul }
    changes:
      - *first
      - *first_open
      - { when: "rolling[1].restart_node", after: 4s, do: [{ stop: vault-0 }, { start: vault-0 }] }
      - { when: "rolling[1].unseal", after: 4s, do: [{ unseal: vault-0 }] }
    expect: { outcome: resolved }

  - name: nodes that a load balancer hides are not restarted
    cluster: { balancer: true, unconfigured: [vault-1, vault-2] }
    expect: { neverReaches: [rolling], outcome: stopped }

  - name: a plan that was skipped restarts no node, and is not resolved
    changes: [{ when: plan, do: [{ deny: reading }] }]
    people: [{ at: plan, skip: the token is broken }]
    expect: { failures: [{ step: plan, reason: denied }], neverReaches: [rolling.order], outcome: stopped }
