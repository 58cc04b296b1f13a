# yaml-language-server: $schema=../docs/runbook.schema.json
id: disk-full
aliases: [disk, disk space, no space left, out of space, volume full, storage full]
title: A node's disk fills up
alerts: [VaultDiskLow, VaultDiskFull]
meaning: A node's file system is full or nearly full, usually with audit logs, server logs, Raft data or snapshots.
impact: >-
  With a full Raft disk, a standby falls behind while it looks healthy, and the active node loses leadership or crashes.
  If no audit device has space, the active node stays active and answers every request with 500.
verify: >-
  The disk has space, the node is unsealed and has caught up, and audited reads succeed. Check each audit file yourself,
  and `df` on a node that reports no disk usage, such as a Vault standby.
byHand:
  - say: "Find what fills it: `df -h`, `df -i`, `lsof -nP +L1`"
  - say: Grow the volume, or move rotated logs to another disk.
  - say: Do not delete Vault's data, or a file that the server has open.
  - say: Check that every audit file gets new records.
escalate: If nothing can be moved and the volume cannot grow, page the host's owner. Tell security of lost audit records.
departs: >-
  The usual advice is to delete logs and restart. Deleting an open file frees nothing, and a restart seals a Shamir
  node. A node that is still running recovers by itself once there is space.
rollback: A step-down needs none. Files that were moved can be moved back.
owner: the maintainers of sealwatch
reviewed: 2026-12-30
drillEvery: 180d
explicit: true
foldChecks: true
inputs:
  cluster: { type: cluster, label: vault_cluster }
  node: { type: string, label: vault_node, default: "", description: "The node, if you know it" }
  mountpoint: { type: string, label: mountpoint, default: "", description: "The file system, if you know it" }
  percent:
    type: int
    min: 0
    max: 99
    default: 0
    description: A disk that is fuller than this needs space; 0 means the configured thresholds
