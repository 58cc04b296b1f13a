# yaml-language-server: $schema=../docs/runbook.schema.json
id: rotate-database-root
aliases: [database password, db password, rotate db]
title: Rotate the root password of a database connection
meaning: >-
  A database secrets engine logs in to its database with a password that is old, or that people know. Vault replaces it
  with one that only Vault knows.
impact: >-
  Credentials that Vault gave out stay valid. Everything else that logs in as the connection's user is locked out, and
  older snapshots of Vault then hold a dead password.
verify: Vault logs in to the database again with the new password, and a new snapshot holds it.
escalate: >-
  The administrator of the database, who must be within reach before you begin. If the password was stolen, have them
  end the user's open sessions and look for users that the thief made: a rotation does neither.
departs: >-
  The usual advice is the one command. But the server also answers it well if the URL holds the password, or if another
  connection has the same user, and is then locked out of the database.
rollback: >-
  There is no way back, and the new password cannot be read. Another administrator can set a new one in the database,
  which you then write to the connection.
owner: the maintainers of sealwatch
reviewed: 2026-12-26
drillEvery: 365d
inputs:
  cluster: { type: cluster, label: vault_cluster }
  connection: { type: string, pattern: '\w[\w.-]*', description: The connection's name below MOUNT/config. }
  mount:
    type: string
    pattern: '\w[\w.-]*(/\w[\w.-]*)*'
    default: database
    description: Where the database secrets engine is mounted, without a slash at the end.
names:
  leader: steps.look.leader
  found: steps.settings
  config: inputs.mount + "/config/" + inputs.connection
goal:
  - check: vault.database-connection
    with: { mount: "${inputs.mount}", connection: "${inputs.connection}" }
    expect: result.found && has(steps.rotate) && has(steps.after)
    shows:
      yes: Vault has logged in with the new password.
      no: "`${config}` is not known to work with a new password."
steps:
  - id: look
    title: Take a first look
    include: first-look
  - id: unwell
    title: The cluster is not well
    when: "!leader.known || steps.look.problems.critical > 0"
    say: >-
      Nothing was changed. The cluster will hold the only copy of the new password, so it must be well first. Start the
      runbook diagnose. If the password was stolen, have the database's administrator lock the user meanwhile.
    finish: stopped
  - id: settings
    title: Read the connection
    check: vault.database-connection
    with: &connection { mount: "${inputs.mount}", connection: "${inputs.connection}" }
    expect: result.found && result.templated && result.verifies && result.shared.size() == 0
    shows:
      yes: "`${config}` logs in as `${result.user}`, with `${result.plugin}`."
      no: "`${config}` cannot be rotated safely."
    otherwise:
      finish: stopped
      say:
        - Nothing was changed.
        - when: "!result.found"
          say: There is no such connection. `${program} list ${inputs.mount}/config` names those that exist.
        - elseWhen: "!result.templated"
          say: >-
            It has no `username`, or its URL lacks `{{username}}` or `{{password}}`. A rotation would fail, or lock
            Vault out. Put both templates into the URL, and the present password into FILE, without a newline. Then
            start again.

            ```

            ${program} write -address=${leader.address} ${config} connection_url='URL' username=USER password=@FILE

            ```
        - elseWhen: result.shared.size() > 0
          say: >-
            Its user `${result.user}` is shared with ${result.shared}. They cannot share a password that is rotated.
            Give this connection a database user of its own, and start again.
        - else: |
            It has `verify_connection=false`, so no login can be proven. Switch that on, and start again:
            ```
            ${program} write -address=${leader.address} ${config} verify_connection=true
            ```
  - id: alone
    title: Is the user Vault's alone?
    ask:
      - >
        Is `${found.user}` used by this connection and by nothing else? After the rotation no person, application,
        backup job, other mount or other cluster can log in with it. sealwatch has looked only in `${inputs.mount}`.
      - when: found.superuser_name
        say: "- *`${found.user}` is the usual name of a database's superuser.* Do not give that one to Vault."
      - when: found.alike.size() > 0
        say: "- The same name at another address, which may be the same server: ${found.alike}."
      - when: found.unread.size() > 0
        say: "- Look at these yourself, because they were not read: ${found.unread}."
    answer: { type: enum, options: ["no", "yes"] }
  - id: way_in
    title: Is there another administrator?
    when: has(steps.alone) && steps.alone.answer == "yes"
    ask: >-
      Has an administrator just logged in to the database with another user, which does not come from Vault and may set
      the password of `${found.user}`? If Vault loses the new password, that is the only way back in.
    answer: { type: enum, options: ["no", "yes"] }
  - id: not_sure
    title: Not confirmed
    when: '!has(steps.way_in) || steps.way_in.answer != "yes"'
    say: >-
      Nothing was changed. Give the connection a database user of its own, see that another administrator can log in,
      and start again.
    finish: stopped
  - id: before
    title: Can Vault log in now?
    do: vault.database-reconnect
    with: *connection
    onFailure: continue
  - id: no_login
    title: No login was seen
    when: "!has(steps.before)"
    say: >-
      The password was not rotated, because Vault was not seen to log in. The step before says why. If the database is
      down or refuses the login, call its administrator: Vault can neither make nor revoke credentials there.
    finish: stopped
  - id: rotate
    title: Rotate the password
    do: vault.database-rotate-root
    with: { mount: "${inputs.mount}", connection: "${inputs.connection}", user: "${found.user}" }
  # Also after a skip: a call whose answer was lost may have changed the password.
  - id: after
    title: Can Vault log in afterwards?
    do: vault.database-reconnect
    with: *connection
    onFailure: continue
  - id: snapshot
    title: Take a new snapshot
    do: vault.snapshot-save
    with: { name: 'database-root-${formatDate(now, "YYYY-MM-DD-HHmmss")}.snap' }
    onFailure: continue
  - id: unfinished
    title: Work is left
    when: "!has(steps.rotate) || !has(steps.after) || !has(steps.snapshot)"
    say:
      - when: has(steps.rotate)
        say: >
          The password of `${found.user}` was rotated.
      - else: >
          No rotation was seen. Try the old password at the database: if it still works, start again.
      - when: "!has(steps.after)"
        say: |
          *Vault was not seen to log in afterwards.* Try it with the first command.
          If the database refuses the password, have the other administrator set a new one.
          Put that into FILE, without a newline. Run the second command, and start again.
          ```
          ${program} write -address=${leader.address} -force ${inputs.mount}/reset/${inputs.connection}
          ${program} write -address=${leader.address} ${config} password=@FILE
          ```
      - when: "!has(steps.snapshot)"
        say: >-
          *No new snapshot was taken*, and after a rotation the older ones hold a dead password. Run
          `sealwatch snapshot save`, or your own backup, now.
    finish: stopped
  - id: done
    title: What comes next
    say:
      - Only Vault knows the password of `${found.user}` now. It has logged in with it, and the new snapshot holds it.
      - >-
        - Older snapshots hold a dead password. After restoring one, have the other administrator set a new password,
        and write it to `${config}`.
      - >-
        - Take the old password out of whatever sets up this connection, such as Terraform. Written again, it would
        lock Vault out.
