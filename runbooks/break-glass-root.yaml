# yaml-language-server: $schema=../docs/runbook.schema.json
id: break-glass-root
aliases: [root token, generate root, break glass, lost root token, locked out]
title: Make a root token in an emergency
meaning: >-
  Work must be done that no login is allowed to do, or no administrator can log in. Enough key holders together can make
  a root token. sealwatch only watches them: no share, one-time password (OTP) or token passes through it.
impact: >-
  A root token may do everything and never expires, until it is revoked. Making one disturbs no client, unless OpenBao's
  nodes must be restarted for it.
verify: >-
  The cluster knew a root token by the accessor that you gave, and knows it no longer. Without that the run ends as
  stopped, and says that it has only your word.
escalate: Tell security before you begin. Wake them at once for a ceremony that no key holder knows.
departs: >-
  The usual advice is an OTP, which `-decode` takes only as an argument. Here the token is encrypted for a PGP key that
  is made for this run. The shares alone are no longer enough: Vault 2 and OpenBao 2.7 also want a login, unless their
  configuration says otherwise. Vault takes that setting with SIGHUP, OpenBao only with a restart.
owner: the maintainers of sealwatch
reviewed: 2026-12-26
drillEvery: 180d
inputs:
  cluster: { type: cluster, label: vault_cluster }
names:
  before: steps.before
  address: steps.before.address
  locked_out: has(steps.login) && !steps.login.answer
  # OpenBao's `operator generate-root` knows only the path that wants a login.
  by_api: product == "openbao" && !before.needs_login
  attempt: "has(steps.begin) ? steps.begin.attempt : before.attempt"
  looked_up: has(steps.found) && steps.found.root
  still_open: locked_out && !has(steps.close)
  replaced: has(steps.shares) && steps.shares.started
  variable: 'product == "openbao" ? "BAO_TOKEN" : "VAULT_TOKEN"'
  has_token: has(steps.got) && steps.got.answer
  not_ours: before.started && !(has(steps.ours) && steps.ours.answer)
  in_doubt: "!has(steps.revoke) || still_open || replaced"
goal:
  - check: vault.token
    with: { accessor: "${steps.accessor.answer}" }
    expect: "!result.exists"
    shows:
      yes: The root token is revoked.
      no: the root token is still valid.
