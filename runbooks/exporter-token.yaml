# yaml-language-server: $schema=../docs/runbook.schema.json
id: exporter-token
aliases: [sealwatch token, token expired, permission denied]
title: sealwatch's own token ends or is refused
alerts: [SealwatchTokenEndsSoon, SealwatchCollectorFailing]
meaning: >-
  The token or login with which sealwatch reads the cluster has expired, was revoked, ends soon, or lacks a right. This
  runbook needs no working token. You need a login that may write policies and make orphan tokens or roles.
impact: >-
  Clients are not affected. sealwatch still sees sealed nodes and a missing leader, but not raft, leases or audit, and
  their alerts cannot fire.
verify: >-
  The leader accepts sealwatch's token, it may read all that the collectors need, and it lasts a week or is renewed.
  `sealwatch doctor` says the same.
byHand:
  - "Run `sealwatch doctor`: it says whether the token has expired or lacks a permission."
  - Write the policy that `sealwatch policy` prints.
  - Give sealwatch a new token with that policy, or fix its login.
escalate: >-
  To an administrator of the cluster, in working hours. If the token was revoked and no administrator did that, tell
  security. If no administrator can log in, start the runbook break-glass-root.
owner: the maintainers of sealwatch
reviewed: 2026-12-26
drillEvery: 180d
inputs:
  cluster: { type: cluster, label: vault_cluster }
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
  superseded: >-
    own.kind == "token" && own.accessor != "" && own.accessor != steps.again.accessor && !by_agent
goal:
  - check: sealwatch.read-access
    expect: lasts
    shows:
      yes: sealwatch's token works.
      no: sealwatch's token is ${result.state}.
