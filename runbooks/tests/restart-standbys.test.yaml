# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: restart-standbys
inputs: { cluster: prod }
tests:
  - name: each standby is restarted and unsealed, and the leader stays
    changes:
      - { when: "each[0].restart_node", after: 5s, do: [{ stop: vault-1 }, { start: vault-1 }] }
      - { when: "each[0].unseal", after: 5s, do: [{ unseal: vault-1 }] }
      - { when: "each[1].restart_node", after: 5s, do: [{ stop: vault-2 }, { start: vault-2 }] }
      - { when: "each[1].unseal", after: 5s, do: [{ unseal: vault-2 }] }
    expect: { outcome: resolved, says: [It comes back sealed], cluster: { leader: vault-0, sealed: [] } }

  - name: a standby that does not come back is the last one
    changes: [{ when: "each[0].restart_node", after: 5s, do: [{ stop: vault-1 }] }]
    people: [{ at: "each[0].restart_node", after: 20s, skip: it does not start }]
    expect: { neverReaches: ["each[1].restart_node"], outcome: stopped }

  - name: the restart is withdrawn when the other standby fails
    changes: [{ when: "each[0].restart_node", after: 5s, do: [{ stop: vault-2 }] }]
    people: [{ at: "each[0].restart_node", after: 1m, abort: vault-2 comes first }]
    expect: { outcome: aborted, says: [Do not restart vault-1] }

  - name: a standby that takes over is not restarted
    changes: [{ when: "each[0].restart_node", after: 5s, do: [{ lead: vault-1 }] }]
    expect: { neverReaches: [each.back], outcome: stopped, says: [The leader has changed] }

  - name: on Kubernetes the pod is deleted, and a skipped restart is not resolved
    cluster: { kubernetes: {}, seal: awskms }
    people:
      - { at: "each[0].works", answer: "yes" }
      - { at: "each[0].restart_node", skip: tomorrow }
    expect: { outcome: stopped, commands: [kubectl delete pod vault-1 -n vault], saysNot: [comes back sealed] }

  - name: a sealed node comes first
    cluster: { faults: [{ seal: vault-2 }] }
    expect: { neverReaches: [each.restart_node], outcome: stopped }

  - name: a single node has no standby
    cluster: { nodes: 1 }
    expect: { neverReaches: [each.restart_node], outcome: resolved }

  - name: standbys that a load balancer hides are not verified
    cluster: { balancer: true, unconfigured: [vault-1, vault-2] }
    expect: { outcome: stopped, says: ["Not verified: sealwatch cannot see the nodes behind"] }

  - name: under openbao-operator the command passes its admission policy, and the task says who may run it
    cluster: { kubernetes: { owner: openbaocluster.openbao.org/vault } }
    people: [{ at: "each[0].restart_node", skip: no access }]
    expect:
      commands:
        - kubectl annotate --overwrite pod vault-1 -n vault openbao.org/maintenance=true && kubectl delete pod vault-1 -n vault
      says: ["system:masters"]
      outcome: stopped

  - name: a standby that would come back with another image is not restarted
    cluster: { kubernetes: { version: 2.8.0 } }
    expect: { neverReaches: [each.restart_node], outcome: stopped }
