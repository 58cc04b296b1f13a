# yaml-language-server: $schema=../docs/runbook.schema.json
id: exporter-token
aliases: [sealwatch token, token expired, permission denied]
title: sealwatch's own token expires or is refused
alerts: [SealwatchTokenEndsSoon, SealwatchCollectorFailing]
meaning: >-
  The token or login with which sealwatch reads the cluster has expired, was revoked, expires soon, or lacks a
  permission. This runbook works without it. You need a login that may write policies and create orphan tokens or roles.
impact: >-
  Clients are not affected. sealwatch still sees sealed nodes and a missing leader, but not raft, leases or audit, and
  their alerts cannot fire.
verify: "`sealwatch doctor` finds that the token works, covers all collectors, and lasts a week or is renewed."
byHand:
  - say: "Run `sealwatch doctor`: it says whether the token has expired or lacks a permission."
  - say: Write the policy that `sealwatch policy` prints.
  - say: Give sealwatch a new token with that policy, or fix its login.
escalate: >-
  Ask an administrator of the cluster, in working hours. If the token was revoked and no administrator did that, tell
  security. If no administrator can log in, start the runbook break-glass-root.
owner: the maintainers of sealwatch
reviewed: 2026-12-30
drillEvery: 180d
explicit: true
foldChecks: true
inputs:
  cluster: { type: cluster, label: vault_cluster }
