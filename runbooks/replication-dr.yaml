# yaml-language-server: $schema=../docs/runbook.schema.json
id: replication-dr
aliases: [replication, dr failover, promote secondary, replication lag]
title: Replication is broken, or its primary is lost
alerts: [VaultReplicationBroken, VaultReplicationLagging]
meaning: >-
  A secondary of Vault Enterprise does not get its primary's writes. Either the link is broken or slow, or the primary is
  lost and its disaster recovery (DR) secondary must take over. NOT TRIED ON VAULT ENTERPRISE: this runbook follows
  HashiCorp's documentation, and was drilled only against a proxy that answers as documented.
impact: >-
  While the primary serves, its clients notice nothing, but a failover would lose what the secondary has not got. A
  performance secondary serves old data, and fails the writes that it forwards. If the primary is lost, its clients have
  no Vault until the DR secondary is promoted.
verify: >-
  `vault read sys/replication/status` shows the state `stream-wals` on the secondary, and each secondary as `connected`
  on the primary.
byHand:
  - "On both clusters: `vault read sys/replication/status`"
  - Check the network between them on port 8201.
  - Do not promote the secondary before the old primary is fenced.
escalate: >-
  Only the owner of Vault decides on a promotion: wake them, and the key holders. Call HashiCorp's support before a
  reindex, and before you force a promotion.
departs: >-
  The usual advice starts with the promotion. Here the old primary is fenced first, because two primaries both take
  writes, and those of one are lost. sealwatch changes nothing itself, and never sees the DR operation token.
rollback: >-
  A promotion cannot be undone. To go back, make the old primary a secondary, let it catch up, and fail over again.
owner: the maintainers of sealwatch
reviewed: 2026-12-26
drillEvery: 180d
inputs:
  cluster: { type: cluster, label: vault_cluster }
  replication:
    type: enum
    options: [dr, performance]
    default: dr
    label: replication
    description: The kind of replication
names:
  status: steps.status
  cut_off: status.mode == "secondary" && !status.connected
  lost: has(steps.primary) && steps.primary.answer == "lost for good"
  alone: lost || (status.mode == "primary" && status.secondaries == 0)
  rejoins: has(steps.old) && steps.old.answer == "it runs, fenced"
goal:
  - check: vault.replication
    with: { kind: "${inputs.replication}" }
    expect: result.healthy
    shows:
      yes: Replication is healthy.
      no: replication is not healthy (${result.state}).
