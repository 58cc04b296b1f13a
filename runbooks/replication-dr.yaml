# yaml-language-server: $schema=../docs/runbook.schema.json
id: replication-dr
aliases: [replication, dr failover, promote secondary, replication lag]
title: Replication is broken, or its primary is lost
alerts: [VaultReplicationBroken, VaultReplicationLagging]
meaning: >-
  A secondary of Vault Enterprise does not get its primary's writes. Either the link is broken or slow, or the primary is
  lost and its disaster recovery (DR) secondary must take over. Not tested on Vault Enterprise: this runbook follows
  HashiCorp's documentation, and was drilled only against a proxy that answers as documented.
impact: >-
  While the primary is up, its clients notice nothing, but a failover would lose what the secondary lacks. A
  performance secondary serves old data, and fails the writes that it forwards. If the primary is lost, its clients have
  no Vault until the DR secondary is promoted.
verify: >-
  `vault read sys/replication/status` shows the state `stream-wals` on the secondary, and each secondary as `connected`
  on the primary.
byHand:
  - say: "On both clusters: `vault read sys/replication/status`"
  - say: Check the network between them on port 8201.
  - say: Do not promote the secondary before the old primary is fenced.
escalate: >-
  Only the owner of Vault decides on a promotion: page them, and the key holders. Call HashiCorp's support before a
  reindex, and before you force a promotion.
departs: >-
  The usual advice starts with the promotion. Here the old primary is fenced first, because two primaries both take
  writes, and those of one are lost. sealwatch changes nothing itself, and never sees the DR operation token.
rollback: >-
  A promotion cannot be undone. To go back, make the old primary a secondary, let it catch up, and fail over again.
owner: the maintainers of sealwatch
reviewed: 2026-12-30
drillEvery: 180d
explicit: true
foldChecks: true
inCharge: { procedure: online, fromPhase: Fix, explains: [replication-broken, replication-lagging] }
inputs:
  cluster: { type: cluster, label: vault_cluster }
  replication:
    type: enum
    options: [dr, performance]
    default: dr
    label: replication
    description: Replication type
