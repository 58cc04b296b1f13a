# yaml-language-server: $schema=../docs/runbook.schema.json
id: irrevocable-leases
aliases: [stuck leases, revocation failed, cannot revoke]
title: Vault cannot revoke credentials
alerts: [VaultLeasesIrrevocable]
meaning: >-
  Vault gave up revoking these leases after six attempts. Their backend was down, refused Vault's own account, or would
  not drop a user.
impact: >-
  The credentials stay valid in the backend unless they expire there, even those revoked because of a leak. Vault and
  its clients work as usual.
verify: "`vault read sys/leases/count type=irrevocable` counts none for the mount."
byHand:
  - say: "Read their errors: `vault read -format=json sys/leases type=irrevocable`"
  - say: Fix the backend that the errors name.
  - say: "Revoke each again: `vault lease revoke -sync LEASE_ID`"
  - say: Do not use `-force` while the credentials still work.
escalate: Ask the owner of the database or cloud account behind the mount. After a leak, page them and security now.
departs: >-
  The usual advice is `lease revoke -force -prefix`. That also revokes the prefix's healthy leases, and makes Vault
  forget credentials that still work. Here the backend is fixed first, and only irrevocable leases are revoked.
rollback: Revoked credentials cannot be restored. A client that still used one asks Vault for a new one.
owner: the maintainers of sealwatch
reviewed: 2026-12-30
drillEvery: 180d
explicit: true
foldChecks: true
inputs:
  cluster: { type: cluster, label: vault_cluster }
  mount:
    type: string
    label: mount_accessor
    default: ""
    description: The mount's path or accessor; without it, the mount with the most irrevocable leases
steps:
  - id: look
    phase: Check
    title: Check the cluster
    summary: Find the mount that has irrevocable leases.
    include: first-look
  - id: leaderless
    title: No leader
    when: "!leader.known"
    say: Only the active node counts and revokes leases, and there is none. Start the runbook recover-cluster.
    offer: recover-cluster
    finish: stopped
  - id: found
    title: Which leases are irrevocable, and why?
    check: vault.irrevocable-leases
    with: { mount: "${inputs.mount}" }
    expect: result.leases > 0
    fold: false
    shows:
      yes: |-
        `${result.mount}` has ${count(result.leases, "irrevocable lease")}. Treat their credentials as valid. Errors:
        ${result.errors}
      no: None.
    otherwise:
      finish: resolved
      say:
        - &elsewhere
          when: result.elsewhere > 0
          say: "Other mounts have irrevocable leases: ${result.other_mounts}. Start this runbook for each."
          offer: self
        - else: No mount has an irrevocable lease.
        - A new leader counts them only after loading its leases. Other namespaces were not checked.
  - id: repair
    phase: Fix the backend
    title: Fix the backend of `${found.mount}`
    summary: Read the error of each lease, and fix the backend with its owner.
    commands:
      - &list ${program} read -address=${leader.address} -format=json sys/leases type=irrevocable
    manual: |-
      This lists each lease's error. With the backend's owner:
      - *No connection:* restore the backend, or correct its address in the mount.
      - *Access denied:* restore the password and privileges of Vault's account.
      - *Cannot drop the user:* reassign what it owns (PostgreSQL: `REASSIGN OWNED`, then `DROP OWNED`), or correct the role's revocation statements.
    labels: { done: Backend is fixed, skip: It cannot be fixed }
    ifSkipped: The credentials stay valid in the backend until someone removes them there.
  - id: before
    phase: Revoke
    title: Are they still there?
    summary: Retry the revocations.
    check: vault.irrevocable-leases
    with: &mount { mount: "${found.mount}" }
  - id: revoke
    title: Retry the revocations
    when: steps.before.leases > 0
    do: vault.revoke-irrevocable
    with: *mount
    meanwhile: &if_refused If the backend still refuses, fix it and retry. If it never can accept, skip this step for the last resort.
    help: *if_refused
  - { id: after, title: "Are any left?", check: vault.irrevocable-leases, with: *mount }
  - id: removed
    title: Remove the credentials in the backend
    summary: >-
      If the backend can never accept them: remove each credential there by hand. Only then force-revoke its lease.
    when: steps.after.leases > 0
    ask: >-
      The last resort is to force-revoke ${count(steps.after.leases, "lease")}. *Vault then forgets them and the alert
      clears, but their credentials stay valid.* First remove each one in the backend of `${found.mount}`, or make sure
      that the backend is gone for good. Are they all removed?
    help: Many errors name the user. Otherwise match the lease's `issue_time` (`${program} lease lookup`) to the backend's users.
    answer: { type: enum, options: [not yet, all are removed] }
    labels: { not yet: Keep the leases, all are removed: All are removed }
  - id: force
    title: Force-revoke each lease of `${found.mount}`
    needs: { removed: all are removed }
    remedy:
      kind: discard
      typed: true
      irreversible: Vault forgets these leases for good, and never revokes their credentials.
    ifSkipped: The leases stay, and so does the alert.
    rollback: A forgotten lease cannot be brought back. Remove its credential in the backend.
    commands:
      - *list
      - ${program} lease revoke -address=${leader.address} -force -prefix LEASE_ID
    manual: >-
      Make sure that LEASE_ID is a *full* `lease_id`: anything shorter is a prefix, and also revokes healthy leases. Your
      token needs `sudo` on `sys/leases/revoke-force/*`.
    textFirst: true
    secrets: true
    watch: { check: vault.irrevocable-leases, with: *mount, until: result.leases == 0 }
  - id: end
    phase: Verify
    title: Are they all gone?
    summary: Verify that the mount has no irrevocable lease.
    check: vault.irrevocable-leases
    with: *mount
    expect: result.leases == 0 && result.node == steps.before.node
    otherwise:
      finish: stopped
      say:
        - when: result.leases > 0
          say: &left >-
            `${result.mount}` still has ${count(result.leases, "irrevocable lease")}: *treat these credentials as valid.*
            Tell the backend's owner, and start this runbook again after the fix.
          offer: self
        - else: "`${result.node}` is a new leader, and may still be loading leases. Start this runbook again in a few minutes."
          offer: self
        - *elsewhere
  - id: done
    title: Result
    say:
      - needs: force
        say: The last leases were force-revoked, so sealwatch has only your word that their credentials are gone.
      - elseWhen: has(steps.revoke)
        say: The backend of `${found.mount}` accepted every revocation.
      - else: They were removed outside this run. If they were force-revoked, their credentials may still be valid.
      - when: steps.end.elsewhere > 0
        warning: "*Other mounts still have some:* ${steps.end.other_mounts}. Start this runbook for each."
        offer: self
goal:
  - check: vault.irrevocable-leases
    with: *mount
    expect: result.leases == 0
    shows:
      yes: No irrevocable lease is left there.
      no:
        - say: *left
          offer: self
names:
  leader: steps.look.leader
  found: steps.found