steps:
  - id: look
    title: Take a first look
    include: first-look
  - id: leaderless
    title: No node leads
    when: "!steps.look.leader.known"
    say: >-
      No node of `${inputs.cluster}` leads: start the runbook no-leader. If the cluster is lost for good and has a DR
      secondary (Vault Enterprise), start this runbook for *that* cluster. Without one, start rebuild-from-snapshot.
    finish: stopped
  - id: status
    title: What is this cluster's part?
    check: vault.replication
    with: &kind { kind: "${inputs.replication}" }
    expect: result.mode == "primary" || result.mode == "secondary"
    shows:
      yes: &link
        - It is a ${inputs.replication} *${result.mode}* in the state `${result.state}`, at log entry ${result.wal}.
        - when: result.connected
          say: The link is up.
        - elseWhen: result.mode != "primary"
          say: It does not reach its primary.
        - elseWhen: result.secondaries == 0
          say: It has no secondary.
        - else: "Of ${count(result.secondaries, 'secondary', 'secondaries')} it does not reach: ${result.missing_names}."
        - when: result.lag_known
          say: The lag is ${result.lag_seconds} s.
        - else: The lag is not known.
        - when: result.corrupted
          say: "*Its Merkle tree is corrupted.*"
      no: Its ${inputs.replication} replication is `${result.mode}`.
    otherwise:
      finish: stopped
      say:
        - when: "!result.enterprise"
          say: >-
            Only Vault Enterprise replicates to another cluster, and this is not Vault Enterprise: there is no secondary
            to promote. To replace a lost cluster, start the runbook rebuild-from-snapshot.
        - elseWhen: result.mode == "disabled"
          say: >-
            Did you mean the other kind of replication? Without a DR secondary, the runbook rebuild-from-snapshot
            replaces a lost cluster.
        - else: Replication is still being set up. Start this runbook again in a few minutes.
  - id: untried
    title: Not tried on Vault Enterprise
    say: >-
      *This runbook was never tried on a real Vault Enterprise.* Its steps follow HashiCorp's documentation: compare
      them with the one for your version. sealwatch sees only `${inputs.cluster}`, not the other side.

  # A broken link, or a lost primary? From here they look the same.
  - id: primary
    title: Is the primary lost?
    when: cut_off
    ask:
      - A broken link and a lost primary look the same from here.
      - when: status.primary_address != ""
        say: The primary was at `${status.primary_address}`.
      - >-
        Run `vault status` against its nodes *from where its clients are*. A primary that is sealed or has no leader is
        not lost: repair it, which loses no data.
    answer: { type: enum, options: [it serves or can be repaired, lost for good] }
  - id: link
    title: Repair the link
    when: "!status.connected && !alone"
    manual:
      - |
        Promote nothing. Read the status on both sides, and look in this order:
        1. The other side is unsealed, and has an active node.
        2. The secondary reaches the primary's cluster port (8201), with no proxy between them that ends TLS.
        3. The logs of both active nodes name no error of certificates or clocks.
      - when: status.mode == "primary"
        say: >-
          A secondary counts until it is revoked, even if it never joined. Use the second command *only* for one that is
          gone for good, with its id in place of SECONDARY.
      - else: >-
          If all of the primary's addresses have changed, or it has revoked this secondary, it takes `update-primary`
          with a new activation token.
    commands:
      - &read vault read -address=${status.address} sys/replication/${inputs.replication}/status
      - when: status.mode == "primary"
        run: vault write -address=${status.address} sys/replication/${inputs.replication}/primary/revoke-secondary id=SECONDARY
    watch:
      check: vault.replication
      with: *kind
      until: result.connected || (result.mode == "primary" && result.secondaries == 0)
      progress: *link
  - id: linked
    title: Does it follow each write?
    when: "!alone"
    check: vault.replication
    with: *kind
    shows: *link
  - id: catch_up
    title: Let it catch up
    when: has(steps.linked) && steps.linked.connected && !steps.linked.healthy
    manual: |-
      The link is up, so promote nothing: a secondary that is in the middle of a sync has incomplete data.
      - `merkle-diff`, `merkle-sync`: it is catching up. Wait, and restart nothing. If it keeps changing between them, lower the primary's write load, or raise its `logshipper_buffer_length`.
      - `idle`: replication has stopped, and the active node's log says why.
      - A corrupted Merkle tree needs a reindex, which can block writes. Call HashiCorp's support first.
    commands: [*read]
    watch: { check: vault.replication, with: *kind, until: result.healthy, progress: *link }

  # The failover.
  - id: not_dr
    title: This is no DR secondary
    when: lost && inputs.replication != "dr"
    say: >-
      Promote the lost primary's *DR* secondary, which has its tokens and leases: start this runbook for that cluster.
      If there is none, the owner of Vault decides whether to promote this one, which this runbook does not cover.
    finish: stopped
  - id: loss
    title: Accept the loss?
    when: lost
    ask:
      - "*A promotion loses all that the primary wrote after log entry ${status.wal}, and cannot be undone.*"
      - when: status.last_heartbeat != ""
        say: This cluster last heard the primary at ${status.last_heartbeat}; if it was lagging, its data is older.
      - else: It is not known when this cluster last heard the primary.
      - >-
        Newer secrets, tokens and leases are gone, tokens that were revoked since work again, and passwords that Vault
        has rotated since are wrong here.
      - when: status.state.startsWith("merkle") || status.corrupted
        say: "*Its data may be incomplete: it was in a sync, or is corrupted.* rebuild-from-snapshot may be safer."
      - Has the owner of Vault decided to promote `${inputs.cluster}`?
    answer: { type: enum, options: [not yet, promote] }
  - id: fence
    title: Fence the old primary
    when: has(steps.loss) && steps.loss.answer == "promote"
    ask: >-
      The old primary must not serve again, even if its machines come back by themselves. Take it out of the load
      balancer and DNS. Block its ports 8200 and 8201, and its way to databases and clouds, where it would go on
      revoking and rotating. Where you can, stop it (`systemctl disable --now vault`, or scale it to zero). sealwatch
      cannot see this. Is it fenced?
    answer: { type: enum, options: [not yet, it is fenced] }
  - id: unready
    title: Nothing is promoted
    when: lost && !(has(steps.fence) && steps.fence.answer == "it is fenced")
    say: >-
      Promote nothing until the loss is accepted and the old primary is fenced. `${inputs.cluster}` stays a secondary,
      and serves no client. Then start this runbook again.
    finish: stopped
  - id: operation
    title: Get a DR operation token
    when: lost
    manual: |-
      Use one terminal for this and the next steps. *No key share, OTP or token belongs in Slack.*
      If you keep a batch token for failovers, put it into the variable with `read -rs DR_TOKEN`, and confirm. Otherwise:
      1. You start, and keep the OTP.
      2. Each holder of the *primary's* unseal or recovery keys enters a share. The last one gets the encoded token.
      3. You decode it: put in the OTP, paste the encoded token, and press Ctrl-D.

      From Vault 2.0 on, these commands need a batch token from the primary. Without one, set `enable_unauthenticated_access = ["generate-operation-token"]` on this cluster's nodes, send them SIGHUP, and take it out again afterwards.
    commands:
      - vault operator generate-root -address=${status.address} -dr-token -init
      - vault operator generate-root -address=${status.address} -dr-token
      - DR_TOKEN=$(vault operator generate-root -address=${status.address} -dr-token -decode=- -otp=OTP)
  - id: still
    title: Is the primary still silent?
    when: lost
    check: vault.replication
    with: *kind
    expect: result.mode == "primary" || (!result.connected && result.last_heartbeat <= status.last_heartbeat)
    shows:
      both: *link
    otherwise:
      finish: stopped
      say: >-
        *Do not promote: this cluster has heard its primary again*, so that one runs and is not fenced. Delete the DR
        operation token, which never expires (`sys/replication/dr/secondary/operation-token/delete`), and start this
        runbook again.
  - id: promote
    title: Promote this cluster
    when: lost
    manual: >-
      Promote `${inputs.cluster}`. It does not answer for a moment. If Vault refuses, do not add `force`: that overrides
      its checks against the loss of data.
    commands:
      - printf %s "$DR_TOKEN" | vault write -address=${status.address} sys/replication/dr/secondary/promote dr_operation_token=-
    watch:
      check: vault.replication
      with: *kind
      until: result.mode == "primary" && result.state == "running"
      progress: *link
  - id: promoted
    title: Is it the primary?
    when: lost
    check: vault.replication
    with: *kind
    expect: result.mode == "primary"
    shows:
      both: *link
    otherwise:
      finish: stopped
      say: It was not promoted, and serves no client. Move no client here, and start this runbook again.
  - id: clients
    title: Move the clients
    when: lost
    manual: |-
      1. Point the load balancer or the DNS name at `${inputs.cluster}`. Tokens and leases that were replicated still work.
      2. Log in here as you did on the old primary. If you made the DR operation token from key shares, revoke it with the command.
      3. Give sealwatch a login for this cluster, and move the backups here.

      sealwatch does not see your clients: confirm when one has read a secret.
    commands:
      - printf %s "$DR_TOKEN" | vault write -address=${steps.promoted.address} auth/token/revoke token=-

  # The old primary becomes a secondary.
  - id: old
    title: Is there an old primary to bring back?
    when: alone && inputs.replication == "dr"
    ask: >-
      `${inputs.cluster}` is a primary, and needs a secondary. If it has replaced another primary: does that one run
      again, unsealed, where only you and this cluster reach it? Its version must not be older than this cluster's.
    answer: { type: enum, options: [not now, "it runs, fenced"] }
  - id: demote
    title: Demote the old primary
    when: rejoins
    manual: >-
      Log in to the old primary, and put *its active node's own address* in place of OLD_PRIMARY: never the name that
      clients use, which leads here now. Save a snapshot, because what only the old primary has is discarded next. Then
      demote it, and confirm when its status says `secondary`.
    commands:
      - vault operator raft snapshot save -address=OLD_PRIMARY old-primary.snap
      - vault write -address=OLD_PRIMARY -f sys/replication/dr/primary/demote
      - vault read -address=OLD_PRIMARY sys/replication/dr/status
  - id: rejoin
    title: Make it a secondary
    when: rejoins
    manual: |-
      1. Log in to `${inputs.cluster}`, and make an activation token.
      2. Put a DR operation token *of the old primary* into `DR_TOKEN`: your batch token, or one from `vault operator generate-root -dr-token` there.
      3. Point the old primary here. It must reach this cluster's ports 8200 and 8201.
      4. If you made the token from key shares, delete it: it never expires.
    commands:
      - ACTIVATION=$(vault write -address=${status.address} -field=wrapping_token sys/replication/dr/primary/secondary-token id=old-primary)
      - >-
        printf '{"dr_operation_token":"%s","token":"%s"}' "$DR_TOKEN" "$ACTIVATION" | vault write -address=OLD_PRIMARY
        sys/replication/dr/secondary/update-primary -
      - printf %s "$DR_TOKEN" | vault write -address=OLD_PRIMARY sys/replication/dr/secondary/operation-token/delete dr_operation_token=-
    watch: { check: vault.replication, with: *kind, until: result.connected, progress: *link }

  - id: end
    title: Does it replicate?
    check: vault.replication
    with: *kind
    expect: result.healthy
    shows:
      both: *link
    otherwise:
      finish: stopped
      say:
        - when: result.mode == "primary" && result.secondaries == 0
          say: "`${inputs.cluster}` is the primary, but *has no secondary to fail over to*: see that its backups work."
        - else: Replication does not work yet, so a failover would lose data.
        - when: lost
          say: Keep the old primary fenced. When it runs again, start this runbook for `${inputs.cluster}` to demote it.
  - id: done
    title: What comes next
    say:
      - when: steps.end.mode == "primary"
        say: >-
          Every secondary is connected. Only a secondary knows whether it has caught up: its status must say
          `stream-wals`.
      - else: "`${inputs.cluster}` follows its primary's writes."
      - when: lost
        say: >-
          Each other DR secondary of the old primary needs a new activation token from this cluster. Revoke again what
          was revoked just before the loss, and look in the backends for credentials that this cluster does not know.