steps:
  - id: look
    title: Take a first look
    include: first-look
  - id: leaderless
    title: No node leads
    when: "!steps.look.leader.known"
    say:
      - No node leads, so no token works, however good it is. Leave sealwatch's token as it is.
      - when: steps.look.nodes.sealed > 0
        say: Start the runbook sealed-node for ${steps.look.nodes.sealed_nodes}.
      - else: Start the runbook no-leader.
    finish: stopped
  - id: own
    title: What is wrong with the token?
    check: sealwatch.read-access
    expect: result.state != "good"
    shows:
      both: &state
        - when: result.state == "unconfigured"
          say: The cluster has neither `token` nor `auth` in sealwatch's configuration.
        - elseWhen: result.state == "unreadable"
          say: "The secret is MISSING or unusable: ${result.why}."
        - elseWhen: result.state == "refused" && result.kind == "token"
          say: "The token is REFUSED: it has expired, was revoked, or is another cluster's."
        - elseWhen: result.state == "refused"
          say: "The LOGIN FAILS: ${result.why}."
        - elseWhen: result.state == "too-small"
          say: The token is valid, but its POLICY IS TOO SMALL. It lacks ${result.lacks}.
        - elseWhen: result.state == "root"
          say: It is a ROOT token. sealwatch must not hold one.
        - elseWhen: result.state == "ending"
          say: The token works, but ENDS in ${result.left}, and nothing renews it.
        - elseWhen: result.state == "short-lived"
          say: The token works, but ends in ${result.left} unless an agent renews it.
        - elseWhen: result.kind != "token"
          say: sealwatch logs in by ${result.kind}, renews its token, and may read all that the collectors need.
        - elseWhen: result.left == ""
          say: The token may read all that the collectors need, and never expires.
        - else: The token may read all that the collectors need, and lasts ${result.left}.
    otherwise:
      finish: stopped
      say: >-
        So this token is not the trouble. If a collector still fails, sealwatch's log has the cause ("collector could
        not read all"), and `sealwatch doctor` says what to do. With several replicas, run that on each.
  - id: use
    title: What is the token for?
    when: "!logs_in || own.state in ['too-small', 'root']"
    ask: >-
      Does sealwatch use this token only for metrics, or for runbooks too? Runbooks need a wider policy, which also
      allows their actions unless the cluster has `operator`.
    answer: { type: enum, options: [metrics only, runbooks too] }
  - id: how
    title: How should it get its token?
    when: own.kind == "token" && !outdated
    ask:
      - How should sealwatch get its token from now on?
      - '- "a new token" is quickest. sealwatch does not renew it, so it ends again in 32 days.'
      - '- "AppRole" ends this for good, and needs a restart of sealwatch.'
      - '- Choose "an agent writes it" if an agent or an operator should keep `${own.file}${own.variable}` fresh.'
    answer: { type: enum, options: [a new token, AppRole, an agent writes it] }

  - id: rewrite
    title: Write the policy again
    when: outdated
    manual: >-
      The token has the policy `${policy}`, which lacks what the collectors need today. Write it again where sealwatch's
      configuration is. It applies at once.
    commands:
      - &write_policy sealwatch policy ${part} | ${program} policy write -address=${address} ${policy} -
    watch:
      check: sealwatch.read-access
      until: result.accessor != "" && result.state != "too-small"
      progress: *state
      every: 2s
  - id: replace
    title: Give sealwatch a new token
    when: own.kind == "token" && !outdated && !by_agent && !to_approle
    manual:
      - >
        Run these where sealwatch's configuration is, logged in as an administrator. The token goes straight into a
        file: *never paste it in Slack*. If it then lacks a right, the first command has failed: run that again.
      - when: own.file != ""
        say: >
          sealwatch reads `${own.file}` at each call, so it needs no restart; its user must be able to read the file. If
          the file comes from a Kubernetes Secret, write the token elsewhere and update the Secret from there.
      - else: >
          Put the content of `sealwatch-token` where the variable `${own.variable}` is set, delete that file, and
          *restart sealwatch*. A run in Slack goes on afterwards. With `token: { file }` the next change needs no
          restart.
      - when: own.state == "ending" && own.renewable
        say: |
          Or try to renew the old one. If that gives it enough time, the run goes on by itself.
          ```
          ${program} token renew -address=${address} -increment=768h -accessor ${own.accessor}
          ```
    commands:
      - *write_policy
      - when: own.file != ""
        run: >-
          (umask 077; new=$(${program} token create -address=${address} -orphan -period=768h -policy=${policy}
          -display-name=sealwatch -field=token) && printf %s "$new" > ${own.file})
      - else: >-
          (umask 077; ${program} token create -address=${address} -orphan -period=768h -policy=${policy}
          -display-name=sealwatch -field=token > sealwatch-token)
    watch: &until_it_lasts { check: sealwatch.read-access, until: lasts, progress: *state, every: 2s }
  - id: agent
    title: Let the agent write a good token
    when: by_agent
    manual:
      - >-
        Read the log of the agent that writes `${own.file}${own.variable}`: it has stopped, cannot log in, or writes
        elsewhere. Its role must give the policy `${policy}`, which this command writes. Then restart the agent.
      - when: own.variable != ""
        say: "Restart sealwatch too: it reads a variable only at its start."
    commands: [*write_policy]
    watch: *until_it_lasts
  - id: approle
    title: Let sealwatch log in by AppRole
    when: to_approle
    manual: |
      Run these where sealwatch's configuration is, logged in as an administrator. If the second says that the path is
      in use, go on. The secret id goes straight into a file: *never paste it in Slack*.

      Move that file to where sealwatch's user can read it. In the configuration of ${inputs.cluster}, put this in place
      of `token`, and *restart sealwatch*. A run in Slack goes on afterwards.
      ```
      auth: { method: approle, roleId: ROLE_ID, secretId: { file: /PATH/TO/sealwatch-secret-id } }
      ```
    commands:
      - *write_policy
      - ${program} auth enable -address=${address} approle
      - ${program} write -address=${address} auth/approle/role/sealwatch token_policies=${policy} token_period=1h
      - ${program} read -address=${address} -field=role_id auth/approle/role/sealwatch/role-id
      - >-
        (umask 077; ${program} write -address=${address} -f -field=secret_id auth/approle/role/sealwatch/secret-id >
        sealwatch-secret-id)
    watch:
      check: sealwatch.read-access
      until: result.kind == "approle" && lasts
      progress: *state
      every: 2s
  - id: login
    title: Repair the login
    when: logs_in && own.state in ["unreadable", "refused"]
    manual:
      - when: own.kind == "approle"
        say: >
          The secret id is missing, used up or expired, or the role has changed. The first command lists the roles: put
          sealwatch's for ROLE. The second prints its id, which must be `auth.roleId`. The third writes a new secret id
          to a file: *never paste it in Slack*. The last lifts the lock that five failed logins put on the role.
      - else: >
          Compare the role `${own.role}` with the JWT in `${own.file}${own.variable}`: its service account or subject,
          its audience, and its expiry. The server's log says why it refuses the login.
      - when: own.kind == "approle" && own.file == ""
        say: >-
          Put the content of `sealwatch-secret-id` where the variable `${own.variable}` is set, delete that file, and
          *restart sealwatch*.
      - else: sealwatch tries again by itself, within 30 s.
    commands:
      - when: own.kind == "approle"
        run: ${program} list -address=${address} auth/${own.mount}/role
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
    watch:
      check: sealwatch.read-access
      until: '!(result.state in ["unreadable", "refused"])'
      progress: *state
      every: 2s
  - id: role
    title: Give the login's role the policy
    when: logs_in && own.state in ["too-small", "root"] && !outdated
    manual:
      - >-
        Write the policy with the first command. Then add `${policy}` to `token_policies` of sealwatch's role at
        `auth/${own.mount}`, and leave `token_no_default_policy` off. A token keeps the policies of its login, so
      - when: own.accessor != ""
        say: "revoke it with the second command: sealwatch logs in again within a minute."
      - else: restart sealwatch.
    commands:
      - *write_policy
      - when: own.accessor != ""
        run: &revoke_old ${program} token revoke -address=${address} -accessor ${own.accessor}
    watch: *until_it_lasts

  - id: again
    title: Does it work, and will it last?
    check: sealwatch.read-access
    expect: lasts
    shows: { both: *state }
    otherwise:
      finish: stopped
      say: That is not good yet. Start this runbook again, and it takes up what is wrong now.

  # The old token.
  - id: old
    title: Does the old token still work?
    when: superseded
    check: vault.token
    with: { accessor: "${own.accessor}" }
    onFailure: continue
    shows: &old
      - when: result.exists
        say: The old token still works.
      - else: The cluster no longer knows the old token.
  - id: revoke
    title: Revoke the old token
    when: has(steps.old) && steps.old.exists
    manual: &revoke
      - >-
        Give every replica of sealwatch the new token or login first. Tokens that the old one made end with it. Skip
        this if another program uses it.
      - when: own.state == "root"
        say: "*It is a root token: first make sure that an administrator can log in without it.*"
    commands: [*revoke_old]
    watch:
      check: vault.token
      with: { accessor: "${own.accessor}" }
      until: "!result.exists"
      progress: *old
      every: 2s
  - id: revoke_unseen
    title: Revoke the old token (sealwatch may not look it up)
    when: superseded && !has(steps.old)
    manual: *revoke
    commands: [*revoke_old]
  - id: still
    title: Does the new token still work?
    when: superseded
    check: sealwatch.read-access
    expect: lasts
    shows: { both: *state }
    otherwise:
      finish: stopped
      say: It may have been a child of the old one. Start this runbook again, and make an orphan.
  - id: done
    title: What comes next
    say:
      - sealwatch reads ${inputs.cluster} again with all that the collectors need. Its alerts end after the next scrape.
      - when: by_agent
        say: "- sealwatch did not see the agent renew the token. If it does not, SealwatchTokenEndsSoon fires."
      - elseWhen: steps.again.kind == "token" && steps.again.left != ""
        say: "- The token ends in ${steps.again.left}, and sealwatch does not renew it. AppRole would last."
      - when: has(steps.revoke) || (has(steps.old) && !steps.old.exists)
        say: "- The old token is gone: the cluster no longer knows its accessor."
      - elseWhen: has(steps.old)
        say: "- The old token was NOT revoked. Its accessor is `${own.accessor}`."
      - elseWhen: superseded
        say: "- sealwatch cannot see whether the old token is revoked. Its accessor is `${own.accessor}`."
      - elseWhen: own.kind == "token" && own.accessor == "" && own.state != "refused"
        say: "- sealwatch could not look the old token up. If it still exists, find it and revoke it."