steps:
  - id: look
    phase: Check
    title: Check the cluster
    summary: >-
      Read the state of replication. If a secondary cannot reach its primary, find out whether the primary is lost.
    include: first-look
  - id: leaderless
    title: No leader
    when: "!steps.look.leader.known"
    say: >-
      Start the runbook recover-cluster. If `${inputs.cluster}` is permanently lost, run `replication-dr` on *its DR
      secondary* (Vault Enterprise). A lost cluster that has none needs `rebuild-from-snapshot`.
    offer: recover-cluster
    finish: stopped
  - id: status
    title: Does this cluster replicate?
    check: vault.replication
    with: &kind { kind: "${inputs.replication}" }
    expect: result.mode in ["primary", "secondary"]
    otherwise:
      finish: stopped
      say:
        - when: "!result.enterprise"
          say: "There is no secondary: this is not Vault Enterprise. Replace a lost cluster with the runbook rebuild-from-snapshot."
          offer: rebuild-from-snapshot
        - elseWhen: result.mode == "disabled"
          say: Check the replication type. Replace a lost cluster that has no DR secondary with the runbook rebuild-from-snapshot.
          offer: rebuild-from-snapshot
        - else: Replication is still being set up. Start this runbook again in a few minutes.
          offer: self
  - id: untried
    title: Before you begin
    say: >-
      *This runbook is untested on a real Vault Enterprise.* Compare each step with HashiCorp's documentation for your
      version. sealwatch sees only `${inputs.cluster}`, not the other side.
    warning: true
  - id: primary
    title: Is the primary lost?
    when: status.mode == "secondary" && !status.connected
    ask:
      - "`${inputs.cluster}` cannot reach its primary. A broken link and a lost primary look the same from here."
      - Run `vault status` against the primary's nodes *from where its clients are*.
      - { when: status.primary_address != "", say: "It was at `${status.primary_address}`." }
      - "A primary that is sealed or has no leader is not lost: fixing it loses no data."
    answer: { type: enum, options: [it serves or can be repaired, lost for good] }
    labels: { it serves or can be repaired: It is up or can be fixed, lost for good: It is permanently lost }
  - id: repair
    phase: Fix
    summary: >-
      If the primary is up or can be fixed: fix the link, and let the secondary catch up. Do not promote it.
    when: "!alone"
    steps:
      - id: link
        title: Fix the replication link
        when: "!status.connected"
        manual: |-
          Do not promote the secondary. Read the status on both sides, and check:
          1. The other side is unsealed, and has an active node.
          2. The secondary reaches the primary's cluster port (8201), and no proxy terminates TLS.
          3. Neither active node logs certificate or clock errors.
        commands:
          - &read vault read -address=${status.address} sys/replication/${inputs.replication}/status
        help:
          - when: status.mode == "primary"
            say: |
              A secondary counts until it is revoked, even if it never joined. Revoke *only* one that is permanently gone:
              ```
              vault write -address=${status.address} sys/replication/${inputs.replication}/primary/revoke-secondary id=SECONDARY
              ```
          - else: If all the primary's addresses changed, or it revoked this secondary, use `update-primary` with a new activation token.
        watch:
          check: vault.replication
          with: *kind
          until: result.connected || (result.mode == "primary" && result.secondaries == 0)
      - { id: linked, title: "Has it caught up?", check: vault.replication, with: *kind }
      - id: catch_up
        title: Let the secondary catch up
        when: has(steps.linked) && steps.linked.connected && !steps.linked.healthy
        manual:
          - "Do not promote the secondary or restart any node: its data is incomplete during a sync."
          - when: steps.linked.corrupted
            say: &reindex A corrupt Merkle tree needs a reindex, which can block writes. Call HashiCorp's support before one.
          - elseWhen: steps.linked.state == "idle"
            say: &idle In the state `idle`, replication has stopped. The active node's log says why.
          - else: Wait for the state `stream-wals`.
        commands: [*read]
        help:
          - If `merkle-diff` and `merkle-sync` keep alternating, lower the primary's write load or raise its `logshipper_buffer_length`.
          - *idle
          - *reindex
        watch: { check: vault.replication, with: *kind, until: result.healthy }
  - id: failover
    summary: "If the primary is lost for good:"
    when: lost
    steps:
      - id: not_dr
        title: This is not a DR secondary
        when: inputs.replication != "dr"
        say: >-
          Run `replication-dr` on the lost primary's *DR* secondary, which has its tokens and leases. Promoting a
          performance secondary is for the owner of Vault to decide, and is not covered here.
        finish: stopped
      - id: loss
        title: Has the owner of Vault decided to promote `${inputs.cluster}`?
        summary: Have the owner of Vault accept the loss of the newest writes.
        ask:
          - "*A promotion cannot be undone, and loses all writes after WAL index ${status.wal}.*"
          - Newer secrets, tokens and leases are gone, revoked tokens work again, and rotated passwords are wrong here.
          - when: status.last_heartbeat != ""
            say: The primary's last heartbeat was at ${status.last_heartbeat}; with lag, the data is older.
          - else: The time of the primary's last heartbeat is unknown.
          - when: status.state.startsWith("merkle") || status.corrupted
            say: "*The data may be incomplete: it was syncing, or is corrupt.* `rebuild-from-snapshot` may be safer."
        answer: { type: enum, options: [not yet, promote] }
        labels: { not yet: Not yet, promote: Accept the data loss }
      # The old primary is another cluster, so the diagnosis of this one cannot guard its fencing.
      - id: fence
        title: Is the old primary fenced?
        summary: Fence the old primary, so that no client or database can reach it.
        needs: { loss: promote }
        ask: |-
          sealwatch cannot check this. It must hold even if the old primary's hosts come back:
          - It is out of the load balancer and DNS, with ports 8200 and 8201 blocked.
          - It cannot reach databases and clouds, where it would revoke and rotate credentials.
          - Those of its servers that you can reach are stopped and disabled.

          Do not delete its data. Scaling a StatefulSet to zero does that with `whenScaled: Delete`.
        answer: { type: enum, options: [not yet, it is fenced] }
        labels: { not yet: Not yet, it is fenced: It is fenced }
      - id: unready
        title: Not ready to promote
        unless: { fence: it is fenced }
        say: >-
          Do not promote until the loss is accepted and the old primary is fenced. Then start this runbook again.
          `${inputs.cluster}` stays a secondary, and serves no client.
        offer: self
        finish: stopped
      - id: operation
        title: Get a DR operation token
        summary: Get a DR operation token.
        manual: |-
          1. Begin, and keep the OTP out of Slack.
          2. Holders of the *primary's* unseal or recovery keys each enter a share. The last gets the encoded token.
          3. Fill in OTP, paste the encoded token, and press Ctrl-D.

          With a batch token for failovers, use `read -rs DR_TOKEN` instead. Keep this terminal for the next steps.
        commands:
          - vault operator generate-root -address=${status.address} -dr-token -init
          - vault operator generate-root -address=${status.address} -dr-token
          - DR_TOKEN=$(vault operator generate-root -address=${status.address} -dr-token -decode=- -otp=OTP)
        labels: { done: DR_TOKEN is set }
        help: >-
          From Vault 2.0 on, these commands need a batch token from the primary. Without one, set
          `enable_unauthenticated_access = ["generate-operation-token"]` on this cluster's nodes, send them SIGHUP, and
          remove the setting afterwards.
      - id: promotion
        stop:
          title: Is the primary still unreachable?
          check: vault.replication
          with: *kind
          when: result.mode != "primary" && (result.connected || result.last_heartbeat > status.last_heartbeat)
          say: >-
            *Do not promote: the primary has been heard again*, so it is running and not fenced. Delete the DR operation
            token, which never expires (`sys/replication/dr/secondary/operation-token/delete`), and start this runbook again.
          offer: self
        steps:
          - id: promote
            title: Promote `${inputs.cluster}`
            summary: Promote the secondary. That cannot be undone.
            remedy:
              kind: discard
              typed: true
              irreversible: You promote `${inputs.cluster}`. The primary's writes after WAL index ${status.wal} are lost for good.
            ifSkipped: "`${inputs.cluster}` stays a secondary, and serves no client."
            rollback: A promotion cannot be undone. Until you run the command, nothing has changed.
            manual: "This cannot be undone. Expect a short pause. Do not add `force` if Vault refuses: that overrides its checks against data loss."
            secrets: true
            commands:
              - printf %s "$DR_TOKEN" | vault write -address=${status.address} sys/replication/dr/secondary/promote dr_operation_token=-
            watch:
              check: vault.replication
              with: *kind
              until: result.mode == "primary" && result.state == "running"
      - id: promoted
        title: Is it the primary?
        check: vault.replication
        with: *kind
        expect: result.mode == "primary"
        otherwise:
          finish: stopped
          say: It was not promoted. Do not move clients here. Start this runbook again.
          offer: self
      - id: clients
        title: Move the clients to `${inputs.cluster}`
        summary: Move the clients to the new primary, and revoke a DR operation token that you generated.
        manual: |-
          1. Point the load balancer or DNS name here. Replicated tokens and leases still work.
          2. Log in as on the old primary. Give sealwatch a login, and move the backups here.
          3. Only if you generated the DR operation token from key shares, revoke it:
        textFirst: true
        secrets: true
        commands:
          - printf %s "$DR_TOKEN" | vault write -address=${steps.promoted.address} auth/token/revoke token=-
        labels: { done: A client has read a secret }
  - id: old
    title: Can an old primary become the secondary?
    summary: >-
      If the old primary runs again: save a snapshot of it, demote it, and connect it as the secondary. That discards
      its unreplicated data.
    when: alone && inputs.replication == "dr"
    ask: >-
      `${inputs.cluster}` needs a secondary. A primary that it has replaced must be running and unsealed, reachable only
      by you and this cluster, and on the same or a newer version. Start and unseal it only behind that fence.
    answer: { type: enum, options: [not now, "it runs, fenced"] }
    labels: { not now: Not now, "it runs, fenced": Make it the secondary }
  - id: bring_back
    needs: { old: "it runs, fenced" }
    steps:
      - id: demote
        title: Back up and demote the old primary
        manual: >-
          First log in to the old primary. OLD_PRIMARY is *its active node's own address*. Do not use the name that
          clients use: it points here now. The snapshot keeps the unreplicated data, which the next step discards.
        textFirst: true
        commands:
          - ${newFileCommand("old-primary.snap")} && vault operator raft snapshot save -address=OLD_PRIMARY old-primary.snap
          - vault write -address=OLD_PRIMARY -f sys/replication/dr/primary/demote
          - vault read -address=OLD_PRIMARY sys/replication/dr/status
        labels: { done: "Saved, and now a secondary", skip: Already saved and demoted }
        ifSkipped: The next step connects it as a secondary, which discards its unreplicated data for good.
      - id: rejoin
        title: Connect the old primary as a secondary
        remedy:
          kind: discard
          typed: true
          irreversible: The old primary discards its unreplicated data for good. Only the snapshot that you saved still has it.
        ifSkipped: The old primary keeps its data, and must stay fenced. `${inputs.cluster}` has no secondary.
        rollback: To read the discarded data, restore the old primary's snapshot into a separate cluster.
        manual: |-
          *This discards its unreplicated data for good. Do not run it without the snapshot.*
          Log in to `${inputs.cluster}`. Set `DR_TOKEN` to a DR operation token *of the old primary*: your batch token, or one from `vault operator generate-root -dr-token` there. The last command is only for a generated token, which never expires.
        textFirst: true
        secrets: true
        commands:
          - ACTIVATION=$(vault write -address=${status.address} -field=wrapping_token sys/replication/dr/primary/secondary-token id=old-primary)
          - >-
            printf '{"dr_operation_token":"%s","token":"%s"}' "$DR_TOKEN" "$ACTIVATION" | vault write -address=OLD_PRIMARY
            sys/replication/dr/secondary/update-primary -
          - printf %s "$DR_TOKEN" | vault write -address=OLD_PRIMARY sys/replication/dr/secondary/operation-token/delete dr_operation_token=-
        help: The old primary must reach this cluster's ports 8200 and 8201.
        watch: { check: vault.replication, with: *kind, until: result.connected }
  - id: end
    phase: Verify
    title: Is replication healthy?
    summary: Verify that replication is healthy.
    check: vault.replication
    with: *kind
    expect: result.healthy
    otherwise:
      finish: stopped
      say:
        - when: result.mode == "primary" && result.secondaries == 0
          say: "`${inputs.cluster}` is the primary, but *has no secondary to fail over to*. Check that its backups work."
        - else: Replication does not work yet, so a failover would lose data.
        - when: lost
          say: Keep the old primary fenced. When it runs again, start this runbook for `${inputs.cluster}` to demote it.
          offer: self
        - &aftermath
          when: lost
          say: >-
            Other DR secondaries need a new activation token from this cluster. Repeat the revocations from just before
            the loss, and check the backends for credentials that this cluster does not know.
  - id: done
    title: What comes next
    say:
      - when: steps.end.mode == "primary"
        say: "Every secondary is connected. Check on each that it has caught up: its state must be `stream-wals`."
      - else: "`${inputs.cluster}` is streaming its primary's writes."
      - *aftermath
goal:
  - check: vault.replication
    with: *kind
    expect: result.healthy
    shows: { yes: Replication is healthy., no: "replication is not healthy (${result.state})." }
names:
  status: steps.status
  lost: has(steps.primary) && steps.primary.answer == "lost for good"
  alone: lost || (status.mode == "primary" && status.secondaries == 0)
