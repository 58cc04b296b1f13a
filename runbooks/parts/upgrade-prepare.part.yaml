# All that must hold before the first node of an upgrade is touched.
explicit: true
inputs:
  version: { type: string, pattern: "[0-9A-Za-z.+-]+", description: The version to install. }
  snapshot: { type: bool, default: false, description: "A snapshot follows, so its destination is checked." }
steps:
  - { use: rolling-checks, with: { work: upgrade } }
  - id: versions
    title: Is ${inputs.version} an upgrade?
    check: vault.versions
    with:
      target: ${inputs.version}
      releases: 1.17.0 1.18.0 1.19.0 1.20.0 1.21.0 2.0.0 2.0.1 2.0.2 2.1.0 2.2.0 2.3.0 2.4.0 2.5.0 2.6.0 2.7.0 2.8.0
    expect: "!result.target_older && !result.edition_skew && result.unknown_names.size() == 0"
    otherwise:
      finish: stopped
      say:
        - Do not install ${inputs.version}.
        - when: result.target_older
          say: A node runs ${result.newest}, which is newer, and there is no downgrade. See the runbook rollback-upgrade.
          offer: rollback-upgrade
        - elseWhen: result.edition_skew
          say: That would mix Vault Enterprise with another edition. A change of edition is not an upgrade.
        - else: >-
            No version is reported by ${result.unknown_names}, so the order cannot be checked. Turn off `redact_version`
            in the listener.
  - id: needed
    title: Nothing to upgrade
    when: has(steps.versions) && steps.versions.target_names.size() == steps.versions.nodes.size()
    say: Every node is at ${inputs.version} already.
    finish: resolved
  - id: unfinished
    title: Resuming an unfinished upgrade
    when: has(steps.versions) && steps.versions.target_names.size() > 0
    say: >-
      Already at ${inputs.version}: ${steps.versions.target_names}. Do not leave the versions mixed: a failover to an
      older version is not supported.
    warning: true
  - id: removed
    title: Does the cluster use what ${inputs.version} removed?
    when: "!on_vault"
    check: vault.removed-features
    with: { target: "${inputs.version}" }
    expect: "!result.found && result.unchecked.size() == 0"
    otherwise: { say: "${result.summary}" }
  - id: ready
    title: Can the cluster spare a node?
    check: vault.upgrade-order
    with: { target: "${inputs.version}" }
    expect: result.settled && result.margin >= 1 && result.remaining_versions.size() == 1
    otherwise:
      finish: stopped
      say:
        - when: "!result.settled"
          say: "Do not upgrade now: ${result.waits_for}."
        - elseWhen: result.margin < 1
          say: Failure tolerance is 0 (${result.health}, ${result.quorum} needed). This upgrade needs an announced outage.
        - else: >-
            An earlier upgrade left mixed versions (${result.remaining_versions}). First start this runbook with the
            newest of them.
          offer: self
  - use: snapshot-destination
    when: inputs.snapshot && on_raft && !steps.ready.leader_done
  - { id: replication, title: "Does it have replication secondaries?", only: vault, check: vault.replication-peers }
  - id: primary
    when: on_vault && (!has(steps.replication) || !steps.replication.known || steps.replication.secondaries != "")
    steps:
      - id: secondaries
        title: Are the secondaries upgraded?
        ask:
          - when: has(steps.replication) && steps.replication.known
            say: ${inputs.cluster} replicates to ${steps.replication.secondaries}.
          - else: sealwatch could not read whether ${inputs.cluster} has secondaries.
          - >-
            Replication to an older version is unsafe. Does `${program} status` show ${inputs.version} or newer on every
            node of every secondary?
        answer: { type: bool }
        labels: { "yes": All are upgraded, "no": Not yet }
      - id: secondaries_first
        title: Upgrade the secondaries first
        unless: { secondaries: true }
        say: Do not upgrade ${inputs.cluster} yet. Upgrade and verify its secondaries, then start this runbook again.
        offer: self
        finish: stopped
  - id: needs_plugins
    # A missing seal plugin shows at the first standby. A mount fails only after the point of no return.
    when: has(steps.removed) && steps.removed.mounts.size() > 0
    steps:
      - id: plugins
        title: Are the plugins ready?
        ask: Are the plugins for ${steps.removed.mounts} installed on every node, and declared in its configuration?
        answer: { type: bool }
        labels: { "yes": Installed on every node, "no": Not yet }
      - id: no_plugins
        title: Install the plugins first
        unless: { plugins: true }
        say: >-
          Do not upgrade yet. ${steps.removed.summary} Install the plugins from
          https://github.com/openbao/openbao-plugins, then start this runbook again.
        offer: self
        finish: stopped
  - id: audit
    title: Will ${inputs.version} open every audit device?
    only: vault
    check: vault.audit-devices
    expect: result.executable.size() == 0
    otherwise:
      finish: stopped
      say: >-
        Do not upgrade yet: the `mode` of the audit device ${result.executable} has an execute bit, which current
        versions of Vault refuse. Without another device, *no upgraded node can become active*. Enable one with
        `mode=0600`, disable this one, and start this runbook again.
      offer: self
  - { id: kubernetes, title: "Is the cluster on Kubernetes?", check: kubernetes.access }
  - id: set
    title: Read the StatefulSet
    when: steps.kubernetes.reads
    check: kubernetes.stateful-set
    shows:
      - ${result.summary}.
      - when: result.rolling && result.outdated_names.size() > 0
        warning: "*Kubernetes is replacing ${result.outdated_names} by itself*, whichever is active, and without a snapshot."
  - id: operated
    title: An operator replaces the pods
    when: steps.kubernetes.owner != ""
    say: >-
      The StatefulSet belongs to ${steps.kubernetes.operator}. *sealwatch cannot pause its rollout, or make the active node
      go last.* There is no approval or added step per node. This run backs up, watches and verifies.
    warning: true
  - id: pause
    title: Pause the rolling update
    when: steps.kubernetes.acts && steps.kubernetes.owner == "" && has(steps.set) && steps.set.rolling
    do: kubernetes.pause-rollout
  - id: long_jump
    when: has(steps.versions) && crossed.filter(each, each.endsWith(".0")).size() > 2
    steps:
      - id: between
        title: How many releases lie between?
        ask: >-
          This upgrade skips several minor versions. Count the releases after ${steps.ready.remaining_versions} and before
          ${inputs.version}: what each requires applies even if you skip it.
        answer: { type: int, min: 0, max: 20 }
      - id: notes
        title: Read the notes of each release between
        forEach: up_to_twenty.filter(i, i <= steps.?between.?answer.orValue(0))
        as: number
        steps:
          - id: read
            title: Read the notes of release ${number} of ${steps.between.answer}
            ask: Oldest first. Do what its upgrade guide requires, then answer with its version.
            answer: { type: string, pattern: "[0-9][0-9A-Za-z.+-]{0,30}" }
      - id: notes_of_target
        title: Read the notes of ${inputs.version}
        manual: Look for removed features, changed defaults, plugins and refused settings.
        labels: { done: Nothing speaks against it }
  - id: rehearsed
    title: Prepare for ${inputs.version}
    manual:
      - when: has(steps.removed) && steps.removed.seal != ""
        say: "- *Do not continue until every node has the KMS plugin for `${steps.removed.seal}`.*"
      - "- Follow the upgrade notes of *every* release after ${steps.ready.remaining_versions}, up to ${inputs.version}."
      - "- Rehearse on a restored copy. *Isolate it*, or it revokes leases in the real databases."
      - when: on_raft
        say: "- Keep autopilot's `cleanup_dead_servers` off until the end."
      - when: steps.kubernetes.configured && steps.kubernetes.owner == "" && !has(steps.set)
        say: "- Apply the new image together with the update strategy `OnDelete`. Do not delete a pod yet."
      - when: on_vault && on_raft && "1.20.0" in crossed
        say: "- Set `disable_mlock` explicitly on every node, or it will not start."
      - when: on_vault && ("1.21.0" in crossed || "2.1.0" in crossed)
        say: '- Remove duplicate keys from configuration files and policies: search the logs for "duplicate".'
      - when: on_vault && "2.0.0" in crossed
        say: "- Keep a working admin login: `generate-root` now needs one."
      - when: on_vault && "2.0.1" in crossed
        say: "- Check identity templates: values with `*` or `+` are now denied."
      - when: on_vault && "2.0.2" in crossed
        say: "- With the official image, set `disable_mlock = true`."
      - when: inputs.version.contains("+ent")
        say: "- Set `disable_upgrade_migration`, or abort and use automated upgrades. An IBM licence needs `license_entitlement`."
      - when: '!steps.kubernetes.configured && verify != ""'
        say: "- Put the new binary on every node as `./${program}`. There, `${verify}` must print its version."
      - elseWhen: "!steps.kubernetes.configured"
        say: "- Check that your install command can get ${inputs.version} on every node."
    labels: { done: All checked }
    help:
      - "- The notes of releases that you skip apply too. Look for removed features, changed defaults, plugins and refused settings."
      - "- To rehearse, restore a backup, upgrade that copy, and read from it. Abort this run until that has worked."
      - when: on_raft
        say: "- `cleanup_dead_servers` removes a node that is down for longer than `dead_server_last_contact_threshold`."
      - only: hosts
        say: "- If the nodes are pods, apply the new image together with the update strategy `OnDelete` now."
      - only: vault
        say: |
          - From 2.1 on, `VAULT_ALLOW_PENDING_REMOVAL_DUPLICATE_HCL_ATTRIBUTES` no longer allows duplicate keys.
          - Of 2.x, only the newest minor version gets fixes. The chart may install an older one: set `server.image.tag`.
names:
  verify: verifyCommand("", inputs.version)
  nodes: steps.look.nodes
  up_to_twenty: "[1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20]"
  on_vault: product == "vault"
  on_raft: nodes.storage in ["raft", ""]
  # Where the releases are unknown, every note is shown.
  crossed: steps.?versions.?crossed.orValue(["1.20.0", "1.21.0", "2.0.0", "2.0.1", "2.0.2", "2.1.0"])
