# yaml-language-server: $schema=../docs/runbook.schema.json
id: break-glass-root
aliases: [root token, generate root, break glass, lost root token, locked out]
title: Generate a root token in an emergency
meaning: >-
  No login may do the work, or no administrator can log in. The key holders generate a root token. sealwatch only watches:
  no share, one-time password (OTP) or token passes through it.
impact: A root token may do everything, and never expires. Clients notice nothing, unless OpenBao must restart for it.
verify: The root token's accessor was valid, and no longer is. If sealwatch cannot see that, the run ends as stopped.
escalate: Tell security before you begin. Wake them at once for a root generation that no key holder knows of.
departs: >-
  The usual advice is an OTP, which `-decode` takes only as an argument. This runbook uses a throwaway PGP key. By
  default, Vault 2 and OpenBao 2.7 require a login as well as the shares. Vault reloads that setting on SIGHUP; OpenBao
  needs a restart.
owner: the maintainers of sealwatch
reviewed: 2026-12-30
drillEvery: 180d
explicit: true
foldChecks: true
inCharge: { procedure: online, fromPhase: Generate, explains: [open-ceremony] }
inputs:
  cluster: { type: cluster, label: vault_cluster }
steps:
  - id: look
    phase: Prepare
    title: Check the cluster
    summary: Check that there is a leader, and tell the channel why you need root.
    include: first-look
  - id: leaderless
    title: No leader
    when: "!steps.look.leader.known"
    say: >-
      Only an active node can generate a root token, and a root token cannot unseal. Start the runbook recover-cluster.
    offer: recover-cluster
    finish: stopped
  - id: reason
    title: Why root?
    ask: Which work needs root, and why can no login do it? The whole channel will read your answer.
    answer: { type: string }
  - { id: no_reason, title: No reason, unless: reason, say: A reason is required., finish: stopped }
  - id: announce
    title: Tell the channel
    say: "*A root token is about to be generated for ${inputs.cluster}.* The reason: ${steps.reason.answer}"
    warning: true
    loud: true
  - id: way
    title: Do the key holders need a login?
    summary: >-
      If the key holders need a login and have none: allow root generation without one, in the servers' configuration.
    check: vault.root-generation
  - id: login
    title: Can the key holders log in?
    when: steps.way.needs_login && !steps.way.started
    ask:
      - Can you and each key holder log in with `read`, `update` and `delete` on
      - { only: vault, say: "`sys/generate-root/*`?" }
      - else: "`sys/generate-root-token/*`?"
    answer: { type: bool }
    labels: { "yes": We can log in, "no": "No: reconfigure the servers" }
  - id: open
    title: Allow root generation without a login
    when: locked_out
    # No name stands for any voter: the task is withdrawn whenever one more restart would cost the quorum.
    remedy: &rolling { kind: restart, when: product != "vault", node: '${""}', outage: needs_outage }
    manual:
      - only: vault
        say: >-
          On `${steps.way.node}`, add `enable_unauthenticated_access = ["generate-root"]` at the top level of the
          configuration, and send the server SIGHUP.
      - else: >-
          Add `disable_unauthed_generate_root_endpoints = false` to every node's `listener` stanza. SIGHUP does not apply
          it: restart one node at a time, `${steps.way.node}` last.
      - &one_by_one { when: product != "vault", say: Each must be unsealed and back before the next. }
      - &outage { when: product != "vault" && needs_outage, say: "*The cluster is down during each restart.*" }
      - Until you undo this, any client can start or cancel a root generation.
    watch:
      check: vault.root-generation
      until: "!result.needs_login"
      progress:
        - { when: result.needs_login, say: "`${result.node}` still requires a login." }
        - { else: No login is required. }
      every: 2s
  - id: before
    phase: Generate
    title: Is a root generation in progress?
    summary: "If someone else has started a root generation: cancel it, and do not enter a key share."
    check: vault.root-generation
  - id: ours
    title: A root generation is in progress
    when: before.started
    ask:
      - Did you start it, and do you still have its PGP key or OTP? Whoever started it gets the root token.
      - { when: before.pgp_key != "", say: "Its PGP key ends in `${before.pgp_key}`." }
    answer: { type: bool }
    labels: { "yes": It is mine, "no": It is not mine }
  - id: not_ours
    when: before.started && !is_ours
    steps:
      - id: foreign
        title: Someone else started it
        say:
          - warning: >-
              *Do not enter a key share.* An unknown root generation on ${inputs.cluster} has
              ${before.progress}/${before.required} shares. If no key holder knows of it, tell security. To cancel it:
          - { when: by_api, say: "```\nbao delete -address=${address} sys/generate-root/attempt\n```" }
          - else: "```\n${program} operator generate-root -address=${address} -cancel\n```"
          - &left_open { when: locked_out, say: "If you give up, revert the servers' configuration." }
        loud: true
      - id: refused
        title: Cancel it first
        say: "Cancel it, then start this runbook again."
        finish: stopped
        offer: self
  # Each `_unseen` step is the same task, confirmed by people where sealwatch may not watch it.
  - id: begin
    title: Start the root generation
    summary: Start the root generation with a throwaway PGP key. Tell the key holders its nonce by voice.
    byHand:
      - mkdir -m 700 break-glass && gpg --homedir break-glass --batch --passphrase '' --quick-generate-key break-glass
      - gpg --homedir break-glass --export | base64 > break-glass/public
      - ${program} operator generate-root -address=${address} -init -pgp-key=break-glass/public
    when: before.seen && !before.started
    manual: &begin >-
      Use one terminal on a trusted machine, and keep it open. The last command prints a *nonce*: tell it to the key
      holders by voice. If it says "already in progress", someone else started one: abort this run.
    commands: &begin_commands
      - mkdir -m 700 break-glass && gpg --homedir break-glass --batch --passphrase '' --quick-generate-key break-glass
      - gpg --homedir break-glass --export | base64 > break-glass/public
      - { when: by_api, run: "bao write -address=${address} sys/generate-root/attempt pgp_key=@break-glass/public" }
      - else: ${program} operator generate-root -address=${address} -init -pgp-key=break-glass/public
    help: &no_gpg
      - when: "!by_api"
        say: "No gpg: run only the last command, without `-pgp-key`. Keep the OTP that it prints. Do not send it anywhere."
    watch: { check: vault.root-generation, until: result.started, every: 1s }
  - id: begin_unseen
    title: Start the root generation
    when: "!before.seen"
    manual: *begin
    commands: *begin_commands
    help: *no_gpg
  - id: not_begun
    title: Not started
    when: before.seen && !before.started && !has(steps.begin)
    say: [No root generation was started., *left_open]
    finish: stopped
  - id: shares
    title: Enter the key shares
    summary: Each key holder enters a share. The last one sends you the encoded token.
    byHand:
      - ${program} operator generate-root -address=${address}
    when: before.seen
    manual: &shares
      - Each key holder runs this, and enters their unseal key or, with auto-unseal, recovery key at the prompt.
      - { when: by_api, say: For NONCE use the one that you were told by voice. }
      - else: Press Ctrl-C if it shows another nonce than you were told by voice.
      - The last holder sends the *encoded token* to the starter, outside this channel.
    secrets: true
    commands: &share_commands
      - when: by_api
        run: >-
          bash -c 'read -rsp "Share (will be hidden): " share; printf %s "$share"' | bao write -address=${address}
          sys/generate-root/update nonce=NONCE key=-
      - else: ${program} operator generate-root -address=${address}
    help: &wrong_share
      - "- `root generation aborted` after the last share: one was wrong. Enter all again, replacing the doubtful holder."
      - "- Do not restart any node: a leader change discards the progress."
    watch:
      check: vault.root-generation
      until: result.seen && result.attempt != attempt
      progress:
        - { when: result.started, say: "Progress ${result.progress}/${result.required}." }
        - { elseWhen: result.seen, say: It has ended. }
        - else: sealwatch may not read the progress.
        - { when: result.pgp_key != "", say: "The PGP key ends in `${result.pgp_key}`." }
      every: 1s
  - id: shares_unseen
    title: Enter the key shares
    when: "!before.seen"
    manual: *shares
    secrets: true
    commands: *share_commands
    help: *wrong_share
  - id: swapped
    title: Another root generation has started
    when: replaced
    say: "*Do not enter more key shares.* Another root generation has started on ${inputs.cluster}. If it is not yours, tell security."
    warning: true
    loud: true
  - id: got
    title: Did it finish?
    ask: Did the last key holder get an encoded token? sealwatch cannot tell finished from cancelled.
    answer: { type: bool }
    labels: { "yes": We have it, "no": We got none }
  - id: with_token
    phase: Use
    when: has_token
    steps:
      - id: take
        title: Decode the token
        summary: Decode the token in your terminal.
        byHand:
          - export VAULT_TOKEN="$(base64 -d | gpg --homedir break-glass --quiet --decrypt)"
        manual: >-
          In the same terminal, run the `export`, paste the encoded token, and press Enter and Ctrl-D. Only this shell then
          has the root token. The second command prints its *accessor*, which is not secret.
        secrets: true
        commands:
          - export ${variable}="$(base64 -d | gpg --homedir break-glass --quiet --decrypt)"
          - ${program} read -address=${address} -field=accessor auth/token/lookup-self
        help:
          - when: "!by_api"
            say: |
              With an OTP, use this `export`. Paste the OTP and press Enter, then paste the encoded token.
              The OTP stays out of the history, but other users of the machine can see it for a moment.
              ```
              export ${variable}="$(read -r otp; ${program} operator generate-root -address=${address} -otp="$otp" -decode=-)"
              ```
      - id: accessor
        title: Which accessor?
        ask: Which accessor did it print? It has 24 letters and digits, and no dot. sealwatch verifies the revocation with it.
        answer: { type: string, pattern: "[A-Za-z0-9]{24}" }
      - id: found
        title: Is it a root token?
        needs: accessor
        check: vault.token
        with: &token { accessor: "${steps.accessor.answer}" }
        onFailure: continue
        shows:
          - { when: result.root, say: It is a root token. }
          - elseWhen: result.exists
            warning: "*This is not a root token*: the shell uses the login of `${result.display_name}`. Decode again first."
          - else: "*No token has this accessor*, so sealwatch cannot verify the revocation."
            warning: true
      - id: work
        title: Do the work
        summary: Do only the work that needs root.
        manual:
          - "Do only this: ${steps.reason.answer}"
          - "- If administrators cannot log in, fix that now, and test it in another terminal."
          - "- Tokens and leases that you create are revoked with the root token. Use `-orphan` for a token that must stay."
          - "- Do not run `${program} login` with it: that writes it to a file."
        secrets: true
      - id: revoke
        phase: Revoke
        title: Revoke the root token
        summary: Revoke the root token, and verify that it is refused.
        byHand:
          - ${program} token revoke -address=${address} -self
          - ${program} read -address=${address} -field=accessor auth/token/lookup-self
          - unset VAULT_TOKEN; rm -rf break-glass
        when: looked_up
        manual: &revoke >-
          Run these in the same terminal; a new one needs the token decoded again. The second must answer `permission
          denied`.
        secrets: true
        commands: &revoke_commands
          - ${program} token revoke -address=${address} -self
          - ${program} read -address=${address} -field=accessor auth/token/lookup-self
          - unset ${variable}; rm -rf break-glass
        watch: { check: vault.token, with: *token, until: "!result.exists", every: 2s }
      - id: revoke_unseen
        title: Revoke the root token
        when: "!looked_up"
        manual: *revoke
        commands: *revoke_commands
        secrets: true
      - id: word
        title: Is it revoked?
        when: "!looked_up"
        ask: What did the second command answer? sealwatch cannot check that.
        answer: { type: bool }
        labels: { "yes": Permission denied, "no": Something else }
  - id: close
    title: Require a login again
    summary: "If you changed the servers' configuration: change it back."
    when: locked_out
    remedy: *rolling
    manual:
      - { only: vault, say: "Remove `enable_unauthenticated_access` again, and send the server SIGHUP." }
      - else: Remove `disable_unauthed_generate_root_endpoints` on every node. Restart one at a time, the active node last.
      - *one_by_one
      - *outage
    watch:
      check: vault.root-generation
      until: result.closed
      progress:
        - { when: result.closed, say: Every node requires a login again. }
        - else: "Still open, or unreachable: ${result.unclosed_names}."
      every: 2s
  - id: in_doubt
    when: "!has(steps.revoke) || still_open || replaced"
    steps:
      - id: unproven
        title: What is left to do
        say:
          - needs: revoke
            say: &revoked The root token of ${inputs.cluster} is revoked (accessor `${steps.accessor.answer}`).
          - elseWhen: has(steps.word) && steps.word.answer
            warning: >-
              sealwatch has *only your word* that the root token of ${inputs.cluster} is revoked. Have a second person find
              the revocation in the audit log.
          - elseWhen: has_token
            warning: "*The root token of ${inputs.cluster} may still work*, and never expires: revoke it."
          - else: >-
              This run has no root token for ${inputs.cluster}. Search the log of `${before.node}` for your nonce:
              `root generation finished` means that a token exists, so find its holder. After a cancellation or a leader
              change, start this runbook again in an empty directory.
            offer: self
          - when: replaced
            say: Another root generation has started. Start this runbook again to see and cancel it.
            offer: self
          - &revert
            when: still_open
            warning: "*The servers may still allow root generation without a login.* Revert that setting."
        loud: true
      - { id: unfinished, title: Not verified, say: sealwatch could not verify a clean end., finish: stopped }
  - id: done
    title: Follow up
    say:
      - *revoked
      - Orphan tokens, logins and policies created with it stay. Have a second person review the audit log.
    loud: true
