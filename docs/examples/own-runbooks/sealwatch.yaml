# yaml-language-server: $schema=../../config.schema.json
clusters:
  - name: prod
    nodes:
      - { name: vault-0, address: "https://vault-0.example:8200" }
      - { name: vault-1, address: "https://vault-1.example:8200" }
      - { name: vault-2, address: "https://vault-2.example:8200" }
    tls: { caFile: /etc/sealwatch/ca.pem }
    token: { file: /etc/sealwatch/read-token }
    operator: # each approval mints a token for its one call
      auth:
        method: approle
        roleId: sealwatch-operator
        secretId: { file: /etc/sealwatch/secret-id }
    backups:
      - { name: weekly, directory: /mnt/snapshots/prod, interval: 7d }

store:
  postgres:
    host: db.example
    password: { file: /etc/sealwatch/database-password }
    tls: { caFile: /etc/sealwatch/database-ca.pem }

access:
  oidc: { issuer: "https://login.example", audience: sealwatch }
  people:
    - { name: alice, oidc: alice, role: responder }
    - { name: bob, oidc: bob, role: approver }
    - { name: dana, oidc: dana, role: approver, groups: [dba] }
    - { name: erin, oidc: erin, role: approver, groups: [dba] }
  groups:
    - { name: dba }

runbooks:
  directories: [runbooks]

schedule:
  - name: weekly-snapshot
    runbook: weekly-snapshot
    inputs: { cluster: prod }
    when: "0 9 * * MON" # its gates wait for people, so it starts when they work
    timeZone: Europe/Berlin

calls:
  # For db-root-rotation. With an enum, the minted token may rotate only the database that people approved.
  - name: database-connection
    description: Says as which user Vault logs in to a database.
    danger: reading
    inputs:
      database: { type: enum, options: [orders, billing] }
    request: { path: "database/config/{database}" }
    outputs:
      user: { json: data.connection_details.username }
  - name: try-database
    description: Lets Vault create one user in a database. The user is dropped when this call's token is revoked.
    danger: reversible # not `reading`: it is a GET, but it makes a credential
    inputs:
      database: { type: enum, options: [orders, billing] }
    request: { path: "database/creds/{database}" } # each connection has a role of the same name
    outputs:
      user: { json: data.username }
  - name: rotate-root
    description: Replaces the password with which Vault logs in to a database. From then on only Vault knows it.
    danger: disruptive
    inputs:
      database: { type: enum, options: [orders, billing] }
    request: { method: POST, path: "database/rotate-root/{database}" }

  # For disk-full. Each node's log disk is mounted at /mnt/vault-logs/NODE.
  - name: disk-usage
    description: Says how full a node's log disk is.
    danger: reading
    program: { argv: [/etc/sealwatch/scripts/disk-usage, /mnt/vault-logs, "{node}"] }
    outputs:
      percent: { type: int, json: percent }
      free_mb: { type: int, json: free_mb }
  - name: old-logs
    description: Counts a node's old rotated audit logs.
    danger: reading
    inputs:
      days: { type: int, min: 7 }
    program: { argv: [/etc/sealwatch/scripts/old-files, count, /mnt/vault-logs, "{node}", "audit.log.*", "{days}"] }
    outputs:
      total: { type: int, pattern: '^total: (\d+)' }
  - name: delete-old-logs
    description: Deletes a node's old rotated audit logs. Only the copies in the log archive remain.
    danger: disruptive # make it destructive if you have no such copies
    inputs:
      days: { type: int, min: 7 }
    program: { argv: [/etc/sealwatch/scripts/old-files, delete, /mnt/vault-logs, "{node}", "audit.log.*", "{days}"] }
    outputs:
      total: { type: int, pattern: '^total: (\d+)' }
    proof:
      program: { argv: [/etc/sealwatch/scripts/old-files, count, /mnt/vault-logs, "{node}", "audit.log.*", "{days}"] }
      pattern: '^total: (\d+)'
      equals: 0
    repeatable: true

  # For weekly-snapshot. Snapshots with other names, such as those before an upgrade, are left alone.
  - name: old-snapshots
    description: Lists the old weekly snapshots.
    danger: reading
    inputs:
      days: { type: int, min: 14 }
    program: { argv: [/etc/sealwatch/scripts/old-files, count, /mnt/snapshots, "{cluster}", "weekly-*.snap", "{days}"] }
    outputs:
      files: { type: list, pattern: "^file: (.+)" }
      total: { type: int, pattern: '^total: (\d+)' }
  - name: delete-old-snapshots
    description: Deletes the old weekly snapshots. They cannot be restored.
    danger: destructive # two approvers, and each types the cluster's name
    inputs:
      days: { type: int, min: 14 }
    program:
      argv: [/etc/sealwatch/scripts/old-files, delete, /mnt/snapshots, "{cluster}", "weekly-*.snap", "{days}"]
    outputs:
      total: { type: int, pattern: '^total: (\d+)' }
    proof:
      program:
        argv: [/etc/sealwatch/scripts/old-files, count, /mnt/snapshots, "{cluster}", "weekly-*.snap", "{days}"]
      pattern: '^total: (\d+)'
      equals: 0
    repeatable: true