steps:
  - id: look
    phase: Check
    title: Check the cluster
    summary: Find the node whose disk is full.
    include: first-look
  - id: disks
    title: Disk usage
    check: vault.disks
    with: &asked { mountpoint: "${inputs.mountpoint}", percent: "${inputs.percent}" }
    expect: inputs.node != "" || result.full_names.size() + result.untold_names.size() > 0
    fold: false
    shows:
      both: ${result.nodes.map(each, each.words).join("\n")}
    otherwise:
      finish: resolved
      say: No node reports a disk above ${result.limit_percent} %. Nodes do not report network file systems, a tmpfs or inodes.
  - id: which
    title: Which node has the full disk?
    when: must_ask
    ask:
      - when: inputs.node != ""
        say: No configured node is called `${inputs.node}`.
      - else: Run `df -h` on ${steps.disks.untold_names}, or search the server logs for `no space left on device`.
      - Abort if no disk is full.
    answer: { type: node }
  - id: unnamed
    title: No node was named
    when: must_ask && !has(steps.which)
    say: Start this runbook again when you know which node has the full disk.
    offer: self
    finish: stopped
  - { id: platform, title: "Is the cluster on Kubernetes?", check: kubernetes.access }

  # A step-down is audited, so it works only before the audit log's disk is full.
  - id: hurry
    phase: Free space
    title: Should `${node}` step down first?
    summary: "If it is the active node, and its disk is almost full: decide whether it steps down first."
    byHand: ["${program} operator step-down"]
    when: disk.leads && disk.critical && others_can_lead
    ask: >-
      It is the active node, and may fail every request once ${disk.mountpoint} is full. An election costs a few seconds,
      and is worth it if freeing space takes more than a few minutes. First run `df -h` on the standbys: they may be just
      as full.
    answer: { type: enum, options: [make room, hand over] }
    labels: { make room: Free space now, hand over: Step down first }
  - id: step_down
    title: Make `${node}` step down
    needs: { hurry: hand over }
    do: vault.step-down
    with: &node { node: "${node}" }
  - id: find
    title: Find what fills the disk of `${node}`
    summary: Find what fills the disk. Do not delete or move `vault.db`, or anything in `raft/`.
    byHand: [df -h; df -i]
    when: needs_room
    commands:
      - { when: disk.mountpoint != "", run: "df -h ${mount}; df -i ${mount}" }
      - else: df -h; df -i
      - du -xah ${mount} | sort -rh | head -20
      - lsof -nP -a +L1 ${mount}
    manual: >-
      Run these as root. They show space and inodes, the largest files, and deleted files that are still open. *Do not
      delete anything yet, and never delete or move `vault.db` or anything in `raft/`:* that is the node's data.
    labels: { done: Found it }
  - id: room
    title: Free space on `${node}`
    summary: Grow the volume, or move rotated logs and saved snapshots to another disk. Do not delete audit logs.
    when: disk.state == "full" || disk.state == "failing"
    manual:
      - &free
        say: >-
          Get to ${target} % or less: grow the volume, or move rotated logs and saved `.snap` files to another disk.
        warning: Do not delete or truncate audit logs.
      - when: audit_blocks
        say: &no_sighup "Do not send SIGHUP: an audit device is blocked. Start the runbook audit-device-failure first."
        offer: audit-device-failure
      - &rescue
        else: >-
          If `lsof` listed a deleted one, copy it before SIGHUP or a failed write destroys it:
          `cp --backup=numbered /proc/SERVER_PID/fd/FD OTHER_DISK/`. To move the open one, unless requests hang:
    textFirst: true
    commands:
      - when: "!audit_blocks"
        run: &rotate >-
          old=AUDIT_FILE.$(date +%s) && mv AUDIT_FILE "$old" && kill -HUP SERVER_PID && while fuser -s "$old"; do sleep 1;
          done && mv "$old" OTHER_DISK/
    help: &ways |-
      - *Volume grown:* also grow the file system, with `resize2fs DEVICE` or `xfs_growfs MOUNTPOINT`.
      - *Deleting freed nothing:* the file is still open. Copy it (`lsof` shows its FD), then send SIGHUP. No restart is needed. Do not send SIGHUP while requests hang.
      - *Server log:* delete rotated ones, and empty the open one with `truncate -s 0 FILE`. For the journal: `journalctl --vacuum-size=200M`.
      - *Snapshots:* do not move those in `raft/snapshots`.
      - *`vault.db` or `raft.db`:* grow the volume. They never shrink, even after deletions. If they grow fast, start the runbook lease-explosion afterwards.
    labels: { skip: Cannot free it quickly }
    ifSkipped: The node may stop when its disk is full. The run goes on without more space.
    watch:
      check: vault.disks
      with: &disk { mountpoint: "${disk.mountpoint}", percent: "${inputs.percent}" }
      until: read.state == "room" || read.state == "untold"
      progress:
        - ${read.words}
        - when: read.state == "failing" && others_can_lead
          say: If you cannot free space quickly, the next step offers a failover.
        - { elseWhen: read.state == "full", say: A deleted file frees nothing while it is open. }
  - id: room_unseen
    title: Free space on `${node}`, then confirm
    when: "!room_was_seen"
    remedy: { kind: stop, node: "${node}", when: must_fail_over }
    manual:
      - when: must_fail_over
        say: >
          `${node}` fails requests, so it cannot step down. First make sure that the standbys have space, and copy any
          deleted audit log that is still open. Then stop its server, and a standby takes over. With a Shamir seal it
          comes back sealed.
      - *free
      - { when: must_fail_over, warning: Do not stop a second node. }
      - { elseWhen: audit_blocks, warning: *no_sighup, offer: audit-device-failure }
      - *rescue
    textFirst: true
    commands:
      - { when: must_fail_over && !kube.configured, run: "${stopCommand(node)}" }
      - { when: "!must_fail_over && !audit_blocks", run: *rotate }
    help: *ways
    labels: { done: Space is freed }

  - id: runs
    phase: Recover
    title: "Is `${node}` running?"
    summary: "If the node has stopped: start and unseal it. Wait until it has caught up."
    byHand:
      - { only: hosts, run: '${startCommand("")}' }
      - { only: shamir, run: '${unsealCommand("")}' }
    check: vault.health
    with: *node
  - id: seal
    title: Which seal does it use?
    when: "!steps.runs.unsealed && witnesses.size() > 0"
    check: vault.seal-status
    with: { node: "${witnesses[0]}" }
    onFailure: continue
  - id: start
    title: Bring `${node}` back
    when: "!steps.runs.unsealed"
    remedy: { kind: unseal, node: "${node}" }
    commands:
      - { when: "!steps.runs.reachable && !kube.configured", run: "${startCommand(node)}" }
      - { when: "!auto_unseals", run: "${unsealCommand(node)}" }
    manual:
      - { when: "!steps.runs.reachable && kube.configured", say: Wait for Kubernetes to restart its container. }
      - { elseWhen: "!steps.runs.reachable", say: Start it with its existing data. }
      - when: auto_unseals
        say: "It auto-unseals at startup. If it stays sealed, start the runbook sealed-node."
        offer: sealed-node
      - else: With a Shamir seal, each key holder runs the unseal command in their own terminal.
    help: >-
      The server exits when it cannot write `vault.db`. If it stays sealed, start the runbook sealed-node. If it does not
      start, use the runbook lost-peer.
    watch: { check: vault.health, with: *node, until: result.unsealed }
  - id: audited
    title: Wait for audited reads
    wait: vault.answer-time
    until: result.outcome == "answered" && !(node in result.failed) && !(node in result.hung)
    progress:
      - when: result.node == ""
        say: No leader. If that lasts, start the runbook recover-cluster.
        offer: recover-cluster
      - elseWhen: result.failed.size() + result.hung.size() > 0
        say: Reads fail or hang on ${result.failed + result.hung}. If that lasts, start the runbook audit-device-failure.
        offer: audit-device-failure
      - else: "Read on `${result.node}`: ${result.outcome}."
    timeout: 2m
  # A node that cannot write may be only a few entries behind, so it must reach this index, not merely come close.
  - { id: mark, title: Read the leader's commit index, check: vault.caught-up, with: *node }
  - id: caught_up
    title: Wait for `${node}` to catch up
    needs: mark
    wait: vault.caught-up
    with: *node
    until: result.caught_up && result.index >= steps.mark.leader_index
    progress:
      - { when: result.raft, say: "Applied index ${result.index}, needs ${steps.mark.leader_index}." }
      - else: This storage needs no replication.
      - when: result.index < steps.mark.leader_index
        say: "If that does not rise, the Raft disk is still full: search the log for `no space left on device`."
    every: 2s

  - id: records
    phase: Verify
    title: Check each audit file on `${node}`
    summary: Verify that each audit file gets new records, and that the disk still has space.
    when: needs_room && (product != "vault" || disk.leads)
    commands: [tail -c 300 AUDIT_FILE, lsof -nP -a +L1 -p SERVER_PID]
    manual:
      - >-
        Vault answers as soon as one device writes. Each file should end with a recent record, and `lsof` should list no
        deleted one. SIGHUP reopens a missing or stalled file. Do not send it while requests hang.
      - { only: vault, say: A standby writes no records. }
    labels: { done: Files are fine }
  # Asked this late, because catching up takes space too.
  - id: df
    title: How full is the disk now?
    when: "!room_was_seen"
    ask: Run `df -h` on `${node}`, and enter that disk's `Use%`.
    answer: { type: int, min: 0, max: 100 }
  - id: after
    title: Is there still space?
    check: vault.disks
    with: *disk
    expect: result.full_names.size() == 0 && read.state != "failing"
    otherwise:
      finish: stopped
      say:
        - when: read.state == "full" || read.state == "failing"
          say: "`${node}` is still full or failing. Start this runbook again, and find what fills the disk."
        - else: Another disk is full. Start this runbook again for ${result.full_names}.
      offer: self
  - id: unproven
    title: Not verified
    when: "(!room_was_seen && !room_was_typed) || !has(steps.audited) || !has(steps.caught_up)"
    say:
      - when: has(steps.df) && !room_was_typed
        say: The disk of `${node}` is still ${steps.df.answer} % full.
      - else: A step was skipped, so it is unknown whether `${node}` has recovered.
      - { say: Start this runbook again., offer: self }
    finish: stopped
  - id: done
    title: Follow-up
    say:
      - { when: room_was_seen, say: "`${node}` reported free space." }
      - else: "`${node}` reports no disk usage, so this result relies on your reading of `df`."
      - Rotate and ship the logs, and give the audit log its own disk.
      - { when: needs_room, say: "If the audit log's disk was full, tell security that records may be missing." }
goal:
  - check: vault.disks
    with: *asked
    expect: result.full_names.size() == 0
    shows: { yes: No node reports a full disk., no: "the disk is still full on ${result.full_names}." }
  - check: vault.health
    needs: platform
    with: *node
    expect: result.unsealed
    shows: { yes: "${node} is unsealed.", no: "${node} is sealed or down." }
names:
  full_nodes: steps.disks.full_names
  is_named: steps.disks.nodes.exists(each, each.name == inputs.node)
  must_ask: '!is_named && (inputs.node != "" || full_nodes.size() == 0)'
  node: "is_named ? inputs.node : must_ask ? steps.which.answer : full_nodes[0]"
  # The node's disk at the start, and in a step's own reading.
  disk: steps.disks.nodes.filter(each, each.name == node)[0]
  read: result.nodes.filter(each, each.name == node)[0]
  target: steps.disks.target_percent
  needs_room: disk.state != "room"
  room_was_seen: >-
    !needs_room || (has(steps.room) && steps.room.nodes.exists(each, each.name == node && each.state == "room"))
  room_was_typed: has(steps.df) && double(steps.df.answer) <= target
  others_can_lead: steps.look.nodes.margin > 0 && full_nodes.all(name, name == node)
  audit_blocks: steps.look.problems.is.audit_device_blocks == "there"
  must_fail_over: disk.state == "failing" && others_can_lead && !has(steps.room)
  mount: 'disk.mountpoint != "" ? disk.mountpoint : "MOUNTPOINT"'
  kube: steps.platform
  # A node that is down cannot report its seal type.
  witnesses: "steps.runs.reachable ? [node] : steps.look.nodes.unsealed_nodes.filter(name, name != node)"
  auto_unseals: has(steps.seal) && steps.seal.auto_unseal
