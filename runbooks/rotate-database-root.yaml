# yaml-language-server: $schema=../docs/runbook.schema.json
id: rotate-database-root
aliases: [database password, db password, rotate db]
title: Rotate the root password of a database connection
meaning: >-
  A database secrets engine logs in to its database with a password that is old, or that people know. Vault replaces it
  with one that only Vault knows.
impact: >-
  Credentials that Vault has issued stay valid. Everything else that logs in as the connection's user is locked out, and
  older snapshots of Vault then hold an invalid password.
verify: Vault logs in to the database again with the new password, and a new snapshot holds it.
escalate: >-
  The database administrator, who must be reachable before you begin. If the password was stolen, have them
  end the user's open sessions and look for users that the attacker created: a rotation does neither.
departs: >-
  The usual advice is the one command. But Vault also reports success if the URL holds the password, or if another
  connection has the same user, and is then locked out of the database.
rollback: >-
  There is no way back, and the new password cannot be read. Another administrator can set a new one in the database,
  which you then write to the connection.
owner: the maintainers of sealwatch
reviewed: 2026-12-30
drillEvery: 365d
explicit: true
foldChecks: true
inputs:
  cluster: { type: cluster, label: vault_cluster }
  connection: { type: string, pattern: '\w[\w.-]*', description: The connection's name below MOUNT/config. }
  mount:
    type: string
    pattern: '\w[\w.-]*(/\w[\w.-]*)*'
    default: database
    description: Where the database secrets engine is mounted, without a slash at the end.
steps:
  - id: look
    phase: Check
    title: Check the cluster
    summary: Check that the cluster is healthy, and that the connection's URL takes the password from a template.
    include: first-look
  - id: unwell
    title: The cluster is not healthy
    when: "!leader.known || steps.look.problems.critical > 0"
    say: >-
      Nothing was changed. The cluster will hold the only copy of the new password, so it must be healthy first. Start
      the runbook diagnose. If the password was stolen, have the database administrator lock the user meanwhile.
    offer: diagnose
    finish: stopped
  - id: settings
    title: Is the connection safe to rotate?
    check: vault.database-connection
    with: &connection { mount: "${inputs.mount}", connection: "${inputs.connection}" }
    onFailure: continue
    expect: result.found && result.templated && result.verifies && result.shared.size() == 0
    otherwise:
      finish: stopped
      say:
        - Nothing was changed.
        - when: "!result.found"
          say: Look up the connection's name with `${program} list ${inputs.mount}/config`.
        - elseWhen: "!result.templated"
          say: |
            A rotation would fail or lock Vault out: there is no `username`, or the URL lacks `{{username}}` or `{{password}}`.
            Put both templates into the URL, and the current password into FILE, without a newline. Then start this runbook again.
            ```
            ${program} write -address=${leader.address} ${config} connection_url='URL' username=USER password=@FILE
            ```
          offer: self
        - elseWhen: result.shared.size() > 0
          say: >-
            `${result.user}` is shared with ${result.shared}, which a rotation would lock out. Give this connection its
            own database user, and start this runbook again.
          offer: self
        - else: |
            With `verify_connection=false`, no login can be tested. Turn it on, and start this runbook again:
            ```
            ${program} write -address=${leader.address} ${config} verify_connection=true
            ```
          offer: self
  - id: unread
    title: The connection could not be read
    unless: settings
    say: >-
      Nothing was changed. By default, sealwatch may not read database connections, because a URL may hold a password.
      If permission was denied, set `readDatabaseConnections: true` on the cluster, and write the output of
      `sealwatch policy` to Vault again. Then start this runbook again.
    offer: self
    finish: stopped
  - id: destination
    title: Can a snapshot be saved afterwards?
    check: backup.destination
    expect: result.ready
    otherwise: { say: "Be ready to back up right after the rotation: no older snapshot has the new password." }
  - id: alone
    title: Does only this connection use `${found.user}`?
    summary: Confirm that only this connection uses the database user, and that another administrator can log in.
    ask:
      - >
        The rotation locks out every person, application, backup job, other mount and other cluster that logs in as
        `${found.user}`. sealwatch has checked only `${inputs.mount}`.
      - when: found.superuser_name
        say: "- *`${found.user}` is the usual name of a database's superuser.* Do not give that user to Vault."
      - when: found.alike.size() > 0
        say: "- The same name at another address, which may be the same server: ${found.alike}."
      - when: found.unread.size() > 0
        say: "- Unreadable, so check these yourself: ${found.unread}."
    answer: { type: enum, options: ["no", "yes"] }
    labels: { "no": Others may use it, "yes": Only this connection }
  - id: way_in
    title: Can another administrator log in to the database?
    needs: { alone: "yes" }
    ask: >-
      Have one log in now, with a user that does not come from Vault and may set the password of `${found.user}`. If
      Vault loses the new password, that is the only way back in.
    answer: { type: enum, options: ["no", "yes"] }
    labels: { "no": Not confirmed, "yes": They just logged in }
  - id: not_sure
    title: Not safe to rotate
    unless: { way_in: "yes" }
    say: Nothing was changed. Start this runbook again once the user is Vault's alone and an administrator can log in.
    offer: self
    finish: stopped
  - id: before
    title: Test Vault's login
    summary: Test Vault's login to the database.
    do: vault.database-reconnect
    with: *connection
    onFailure: continue
  - id: no_login
    title: No login was seen
    unless: before
    say: >-
      The password was not rotated. If the database is down or refuses the login, call its administrator: Vault can
      neither issue nor revoke credentials there.
    finish: stopped
  - id: rotate
    phase: Rotate
    title: Rotate the password
    summary: Rotate the password, and test the login again.
    do: vault.database-rotate-root
    with: { mount: "${inputs.mount}", connection: "${inputs.connection}", user: "${found.user}" }
  # Also after a skip: a call whose answer was lost may have changed the password.
  - { id: after, title: Test the login again, do: vault.database-reconnect, with: *connection, onFailure: continue }
  - id: snapshot
    phase: Back up
    title: Take a new snapshot
    summary: Take a new snapshot. Remove the old password from whatever manages the connection.
    do: vault.snapshot-save
    with: { name: 'database-root-${formatDate(now, "YYYY-MM-DD-HHmmss")}.snap' }
    onFailure: continue
  - id: unfinished
    title: Not finished
    when: "!has(steps.rotate) || !has(steps.after) || !has(steps.snapshot)"
    say:
      - needs: rotate
        say: The password of `${found.user}` was rotated.
      - else: No rotation was seen. If the old password still works at the database, start this runbook again.
        offer: self
      - unless: after
        say: |
          *Vault was not seen to log in afterwards.* Test that with the first command.
          If the database refuses the password, have the other administrator set a new one.
          Put it into FILE, without a newline, run the second command, and start this runbook again.
          ```
          ${program} write -address=${leader.address} -force ${inputs.mount}/reset/${inputs.connection}
          ${program} write -address=${leader.address} ${config} password=@FILE
          ```
        offer: self
      - unless: snapshot
        say: "*No new snapshot was taken*, and older ones hold the old password. Run `sealwatch snapshot save` or your backup now."
    finish: stopped
  - id: done
    title: What comes next
    say: >-
      Remove the old password from whatever manages this connection, such as Terraform: applied again, it would lock
      Vault out. Older snapshots hold it too. After restoring one, have the other administrator set a new password, and
      write that to `${config}`.
goal:
  - check: vault.database-connection
    with: *connection
    expect: result.found && has(steps.rotate) && has(steps.after)
    shows: { yes: Vault has logged in with the new password., no: no login with a new password was seen. }
names:
  leader: steps.look.leader
  found: steps.settings
  config: inputs.mount + "/config/" + inputs.connection
