# yaml-language-server: $schema=../docs/runbook.schema.json
id: irrevocable-leases
aliases: [stuck leases, revocation failed, cannot revoke]
title: Vault cannot revoke credentials
alerts: [VaultLeasesIrrevocable]
meaning: >-
  Leases have ended, but their backend did not remove the credentials: it was down, refused Vault's own account, or
  would not drop a user. After six attempts Vault has given up.
impact: >-
  These credentials are still valid in the backend, unless it lets them expire by itself. That includes credentials that
  were revoked because they had leaked. Vault and its clients work as usual.
verify: "`vault read sys/leases/count type=irrevocable` counts none for the mount."
byHand:
  - "Read their errors: `vault read -format=json sys/leases type=irrevocable`"
  - Fix the backend that the errors name.
  - "Revoke each again: `vault lease revoke -sync LEASE_ID`"
  - Do not use `-force` while the credentials still work.
escalate: >-
  Ask the owner of the database or the cloud account behind the mount. If the leases were revoked because of a leak, wake
  them and your security contact now.
departs: >-
  The usual advice is `lease revoke -force -prefix`. That ends the healthy leases of the prefix too, and makes Vault
  forget credentials that still work. Here the backend is repaired first, and only the irrevocable leases are revoked.
rollback: Revoked credentials do not come back. A client that still used one asks Vault for new ones.
owner: the maintainers of sealwatch
reviewed: 2026-12-26
drillEvery: 180d
inputs:
  cluster: { type: cluster, label: vault_cluster }
  mount:
    type: string
    label: mount_accessor
    default: ""
    description: The mount's path or accessor; without it, the mount with the most irrevocable leases
names:
  leader: steps.look.leader
  found: steps.found
  by_hand: has(steps.removed) && steps.removed.answer == "all are removed"
goal:
  - check: vault.irrevocable-leases
    with: { mount: "${found.mount}" }
    expect: result.leases == 0
    shows:
      yes: No irrevocable lease is left there.
      no: '`${result.mount}` still has ${count(result.leases, "irrevocable lease")}.'
steps:
  - id: look
    title: Take a first look
    include: first-look
  - id: leaderless
    title: No node leads
    when: "!leader.known"
    say: No node leads, and only the leader counts and revokes leases. Start the runbook no-leader.
    finish: stopped
  - id: found
    title: Which leases are irrevocable, and why?
    check: vault.irrevocable-leases
    with: { mount: "${inputs.mount}" }
    expect: result.leases > 0
    shows:
      yes: |-
        `${result.mount}` has ${count(result.leases, "irrevocable lease")}. The errors when Vault gave up:
        ${result.errors}
      no: None.
    otherwise:
      finish: resolved
      say:
        - when: result.elsewhere > 0
          say: "`${result.mount}` has none, but other mounts do: ${result.other_mounts}. Start this runbook for each."
        - else: No mount has an irrevocable lease.
        - >-
          A node that has just taken the lead counts them only once it has loaded its leases. sealwatch does not see
          other namespaces.
  - id: meaning
    title: What this means
    say:
      - >-
        *These credentials are still valid in the backend of `${found.mount}`*, unless it has expired or removed them
        itself. Anyone who has one can go on using it.
      - when: found.elsewhere > 0
        say: "This run is about that mount alone. Others have irrevocable leases too: ${found.other_mounts}."
  - id: repair
    title: Repair the backend
    manual: |-
      Repair what the errors name, with the owner of the backend of `${found.mount}`:
      - *No connection:* bring the backend back, or correct its address in the mount's configuration.
      - *Login or permission refused:* give Vault's own account there its password and its rights back.
      - *The user cannot be dropped:* hand what it owns to another user (in PostgreSQL, `REASSIGN OWNED`, then `DROP OWNED`), or correct the role's revocation statements.

      The command lists every lease with its error. Confirm when it is repaired, or if it cannot be: only the next step shows whether the backend accepts.
    commands:
      - &list ${program} read -address=${leader.address} -format=json sys/leases type=irrevocable
  - id: before
    title: Are they still there?
    check: vault.irrevocable-leases
    with: &mount { mount: "${found.mount}" }
    shows: &left ${count(result.leases, "irrevocable lease")} left.
  - id: next
    title: What happens now
    when: steps.before.leases > 0
    say: >-
      sealwatch now tries these leases again, one by one, and touches no healthy lease. If the backend still refuses,
      repair it and retry. If it never can accept, skip the step: the run then offers the last resort.
  - id: revoke
    title: Revoke them again
    when: steps.before.leases > 0
    do: vault.revoke-irrevocable
    with: *mount
  - id: after
    title: Is any left?
    check: vault.irrevocable-leases
    with: *mount
    shows: *left

  # The last resort.
  - id: removed
    title: Remove the credentials by hand
    when: steps.after.leases > 0
    ask: |-
      `${found.mount}` still has ${count(steps.after.leases, "irrevocable lease")}. The last resort is to force them: *Vault then forgets the leases and the alert ends, but nothing is removed in the backend.* A credential that is still there stays valid, and nothing reminds you of it.

      So first remove each credential in the backend by hand, or make sure that the backend is gone for good. Many errors name the user; if not, compare the lease's `issue_time` (`${program} lease lookup`) with the backend's users. Are they all removed?
    answer: { type: enum, options: [not yet, all are removed] }
  - id: force
    title: Make Vault forget the leases
    when: by_hand
    manual: >-
      List the leases, and force each one of `${found.mount}` with a token that has `sudo` on
      `sys/leases/revoke-force/*`. Put its *whole* `lease_id` in place of LEASE_ID: anything shorter is a prefix, and
      ends the healthy leases below it too.
    commands:
      - *list
      - ${program} lease revoke -address=${leader.address} -force -prefix LEASE_ID
    watch:
      check: vault.irrevocable-leases
      with: *mount
      until: result.leases == 0
      progress: *left

  - id: end
    title: Is it over?
    check: vault.irrevocable-leases
    with: *mount
    expect: result.leases == 0 && result.node == steps.before.node
    shows:
      both: *left
    otherwise:
      finish: stopped
      say:
        - when: result.leases > 0
          say: >-
            `${found.mount}` still has ${count(result.leases, "irrevocable lease")}: *treat these credentials as valid.*
            Hand them to the owner of the backend, and start this runbook again after the repair.
        - else: >-
            `${result.node}` counts none, but it took the lead during this run and may still be loading its leases.
            Start this runbook again in a few minutes.
  - id: done
    title: What comes next
    say:
      - "`${found.mount}` has no irrevocable lease any more."
      - when: by_hand
        say: The last ones were forced, so sealwatch has only your word that their credentials are gone.
      - elseWhen: has(steps.revoke)
        say: Its backend has accepted every revocation.
      - else: They went without this run. If they were forced, their credentials may still be valid in the backend.
      - when: steps.end.elsewhere > 0
        say: "*Other mounts still have some:* ${steps.end.other_mounts}. Start this runbook for each."