goal:
  - check: vault.token
    with: *token
    expect: "!result.exists"
    shows: { yes: The root token is revoked., no: the root token is still valid. }
onCancel:
  steps:
    - id: left
      title: Is a root generation in progress?
      check: vault.root-generation
      onFailure: continue
      fold: false
    - id: undo
      title: What may be left
      needs: reason
      say:
        - The run for a root token on ${inputs.cluster} was aborted.
        - { needs: revoke, say: Its token is revoked. }
        - else: >-
            A generated token works until you revoke it: `${program} token revoke -self`. Cancel a generation in progress:
            `${program} operator generate-root -cancel`.
        - when: locked_out && product == "openbao"
          say: "Without a login, cancel with `bao delete sys/generate-root/attempt`."
        - *revert
      loud: true
names:
  before: steps.before
  address: steps.before.address
  locked_out: has(steps.login) && !steps.login.answer
  needs_outage: steps.look.nodes.quorum >= steps.look.nodes.expected
  # OpenBao's `operator generate-root` knows only the path that requires a login.
  by_api: product == "openbao" && !before.needs_login
  attempt: "has(steps.begin) ? steps.begin.attempt : before.attempt"
  looked_up: has(steps.found) && steps.found.root
  still_open: locked_out && !has(steps.close)
  replaced: has(steps.shares) && steps.shares.started
  variable: 'product == "openbao" ? "BAO_TOKEN" : "VAULT_TOKEN"'
  has_token: has(steps.got) && steps.got.answer
  is_ours: has(steps.ours) && steps.ours.answer
