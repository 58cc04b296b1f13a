# People save a snapshot themselves, where sealwatch has no destination for it.
explicit: true
inputs:
  name: { type: string, pattern: ".*", description: The file's name. }
steps:
  - { id: snapshot_source, title: "Which node is active?", check: vault.leader }
  - id: saved_by_hand
    title: Take a snapshot
    manual: >-
      Run this with your own token. It must end without an error: sealwatch does not see the file. Keep a copy off the
      nodes.
    secrets: true
    commands:
      - >-
        ${newFileCommand(inputs.name)} && ${program} operator raft snapshot save
        -address=${steps.snapshot_source.address} ${inputs.name}
    help: "`sealwatch snapshot inspect ${inputs.name}` verifies the file. To restore it with a runbook, put it in a backup destination."
    labels: { done: Snapshot saved }
