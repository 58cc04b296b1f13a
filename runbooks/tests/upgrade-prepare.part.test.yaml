# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: upgrade-prepare.part
inputs: { cluster: prod, version: 2.7.2 }
cluster: { version: 2.6.2 }
tests:
  - name: a node is sealed already, so none is taken away
    cluster: { faults: [{ seal: vault-2 }] }
    expect:
      neverReaches: [rehearsed]
      outcome: stopped
      says: ["Sealed: vault-2. Start the runbook sealed-node."]

  - name: a node does not answer, so none is taken away
    cluster: { faults: [{ stop: vault-2 }] }
    expect: { reaches: [situation], neverReaches: [rehearsed], outcome: stopped, says: ["Unreachable: vault-2."] }

  - name: no audit device can write, and every node that restarts would have to
    cluster: { faults: [{ audit: fails }] }
    expect:
      neverReaches: [situation, rehearsed]
      outcome: stopped
      says: ["Do not upgrade now: that restarts every node and changes the leader."]

  - name: the target is older than what runs, which is no upgrade
    inputs: { version: 2.6.1 }
    expect:
      neverReaches: [situation, rehearsed]
      outcome: stopped
      says: ["Do not install 2.6.1. A node runs 2.6.2, which is newer"]

  - name: an Enterprise build is not put on other nodes
    inputs: { version: 2.7.2+ent }
    expect:
      {
        reaches: [versions],
        neverReaches: [rehearsed],
        outcome: stopped,
        says: [That would mix Vault Enterprise with another edition],
      }

  - name: a version that nobody tells cannot be compared
    cluster: { version: hidden }
    expect:
      neverReaches: [rehearsed]
      outcome: stopped
      says: ["No version is reported by vault-0, vault-1, vault-2,"]

  - name: all are upgraded already
    inputs: { version: 2.6.2 }
    expect: { reaches: [needed], neverReaches: [rehearsed], outcome: resolved, says: [Every node is at 2.6.2 already.] }

  - name: a cluster of one is upgraded in an announced outage, not here
    cluster: { nodes: 1 }
    expect:
      neverReaches: [unfinished, rehearsed]
      outcome: stopped
      says: ["Failure tolerance is 0 (1 voter, 1 healthy, 1 needed)"]

  - name: an earlier upgrade to another version was never finished
    cluster: { seal: awskms, faults: [{ upgrade: { vault-1: 2.7.0 } }] }
    expect:
      neverReaches: [rehearsed]
      outcome: stopped
      says: ["mixed versions (2.6.2, 2.7.0)"]

  - name: a node is behind, so none is taken away
    cluster: { faults: [{ lag: vault-2 }] }
    expect:
      neverReaches: [rehearsed]
      outcome: stopped
      says: ["Do not upgrade now: vault-2 is 1000 entries behind the leader"]

  - name: key holders are making a root token, which a restart would end half done
    cluster: { faults: [{ ceremony: root token }] }
    expect:
      neverReaches: [rehearsed]
      outcome: stopped
      says: ["Do not upgrade now: key holders are making a root token now"]

  - name: OpenBao 2.7 lacks the seal and an auth method, and the plugins are not there
    cluster: { seal: awskms, namespaces: { team: unsealed }, faults: [{ mount: team/ldap }] }
    people: [{ at: plugins, answer: no }]
    expect:
      outcome: stopped
      says: [Do not upgrade yet., does not start with the awskms seal, needs an external plugin for team/auth/ldap/]

  - name: OpenBao 2.7 lacks an auth method, and skipping the question is no yes
    cluster: { faults: [{ mount: radius }] }
    people: [{ at: plugins, skip: no idea }]
    expect: { outcome: stopped, says: [Do not upgrade yet.] }

  - name: OpenBao 2.7 lacks file storage, which the owner of a single server is told too
    cluster: { storage: file }
    expect: { outcome: stopped, says: [OpenBao 2.7 has no file storage] }

  - name: OpenBao 2.7 lacks the seal, which people confirm with the release notes
    cluster: { seal: gcpckms }
    people: [{ at: rehearsed, abort: no plugin yet }]
    expect: { outcome: aborted, says: ["Do not continue until every node has the KMS plugin for `gcpckms`"] }

  - name: a single server without raft
    cluster: { storage: file }
    expect:
      neverReaches: [rehearsed]
      outcome: stopped
      says: ["Do not upgrade now: no raft here: vault-0 is the only node, so its restart is an outage"]

  - name: an audit file with an executable mode would leave HashiCorp's new version without a leader, so nothing is touched
    inputs: { version: 1.21.4 }
    cluster: { product: vault, version: 1.19.5, faults: [{ auditMode: "0755" }] }
    expect:
      neverReaches: [rehearsed]
      outcome: stopped
      says: ["the `mode` of the audit device file-a/, file-b/ has an execute bit"]

  - name: people confirm what Vault 1.20 and 1.21 changed, and nothing of later releases
    inputs: { version: 1.21.4 }
    cluster: { product: vault, version: 1.19.5 }
    people: &checked [{ at: rehearsed, confirm: true }]
    expect: { outcome: resolved, says: [Set `disable_mlock`, duplicate keys], saysNot: [admin login, official image] }

  - name: people confirm what Vault 2.0 changed, and nothing of earlier releases
    inputs: { version: 2.0.2+ent }
    cluster: { product: vault, version: 1.21.4+ent }
    people: *checked
    expect:
      outcome: resolved
      says: [admin login, identity templates, official image, disable_upgrade_migration]
      saysNot: [Set `disable_mlock`, Remove duplicate keys]

  - name: a rolling update that has begun is paused before the checklist
    cluster:
      faults: [{ upgrade: { vault-1: 2.7.2 } }, { unseal: vault-1 }]
      kubernetes: { version: 2.7.2, strategy: RollingUpdate }
    people: [{ at: pause, by: approver, approve: true }, { at: rehearsed, confirm: true }]
    expect:
      calls: [pause-rollout]
      gates: [{ step: pause, outcome: agreed }]
      outcome: resolved
      says: [without a snapshot]

  - name: nothing is paused without an approval and the permission
    cluster: { kubernetes: { strategy: RollingUpdate } }
    changes: [{ when: pause, is: agreed, do: [{ kubernetes: { deny: [patch statefulsets] } }] }]
    people:
      - { at: pause, reject: not yet }
      - { at: pause, retry: true }
      - { at: pause, expire: true }
      - { at: pause, retry: true }
      - { at: pause, by: approver, approve: true }
      - { at: pause, retry: true }
      - { at: pause, skip: we do it by hand }
      - { at: rehearsed, skip: done yesterday }
    expect:
      gates: [{ step: pause, outcome: rejected }, { step: pause, outcome: expired }, { step: pause, outcome: voided }]
      failures: [&refused { step: pause, reason: refused }, *refused, *refused, *refused]
      outcome: resolved

  - name: an upgrade that skips two minor versions has the notes of each release confirmed
    cluster: { version: 2.4.1 }
    people:
      - { at: between, answer: 2 }
      - { at: "notes[0].read", answer: 2.5.0 }
      - { at: "notes[1].read", skip: read last week }
      - { at: notes_of_target, confirm: true }
      - { at: rehearsed, confirm: true }
    expect: { outcome: resolved, says: [after 2.4.1 and before 2.7.2] }

  - name: nobody counts the releases, and the checklist still asks for their notes
    cluster: { version: 2.4.1 }
    people:
      - { at: between, skip: read last week }
      - { at: notes_of_target, skip: read last week }
      - { at: rehearsed, confirm: true }
    expect: { outcome: resolved, says: [Follow the upgrade notes of *every* release after 2.4.1] }

  - name: a replication primary waits for its secondaries
    inputs: &enterprise { version: 2.2.0+ent }
    cluster: &primary { product: vault, version: 2.1.0+ent, faults: [{ replication: primary }] }
    people: [{ at: secondaries, answer: no }]
    expect:
      { neverReaches: [rehearsed], outcome: stopped, says: [performance secondaries (other), DR secondaries (other)] }

  - name: a disconnected secondary counts, and a skip is no yes
    inputs: *enterprise
    cluster: { product: vault, version: 2.1.0+ent, faults: [{ replication: primary cut off }] }
    people: [{ at: secondaries, skip: no idea }]
    expect: { neverReaches: [rehearsed], outcome: stopped }

  - name: a primary continues once its secondaries are upgraded
    inputs: *enterprise
    cluster: *primary
    people: [{ at: secondaries, answer: yes }, { at: rehearsed, confirm: true }]
    expect: { outcome: resolved }

  - name: a secondary waits for no other cluster
    inputs: *enterprise
    cluster: { product: vault, version: 2.1.0+ent, faults: [{ replication: secondary }] }
    people: *checked
    expect: { neverReaches: [secondaries], outcome: resolved }

  - name: a missing backup destination shows before the checklist
    inputs: { snapshot: true }
    people: [{ at: own_snapshot, answer: no }]
    expect: { neverReaches: [rehearsed], outcome: stopped }

  - name: a team's own install command needs no binary at hand
    cluster: { commands: { install: "get {version}" } }
    people: *checked
    expect: { outcome: resolved, says: [your install command], saysNot: [./bao] }

  - name: an operator's rollout is not paused
    cluster: { kubernetes: { owner: openbaocluster.openbao.org/vault, strategy: RollingUpdate } }
    people: [{ at: rehearsed, confirm: true }]
    expect: { reaches: [operated], neverReaches: [pause], outcome: resolved }