steps:
  - id: look
    title: Take a first look
    include: first-look
  - id: leaderless
    title: No node leads
    when: "!steps.look.leader.known"
    say:
      - No node leads, and only a leader makes a root token. A root token would not unseal a node either.
      - when: steps.look.nodes.sealed > 0
        say: Start the runbook sealed-node for ${steps.look.nodes.sealed_nodes}.
      - else: Start the runbook no-leader.
    finish: stopped
  - id: reason
    title: Why?
    ask: Which work needs root, and why can no login do it? The whole channel will read your answer.
    answer: { type: string }
  - id: no_reason
    title: No reason was given
    when: "!has(steps.reason)"
    say: This runbook does not go on without a reason. Nothing was changed.
    finish: stopped
  - id: announce
    title: Tell the channel
    say: "*A root token is about to be made for ${inputs.cluster}.* The reason: ${steps.reason.answer}"
    loud: true

  # Can the key holders reach the ceremony?
  - id: way
    title: Do the key holders need a login?
    check: vault.root-generation
    shows:
      - when: result.needs_login
        say: "`${result.node}` wants a login as well as the shares."
      - else: "`${result.node}` wants only the shares."
  - id: login
    title: Can they log in?
    when: steps.way.needs_login && !steps.way.started
    ask:
      - Can you and each key holder log in with a policy that has `read`, `update` and `delete` on
      - when: product == "vault"
        say: "`sys/generate-root/*`?"
      - else: "`sys/generate-root-token/*`?"
      - If not, the next step changes the servers' configuration.
    answer: { type: bool }
  - id: open
    title: Let the key holders in without a login
    when: locked_out
    manual:
      - when: product == "vault"
        say: >
          On `${steps.way.node}`, put `enable_unauthenticated_access = ["generate-root"]` at the top level of the
          server's configuration, and send the server SIGHUP. It needs no restart.
      - else: >
          On every node, put `disable_unauthed_generate_root_endpoints = false` into the `listener` stanza. SIGHUP does
          not apply it: restart one node at a time, `${steps.way.node}` last. Unseal each, and wait until it is back.
      - when: product != "vault" && steps.look.nodes.margin < 1
        say: "*The cluster can lose no node now: it serves nothing while one restarts.*"
      - Until this is undone, any client that reaches the port can begin or cancel a ceremony.
    watch:
      check: vault.root-generation
      until: "!result.needs_login"
      progress:
        - when: result.needs_login
          say: "`${result.node}` still wants a login."
        - else: "`${result.node}` wants only the shares."
      every: 2s

  # Is another ceremony in the way?
  - id: before
    title: Is a ceremony open already?
    check: vault.root-generation
    shows: &status
      - when: "!result.seen"
        say: "Unknown: `${result.node}` does not show its ceremonies to sealwatch."
      - elseWhen: result.started
        say: "A ceremony is open: ${result.progress} of ${result.required} shares."
      - else: No ceremony is open.
      - when: result.pgp_key != ""
        say: Its token will be encrypted for the PGP key that ends in `${result.pgp_key}`.
  - id: ours
    title: Is it yours?
    when: before.started
    ask: >-
      Did you begin this ceremony yourself, and do you still have its PGP key or OTP? The person who began it gets the
      root token.
    answer: { type: bool }
  - id: foreign
    title: The ceremony is not yours
    when: not_ours
    say:
      - >
        *Key holders: give no share.* A ceremony for a root token is open on ${inputs.cluster}, with ${before.progress}
        of ${before.required} shares, and it is not this run's. If no key holder knows it, tell security. This cancels it:
      - when: by_api
        say: |
          ```
          bao delete -address=${address} sys/generate-root/attempt
          ```
      - else: |
          ```
          ${program} operator generate-root -address=${address} -cancel
          ```
      - &left_open
        when: locked_out
        say: If you changed the servers' configuration, undo that when you stop for good.
    loud: true
  - id: refused
    title: Cancel it first
    when: not_ours
    say: A ceremony that is not this run's is open. Cancel it with the command above, and start this runbook again.
    finish: stopped

  # The ceremony. If sealwatch may not see it, people confirm the same two steps.
  - id: begin
    title: Begin the ceremony
    when: before.seen && !before.started
    manual: &begin
      - >
        Use one terminal on a machine that you trust, and keep it open to the end. The first two commands make a PGP key
        for this run; the third prints a *nonce*. Tell the key holders that nonce yourself, by voice.
      - >
        If it says that a root generation is already in progress, that ceremony is not yours: abort this run.
      - when: "!by_api"
        say: >-
          Without gpg, run only the third, without `-pgp-key`. It then prints an OTP too: keep that on your screen, and
          send it nowhere.
    commands: &begin_commands
      - mkdir -m 700 break-glass && gpg --homedir break-glass --batch --passphrase '' --quick-generate-key break-glass
      - gpg --homedir break-glass --export | base64 > break-glass/public
      - when: by_api
        run: bao write -address=${address} sys/generate-root/attempt pgp_key=@break-glass/public
      - else: ${program} operator generate-root -address=${address} -init -pgp-key=break-glass/public
    watch: { check: vault.root-generation, until: result.started, progress: *status, every: 1s }
  - id: begin_unseen
    title: Begin the ceremony (sealwatch cannot watch)
    when: "!before.seen"
    manual: *begin
    commands: *begin_commands
  - id: not_begun
    title: No ceremony was begun
    when: before.seen && !before.started && !has(steps.begin)
    say:
      - The step that begins the ceremony was skipped, so this run has none to follow.
      - *left_open
    finish: stopped
  - id: shares
    title: The key holders enter their shares
    when: before.seen
    manual: &shares
      - >
        Each key holder runs this in their own terminal, and types the share at its prompt: *never in Slack*. With
        auto-unseal, the shares are the recovery keys.
      - when: by_api
        say: "- For NONCE, put the nonce that you were told by voice."
      - else: "- It shows a nonce first. If that is not the one that you were told by voice, press Ctrl-C."
      - >-
        - A wrong share shows only with the last one: `root generation aborted`, and the count is 0 again. Then all
        enter theirs again, with another holder in place of the doubtful one.
      - "- The last holder gets an *encoded token*, and sends it to the person who began, but not in this channel."
      - "- Restart nothing: a new leader knows no ceremony."
    commands: &share_commands
      - when: by_api
        run: >-
          bash -c 'read -rsp "Share (will be hidden): " share; printf %s "$share"' | bao write -address=${address}
          sys/generate-root/update nonce=NONCE key=-
      - else: ${program} operator generate-root -address=${address}
    watch:
      check: vault.root-generation
      until: result.seen && result.attempt != attempt
      progress: *status
      every: 1s
  - id: shares_unseen
    title: The key holders enter their shares (sealwatch cannot watch)
    when: "!before.seen"
    manual: *shares
    commands: *share_commands
  - id: swapped
    title: Another ceremony is open now
    when: replaced
    say: >-
      *Key holders: give no more shares.* The ceremony of this run on ${inputs.cluster} is over, and ANOTHER one is
      open. If none of you began it, tell security.
    loud: true
  - id: got
    title: Was it finished?
    ask: >-
      Did the last key holder get an encoded token? A finished ceremony and a cancelled one look the same from outside.
    answer: { type: bool }
  - id: take
    title: Decode the token
    when: has_token
    manual:
      - >
        In the terminal in which you began, run the first command, paste the encoded token, and press Enter and Ctrl-D.
        The root token is then in this shell alone. The second command prints its *accessor*, which is no secret.
      - when: "!by_api"
        say: |
          With an OTP, run this in place of the first. Paste the OTP and press Enter before you paste the encoded token.
          The OTP stays out of the history, but other users of the machine can see it for a moment.
          ```
          export ${variable}="$(read -r otp; ${program} operator generate-root -address=${address} -otp="$otp" -decode=-)"
          ```
    commands:
      - export ${variable}="$(base64 -d | gpg --homedir break-glass --quiet --decrypt)"
      - ${program} read -address=${address} -field=accessor auth/token/lookup-self
  - id: accessor
    title: Which accessor?
    when: has_token
    ask: >-
      Which accessor did the second command print? It has 24 letters and digits, and no dot. With it sealwatch can see
      the revocation.
    answer: { type: string, pattern: "[A-Za-z0-9]{24}" }
  - id: found
    title: Is it a root token?
    when: has(steps.accessor)
    check: vault.token
    with: { accessor: "${steps.accessor.answer}" }
    onFailure: continue
    shows:
      - when: result.root
        say: The cluster knows a root token by this accessor.
      - elseWhen: result.exists
        say: >-
          This is NO root token, but that of `${result.display_name}`. The decoding has failed, and the shell uses your
          own login: decode again before you go on.
      - else: The cluster knows NO token by this accessor, so sealwatch will not see the revocation.

  - id: work
    title: Do the work
    when: has_token
    manual:
      - "Do this, and nothing else: ${steps.reason.answer}"
      - "- If no administrator can log in, repair that now, and try the login in another terminal."
      - "- Tokens and leases that you make end with the root token. Make a token that must stay with `-orphan`."
      - "- Do not run `${program} login` with it: that writes it to a file."
  - id: revoke
    title: Revoke the root token
    when: looked_up
    manual: &revoke
      - >-
        Run these in the same terminal. The second must answer `permission denied`. If that terminal is gone, decode the
        token again first.
    commands: &revoke_commands
      - ${program} token revoke -address=${address} -self
      - ${program} read -address=${address} -field=accessor auth/token/lookup-self
      - unset ${variable}; rm -rf break-glass
    watch:
      check: vault.token
      with: { accessor: "${steps.accessor.answer}" }
      until: "!result.exists"
      progress:
        - when: result.exists
          say: The root token STILL WORKS.
        - else: The cluster no longer knows the root token.
      every: 2s
  - id: revoke_unseen
    title: Revoke the root token (sealwatch cannot watch)
    when: has_token && !looked_up
    manual: *revoke
    commands: *revoke_commands
  - id: word
    title: Is it revoked?
    when: has_token && !looked_up
    ask: Did the second command answer `permission denied`? sealwatch cannot check that.
    answer: { type: bool }
  - id: close
    title: Ask for a login again
    when: locked_out
    manual:
      - when: product == "vault"
        say: Take `enable_unauthenticated_access` out of the configuration again, and send the server SIGHUP.
      - else: >-
          Take `disable_unauthed_generate_root_endpoints` out of every node's configuration again. Restart one node at a
          time, the leader last. Unseal each, and wait until it is back.
    watch:
      check: vault.root-generation
      until: result.closed
      progress:
        - when: result.closed
          say: Every node wants a login again.
        - else: "Still open, or silent: ${result.unclosed_names}."
      every: 2s

  - id: unproven
    title: What sealwatch did not see
    when: in_doubt
    say:
      - &revoked
        when: has(steps.revoke)
        say: >-
          The root token of ${inputs.cluster} is revoked: the cluster knew it by the accessor
          `${steps.accessor.answer}`, and knows it no longer.
      - elseWhen: has(steps.word) && steps.word.answer
        say: >-
          The root token of ${inputs.cluster} is said to be revoked. sealwatch could not look it up, and has *only your
          word*. Let a second person find the revocation in the audit log.
      - elseWhen: has_token
        say: "*The root token of ${inputs.cluster} may still work*, and it never expires: revoke it."
      - else: >-
          This run has no root token for ${inputs.cluster}. The ceremony may have been cancelled, or lost with its
          leader. If the log of `${before.node}` says `root generation finished` for its nonce, a root token exists all
          the same: find its holder. If not, remove the folder `break-glass`, and start this runbook again.
      - when: replaced
        say: Another ceremony was opened meanwhile. Start this runbook again to see it, and to cancel it.
      - when: still_open
        say: "*The servers may still let key holders in without a login.* Undo that change of their configuration."
    loud: true
  - id: unfinished
    title: People must finish this
    when: in_doubt
    say: sealwatch did not see this through to its end. The message above says what is left to check or to do.
    finish: stopped
  - id: done
    title: The root token is gone
    say:
      - *revoked
      - when: locked_out
        say: Every node wants a login for a ceremony again.
      - Orphan tokens, logins and policies that were made with it stay. Let a second person read them in the audit log.
    loud: true
onCancel:
  steps:
    - id: left
      title: Is a ceremony still open?
      check: vault.root-generation
      onFailure: continue
      shows: *status
    - id: undo
      title: What may be left
      when: has(steps.reason)
      say:
        - The run for a root token on ${inputs.cluster} was aborted.
        - when: has(steps.revoke)
          say: Its token is revoked.
        - else: >-
            If a token was made, it works until you revoke it: `${program} token revoke -self`. Cancel a ceremony that
            is still open: `${program} operator generate-root -cancel`.
        - when: locked_out && product == "openbao"
          say: Without a login, that is `bao delete sys/generate-root/attempt`.
        - when: still_open
          say: If you changed the servers' configuration, undo that.
      loud: true