steps:
  - id: look
    phase: Check
    title: Check the cluster
    summary: Find out whether the token has expired, expires soon or lacks a permission.
    byHand: [sealwatch doctor]
    include: first-look
  - id: leaderless
    title: No leader
    when: "!steps.look.leader.known"
    say: No token works without a leader. Do not replace sealwatch's token. Start the runbook recover-cluster.
    offer: recover-cluster
    finish: stopped
  - { id: own, title: Check the token, check: sealwatch.read-access, fold: false }
  - id: fine
    title: The token is not the cause
    when: own.state == "good"
    say: >-
      If a collector still fails, run `sealwatch doctor` on each replica, and search sealwatch's log for "collector
      could not read all".
    finish: stopped
  - id: use
    phase: Fix
    title: What does sealwatch use the token for?
    when: "!logs_in || own.state in ['too-small', 'root']"
    ask: Runbooks need a wider policy than metrics. It also allows their actions, unless the cluster has `operator`.
    answer: { type: enum, options: [metrics only, runbooks too] }
    labels: { metrics only: Metrics only, runbooks too: Metrics and runbooks }
  - id: how
    title: How should sealwatch get its token?
    when: own.kind == "token" && !outdated
    ask:
      - "- A new token is quickest, but expires in 32 days: sealwatch does not renew it."
      - "- AppRole is permanent, and needs a restart of sealwatch."
      - "- An agent or a Kubernetes operator can keep `${own.file}${own.variable}` fresh."
    answer: { type: enum, options: [a new token, AppRole, an agent writes it] }
    labels: { a new token: Create a new token, AppRole: Switch to AppRole, an agent writes it: Fix the agent }
  - id: rewrite
    title: Update the policy `${policy}`
    summary: "If its policy is out of date: write the policy again. PART is `exporter` or `all`, and POLICY is its name."
    when: outdated
    manual: Run this as a Vault administrator, where sealwatch's configuration is. It applies at once.
    commands:
      - &write_policy sealwatch policy ${part} | ${program} policy write -address=${address} ${policy} -
    watch: { check: sealwatch.read-access, until: result.accessor != "" && result.state != "too-small", every: 2s }
  - id: replace
    title: Give sealwatch a new token
    summary: "If sealwatch has a token: give it a new one, fix the agent that writes it, or switch to AppRole."
    when: own.kind == "token" && !outdated && !by_agent && !to_approle
    manual:
      - &as_admin Run these as a Vault administrator, where sealwatch's configuration is.
      - when: own.file != ""
        say: sealwatch picks up `${own.file}` without a restart. Its user must be able to read the file.
      - else: >-
          Set `${own.variable}` to the content of `sealwatch-token`, delete that file, and *restart sealwatch*. A run in
          Slack continues afterwards. With `token: { file }`, the next change needs no restart.
      - when: own.state == "ending" && own.renewable
        say: |
          Or try to renew the old token:
          ```
          ${program} token renew -address=${address} -increment=768h -accessor ${own.accessor}
          ```
    secrets: true
    commands:
      - *write_policy
      - when: own.file != ""
        run: >-
          (umask 077; new=$(${program} token create -address=${address} -orphan -period=768h -policy=${policy}
          -display-name=sealwatch -field=token) && printf %s "$new" > ${own.file})
      - else: >-
          (umask 077; ${program} token create -address=${address} -orphan -period=768h -policy=${policy}
          -display-name=sealwatch -field=token > sealwatch-token)
    help:
      - "- The new token lacks a permission: the first command failed. Run it again."
      - "- The file comes from a Kubernetes Secret: write the token elsewhere, and update the Secret from there."
    watch: &until_it_lasts { check: sealwatch.read-access, until: lasts, every: 2s }
  - id: agent
    title: Fix the agent that writes `${own.file}${own.variable}`
    when: by_agent
    manual:
      - "Read the agent's log: it may have stopped, fail to log in, or write elsewhere."
      - Its role must grant `${policy}`, which this command writes. Then restart the agent.
      - { when: own.variable != "", say: "Restart sealwatch too: it reads a variable only at startup." }
    commands: [*write_policy]
    watch: *until_it_lasts
  - id: approle
    title: Switch sealwatch to AppRole
    when: to_approle
    manual:
      - *as_admin
      - |
        Move `sealwatch-secret-id` to where sealwatch can read it; do not paste it here.
        In the configuration of ${inputs.cluster}, replace `token` with this line, and *restart sealwatch*. A run in Slack continues afterwards.
        ```
        auth: { method: approle, roleId: ROLE_ID, secretId: { file: /PATH/TO/sealwatch-secret-id } }
        ```
    secrets: true
    commands:
      - *write_policy
      - ${program} auth enable -address=${address} approle
      - >-
        ${program} write -address=${address} auth/approle/role/sealwatch token_period=1h &&
        ${program} read -address=${address} -format=json auth/approle/role/sealwatch |
        jq --arg policy ${policy} '{token_policies: (.data.token_policies + [$policy])}' |
        ${program} write -address=${address} auth/approle/role/sealwatch -
      - ${program} read -address=${address} -field=role_id auth/approle/role/sealwatch/role-id
      - >-
        (umask 077; ${program} write -address=${address} -f -field=secret_id auth/approle/role/sealwatch/secret-id >
        sealwatch-secret-id)
    help: If the second command says that the path is already in use, continue with the third.
    watch: { check: sealwatch.read-access, until: result.kind == "approle" && lasts, every: 2s }
  - id: login
    title: Fix sealwatch's login
    summary: "If sealwatch logs in: fix its login, or add the policy to its role."
    when: logs_in && own.state in ["unreadable", "refused"]
    manual:
      - when: own.kind == "approle"
        say: >
          Take ROLE from the list. Its ROLE_ID must match `auth.roleId`. The third command replaces a missing, used-up
          or expired secret ID; do not paste that here. The last lifts the lockout after five failed logins.
      - elseWhen: own.kind == "cert"
        say: The certificate in `${own.file}` must be current, and fit the CA and names of its role.
      - else: >
          Compare the role `${own.role}` with the JWT in `${own.file}${own.variable}`: service account or subject,
          audience and expiry. The server's log says why it refuses the login.
      - when: own.kind == "approle" && own.file == ""
        say: Set `${own.variable}` to the content of `sealwatch-secret-id`, delete that file, and *restart sealwatch*.
      - else: sealwatch retries within 30 s.
    commands:
      - when: own.kind == "approle"
        run: ${program} list -address=${address} auth/${own.mount}/role
      - elseWhen: own.kind == "cert" && own.role == ""
        run: ${program} list -address=${address} auth/${own.mount}/certs
      - elseWhen: own.kind == "cert"
        run: ${program} read -address=${address} auth/${own.mount}/certs/${own.role}
      - else: ${program} read -address=${address} auth/${own.mount}/role/${own.role}
      - when: own.kind == "approle"
        run: ${program} read -address=${address} -field=role_id auth/${own.mount}/role/ROLE/role-id
      - when: own.kind == "approle" && own.file != ""
        run: >-
          (umask 077; new=$(${program} write -address=${address} -f -field=secret_id
          auth/${own.mount}/role/ROLE/secret-id) && printf %s "$new" > ${own.file})
      - elseWhen: own.kind == "approle"
        run: >-
          (umask 077; ${program} write -address=${address} -f -field=secret_id auth/${own.mount}/role/ROLE/secret-id >
          sealwatch-secret-id)
      - when: own.kind == "approle"
        run: >-
          ${program} write -address=${address} -f sys/locked-users/$(${program} read -address=${address} -field=accessor
          sys/auth/${own.mount})/unlock/ROLE_ID
    watch: { check: sealwatch.read-access, until: '!(result.state in ["unreadable", "refused"])', every: 2s }
  - id: role
    title: Add the policy to sealwatch's role
    when: logs_in && own.state in ["too-small", "root"] && !outdated
    manual:
      - First add `${policy}` to `token_policies` of the role at `auth/${own.mount}`. Leave `token_no_default_policy` off.
      - when: own.accessor != ""
        say: Then write the policy and revoke the current token. sealwatch logs in again within a minute.
      - else: "Then write the policy and restart sealwatch: a token keeps the policies of its login."
    textFirst: true
    secrets: true
    commands:
      - *write_policy
      - when: own.accessor != ""
        run: &revoke_old ${program} token revoke -address=${address} -accessor ${own.accessor}
    watch: *until_it_lasts
  - id: again
    phase: Verify
    title: Does the token work, and will it last?
    summary: Verify that the token works, and will last.
    check: sealwatch.read-access
    expect: lasts
    otherwise: { finish: stopped, say: The token is not fixed yet. Start this runbook again., offer: self }
  - id: retire
    phase: Clean up
    summary: "If a new token has replaced the old one: revoke the old one."
    when: superseded
    steps:
      - id: old
        title: Does the old token still work?
        check: vault.token
        with: &old { accessor: "${own.accessor}" }
        onFailure: continue
      - id: revoke
        title: Revoke the old token
        when: has(steps.old) && steps.old.exists
        manual: &revoke
          - First give every replica of sealwatch the new token or login. This also revokes the old token's children.
          - when: own.state == "root"
            say: "*It is a root token: make sure that an administrator can log in without it.*"
        textFirst: true
        secrets: true
        commands: [*revoke_old]
        labels: { skip: "Keep it: still in use" }
        ifSkipped: The old token stays valid until it expires or you revoke it.
        watch: { check: vault.token, with: *old, until: "!result.exists", every: 2s }
      - id: revoke_unseen
        title: Revoke the old token
        unless: old
        manual: *revoke
        textFirst: true
        secrets: true
        commands: [*revoke_old]
        labels: { done: Revoked, skip: "Keep it: still in use" }
        ifSkipped: The old token stays valid until it expires or you revoke it.
      - id: still
        title: Does the new token still work?
        check: sealwatch.read-access
        expect: lasts
        otherwise:
          finish: stopped
          say: The new token may have been a child of the old one. Start this runbook again, and create an orphan.
          offer: self
  - id: done
    title: What comes next
    say:
      - The alerts resolve after the next scrape.
      - when: by_agent
        say: sealwatch did not see the agent renew the token. If it does not, SealwatchTokenEndsSoon fires.
      - elseWhen: steps.again.kind == "token" && steps.again.left != ""
        say: The token expires in ${steps.again.left}, and sealwatch does not renew it. AppRole would last.
      - when: has(steps.revoke) || (has(steps.old) && !steps.old.exists)
        say: The old token is gone.
      - elseWhen: has(steps.old)
        warning: "*The old token is still valid.* Its accessor is `${own.accessor}`."
      - elseWhen: superseded
        say: sealwatch cannot see whether the old token is revoked. Its accessor is `${own.accessor}`.
      - elseWhen: own.kind == "token" && own.accessor == "" && own.state != "refused"
        say: sealwatch could not look up the old token. If it still exists, find it and revoke it.
goal:
  - check: sealwatch.read-access
    expect: lasts
    shows: { yes: sealwatch's token works., no: sealwatch has no lasting token. `sealwatch doctor` says why. }
names:
  own: steps.own
  address: steps.look.leader.address
  logs_in: own.kind != "token" && own.kind != "none"
  by_agent: has(steps.how) && steps.how.answer == "an agent writes it"
  to_approle: own.kind == "none" || (has(steps.how) && steps.how.answer == "AppRole")
  part: 'has(steps.use) && steps.use.answer == "runbooks too" ? "all" : "exporter"'
  policy: '"sealwatch-" + part'
  # Its token has the right policy by name, so the policy is only out of date.
  outdated: own.state == "too-small" && policy in own.policies
  lasts: result.state == "good" || (by_agent && result.state == "short-lived")
  superseded: own.kind == "token" && own.accessor != "" && own.accessor != steps.again.accessor && !by_agent
